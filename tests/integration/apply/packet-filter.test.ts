/** Hosts without firewalld: iptables and nftables as their owners wrote them, and ufw; each from Debian's own package. */

import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { lookUpFrom } from '../../../src/main/features/lookup/path/trace.js';
import { status } from '../../../src/main/features/status/read.js';
import { preparePracticeHosts } from '../../../src/main/range/index.js';
import { english, renderMessages } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { withFirewalld } from '../../support/shortcuts.js';
import { routed } from '../support/container-api.js';
import { install } from '../support/packages.js';
import {
  applyTo,
  bareHosts,
  CONSUL,
  changesLeft,
  destroyAll,
  keepVoters,
  operationsOn,
  planFor,
  RESTART_DOCKER,
  rangeDocument,
  reboot,
  rootScript,
  STEADY_LEADER,
  sharedContext,
  statusOf,
  until,
} from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';

withFirewalld();

const RULES_V4 = '/etc/iptables/rules.v4';
const NFTABLES = '/etc/nftables.conf';

/** A typical rule set: an allow list, with everything else refused. */
const IPTABLES_RULES = `*filter
:INPUT DROP [0:0]
:FORWARD ACCEPT [0:0]
:OUTPUT ACCEPT [0:0]
-A INPUT -i lo -j ACCEPT
-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A INPUT -p tcp -m tcp --dport 22 -j ACCEPT
-A INPUT -p tcp -m tcp --dport 9999 -m comment --comment mine -j ACCEPT
-A INPUT -j REJECT --reject-with icmp-port-unreachable
COMMIT
`;
const NFT_RULES = `#!/usr/sbin/nft -f
flush ruleset
table inet filter {
	chain input {
		type filter hook input priority filter; policy drop;
		iif "lo" accept
		ct state established,related accept
		tcp dport 22 accept # mine
	}
	chain forward {
		type filter hook forward priority filter;
	}
}
`;

let topology: Topology;
const host = (index: number): string => topology.hosts[index]?.name ?? '';
const at = (index: number, text: string): Promise<string> => rootScript(topology, host(index), text);

/** Probes a host from the next one. */
const reach = (index: number, port: number): Promise<string> =>
  at(
    (index + 1) % 3,
    `timeout 2 bash -c 'exec 3<>/dev/tcp/${topology.hosts[index]?.advertise}/${port}' 2>/dev/null && echo open || echo closed`,
  );
const reached = (port: number): Promise<string[]> =>
  Promise.all([0, 1, 2].map((index) => reach(index, port)));

/** Requests the published port of an unrelated container from another host. */
const hello = async (index: number): Promise<string> => {
  let answer = '';
  await until(`an answer of ${host(index)}`, 60_000, async () => {
    const target = topology.hosts[index]?.advertise;
    answer = await at((index + 1) % 3, `curl -s --max-time 3 http://${target}:8088/ || true`);
    return answer !== '';
  });
  return answer;
};

const file = (path: string, content: string): string => `cat > ${path} <<'EOF'\n${content}EOF\n`;
/**
 * A legacy encoding, behind a symlink as for rules kept in a repository (not in a home folder, which Debian's nftables.service cannot
 * read).
 */
const ODD = `printf '# T\\374r\\n' >> ${NFTABLES}; mv ${NFTABLES} /srv/rules.nft; ln -s /srv/rules.nft ${NFTABLES}`;
const NO_ODD = `grep -c $(printf 'T\\374r') ${NFTABLES}; readlink ${NFTABLES}; sed -i '/^# T.r$/d' /srv/rules.nft`;

beforeAll(async () => {
  topology = await rangeDocument();
  await bareHosts(topology);
  await Promise.all([0, 1, 2].map((index) => at(index, 'systemctl disable --now firewalld 2>/dev/null')));
  await Promise.all([
    install(topology, host(0), 'netfilter-persistent', 'iptables-persistent'),
    install(topology, host(1), 'nftables', 'libedit2', 'libbsd0'),
    install(topology, host(2), 'ufw', 'ucf'),
  ]);
  await Promise.all([
    at(0, `${file(RULES_V4, IPTABLES_RULES)} systemctl restart netfilter-persistent; ${RESTART_DOCKER}`),
    at(
      1,
      `${file(NFTABLES, NFT_RULES)} ${ODD}; systemctl enable --now nftables 2>/dev/null && { ${RESTART_DOCKER}; }`,
    ),
    at(2, `ufw allow 22/tcp >/dev/null; ufw --force enable >/dev/null; ${RESTART_DOCKER}`),
  ]);
  await Promise.all(
    [0, 1, 2].map((index) =>
      at(
        index,
        `docker run -d --stop-signal SIGKILL --name web --restart always -p 8088:8080 --entrypoint sh ${CONSUL} -c 'while :; do printf "HTTP/1.0 200 OK\\r\\n\\r\\nhello" | nc -l -p 8080; done'`,
      ),
    ),
  );
});
afterAll(async () => {
  await Promise.all([
    at(
      0,
      `iptables -P INPUT ACCEPT; iptables -F INPUT; dpkg --purge iptables-persistent netfilter-persistent >/dev/null 2>&1; rm -rf /etc/iptables`,
    ),
    at(
      1,
      `nft delete table inet filter; dpkg --purge nftables >/dev/null 2>&1; rm -f ${NFTABLES} /srv/rules.nft`,
    ),
    at(2, 'ufw --force disable >/dev/null; dpkg --purge ufw ucf >/dev/null 2>&1; rm -rf /etc/ufw'),
  ]);
  await bareHosts(topology);
  await Promise.all([0, 1, 2].map((index) => at(index, RESTART_DOCKER)));
});

