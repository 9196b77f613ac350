/** The decisions of the guard's program about labeled ports, and what the probe reads from its rules. */
import { lstatSync, mkdirSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseLabeledPorts } from '../../../src/main/probes/private-ports.js';
import { guardFiles, guardLayout } from '../../../src/shared/capabilities/port-guard/desired/guard.js';
import { PRIVATE_NETWORKS } from '../../../src/shared/capabilities/port-guard/desired/labeled-ports.js';
import type { LabeledRules } from '../../../src/shared/desired/labeled-ports.js';
import { insideOf, isLinkLocal, isPrivateAddress } from '../../../src/shared/values/index.js';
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

/** Keeps the rules of the labeled ports' table in a file. It can hold no table. */
const NFT = `case $* in
  *raftyard_api* | *raftyard_private* | -c* | monitor) exit 1 ;;
  *list*) cat /run/nft ;;
  '-f -') sed -n 's/^add rule inet [^ ]* [a-z]* //p' >/run/new; mv /run/new /run/nft ;;
  delete*) rm /run/nft ;;
esac`;

const tables = (file: string): string => `[ $3 != nat ] || exec cat ${file}-nat
case $4:$5 in
  -S:) cat ${file}.jump ${file}; true ;;
  -S:raftyard_labeled*) [ -e ${file} ] ;;
  -C:*) grep -qs -e "-A $5 " ${file}.jump ;;
  -I:*) shift 4; echo "-A $*" >>${file}.jump ;;
  -D:*) rm ${file}.jump ;;
  *) exit 1 ;;
esac`;

const socket = (protocol: string, local: string, program?: string): string =>
  `${protocol} LISTEN 0 128 ${local} *:* ${program === undefined ? '' : `users:(("${program}",pid=7,fd=3))`}\n`;

const translation = (chain: string, port: number): string =>
  `-A ${chain} -p tcp -m tcp --dport ${port} -j DNAT --to-destination 172.18.0.2:80\n`;

function hostWith(shell: Shell, stored: string, stubs: Record<string, string | null> = {}) {
  const host = new StubbedHost(shell);
  const install = (labeled: LabeledRules | undefined): void =>
    host.write(LAYOUT.script, guardFiles(LAYOUT, { bridge: 'docker0', api: false, labeled })[0].content);
  install(RULES);
  for (const path of ['/run/sockets', '/proc/net/if_inet6']) host.write(path, '');
  host.write(STORED, `ports ${stored} end\n`);
  host.stub({
    nft: NFT,
    ss: 'cat /run/sockets',
    systemctl: '',
    iptables: tables('/run/v4'),
    ip6tables: tables('/run/v6'),
    'iptables-restore': 'grep ^-A >/run/v4 || rm /run/v4',
    'ip6tables-restore': 'grep ^-A >/run/v6 || rm /run/v6',
    ...stubs,
  });
  const run = async (...args: string[]) => (await host.run(LAYOUT.script, args)).code;
  const lines = (name: string): string[] =>
    [`${name}.jump`, name].flatMap((file) => (host.read(`/run/${file}`) ?? '').split('\n'));
  /** Returns the ports that the probe finds closed. */
  const closed = (): string => {
    const all = new Map([
      ['labeled-nft', lines('nft').map((line) => `raftyard_labeled_0a1b2c3d ${line}`)],
      ['labeled-iptables', lines('v4')],
      ['labeled-ip6tables', lines('v6')],
    ]);
    const ports = parseLabeledPorts(all)?.flatMap((rules) => rules.closed) ?? [];
    return ports.map(({ port, protocol }) => `${port}/${protocol}`).join(' ');
  };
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
  return { host, install, run, closed, watch };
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
    expect(host.read('/run/nft')).toContain('proto-dst { 2377, 5432, 5433, 6379, 9091 }');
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
      'ports 1-9/tcp end',
      'ports 1/sctp end',
      'ports * end',
      'ports 1/tcp; flush ruleset end',
    ];
    const { stderr, calls } = await watch(
      `1) ${bad.map((line) => `send '${line}'`).join('; ')}; send 'ports 6379/tcp 6379/tcp 53/udp end'; await 'grep -q 6379 ${STORED}'; exit 1 ;;`,
    );
    expect(stderr.match(/something other than ports/g)).toHaveLength(bad.length);
    expect(calls.filter((call) => call === 'nft -f -')).toHaveLength(1);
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
      `5) echo '${socket('tcp', '*:2222', 'sshd')}' >/run/sockets ;; 6) await '! grep -q "dport . 2222" /run/nft'; exit 1 ;;`,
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
       8) await '! grep -q "dport . 2222" /run/nft'; exit 1 ;;`,
    );
    expect(closed()).toBe('');
  });

  it('do not disturb the watch over the private ports', async () => {
    const ofBoth = (file: string) =>
      `case $4:$5 in -S:) cat ${file}.* ;; -C:*) exit 1 ;; -I:*) shift 4; echo "-A $*" >>${file}.jump ;; *) exit 1 ;; esac`;
    const restore = (file: string) =>
      `rules=$(grep ^-A); case $rules in *_labeled_*) kind=labeled ;; *) kind=private ;; esac; echo "$rules" >${file}.$kind`;
    const { host, run, watch } = hostWith(shell, '5432/tcp', {
      nft: null,
      iptables: ofBoth('/run/v4'),
      ip6tables: ofBoth('/run/v6'),
      'iptables-restore': restore('/run/v4'),
      'ip6tables-restore': restore('/run/v6'),
    });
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
    const count = (options: string): number =>
      calls.filter((call) => call.startsWith(`ss ${options} `)).length;
    // The first two rounds, and then every fifteenth.
    expect([count('-lntu'), count('-lntup')]).toEqual([4, 1]);
  });
});

it('admits exactly the private and link-local addresses', () => {
  const isAdmitted = insideOf(PRIVATE_NETWORKS);
  const ipv4 = Array.from({ length: 1 << 16 }, (_, index) => `${index >> 8}.${index & 255}.0.1`);
  const ipv6 = Array.from({ length: 1 << 12 }, (_, index) => `${(index << 4).toString(16)}::1`);
  const isPrivate = (address: string): boolean => isPrivateAddress(address) || isLinkLocal(address);
  expect([...ipv4, ...ipv6].filter((address) => isAdmitted(address) !== isPrivate(address))).toEqual([]);
});
