/** The cluster of the resolver's tests: three secured servers and a client with registrars, on a range of their own. */
import { Resolver } from 'node:dns/promises';
import { createReadStream } from 'node:fs';
import { expect } from 'vitest';
import { askDns } from '../../../src/main/consul/dns.js';
import type { ClusterSecrets } from '../../../src/main/engine/index.js';
import type { ProgressEvent } from '../../../src/main/engine/types.js';
import { execInHost } from '../../../src/main/range/exec.js';
import { preparePracticeHosts, rangeDown, rangeUp } from '../../../src/main/range/index.js';
import type { RangeStatus } from '../../../src/main/range/types.js';
import { memoryStore } from '../../../src/main/store/secrets/memory.js';
import type { DnsReply, RecordType } from '../../../src/shared/live/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { readTopology } from '../../../src/shared/topology/index.js';
import type { DnsOptions, Topology } from '../../../src/shared/topology/types.js';
import {
  buildLookupArchive,
  IMPORT_LOOKUP_IMAGE,
  type Library,
  type Lookup,
  lookupCommand,
  parseLookups,
  watcher,
} from '../../lookups/programs.mjs';
import { startOutside } from '../../lookups/upstream.mjs';
import { rangeTopology } from '../../support/plain-range.js';
import { temporaryFolder } from '../../support/temporary.js';
import { givenConsul, givenSuite } from './given.js';
import {
  type Applied,
  applyTo,
  CONSUL,
  onHost,
  outer,
  planFor,
  range,
  SHORT_TIMERS,
  STEADY_LEADER,
  statusOf,
  until,
} from './range.js';
import { secretsIn } from './secrets.js';
import { ALL } from './secured.js';

export const SERVERS = ['docker01', 'docker02', 'docker03'] as const;
export const CLIENT = 'docker04';
export const HOSTS = [...SERVERS, CLIENT] as const;
export type Host = (typeof HOSTS)[number];

export const BRIDGE = '172.17.0.1';
/** A user-defined network on every host, such as Compose creates. */
export const OWN_NETWORK = 'shop';

/** Shell expressions for the IDs of a host's own containers. */
export const AGENT = '$(docker ps -aq -f label=raftyard.cluster)';
export const RESOLVER = '$(docker ps -aq -f label=raftyard.resolver)';

const NAME = `${range.name}-resolver`;

type HostLookup = Lookup & { readonly host: Host };

export const onEach = <T>(use: (host: Host) => Promise<T>): Promise<T[]> => Promise.all(HOSTS.map(use));

export class ResolverCluster {
  readonly range: RangeStatus;
  readonly #store = memoryStore();
  /** The document as it was last applied. */
  topology: Topology;

  private constructor(own: RangeStatus) {
    this.range = own;
    const { topology } = readTopology(rangeTopology(NAME, { clients: 1 }));
    if (topology === undefined) throw new Error('the range has no valid topology');
    this.topology = { ...topology, ...ALL, ...SHORT_TIMERS, ...STEADY_LEADER, registerContainers: {} };
  }

  /** Starts new hosts with the lookup programs, and an upstream name server on each of `upstreams`. Deploys nothing. */
  static async start(upstreams: readonly Host[]): Promise<ResolverCluster> {
    await ResolverCluster.remove();
    const [own, archive] = await Promise.all([
      rangeUp({ name: NAME, hosts: HOSTS.length, consul: givenConsul(), ...givenSuite() }),
      buildLookupArchive(temporaryFolder('raftyard-lookups-')),
    ]);
    const cluster = new ResolverCluster(own);
    await onEach(async (host) => {
      await cluster.run(host, `${IMPORT_LOOKUP_IMAGE} && docker network create ${OWN_NETWORK}`, archive);
      if (upstreams.includes(host)) await cluster.run(host, startOutside(cluster.address(host)));
    });
    return cluster;
  }

  static async remove(): Promise<void> {
    await rangeDown(NAME, { engine: false });
  }