describe('a cluster on hosts with iptables, nftables and ufw', () => {
  beforeEach(afterEarlierSteps);
  it('starts with only its own ports open, and an unrelated container stays reachable', async () => {
    expect(await reached(8301)).toEqual(['closed', 'closed', 'closed']);
    for (const index of [0, 1, 2]) expect(await hello(index)).toBe('hello');
    const { plan, summary } = await applyTo(topology);
    const opening = plan.steps.filter(({ action }) => action.kind === 'firewall-open');
    expect(opening.map(({ title }) => english(title).split(' ').at(-1))).toEqual([
      'iptables',
      'nftables',
      'ufw',
    ]);
    expect(opening[0]?.commands.join('\n')).toContain(`# added to ${RULES_V4}:\n#   -A INPUT -s `);
    expect(opening[1]?.commands.join('\n')).toContain(
      `# added to ${NFTABLES}:\n#   insert rule inet filter input`,
    );
    expect(summary.failed).toEqual([]);
    expect((await statusOf(topology)).problems).toEqual([]);
    expect(await reached(8301)).toEqual(['open', 'open', 'open']);
    expect(await reached(8500)).toEqual(['closed', 'closed', 'closed']);
    for (const index of [0, 1, 2]) expect(await hello(index)).toBe('hello');
    expect(await changesLeft(topology)).toBe(0);
  });

  it('recovers after the hosts restart, because the distribution loads the rules', async () => {
    await keepVoters(topology, host(0));
    await Promise.all([0, 1].map((index) => reboot(host(index))));
    await until('both in the cluster', 90_000, async () => (await statusOf(topology)).healthy);
    for (const index of [0, 1]) {
      expect(await reach(index, 8301)).toBe('open');
      expect(await hello(index)).toBe('hello');
    }
    expect(await changesLeft(topology)).toBe(0);
  });

  it('restores a deleted rule exactly once', async () => {
    const count = `iptables -S INPUT | grep -c raftyard- || true`;
    const before = await at(0, count);
    await at(
      0,
      `iptables -D INPUT "$(iptables -S INPUT | grep -n raftyard- | head -n 1 | cut -d: -f1 | awk '{print $1 - 1}')"`,
    );
    expect(Number(await at(0, count))).toBe(Number(before) - 1);
    const { plan } = await applyTo(topology);
    expect(
      plan.steps.filter(({ action }) => action.kind === 'firewall-open').map((step) => step.host),
    ).toEqual([host(0)]);
    expect(await at(0, count)).toBe(before);
    expect(await at(0, `grep -c raftyard- ${RULES_V4}`)).toBe(before);
  });

  it('removes only its own rules on destroy, and keeps those added by others', async () => {
    const added = '-A INPUT -p tcp -m tcp --dport 7777 -m comment --comment added -j ACCEPT';
    await at(0, `iptables -I ${added.slice(3)}; sed -i 's/^COMMIT$/${added}\\nCOMMIT/' ${RULES_V4}`);
    await at(1, `nft insert rule inet filter input tcp dport 7777 accept; echo '# added' >> ${NFTABLES}`);
    expect((await destroyAll(topology)).failed).toEqual([]);
    expect(await reached(8301)).toEqual(['closed', 'closed', 'closed']);
    for (const index of [0, 1, 2]) expect(await hello(index)).toBe('hello');
    expect(`${await at(0, `cat ${RULES_V4}`)}\n`).toBe(IPTABLES_RULES.replace('COMMIT', `${added}\nCOMMIT`));
    expect(await at(0, `stat -c %a ${RULES_V4}; iptables -S INPUT | grep -c 'raftyard-' || true`)).toMatch(
      /^6[04][04]\n0$/,
    );
    expect(await at(0, 'iptables -S INPUT')).toContain(added);
    expect(await at(1, `LC_ALL=C; export LC_ALL; ${NO_ODD}`)).toBe('1\n/srv/rules.nft');
    expect(`${await at(1, `cat ${NFTABLES}`)}\n`).toBe(`${NFT_RULES}# added\n`);
    const chain = await at(1, 'nft list chain inet filter input');
    expect(chain).toContain('tcp dport 7777 accept');
    expect(chain).not.toContain('raftyard-');
    expect(await at(2, 'ufw show added')).not.toContain('raftyard');
    expect(await at(2, 'ufw show added')).toContain('22/tcp');
  });

  it('warns about rules that will not survive a restart, and stops no filter that would flush Docker’s rules', async () => {
    await at(0, 'systemctl disable netfilter-persistent 2>/dev/null');
    const plan = await planFor(topology);
    const step = plan.steps.find(({ action, host: on }) => action.kind === 'firewall-open' && on === host(0));
    expect(english(step?.note ?? '')).toContain('apply again after the host restarts');
    const disabling = await planFor({ ...topology, firewall: 'disable' });
    expect(
      disabling.steps.filter(({ action }) => action.kind === 'firewall-disable').map((entry) => entry.host),
    ).toEqual([host(2)]);
    await at(0, 'systemctl enable netfilter-persistent 2>/dev/null');
  });
});

