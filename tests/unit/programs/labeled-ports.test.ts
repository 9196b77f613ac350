/** The decisions of the guard's program about labeled ports, and what the probe reads from its rules. */
import { lstatSync, mkdirSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseLabeledPorts } from '../../../src/main/probes/private-ports.js';
import { guardFiles, guardLayout } from '../../../src/shared/capabilities/port-guard/desired/guard.js';
import { PRIVATE_NETWORKS } from '../../../src/shared/capabilities/port-guard/desired/labeled-ports.js';
import type { LabeledRules } from '../../../src/shared/desired/labeled-ports.js';
import { insideOf, isLinkLocal, isPrivateAddress } from '../../../src/shared/values/index.js';
import { IPTABLES, nftFor } from './packet-filters.js';
import { POSIX_SHELLS, type Shell, StubbedHost } from './stubbed-host.js';

const LAYOUT = guardLayout('0a1b2c3d-0000-4000-8000-000000000000', '/opt/consul');
const RULES: LabeledRules = {
  publicPorts: ['8000-8099'],
  spared: ['22'],
  admitted: ['192.0.2.1'],
  bridges: [],
};
const STORED = '/var/lib/raftyard-ports-0a1b2c3d';
const STATE = `/run/${LAYOUT.name}.ports`;

const socket = (protocol: string, local: string, program?: string): string =>
  `${protocol} LISTEN 0 128 ${local} *:* ${program === undefined ? '' : `users:(("${program}",pid=7,fd=3))`}\n`;

const translation = (chain: string, port: number): string =>
  `-A ${chain} -p tcp -m tcp --dport ${port} -j DNAT --to-destination 172.18.0.2:80\n`;

/** Writes the commands for the second copy to /run/held. */
const HOLDING_NFT = `case $1 in -c) cat >/dev/null ;; -i) exec cat >/run/held ;; *) ${nftFor('labeled')} ;; esac`;

function hostWith(shell: Shell, stored: string, stubs: Record<string, string | null> = {}) {
  const host = new StubbedHost(shell);
  const install = (labeled: LabeledRules | undefined): void =>
    host.write(LAYOUT.script, guardFiles(LAYOUT, { bridge: 'docker0', api: false, labeled })[0].content);
  install(RULES);
  for (const path of ['/run/sockets', '/proc/net/if_inet6']) host.write(path, '');
  host.write(STORED, `ports ${stored} end\n`);
  host.stub({
    nft: nftFor('labeled'),
    ss: 'cat /run/sockets',
    systemctl: '',
    ...IPTABLES,
    ...stubs,
  });
  const run = async (...args: string[]) => (await host.run(LAYOUT.script, args)).code;
  const lines = (name: string): string[] => (host.read(`/run/${name}`) ?? '').split('\n');
  const inForce = () => {
    const all = new Map([
      ['labeled-nft', lines('nft').map((line) => `raftyard_labeled_0a1b2c3d ${line}`)],
      ['labeled-iptables', lines('v4')],
      ['labeled-ip6tables', lines('v6')],
    ]);
    return parseLabeledPorts(all) ?? [];
  };
  /** Returns the ports that the probe finds closed. */
  const closed = (): string =>
    inForce()
      .flatMap((rules) => rules.closed.map(({ port, protocol }) => `${port}/${protocol}`))
      .join(' ');
  /** Returns what it finds closed in advance. */
  const ranges = (): string =>
    inForce()
      .flatMap((rules) => (rules.ranges ?? []).map(({ entry, protocol }) => `${entry}/${protocol}`))
      .join(' ');
  /** Runs the service. `rounds` has the branches of a `case` on the number of the round, and the last must exit with 1. */
  const watch = (rounds: string) => {
    host.stub({
      sleep: `send() { printf '%s\\n' "$1" >${LAYOUT.pipe}; }
        await() { for _ in $(seq 400); do if eval "$1"; then return; fi; sleep 0.05; done; }
        echo >>/run/rounds
        case $(($(wc -l </run/rounds))) in ${rounds} esac`,
    });
    return host.run(LAYOUT.script, ['--watch']);
  };
  return { host, install, run, closed, ranges, watch };
}

