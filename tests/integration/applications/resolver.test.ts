/** The resolver in front of each agent, judged by programs that look up names from containers. */

import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { diagnoseCluster } from '../../../src/main/features/doctor/diagnose.js';
import { lookUpFrom } from '../../../src/main/features/lookup/path/trace.js';
import {
  pauseWatchdog,
  resumeWatchdog,
} from '../../../src/shared/capabilities/dns/desired/watchdog-control.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { faultsOf } from '../../incidents/verdict.js';
import { failedLookups, LIBRARIES, type Lookup, watcher } from '../../lookups/programs.mjs';
import { OUTSIDE_ADDRESS, OUTSIDE_NAME, TAKE_OUTSIDE_LOG } from '../../lookups/upstream.mjs';
import { hasFailover } from '../support/failover.js';
import { type Applied, CONSUL, operationsOn, runChange, statusOf, until } from '../support/range.js';
import {
  AGENT,
  BRIDGE,
  CLIENT,
  HOSTS,
  type Host,
  OWN_NETWORK,
  onEach,
  RESOLVER,
  ResolverCluster,
  SERVERS,
} from '../support/resolver-cluster.js';
import { changesLeft, kinds } from '../support/secured.js';
import { describeFullDisk } from './full-disk.js';
import { describeUnattended } from './unattended.js';

const WEB = 'web.service.consul';
/** The hosts of the service `web`. The service `solo` runs only on docker03. */
const WEB_HOSTS = ['docker02', CLIENT] as const;
const UPSTREAMS = [CLIENT, 'docker01'] as const;
const ROUNDS = 1000;
/** Docker is ready once it has started the containers; their programs need a moment more. */
const CONTAINER_START_MS = 5000;
const LONG_MS = 900_000;

let cluster: ResolverCluster;
let hasResolver = false;

const webAddresses = (): string[] => WEB_HOSTS.map((host) => cluster.address(host)).sort();
const outcomes = (lookups: readonly Lookup[]): string[] => lookups.map(({ outcome }) => outcome);
const codes = ({ issues }: Plan): string[] => issues.map(({ code }) => code);
const texts = ({ issues }: Plan, wanted: string): string[] =>
  issues.filter(({ code }) => code === wanted).map(({ message }) => english(message));

/** Returns the `.consul` names that the upstreams were asked since the last call. */
async function leakedNames(): Promise<string[]> {
  const logs = await Promise.all(UPSTREAMS.map((host) => cluster.run(host, TAKE_OUTSIDE_LOG)));
  return logs.flatMap((log) => log.split('\n')).filter((name) => name.endsWith('.consul'));
}

const canFailOver = () => hasFailover(cluster.topology, CLIENT, (host, script) => cluster.run(host, script));

const signalUpstream = (signal: string) => cluster.run(CLIENT, `systemctl kill -s ${signal} outside-dns`);

const blockers = ({ issues }: Plan) =>
  issues
    .filter(({ severity }) => severity === 'blocker')
    .map(({ code, host, message }) => ({ code, host, message: english(message) }));

const portTaken = (address: string) => ({
  code: 'dns-port-taken',
  host: 'docker03',
  message: expect.stringContaining(`python3 uses ${address}:53`),
});

beforeAll(async () => {
  cluster = await ResolverCluster.start(UPSTREAMS);
  await cluster.apply(
    cluster.withDns({ upstream: [cluster.address(CLIENT)], ...(hasResolver && { resolver: true }) }),
  );
  await Promise.all([
    ...WEB_HOSTS.map((host) => cluster.serve(host, 'web', 8080)),
    cluster.serve('docker03', 'solo', 8081),
  ]);
  await cluster.untilResolved(WEB, WEB_HOSTS);
}, LONG_MS);
afterAll(ResolverCluster.remove);