it('networks of both families replace the rules for each host, and are removed again', async () => {
  const network = (topology.hosts[0]?.advertise ?? '').replace(/\d+$/, '0/24');
  const wide = { ...topology, networks: [network, 'fd00:7::/64', '203.0.113.9/32', 'fd00:8::1/128'] };
  const listed = ['iptables -S INPUT; ip6tables -S INPUT', 'nft list table inet filter', 'ufw show added'];
  const rules = () => Promise.all(listed.map((command, index) => at(index, command)));
  for (const document of [topology, wide])
    expect((await applyTo(document)).summary).toMatchObject({ result: 'done', failed: [] });
  expect(await changesLeft(wide)).toBe(0);
  expect(await reached(8301)).toEqual(['open', 'open', 'open']);
  for (const text of await rules()) {
    expect(text).toContain(network);
    for (const { advertise } of topology.hosts) expect(text).not.toContain(advertise);
  }
  await destroyAll(wide);
  for (const text of await rules()) expect(text).not.toContain('raftyard');
});

describe('a resolver behind iptables, nftables and ufw', { timeout: 600_000 }, () => {
  const BRIDGE = '172.17.0.1';
  const onAll = <T>(use: (index: number) => Promise<T>): Promise<T[]> => Promise.all([0, 1, 2].map(use));
  const run = (name: string, options: string): string =>
    `docker run -d --stop-signal SIGKILL --name ${name} --dns ${BRIDGE} ${options} --entrypoint httpd ${CONSUL} -f -p 80 -h /etc`;
  const onNetwork = (name: string, options = ''): string =>
    `docker network create ${options} ${name} && ${run(name, `--net ${name}`)}`;
  const onBridge = (name: string): string => onNetwork(name, `-o com.docker.network.bridge.name=${name}0`);
  const blocked = async (): Promise<string[]> =>
    (await statusOf(document)).warnings.flatMap(({ code, message }) =>
      code === 'containers-blocked' ? message : [],
    );
  let document: Topology;

  beforeEach(afterEarlierSteps);
  afterAll(() => onAll((index) => at(index, 'docker rm -f shop named later late; docker network prune -f')));

  it('answers on named bridges and later networks, but not to other hosts', async () => {
    const services = [{ id: 'shop', name: 'shop', port: 8089, tags: [], meta: {}, checks: [] }];
    document = {
      ...topology,
      ...STEADY_LEADER,
      dns: {
        containers: false,
        hosts: false,
        resolver: true,
        upstream: [topology.hosts[0]?.advertise ?? ''],
        search: [],
      },
      datacenters: topology.datacenters.map((one) => ({
        ...one,
        nodes: one.nodes.map((node) => ({ ...node, services })),
      })),
    };
    await onAll((index) => at(index, `${run('shop', '-p 8089:80')} && ${onBridge('named')}`));
    await preparePracticeHosts(document);
    expect((await applyTo(document)).summary).toMatchObject({ result: 'done', failed: [] });
    await onAll(async (index) => {
      await at(index, onNetwork('later', '--subnet 10.213.0.0/24'));
      for (const name of ['shop', 'named', 'later'])
        expect(
          await at(index, `docker exec ${name} busybox nslookup shop.service.consul. 2>&1 || true`),
          `${name} on ${host(index)}`,
        ).toContain(topology.hosts[index]?.advertise);
    });
    for (const index of [0, 1, 2])
      expect(await routed(topology, host((index + 1) % 3), host(index), 53)).toBe('closed');
    expect(await changesLeft(document)).toBe(0);
  });

  it('names a service that containers on its own host cannot reach, until the printed rule is added', async () => {
    const issues = (await planFor(document)).issues.filter(({ code }) => code === 'containers-blocked');
    const messages = issues.map(({ message }) => english(message));
    expect(messages).toEqual(
      ['iptables', 'nftables', 'ufw'].map((kind) => expect.stringMatching(`^${kind} .* shop .*:8089`)),
    );
    expect.soft(await blocked()).toEqual(messages);
    const from = { host: host(2), container: 'later' };
    const { path } = await operationsOn(document).open(
      document,
      (access) => lookUpFrom(access, 'shop.service.consul', {}, from),
      { signal: new AbortController().signal },
    );
    const hints = issues.map(({ hint = '' }) => english(hint));
    expect.soft(path?.hops.flatMap(({ next }) => (next ? english(next) : []))).toContain(hints[2]);
    await onAll((index) => at(index, hints[index]?.split('`')[1] ?? 'false'));
    expect(await blocked()).toEqual([]);
  });

  it('names a bridge that got its own name later, and removes all of its rules on destroy', async () => {
    await at(2, onBridge('late'));
    expect.soft(renderMessages(await status(document, sharedContext(document))).problems).toContainEqual(
      expect.objectContaining({
        code: 'container-dns-broken',
        host: host(2),
        message: expect.stringMatching(/firewall rule blocks .*: late$/),
      }),
    );
    await onAll((index) => at(index, 'docker rm -f shop named later late || true'));
    expect((await destroyAll(document)).failed).toEqual([]);
    for (const rules of await onAll((index) =>
      at(index, 'iptables -S; nft list ruleset; ufw show added; true'),
    ))
      expect(rules).not.toContain('raftyard');
  });
});