  #host(host: string) {
    const found = this.range.hosts.find(({ name }) => name === host);
    if (found === undefined) throw new Error(`no range host ${host}`);
    return found;
  }

  address(host: Host): string {
    return this.#host(host).address;
  }

  /** Runs a script as root on a host, without a time limit, and returns its output. `input` is a file for its standard input. */
  async run(host: string, script: string, input?: string): Promise<string> {
    const { code, stdout, stderr } = await execInHost(
      outer.getContainer(this.#host(host).container),
      ['sh', '-ec', script],
      input === undefined ? undefined : createReadStream(input),
    );
    if (code !== 0) throw new Error(`${host}: ${script}\n${stdout}${stderr}`);
    return stdout.trim();
  }

  async reboot(host: Host): Promise<void> {
    await outer.getContainer(this.#host(host).container).restart({ t: 20 });
  }

  secrets(): Promise<ClusterSecrets> {
    return secretsIn(this.topology, this.#store);
  }

  /** Returns the document with changed DNS settings. */
  withDns(change: Partial<DnsOptions>): Topology {
    const released = {
      containers: true,
      restartDocker: true,
      hosts: false,
      upstream: [],
      search: ['service.consul'],
    };
    return { ...this.topology, dns: { ...released, ...this.topology.dns, ...change } };
  }

  async apply(
    topology: Topology,
    onStep: (event: ProgressEvent) => void = () => undefined,
  ): Promise<Applied> {
    await preparePracticeHosts(topology);
    const applied = await applyTo(topology, { secrets: await this.secrets(), onStep });
    this.topology = topology;
    expect(applied.summary).toMatchObject({ result: 'done', failed: [] });
    return applied;
  }

  async untilHealthy(): Promise<void> {
    const secrets = await this.secrets();
    await until('a healthy cluster', 120_000, async () => {
      expect((await statusOf(this.topology, secrets)).problems).toEqual([]);
      return true;
    });
  }

  /** Starts a web server that the registrar registers as `service`, with an HTTP check. */
  async serve(host: Host, service: string, port: number): Promise<void> {
    const labels = `-l SERVICE_NAME=${service} -l SERVICE_CHECK_HTTP=/passwd -l SERVICE_CHECK_INTERVAL=3s -l SERVICE_CHECK_TIMEOUT=10s`;
    await this.run(
      host,
      `docker run -d --init --restart always --name ${service} -p ${port}:80 ${labels} --entrypoint httpd ${CONSUL} -f -p 80 -h /etc`,
    );
  }

  async lookUp(host: Host, ...command: Parameters<typeof lookupCommand>): Promise<Lookup[]> {
    return parseLookups(await this.run(host, lookupCommand(...command)));
  }

  /** Sends one query from a host; by default to its resolver. */
  ask(host: Host, name: string, type: RecordType = 'A', address = BRIDGE, port = 53): Promise<DnsReply> {
    return onHost(this.topology, host, (connection) => askDns(connection, { address, port }, name, type));
  }

  /** Asks a port of a host from this computer; null if nothing answers. */
  async lookUpFromOutside(name: string, host: Host, port: number): Promise<string[] | null> {
    const resolver = new Resolver({ timeout: 2000, tries: 1 });
    resolver.setServers([`${this.address(host)}:${port}`]);
    return await resolver.resolve4(name).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ETIMEOUT' || error.code === 'ECONNREFUSED') return null;
      throw error;
    });
  }

  /** Changes Docker's `live-restore`, which a reload applies. */
  async setLiveRestore(host: Host, on: boolean): Promise<void> {
    const edit = `import json, os; path = '/etc/docker/daemon.json'
settings = json.load(open(path)) if os.path.exists(path) else {}
json.dump({**settings, 'live-restore': ${on ? 'True' : 'False'}}, open(path, 'w'))`;
    await this.run(host, `python3 -c "${edit}"; systemctl reload docker`);
    await until('live-restore', 60_000, async () => {
      return (await this.run(host, "docker info -f '{{.LiveRestoreEnabled}}'")) === String(on);
    });
  }

  /** Returns when a host's Docker Engine last became ready, in milliseconds since the epoch. */
  async dockerReadyAt(host: string): Promise<number> {
    const time = 'systemctl show docker --timestamp=us -p ActiveEnterTimestamp --value';
    return Number(await this.run(host, `date -d "$(${time})" +%s%3N`));
  }

  /** Returns when each host's Docker Engine and these containers last started. */
  startTimes(containers = `${AGENT} ${RESOLVER}`): Promise<string[]> {
    const engine = 'systemctl show docker -p ActiveEnterTimestampMonotonic';
    return onEach((host) =>
      this.run(host, `${engine}; docker inspect -f '{{.State.StartedAt}}' ${containers}`),
    );
  }

  /** Returns the name servers that a new container gets on each host. */
  nameServers(): Promise<string[]> {
    const command = `docker run --rm --entrypoint sed ${CONSUL} -n 's/^nameserver //p' /etc/resolv.conf`;
    return onEach((host) => this.run(host, command));
  }

  /** Makes a plan while another program listens on port 53 of one address of a host. */
  async planWithPortTaken(host: Host, address: string, topology: Topology): Promise<Plan> {
    const listen = `import socket,time; s=socket.socket(socket.AF_INET,socket.SOCK_DGRAM); s.bind(('${address}',53)); time.sleep(600)`;
    await this.run(host, `systemd-run -q --collect --unit squatter python3 -c "${listen}"`);
    try {
      await until('the listener', 60_000, async () =>
        (await this.run(host, 'ss -lnu')).includes(`${address}:53`),
      );
      const secrets = await this.secrets();
      return await planFor(topology, { secrets: secrets.forPlan() }, secrets);
    } finally {
      await this.run(host, 'systemctl stop squatter');
    }
  }

  /** Waits until a name resolves to exactly these hosts, on each host. */
  async untilResolved(name: string, expected: readonly Host[]): Promise<void> {
    await onEach((host) =>
      until(`${name} on ${host}`, 90_000, async () => {
        const { answers } = await this.ask(host, name);
        expect(answers.map(({ data }) => data).sort()).toEqual(
          expected.map((one) => this.address(one)).sort(),
        );
        return true;
      }),
    );
  }

  /** Runs `work` while a container on every host looks up names. The lookups of each host begin before it and end after it. */
  async watching<T>(
    library: Library,
    names: readonly string[],
    work: () => Promise<T>,
  ): Promise<{ readonly result: T; readonly lookups: readonly HostLookup[] }> {
    const { start, read, remove } = watcher(library, names);
    const lookupsPast = async (time: number) => {
      await onEach((host) =>
        until(`lookups on ${host}`, 60_000, async () =>
          parseLookups(await this.run(host, `${read} --tail 1`)).some(({ at }) => at > time),
        ),
      );
    };
    await onEach((host) => this.run(host, start));
    try {
      await lookupsPast(0);
      const result = await work();
      await lookupsPast(Date.now());
      const lookups = await onEach(async (host) =>
        parseLookups(await this.run(host, read)).map((lookup) => ({ ...lookup, host })),
      );
      return { result, lookups: lookups.flat() };
    } finally {
      await onEach((host) => this.run(host, remove));
    }
  }
}