describe('a cluster whose containers ask the agent and the upstream', () => {
  it('fails lookups with musl, and status names the key that switches to the resolver', async () => {
    expect(outcomes(await cluster.lookUp(CLIENT, 'musl', [WEB], { rounds: 100 }))).toContain('not-found');
    expect(await leakedNames()).toContain(WEB);
    expect(JSON.stringify(await statusOf(cluster.topology, await cluster.secrets()))).toContain(
      'dns.resolver',
    );
  });

  it('cannot switch while another program has the resolver’s port', async () => {
    const plan = await cluster.planWithPortTaken(
      'docker03',
      '127.0.0.86',
      cluster.withDns({ resolver: true }),
    );
    expect(blockers(plan)).toEqual([portTaken('127.0.0.86')]);
  });

  it('switches with one key, and loses lookups only while Docker or a server restarts', {
    timeout: LONG_MS,
  }, async () => {
    const steps: { step: string; host: string; began: number; ended: number }[] = [];
    const { result, lookups } = await cluster.watching('glibc', [WEB, OUTSIDE_NAME], () =>
      cluster.apply(cluster.withDns({ resolver: true }), (event) => {
        if (event.type === 'step' && event.state === 'done')
          steps.push({
            step: event.step,
            host: event.host,
            began: Date.now() - (event.ms ?? 0),
            ended: Date.now(),
          });
      }),
    );
    hasResolver = true;
    const restarts = steps.filter(({ step }) => step.includes('/engine-dns'));
    const servers = steps.filter(({ step, host }) => step.includes('/container-replace') && host !== CLIENT);
    const during = (some: typeof steps, { at, ms }: Lookup) =>
      some.some(({ began, ended }) => at + ms > began && at < ended);
    expect(restarts).toHaveLength(HOSTS.length);
    for (const [index, { host, ended }] of restarts.entries()) {
      // The first host must wait for its own agent, because no other server answers on port 8600 yet.
      const switchedAt = index === 0 ? ended : (await cluster.dockerReadyAt(host)) + CONTAINER_START_MS;
      // Until then, the host's agent can also fail a query when the server that it uses restarts.
      const failed = failedLookups(lookups).filter(
        (lookup) => lookup.host === host && !(lookup.at < switchedAt && during(restarts, lookup)),
      );
      // A client's agent still can afterwards. An old CoreDNS then asks no other agent, and glibc does not ask again.
      const excused = failed
        .filter((lookup) => host === CLIENT && during(servers, lookup))
        .slice(0, (await canFailOver()) ? 0 : servers.length);
      expect.soft(failed, JSON.stringify({ restarts, servers, switchedAt })).toEqual(excused);
    }
    expect(codes(result.plan)).toContain('resolver-short-names');
    expect(codes(result.plan)).not.toContain('resolver-servers-open');
    expect(await cluster.nameServers()).toEqual(HOSTS.map(() => BRIDGE));
    expect(await changesLeft(cluster.topology, await cluster.secrets())).toBe(0);
  });
});

/** Skips the tests of a suite unless the cluster has a resolver, and starts each with an empty upstream log. */
function withResolver(): void {
  beforeEach(async ({ skip }) => {
    if (!hasResolver) skip('the cluster has no resolver');
    await cluster.untilResolved(WEB, WEB_HOSTS);
    await leakedNames();
  });
}