describe('hosts with the chains of other programs', { timeout: 600_000 }, () => {
  const TAILSCALE = `iptables -N ts-input; iptables -I INPUT -j ts-input
iptables -A ts-input -i tailscale0 -j ACCEPT; iptables -A ts-input -s 100.64.0.0/10 ! -i tailscale0 -j DROP`;
  const BANS = `nft -f - <<'EOF'
table ip bans {
  set banned { type ipv4_addr; elements = { 203.0.113.9 }; }
  chain check { ip saddr @banned drop; ct state invalid drop; tcp dport 23 reject; }
  chain input { type filter hook input priority -10; jump check; }
}
EOF`;
  const NESTED = `iptables -N outer; iptables -N inner; iptables -A INPUT -j outer; iptables -A outer -g inner
iptables -A inner ! -i lo -p tcp --dport 8300:8302 -j DROP`;
  const NO_CHAINS =
    'iptables -F INPUT; for chain in ts-input outer inner; do iptables -F $chain; iptables -X $chain; done';
  const firewallsOpened = async (): Promise<string[]> =>
    (await planFor(topology)).steps.flatMap(({ action, host: name }) =>
      action.kind === 'firewall-open' ? `${name} ${action.firewall}` : [],
    );

  afterAll(() =>
    Promise.all([0, 1].map((index) => at(index, `${NO_CHAINS}; nft delete table ip bans; true`))),
  );

  it('get rules only where packets are dropped, also in both iptables and nftables', async () => {
    await at(0, `iptables -P INPUT ACCEPT; iptables -F INPUT; ${TAILSCALE}`);
    await at(1, `${TAILSCALE}; ${BANS}`);
    expect(await firewallsOpened()).toEqual([`${host(1)} nftables`, `${host(2)} ufw`]);
    const ownAddress = `element ip bans banned '{ ${topology.hosts[1]?.advertise} }'`;
    await at(1, `nft add ${ownAddress}`);
    expect(JSON.stringify((await planFor(topology)).steps)).toContain('ip bans input ip saddr');
    await at(1, `nft delete ${ownAddress}; ${NESTED}`);
    expect(await firewallsOpened()).toEqual([`${host(1)} iptables`, `${host(1)} nftables`, `${host(2)} ufw`]);
    expect((await applyTo(topology)).summary).toMatchObject({ result: 'done', failed: [] });
    expect(await reached(8301)).toEqual(['open', 'open', 'open']);
    expect(await at(1, 'nft list table ip bans')).not.toContain('raftyard');
    expect(await changesLeft(topology)).toBe(0);
    // As an earlier release left a host: its rules in iptables, which has only Tailscale's chain.
    await at(1, 'iptables -D INPUT -j outer');
    expect(await changesLeft(topology)).toBe(0);
    expect((await destroyAll(topology)).failed).toEqual([]);
    expect(await at(1, `iptables -S; nft list ruleset; cat ${NFTABLES}`)).not.toContain('raftyard');
  });
});