describe.each(POSIX_SHELLS)('under %s, the labeled ports', (shell) => {
  it.each([
    ['nft', {}],
    ['iptables', { nft: null }],
  ])('close with %s after a reboot, except the public ones and those of SSH', async (_, stubs) => {
    const { host, install, run, closed } = hostWith(
      shell,
      '22/tcp 443/udp 5432/tcp 53/udp 80/tcp 8080/tcp',
      stubs,
    );
    expect([await run('--check'), await run(), await run('--check')]).toEqual([1, 0, 0]);
    expect(closed()).toBe('5432/tcp 53/udp');
    install({ ...RULES, publicPorts: ['53'] });
    expect([await run('--check'), await run(), closed()]).toEqual([1, 0, '5432/tcp 8080/tcp']);
    install({ ...RULES, kept: ['5432/tcp'] });
    expect([await run(), closed()]).toEqual([0, '5432/tcp']);
    install(undefined);
    expect([await run(), closed(), host.read(STORED), host.read(STATE)]).toEqual([
      0,
      '',
      undefined,
      undefined,
    ]);
  });

  it('close only for translated packets where a program or the kernel listens', async () => {
    const { host, run, closed } = hostWith(shell, '2222/tcp 2222/udp 51820/udp 53/udp 5432/tcp 6379/tcp');
    const sockets = [
      socket('tcp', '[::]:2222', 'sshd'),
      socket('udp', '0.0.0.0:51820'),
      socket('udp', '127.0.0.53%lo:53', 'systemd-resolve'),
      socket('tcp', '[::1]:6379', 'redis'),
      socket('tcp', '*:5432', 'docker-proxy'),
    ];
    host.write('/run/sockets', sockets.join(''));
    await run();
    expect(closed()).toBe('5432/tcp 6379/tcp 2222/udp 53/udp');
    expect(host.read('/run/nft')).toContain(
      'ct status dnat meta l4proto tcp ct original proto-dst { 2222, 5432, 6379 }',
    );
  });

  it.each([
    ['stay open to a program if the sockets cannot be read', 'exit 1', ''],
    [
      'close although ss misses the owner of a new proxy',
      `[ -e /run/read ] && echo '${socket('tcp', '*:5432', 'docker-proxy')}' || echo '${socket('tcp', '*:5432')}'; : >/run/read`,
      '5432/tcp',
    ],
  ])('%s', async (_, ss, expected) => {
    const { run, closed } = hostWith(shell, '5432/tcp', { ss });
    expect([await run(), closed()]).toEqual([0, expected]);
  });

  it('yield to dockerd and Swarm’s ingress, but not where dockerd stands in for a container’s proxy', async () => {
    const ports = [2377, 5432, 5433, 6379, 9090];
    const { host, run, closed } = hostWith(shell, `${ports.join('/tcp ')}/tcp 9091/tcp`);
    host.write('/run/sockets', ports.map((port) => socket('tcp', `*:${port}`, 'dockerd')).join(''));
    // Docker's rules are unknown so far.
    await run();
    expect(closed()).toBe('2377/tcp 5432/tcp 5433/tcp 6379/tcp 9090/tcp 9091/tcp');
    const ofContainers = [5432, 6379].map((port) => translation('DOCKER ! -i docker0', port));
    const ofIngress = [6379, 9090, 9091].map((port) => translation('DOCKER-INGRESS', port));
    host.write('/run/v4-nat', ['-N DOCKER\n', ...ofContainers, ...ofIngress].join(''));
    host.write('/run/v6-nat', translation('DOCKER', 5433));
    rmSync(host.path(STATE));
    expect([await run(), await run('--check')]).toEqual([0, 0]);
    expect(closed()).toBe('5432/tcp 5433/tcp 6379/tcp 9091/tcp');
    expect(host.read('/run/nft')).toContain('proto-dst { 80, 443, 22, 9090 } accept');
  });

  it('that are kept without a registrar are released for good after ten minutes in which nothing listens', async () => {
    // Each look at the sockets is one round, because a port is vacant. 5432 has two gaps of 100 rounds, and 9091 is vacant from round 100.
    const ss = `echo >>/run/looks; looks=$(wc -l </run/looks)
      [ $looks != 100 ] || echo '${socket('tcp', '*:5432', 'docker-proxy')}'
      [ $looks -ge 100 ] || echo '${socket('tcp', '*:9091', 'docker-proxy')}'
      [ $looks != 150 ] || cp ${STORED} /run/before`;
    const { host, install, run, closed, watch } = hostWith(shell, '', {
      ss: `[ $1 = -lntu ] || exit 0\n${ss}`,
    });
    const kept = ['5432/tcp', '9090/tcp', '9091/tcp'];
    install({ ...RULES, kept });
    await run();
    await watch(`202) await '[ $(wc -l </run/looks) -ge 200 ]'; exit 1 ;;`);
    expect(host.read('/run/before')).toContain(`ports ${kept.join(' ')} end`);
    expect([await run('--check'), closed()]).toEqual([0, '5432/tcp 9091/tcp']);
    expect(host.read('/run/nft')).not.toContain('9090');
    for (const lostInReboot of [STATE, '/run/nft']) rmSync(host.path(lostInReboot));
    expect([await run(), closed()]).toEqual([0, '5432/tcp 9091/tcp']);
    install({ ...RULES, kept: ['9090/tcp'] });
    expect([await run(), closed()]).toEqual([0, '9090/tcp']);
  }, 90_000);

  it('that are kept stay closed while Docker is down', async () => {
    const { install, run, closed, watch } = hostWith(shell, '', { systemctl: 'echo >>/run/asked; exit 3' });
    install({ ...RULES, kept: ['5432/tcp'] });
    await run();
    const { calls } = await watch(`160) await '[ -e /run/asked ]'; sleep 1; exit 1 ;;`);
    expect([closed(), calls.filter((call) => call.startsWith('systemctl')).length]).toEqual(['5432/tcp', 1]);
  }, 90_000);

  it('get a pipe in place of a link to a directory, which stays empty', async () => {
    const { host, run, watch } = hostWith(shell, '5432/tcp');
    await run();
    for (const folder of ['/etc/other', dirname(LAYOUT.pipe)])
      mkdirSync(host.path(folder), { recursive: true });
    symlinkSync(host.path('/etc/other'), host.path(LAYOUT.pipe));
    await watch('1) exit 1 ;;');
    expect(readdirSync(host.path('/etc/other'))).toEqual([]);
    expect(lstatSync(host.path(LAYOUT.pipe)).mode.toString(8)).toBe('10600');
  });

  it('follow the registrar, but only if it sends nothing but ports', async () => {
    const { host, run, closed, watch } = hostWith(shell, '5432/tcp');
    await run();
    const bad = [
      'ports 1/tcp',
      'ports 0/tcp end',
      'ports 65536/tcp end',
      'ports 9-1/tcp end',
      'ports any:1-2-3/tcp end',
      'ports at:example.com end',
      'ports via:80=x/tcp=::1 end',
      'ports other:1/tcp end',
      'ports 1/sctp end',
      'ports * end',
      'ports 1/tcp; flush ruleset end',
    ];
    const { stderr, calls } = await watch(
      `1) ${bad.map((line) => `send '${line}'`).join('; ')}; send 'ports 6379/tcp 53/udp end'; await 'grep -q 6379 ${STORED}'; exit 1 ;;`,
    );
    expect(stderr.match(/something other than ports/g)).toHaveLength(bad.length);
    // A service that starts sets the rules once in any case.
    expect(calls.filter((call) => call === 'nft -f -').length).toBeLessThanOrEqual(2);
    expect([closed(), host.read(STORED)]).toEqual(['6379/tcp 53/udp', 'ports 6379/tcp 53/udp end\n']);
  });

  it('are remembered although no new file fits on the disk', async () => {
    const { host, run, closed, watch } = hostWith(shell, '5432/tcp 5433/tcp', { cp: 'exit 1' });
    await run();
    await watch(
      `1) send 'ports 6379/tcp end'; await 'grep -q 6379 ${STORED}'; rm /run/nft ${STATE}; exit 1 ;;`,
    );
    expect(host.read(STORED)).toMatch(/^ports 6379\/tcp end\n./);
    expect([await run(), closed()]).toEqual([0, '6379/tcp']);
  });

  it('yield to a program that takes a free one, without the registrar', async () => {
    const { run, closed, watch } = hostWith(shell, '2222/tcp 5432/tcp');
    await run();
    await watch(
      `5) echo '${socket('tcp', '*:2222', 'sshd')}' >/run/sockets ;; 6) await 'grep -q "dport .*2222.* accept" /run/nft'; exit 1 ;;`,
    );
    expect(closed()).toBe('5432/tcp');
  });

  it('yield to a program whose socket looks like the proxy’s', async () => {
    const ss = `case $1 in *p) cat /run/sockets ;; *) sed 's/users.*//' /run/sockets ;; esac`;
    const { host, run, closed, watch } = hostWith(shell, '2222/tcp', { ss });
    host.write('/run/sockets', socket('tcp', '*:2222', 'docker-proxy'));
    await run();
    await watch(
      `4) sleep 1; echo '${socket('tcp', '*:2222', 'sshd')}' >/run/sockets; send 'ports 2222/tcp end'; sleep 1 ;;
       8) await 'grep -q "dport .*2222.* accept" /run/nft'; exit 1 ;;`,
    );
    expect(closed()).toBe('');
  });

  const DOCKER = `echo '0123456789ab 0.0.0.0:40001->80/tcp, [::]:40001->80/tcp, :::40002-40003->81-82/tcp, 53/udp'
    echo 'ba9876543210 0.0.0.0:40005->80/tcp'`;

  it.each([
    ['nft', {}],
    ['iptables', { nft: null }],
  ])(
    'close a range with %s, except for programs, public ports and unlabeled containers',
    async (_, stubs) => {
      const list = 'any:40000-40009/tcp any:8090-8101/udp open:40007/tcp ask:0123456789ab';
      const { host, run, ranges } = hostWith(shell, list, { ...stubs, docker: DOCKER });
      host.write('/run/sockets', socket('tcp', '*:40008', 'nfsd') + socket('tcp', '*:40005', 'docker-proxy'));
      expect([await run(), await run('--check')]).toEqual([0, 0]);
      expect(ranges()).toBe('40005/tcp 40000/tcp 40004-40006/tcp 40009/tcp 8100-8101/udp');
      // Over IPv4, only the proxy's port is closed, so no program of the host is affected.
      expect(host.read('/run/v4') ?? '').not.toContain('--dport 40000:40009');
    },
  );

  it('do not start a Docker that is stopped by asking it', async () => {
    const { host, ranges } = hostWith(shell, 'any:40000-40009/tcp ask:0123456789ab', {
      docker: DOCKER,
      systemctl: 'exit 3',
    });
    const { calls } = await host.run(LAYOUT.script);
    expect([calls.filter((call) => call.startsWith('docker')), ranges()]).toEqual([[], '40000-40009/tcp']);
    // While it starts, its proxies also relay IPv4.
    expect(host.read('/run/nft')).toMatch(/^ct state new tcp dport 40000-40009 jump sources/m);
  });

  it.each([
    ['{ "live-restore": true }', '40000/tcp 40004-40009/tcp'],
    ['{}', '40000-40009/tcp'],
  ])(
    'spare unlabeled containers while Docker is down only if they outlive it: %s',
    async (settings, expected) => {
      const { host, run, ranges, watch } = hostWith(shell, '', {
        docker: DOCKER,
        systemctl: '[ ! -e /run/down ]',
      });
      host.write('/etc/docker/daemon.json', settings);
      await run();
      await watch(
        `1) send 'ports any:40000-40009/tcp ask:0123456789ab new:40001/tcp end'; await 'grep -q 40002 /run/nft'; : >/run/down ;;
       2) await 'grep -q "^ct state new tcp dport 40000-40009" /run/nft'; exit 1 ;;`,
      );
      expect(ranges()).toBe(expected);
    },
  );

  it('close an unlabeled container’s port although a request meets Docker’s restart, and hangs', async () => {
    const { host, run, ranges, watch } = hostWith(shell, 'any:40000-40009/tcp ask:0123456789ab', {
      docker: `if [ -e /run/restarts ]; then : >/run/down; sleep 8 >/dev/null; : >/run/started; fi; ${DOCKER}`,
      systemctl: '[ ! -e /run/down ]',
    });
    await run();
    expect(ranges()).toBe('40000/tcp 40004-40009/tcp');
    await watch(
      `1) : >/run/restarts; send 'ports 5432/tcp any:40000-40009/tcp ask:0123456789ab end'
        await 'grep -q stopped ${STATE} && grep -q "^ct state new tcp dport 40000-40009" /run/nft'; exit 1 ;;`,
    );
    expect([ranges(), host.read('/run/started')]).toEqual(['40000-40009/tcp', undefined]);
  });

  it('spare an unlabeled container, and IPv4 for programs, in a new range before Docker has answered', async () => {
    const { host, run, ranges, watch } = hostWith(shell, '', { docker: 'cp /run/nft /run/early; exit 1' });
    await run();
    const { calls } = await watch(
      `1) send 'ports any:40000-40009/tcp ask:0123456789ab new:40001/tcp end'; await '[ -s /run/early ]' ;; 2) sleep 1; exit 1 ;;`,
    );
    expect(host.read('/run/early')).toMatch(
      /^tcp dport 40001 accept.*\nmeta nfproto ipv6 ct state new tcp dport 40000-/m,
    );
    expect(ranges()).toBe('40000/tcp 40002-40009/tcp');
    expect(host.read(STORED)).not.toContain('new:');
    expect(calls).toContainEqual(expect.stringMatching(/^docker -H unix:/));
  });

  it('spare the ports of a range that the user translates', async () => {
    const { host, run, ranges } = hostWith(shell, 'any:40000-40009/tcp');
    const own =
      '-A PREROUTING -p tcp -m multiport --dports 40001,40005:40007 -j DNAT --to-destination 172.18.0.3\n';
    host.write('/run/v4-nat', own + translation('DOCKER', 40_003));
    await run();
    expect(ranges()).toBe('40000/tcp 40002-40004/tcp 40008-40009/tcp');
  });

  it('close a port that a labeled container holds although an unlabeled one has it too, and forget it at a reboot', async () => {
    const { host, run, closed, watch } = hostWith(shell, '', { docker: DOCKER });
    await run();
    await watch(
      `1) send 'ports any:40000-40009/tcp ask:0123456789ab now:40001/tcp end'; await 'grep -q open: ${STATE} && grep -q 40002 /run/nft'; exit 1 ;;`,
    );
    expect([closed(), host.read(STORED)]).toEqual([
      '40001/tcp',
      'ports any:40000-40009/tcp ask:0123456789ab end\n',
    ]);
  });

  it('close a public address of a container, except behind the host’s open ports, and at public ones behind none', async () => {
    const ways = ['443=8443/tcp', '5432=80/tcp', '7990-8009=90/udp'].map((way) => `via:${way}=2001:db8::2`);
    const { host, run } = hostWith(shell, `at:2001:db8::2 ${ways.join(' ')}`);
    await run();
    expect(host.read('/run/nft')?.match(/(?<=^ip6 daddr 2001:db8::2 ).*(?= comment)/gm)).toEqual([
      'tcp dport 8443 accept',
      'udp dport 100-109 accept',
      'tcp dport 8443 jump bridges',
      'tcp dport 80 jump bridges',
      'udp dport 90-109 jump bridges',
      ...['tcp', 'udp'].flatMap((one) => [
        `${one} dport 8000-8099 accept`,
        `${one} dport { 80, 443 } accept`,
      ]),
      'jump bridges',
    ]);
  });

  it('leave a tunnel’s routes to private addresses open, but not those to public ones', async () => {
    const { host, install, run } = hostWith(shell, 'at:2001:db8::2');
    install({ ...RULES, tunnels: ['gateway'] });
    await run();
    expect(host.read('/run/nft')).toMatch(
      /2001:db8::2 jump bridges.*"wg\*" accept.*"gateway" accept.*daddr 172.16.0.0\/12 jump bridges/s,
    );
  });

  it('leave the routes to containers alone on a host without a labeled one', async () => {
    for (const [list, isClosed] of [
      ['', false],
      ['routes', true],
    ] as const) {
      const { host, run } = hostWith(shell, list);
      await run();
      expect(host.read('/run/nft')?.includes('ip daddr 172.16.0.0/12 jump bridges')).toBe(isClosed);
    }
  });

  it('close in the second copy while the slow work hangs, which then skips the outdated lists', async () => {
    const { host, run, closed, watch } = hostWith(shell, '5432/tcp', {
      nft: `${HOLDING_NFT}; status=$?; cat /run/nft >>/run/all; exit $status`,
      ss: '[ ! -e /run/slow ] || { : >/run/hanging; while [ -e /run/slow ]; do sleep 0.02; done; }',
    });
    await run();
    host.write('/run/slow', '');
    await watch(
      `1) await '[ -e /run/hanging ]'; send 'ports 6001/tcp end'; send 'ports 6002/tcp end'; await 'grep -q 6002 /run/held'
        cp /run/held /run/early; rm /run/slow; await 'grep -q 6002 ${STORED}'; exit 1 ;;`,
    );
    expect(host.read('/run/early')).toMatch(/^flush chain .* input tcp dport 6002 jump sources; /m);
    expect(host.read('/run/all')).not.toContain('dport 6001');
    expect(closed()).toBe('6002/tcp');
  });

  it('close in the early chains of the second copy, until their list replaces those rules', async () => {
    const { host, run, watch } = hostWith(shell, '5432/tcp', { nft: HOLDING_NFT });
    await run();
    await watch(
      `1) await 'grep -q "^flush" /run/held'; send 'first ports 6001/tcp end'; send 'first ports any:7000-7009/tcp routes open:7001/tcp end'
        await 'grep -q "early_input [^;]*7009.*172.16" /run/held'; cp /run/held /run/early
        send 'ports 5432/tcp 6001/tcp end'; await 'tail -n 2 /run/held | grep -q "5432, 6001.*early_forward"'; exit 1 ;;`,
    );
    const lastLine = (path: string): string => host.read(path)?.trim().split('\n').at(-1) ?? '';
    expect(host.read('/run/held')).toMatch(/early_input \{ type filter hook input .*early_forward \{ type/);
    expect(lastLine('/run/early').match(/(?<=_held (early_)?input )[^;]+/g)).toEqual([
      'ct direction reply accept',
      'ct state related accept',
      'tcp dport 8000-8099 accept',
      'tcp dport { 80, 443, 22 } accept',
      'tcp dport 6001 jump sources',
      'tcp dport 7001 accept',
      'meta nfproto ipv6 ct state new tcp dport 7000-7009 jump sources',
    ]);
    expect(lastLine('/run/early')).toMatch(/early_forward [^;]*proto-dst 6001 jump sources/);
    expect(lastLine('/run/early')).not.toMatch(/_held (input|forward)/);
    expect(lastLine('/run/held')).toMatch(
      /^flush .*\{ 5432, 6001 \} jump.*flush chain [^;]* early_forward;$/,
    );
  });

  it('stay closed in the second copy if other news precede their list', async () => {
    const { host, run, watch } = hostWith(shell, '5432/tcp', { nft: HOLDING_NFT });
    await run();
    await watch(
      `1) send 'first ports 6001/tcp end'; send 'first ports 6002/tcp end'; await 'grep -q 6002 /run/held'
        echo '${socket('tcp', '*:5432', 'postgres').trim()}' >/run/sockets ;;
       2) await 'grep -q "22, 5432.*5432, 6001" /run/held'; exit 1 ;;`,
    );
    expect(host.read('/run/held')?.trim().split('\n').at(-1)).toMatch(
      / input tcp dport \{ 5432, 6001, 6002 \} jump/,
    );
  });

  it('are stored, and spare a program, if their list never comes', async () => {
    const { host, run, watch } = hostWith(shell, '5432/tcp', { nft: HOLDING_NFT });
    host.write('/run/sockets', socket('tcp', '*:6001', 'postgres'));
    await run();
    await watch(
      `1) await 'grep -q "^flush" /run/held'; send 'first ports 6001/tcp end'; await 'grep -q 6001 /run/held' ;;
       2) await 'grep -q "22, 6001.*early_forward" /run/held'; await 'grep -q 6001 ${STORED}'; exit 1 ;;`,
    );
    expect(host.read(STORED)).toBe('ports 5432/tcp 6001/tcp end\n');
    expect(host.read('/run/held')?.trim().split('\n').at(-1)).toMatch(/22, 6001 \} accept.* early_forward;$/);
  });

  it('close ahead of their list without a second copy, also as the first ones', async () => {
    const { run, closed, watch } = hostWith(shell, '', { nft: null });
    await run();
    await watch(`1) send 'first ports 6001/tcp routes end'; await 'grep -q 6001 ${STORED}'; exit 1 ;;`);
    expect(closed()).toBe('6001/tcp');
  });

  it('do not disturb the watch over the private ports', async () => {
    const { host, run, watch } = hostWith(shell, '5432/tcp', { nft: null });
    const rules = { consul: ['8300'], ports: [], admitted: ['192.0.2.1'], bridges: [] };
    host.write(
      LAYOUT.script,
      guardFiles(LAYOUT, { bridge: 'docker0', api: false, private: rules, labeled: RULES })[0].content,
    );
    await run();
    expect((await watch('3) exit 1 ;;')).stdout).toBe('');
  });

  it('cost one look at the sockets a minute while their containers run', async () => {
    const { host, run, watch } = hostWith(shell, '5432/tcp');
    host.write('/run/sockets', socket('tcp', '*:5432', 'docker-proxy'));
    await run();
    const { calls } = await watch(`46) send 'ports  end'; await 'grep -q "ports  end" ${STORED}'; exit 1 ;;`);
    const count = (options: string): number => calls.filter((call) => call === `ss ${options}`).length;
    // The start, the first two rounds, and then every fifteenth. The owners are read once more after the sockets have changed.
    expect([count('-lntu'), count('-lntup')]).toEqual([5, 2]);
  });
});

it('admits exactly the private and link-local addresses', () => {
  const isAdmitted = insideOf(PRIVATE_NETWORKS);
  const ipv4 = Array.from({ length: 1 << 16 }, (_, index) => `${index >> 8}.${index & 255}.0.1`);
  const ipv6 = Array.from({ length: 1 << 12 }, (_, index) => `${(index << 4).toString(16)}::1`);
  const isPrivate = (address: string): boolean => isPrivateAddress(address) || isLinkLocal(address);
  expect([...ipv4, ...ipv6].filter((address) => isAdmitted(address) !== isPrivate(address))).toEqual([]);
});