describe('lookups through the resolver', () => {
  withResolver();

  it('never fail with musl, glibc or Go, on any network, by full or short name', {
    timeout: LONG_MS,
  }, async () => {
    const cases = LIBRARIES.flatMap((library) =>
      ['bridge', OWN_NETWORK, 'host'].map((network) => ({ library, network })),
    );
    const expected = webAddresses().join();
    const results = cases.map(async ({ library, network }, index) => {
      const settings = { rounds: ROUNDS, options: `--network ${network}` };
      const lookups = await cluster.lookUp(
        HOSTS[index % HOSTS.length] ?? CLIENT,
        library,
        [WEB, 'web'],
        settings,
      );
      const wrong = lookups.filter(({ answers }) => answers.join() !== expected);
      return { library, network, lookups: lookups.length, wrong: wrong.slice(0, 3) };
    });
    expect(await Promise.all(results)).toEqual(
      cases.map((one) => ({ ...one, lookups: 2 * ROUNDS, wrong: [] })),
    );
    expect(await leakedNames()).toEqual([]);
  });

  it('return SRV records and external names, and report unknown names as not found', async () => {
    const names = [
      `srv:${WEB}`,
      'srv:web',
      OUTSIDE_NAME,
      'nothing.service.consul',
      'nothing',
      'nothing.example',
    ];
    const [full, short, outside, ...unknown] = await cluster.lookUp(CLIENT, 'go', names, {
      options: `--network ${OWN_NETWORK}`,
    });
    expect(full?.answers).toEqual(WEB_HOSTS.map(() => expect.stringMatching(/\.consul\.:8080$/)));
    expect(short?.answers).toEqual(full?.answers);
    expect(outside?.answers).toEqual([OUTSIDE_ADDRESS]);
    expect(outcomes(unknown)).toEqual(['not-found', 'not-found', 'not-found']);
    const targets = full?.answers.map((target) => target.replace(':8080', '')) ?? [];
    const resolved = await cluster.lookUp(CLIENT, 'musl', targets);
    // Consul also answers an AAAA query for such a name with its A record, so musl returns each address twice.
    expect([...new Set(resolved.flatMap(({ answers }) => answers))].sort()).toEqual(webAddresses());
    expect(await leakedNames()).toEqual([]);
  });

  it('prefer a sibling on a user-defined network to the service of the same name', async () => {
    const options = `--network ${OWN_NETWORK}`;
    const sibling = await cluster.run(
      'docker01',
      `docker run -d --name sibling ${options} --network-alias web --entrypoint sleep ${CONSUL} 600 >/dev/null
       docker inspect -f '{{.NetworkSettings.Networks.${OWN_NETWORK}.IPAddress}}' sibling`,
    );
    try {
      for (const library of LIBRARIES) {
        const lookups = await cluster.lookUp('docker01', library, ['web', WEB], { options });
        expect(
          lookups.map(({ answers }) => answers),
          library,
        ).toEqual([[sibling], webAddresses()]);
      }
    } finally {
      await cluster.run('docker01', 'docker rm -f sibling');
    }
  });

  it('are followed hop by hop from a container with musl, and doctor finds no fault in them', async () => {
    const { topology } = cluster;
    const operations = operationsOn(topology, await cluster.secrets());
    const { signal } = new AbortController();
    const { start, remove } = watcher('musl', [WEB]);
    await cluster.run(CLIENT, start);
    try {
      const from = { host: CLIENT, container: 'lookup-musl' };
      const { path } = await operations.open(topology, (access) => lookUpFrom(access, WEB, {}, from), {
        signal,
      });
      expect(path?.hops.map(({ kind, state }) => `${kind} ${state}`)).toEqual(
        ['resolver', 'forwarder', 'agent', 'catalog', 'instance', 'instance'].map((kind) => `${kind} ok`),
      );
      const { result } = await diagnoseCluster(operations, { kind: 'document', topology }, { signal });
      expect(faultsOf(result).map(({ message }) => english(message))).toEqual([]);
      expect(result.paths).toMatchObject({ services: 2, servicesTried: 2, instancesTried: 3 });
      expect(result.paths?.dnsFrom).toContain(`${CLIENT}/lookup-musl`);
    } finally {
      await cluster.run(CLIENT, remove);
    }
  });

  it('omit a deregistered instance as soon as the agent does', async () => {
    const name = 'brief.service.consul';
    await cluster.serve('docker01', 'brief', 8082);
    await cluster.untilResolved(name, ['docker01']);
    expect((await cluster.ask('docker01', 'brief')).answers).toMatchObject([{ ttl: 0 }]);
    await cluster.run('docker01', 'docker rm -f brief');
    // A server answers from its own state, which never goes back.
    await until('the deregistration', 60_000, async () => {
      await cluster.ask('docker01', name);
      return (await cluster.ask('docker01', name, 'A', '127.0.0.1', 8600)).status === 'NXDOMAIN';
    });
    for (const asked of [name, 'brief'])
      expect((await cluster.ask('docker01', asked)).status).toBe('NXDOMAIN');
  });
});

describe('port 8600', () => {
  withResolver();

  it('answers on loopback, and on the servers for cluster hosts only, without recursion', async () => {
    const local = await onEach((host) => cluster.ask(host, WEB, 'A', '127.0.0.1', 8600));
    expect(local.map(({ answers }) => answers.length)).toEqual([2, 2, 2, 2]);
    for (const server of SERVERS) {
      const address = cluster.address(server);
      expect((await cluster.ask(CLIENT, WEB, 'A', address, 8600)).answers).toHaveLength(2);
      expect((await cluster.ask(CLIENT, OUTSIDE_NAME, 'A', address, 8600)).answers).toEqual([]);
    }
    // This computer is on the range's network, but is no host of the cluster. The upstream's open port shows that it has a route.
    expect(await cluster.lookUpFromOutside(OUTSIDE_NAME, CLIENT, 53)).toEqual([OUTSIDE_ADDRESS]);
    expect(await onEach((host) => cluster.lookUpFromOutside(WEB, host, 8600))).toEqual([
      null,
      null,
      null,
      null,
    ]);
  });
});

describe('while Consul changes', () => {
  withResolver();

  it('a rolling update fails no lookup, and its plan names the service with one instance', {
    timeout: LONG_MS,
  }, async () => {
    const { result, lookups } = await cluster.watching('musl', [WEB, 'web', OUTSIDE_NAME], () =>
      cluster.apply({ ...cluster.topology, agentOptions: ['-node-meta=round:2'] }),
    );
    expect(kinds(result.plan.steps, 'container-replace')).toHaveLength(HOSTS.length);
    expect(failedLookups(lookups)).toEqual([]);
    expect(texts(result.plan, 'single-instance')).toEqual([expect.stringMatching(/: solo on node3$/)]);
    expect(await leakedNames()).toEqual([]);
  });

  it('the servers answer for a stopped agent, and without any agent only names that have no last answer fail, temporarily', async () => {
    const names = [WEB, 'web', OUTSIDE_NAME];
    const started = await cluster.startTimes(RESOLVER);
    try {
      await cluster.run(CLIENT, `docker stop ${AGENT}`);
      expect(failedLookups(await cluster.lookUp(CLIENT, 'musl', names, { rounds: 20 }))).toEqual([]);
      await Promise.all(SERVERS.map((host) => cluster.run(host, `docker stop ${AGENT}`)));
      const unlabeled = 'consul.service.consul';
      const lookups = await Promise.all(
        [...names, unlabeled].map((name) => cluster.lookUp(CLIENT, 'musl', [name])),
      );
      // Only a CoreDNS with failover gives last answers.
      const labeled = (await canFailOver()) ? 'found' : 'try-again';
      expect(outcomes(lookups.flat())).toEqual([labeled, labeled, 'found', 'try-again']);
      expect((await cluster.ask(CLIENT, unlabeled)).status).toBe('SERVFAIL');
      expect(await leakedNames()).toEqual([]);
    } finally {
      await onEach((host) => cluster.run(host, `docker start ${AGENT}`));
    }
    await cluster.untilHealthy();
    expect(await cluster.startTimes(RESOLVER)).toEqual(started);
  });

  it('an agent starts and joins while its resolver is stopped', async () => {
    await cluster.run(
      CLIENT,
      `${pauseWatchdog(cluster.topology.id)}; docker stop ${RESOLVER} ${AGENT}; docker start ${AGENT}`,
    );
    try {
      await until('an answer of the client', 90_000, async () => {
        return (await cluster.ask(CLIENT, WEB, 'A', '127.0.0.1', 8600)).answers.length === WEB_HOSTS.length;
      });
      expect((await statusOf(cluster.topology, await cluster.secrets())).problems).toContainEqual(
        expect.stringMatching(/resolver.*not running/),
      );
    } finally {
      await cluster.run(CLIENT, `docker start ${RESOLVER}; ${resumeWatchdog(cluster.topology.id)}`);
    }
    await cluster.untilHealthy();
  });
});

describe('a running resolver', { timeout: LONG_MS }, () => {
  withResolver();

  it('returns by itself when it is stopped, paused or hung', async () => {
    const faults = [
      ['docker01', `docker stop ${RESOLVER}`],
      ['docker02', `docker pause ${RESOLVER}`],
      ['docker03', `kill -STOP $(docker inspect -f '{{.State.Pid}}' ${RESOLVER})`],
    ] as const;
    await Promise.all(faults.map(([host, fault]) => cluster.run(host, fault)));
    await cluster.untilResolved(WEB, WEB_HOSTS);
  });

  it('keeps a failing dns.upstream, which status reports only where the host gets answers', async () => {
    const secrets = await cluster.secrets();
    await cluster.run('docker02', `echo nameserver ${cluster.address('docker01')} > /etc/resolv.conf`);
    await signalUpstream('USR1');
    try {
      await until('the problem', 60_000, async () => {
        expect((await statusOf(cluster.topology, secrets)).problems).toEqual([
          expect.stringMatching(`containers on docker02 .* no answer from ${cluster.address(CLIENT)}`),
        ]);
        return true;
      });
    } finally {
      await signalUpstream('USR1');
    }
    await cluster.untilHealthy();
    expect(await changesLeft(cluster.topology, secrets)).toBe(0);
  });

  it('fails no lookup while the first upstream server fails or is silent', async ({ skip }) => {
    if (!(await canFailOver())) skip('this CoreDNS has no failover');
    await cluster.apply(cluster.withDns({ upstream: UPSTREAMS.map((host) => cluster.address(host)) }));
    for (const [begin, end] of [
      ['USR1', 'USR1'],
      ['STOP', 'CONT'],
    ] as const) {
      await signalUpstream(begin);
      const lookups = await Promise.all(
        LIBRARIES.map((library) =>
          cluster.lookUp('docker02', library, [OUTSIDE_NAME], {
            rounds: 5,
            options: `--network ${OWN_NETWORK}`,
          }),
        ),
      ).finally(() => signalUpstream(end));
      expect(failedLookups(lookups.flat()), begin).toEqual([]);
    }
  });

  it('takes a new upstream and shortNames: false without a gap or a restart', async () => {
    const before = await cluster.startTimes();
    const { lookups } = await cluster.watching('musl', [WEB, OUTSIDE_NAME], () =>
      cluster.apply(cluster.withDns({ upstream: [cluster.address('docker01')], shortNames: false })),
    );
    expect(failedLookups(lookups)).toEqual([]);
    expect(await cluster.startTimes()).toEqual(before);
    await leakedNames();
    // Without the search domain, which musl does not use on such a network, the label goes upstream as it is.
    const short = await onEach((host) =>
      cluster.lookUp(host, 'musl', ['web'], { options: `--network ${OWN_NETWORK}` }),
    );
    expect(outcomes(short.flat())).toEqual(HOSTS.map(() => 'not-found'));
    expect(await cluster.run('docker01', TAKE_OUTSIDE_LOG)).toMatch(/^web$/m);
    expect(await cluster.run(CLIENT, TAKE_OUTSIDE_LOG)).toBe('');
  });

  it('takes a new server without a gap or a restart, and falls back to it', async () => {
    const before = await cluster.startTimes(RESOLVER);
    const datacenters = cluster.topology.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.map((node) => ({ ...node, role: 'server' as const })),
    }));
    const { lookups } = await cluster.watching('musl', [WEB, OUTSIDE_NAME], () =>
      cluster.apply({ ...cluster.topology, datacenters }),
    );
    expect(failedLookups(lookups)).toEqual([]);
    expect(await cluster.startTimes(RESOLVER)).toEqual(before);
    // Only the new server is left to answer on docker01.
    const rules = SERVERS.map((host) => cluster.address(host))
      .concat('127.0.0.1')
      .map((address) => `INPUT -s ${address} -p udp --sport 8600 -j DROP`);
    await cluster.run('docker01', rules.map((rule) => `iptables -I ${rule}`).join('\n'));
    try {
      await until('an answer of the new server', 90_000, async () => {
        return failedLookups(await cluster.lookUp('docker01', 'musl', [WEB])).length === 0;
      });
    } finally {
      await cluster.run('docker01', rules.map((rule) => `iptables -D ${rule}`).join('\n'));
    }
  });

  it('returns after a reboot', async () => {
    await cluster.reboot('docker03');
    await until('names after the reboot', 120_000, async () => {
      expect(outcomes(await cluster.lookUp('docker03', 'musl', [WEB, OUTSIDE_NAME]))).toEqual([
        'found',
        'found',
      ]);
      return true;
    });
    await cluster.untilHealthy();
    expect(await changesLeft(cluster.topology, await cluster.secrets())).toBe(0);
  });
});

describeFullDisk(() => cluster);

describeUnattended(() => cluster);

describe('removing the resolver', { timeout: LONG_MS }, () => {
  withResolver();

  /** Runs a removal twice: while a container on `host` points at the resolver, which must keep it there, and after that container is gone. */
  async function keptForContainer(
    host: Host,
    options: string,
    remove: () => Promise<Applied>,
    beforeSecondRun?: () => Promise<void>,
  ): Promise<void> {
    const remains = () =>
      onEach((one) =>
        cluster.run(one, `echo ${RESOLVER}; find /etc -maxdepth 4 -name 'raftyard-resolver-*'`),
      );
    await cluster.run(
      host,
      `docker run -d --init --restart always --name pinned ${options} --entrypoint sleep ${CONSUL} 3600`,
    );
    const { plan, summary } = await remove();
    expect(summary.failed).toEqual([]);
    expect(texts(plan, 'resolver-kept')).toEqual([expect.stringContaining('pinned')]);
    expect((await remains()).map((text) => text !== '')).toEqual(HOSTS.map((one) => one === host));
    // It keeps its watchdog.
    await cluster.run(host, `docker stop ${RESOLVER}`);
    await until(
      'the kept resolver',
      60_000,
      async () => (await cluster.ask(host, OUTSIDE_NAME)).answers.length > 0,
    );
    const lookups = await cluster.lookUp(host, 'musl', [OUTSIDE_NAME], {
      options: '--network container:pinned',
    });
    expect(outcomes(lookups)).toEqual(['found']);
    expect(await cluster.nameServers()).not.toContainEqual(expect.stringContaining(BRIDGE));

    await cluster.run(host, 'docker rm -f pinned');
    await beforeSecondRun?.();
    expect((await remove()).summary.failed).toEqual([]);
    expect(await remains()).toEqual(HOSTS.map(() => ''));
  }

  it('by switching DNS off keeps it for a container that live-restore keeps running', async () => {
    const on = cluster.topology;
    const { dns: _, ...off } = on;
    // Only a document with `dns` can allow the restart of a busy Docker, so its settings are removed first.
    const switchOff = async (): Promise<Applied> => {
      if (cluster.topology.dns) await cluster.apply(cluster.withDns({ containers: false }));
      return await cluster.apply(off);
    };
    await cluster.setLiveRestore('docker01', true);
    await keptForContainer('docker01', '', switchOff, async () => {
      // The agent and the registrar also keep their name server until they restart.
      await cluster.run('docker01', `docker restart ${AGENT} $(docker ps -q -f label=raftyard.registrar)`);
      await cluster.untilHealthy();
    });
    await cluster.setLiveRestore('docker01', false);
    expect(await changesLeft(off, await cluster.secrets())).toBe(0);
    expect(blockers(await cluster.planWithPortTaken('docker03', BRIDGE, on))).toEqual([portTaken(BRIDGE)]);
    await cluster.apply(on);
  });

  it('by destroy keeps it for a container that names it with --dns', async () => {
    await keptForContainer('docker03', `--dns ${BRIDGE}`, async () =>
      runChange(cluster.topology, { kind: 'destroy', keepData: false }, { secrets: await cluster.secrets() }),
    );
  });
});
