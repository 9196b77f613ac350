/** Which ports the registrar names to the guard, and when. */
import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Containers } from '../../../src/registrar/containers.js';
import { GuardPipe } from '../../../src/registrar/guard-pipe.js';
import { PortClaims, RELEASE_MS } from '../../../src/registrar/port-claims.js';
import { PortReporter } from '../../../src/registrar/port-reporter.js';
import { PRIVATE_NETWORKS } from '../../../src/shared/capabilities/port-guard/desired/labeled-ports.js';
import {
  GUARD_PIPE,
  publicAddressesOf,
} from '../../../src/shared/capabilities/registrar/labels/labeled-ports.js';
import type { InspectedContainer } from '../../../src/shared/capabilities/registrar/labels/types.js';
import { insideOf } from '../../../src/shared/values/index.js';
import { temporaryFolder } from '../../support/temporary.js';
import { container, idOf, type Run } from '../container-labels/container.js';

const NAMED = { SERVICE_NAME: 'db' };
const db = (run: Run = {}) => container('db', { labels: NAMED, ports: { '5432/tcp': 5432 }, ...run });
const unlabeled = container('other', { ports: { '80/tcp': 5432 } });

/** Returns a container as Docker describes it before its start, and after its end. */
const stopped = (running: InspectedContainer): InspectedContainer => ({
  ...running,
  State: { Running: false },
  HostConfig: { ...running.HostConfig, PortBindings: running.NetworkSettings?.Ports ?? null },
  NetworkSettings: { Ports: {} },
});

/** Returns a container that has left the choice of its ports to Docker. */
const choosing = (one: InspectedContainer): InspectedContainer => ({
  ...one,
  HostConfig: {
    PortBindings: Object.fromEntries(
      Object.keys(one.Config?.ExposedPorts ?? {}).map((port) => [port, [{ HostPort: '' }]]),
    ),
  },
});

const at = (GlobalIPv6Address: string, one: InspectedContainer): InspectedContainer => ({
  ...one,
  NetworkSettings: { ...one.NetworkSettings, Networks: { own: { GlobalIPv6Address } } },
});

const ANY = 'any:32768-60999/tcp';
const TWO = { '5432/tcp': 5432, '80/tcp': 8080 };

// biome-ignore format: one case per line
it.each<[string, InspectedContainer[], string[]]>([
  ['the host’s port, with its protocol', [db({ ports: { '53/udp': 5353, '80/tcp': 8080, '9/sctp': 9 } })], ['5353/udp', '8080/tcp']],
  ['a port before its container starts', [stopped(db())], ['5432/tcp']],
  ['the ranges from which Docker has yet to choose', [stopped(db({ ports: { '80/tcp': [{ HostPort: '' }, { HostPort: '8000-8010' }] } }))], [ANY, 'any:8000-8010/tcp']],
  ['that range for every exposed port', [{ ...stopped(db()), HostConfig: { PublishAllPorts: true } }], [ANY]],
  ['a port that Docker has chosen, with its range', [choosing(db({ ports: { '80/tcp': 40000 } }))], [ANY, 'now:40000/tcp']],
  ['the unlabeled containers in that range', [choosing(stopped(db())), unlabeled, stopped(container('vpn', { ports: { '80/tcp': 51820 } })), choosing(container('free', { ports: { '80/tcp': 40001 } }))], [ANY, `ask:${idOf('free').slice(0, 12)}`, 'new:40001/tcp', 'open:51820/tcp']],
  ['the other chosen port of an owner whose sidecar is labeled', [db({ network: 'container:vpn' }), choosing(container('vpn', { ports: { '5432/tcp': 40000, '80/tcp': 40001 } }))], [ANY, 'new:40000/tcp', 'new:40001/tcp', 'now:40000/tcp']],
  ['thousands of ports under one name as a range', [db({ ports: Object.fromEntries(Array.from({ length: 5000 }, (_, index) => [`${10_000 + index}/udp`, 10_000 + index])) })], ['10000-14999/udp']],
  ['a port that an unlabeled container holds at another address too', [db(), unlabeled], ['5432/tcp']],
  ['a public address, with the ways through the host’s ports', [at('2001:db8::2', db({ ports: { '8443/tcp': 443 } }))], ['443/tcp', 'at:2001:db8::2', 'via:443=8443/tcp=2001:db8::2']],
  ['the own port on a routed network', [at('2001:db8::2', db({ ports: { '80/tcp': [{ HostIp: '::', HostPort: '' }] } }))], ['at:2001:db8::2', 'via:80=80/tcp=2001:db8::2']],
  ['the public address of one that publishes nothing', [at('2001:db8::2', db({ ports: {} }))], ['at:2001:db8::2']],
  ['only its own ports at the address of a shared network', [db({ network: 'container:vpn' }), at('2001:db8::2', container('vpn', { ports: { ...TWO, '5432/tcp': 15432 } }))], ['15432/tcp', 'via:15432=5432/tcp=2001:db8::2']],
  ['no private address', [at('fd00::2', db())], ['5432/tcp']],
  ['nothing if every port is ignored', [db({ labels: { ...NAMED, SERVICE_5432_IGNORE: 'true' } })], []],
  ['nothing for a label that asks for no service', [db({ labels: { SERVICE_VERSION: '2' } })], []],
  ['a port without a service too', [db({ labels: { SERVICE_5432_NAME: 'db' }, ports: TWO })], ['5432/tcp', '8080/tcp']],
  ['an ignored port too', [db({ labels: { ...NAMED, SERVICE_80_IGNORE: 'true' }, ports: TWO })], ['5432/tcp', '8080/tcp']],
  ['a port whose check has a typo', [db({ labels: { ...NAMED, SERVICE_CHECK_TCP: 'true', SERVICE_CHECK_INTERVAL: 'soon' } })], ['5432/tcp']],
  ['no port on loopback', [db({ ports: { '5432/tcp': [{ HostIp: '127.0.0.1', HostPort: '5432' }] } })], ['routes']],
  ['no port on the host’s network', [db({ network: 'host' })], []],
  ['a service’s port in a shared network', [db({ network: 'container:vpn' }), container('vpn', { ports: { ...TWO, '5432/tcp': 15432 } })], ['15432/tcp']],
  ['no port without labels', [unlabeled], []],
  ['no port that an unlabeled container holds', [stopped(db()), unlabeled], ['routes']],
  ['a port that an unlabeled container has failed to get', [db(), stopped(unlabeled)], ['5432/tcp']],
])('names %s', (_, all, ports) => {
  expect(new PortClaims([]).update(all, {}, 0).ports).toEqual(ports);
});

it('reads variables only if the document lets it', () => {
  const all = [db({ labels: {}, env: ['SERVICE_NAME=db'] })];
  const ports = [{}, { labelsOnly: true as const }].map(
    (options) => new PortClaims([]).update(all, options, 0).ports,
  );
  expect(ports).toEqual([['5432/tcp'], []]);
});

it('releases a port ten minutes after its last container, or when another takes it', () => {
  const claims = new PortClaims(['6379/tcp']);
  const when = (now: number, ...all: InspectedContainer[]) => claims.update(all, {}, now).ports.join(' ');
  expect(when(0, db())).toBe('5432/tcp 6379/tcp');
  expect(when(RELEASE_MS, stopped(db()))).toBe('5432/tcp');
  expect([when(2 * RELEASE_MS), when(3 * RELEASE_MS - 1), when(3 * RELEASE_MS)]).toEqual([
    '5432/tcp',
    '5432/tcp',
    '',
  ]);
  expect([when(0, db()), when(1, unlabeled), when(2)]).toEqual(['5432/tcp', 'routes', 'routes']);
});

it('keeps a range and an address through a release, until another container has that address', () => {
  const claims = new PortClaims([]);
  const words = (...all: InspectedContainer[]) => claims.update(all, {}, 0, '40000-40009').ports.join(' ');
  words(at('2001:db8::2', choosing(db({ ports: { '80/tcp': 40_000 } }))));
  expect(words()).toBe('any:40000-40009/tcp at:2001:db8::2 via:40000=80/tcp=2001:db8::2');
  expect(words(at('2001:db8::2', unlabeled))).toBe('any:40000-40009/tcp');
});

it('takes exactly the guard’s private networks as private', () => {
  const ipv4 = Array.from({ length: 1 << 16 }, (_, index) => `${index >> 8}.${index & 255}.0.1`);
  const ipv6 = Array.from({ length: 1 << 12 }, (_, index) => `${(index << 4).toString(16)}::1`);
  const [isPrivate, plain] = [insideOf(PRIVATE_NETWORKS), db()];
  const isPublic = (address: string): boolean => publicAddressesOf(at(address, plain)).length > 0;
  expect([...ipv4, ...ipv6].filter((address) => isPublic(address) === isPrivate(address))).toEqual([]);
});

describe.skipIf(process.platform === 'win32')('the guard', () => {
  function onHost(...stoppedOnes: InspectedContainer[]) {
    const folder = temporaryFolder('ports-');
    const settings = {
      agent: '',
      node: '',
      address: '',
      dockerSocket: '',
      statusFile: join(folder, 'status.json'),
    };
    const engine = {
      listStopped: async () => stoppedOnes.map(({ Id }) => ({ Id })),
      inspect: async (id: string) => stoppedOnes.find(({ Id }) => Id === id),
    };
    /** Creates the pipe as a starting guard does, and returns a function that reads what has arrived. */
    const startGuard = () => {
      const path = join(folder, GUARD_PIPE);
      rmSync(path, { force: true });
      execFileSync('mkfifo', [path]);
      const pipe = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
      onTestFinished(() => closeSync(pipe));
      const buffer = Buffer.alloc(4096);
      return () => buffer.toString('utf8', 0, readSync(pipe, buffer));
    };
    return {
      path: join(folder, GUARD_PIPE),
      startGuard,
      startRegistrar: () => new PortReporter(engine, () => settings),
    };
  }

  it('gets no list before it is complete, and then each change once', async () => {
    const { startGuard, startRegistrar } = onHost(stopped(db()));
    const [read, reporter] = [startGuard(), startRegistrar()];
    const site = container('site', { labels: NAMED });
    reporter.onInspected(site.Id, site);
    expect(read()).toBe('');
    await reporter.onConnected();
    reporter.report();
    expect(read()).toBe('ports 5432/tcp 8080/tcp end\n');
    reporter.onInspected(site.Id, undefined);
    expect(read()).toBe('ports 5432/tcp 8080/tcp end\n');
    reporter.onDisconnected();
    reporter.report();
    expect(read()).toBe('');
  });

  it.each([
    ['the port of a removed container’s successor', unlabeled, [db()]],
    ['the port of a stopped container', undefined, [stopped(db())]],
  ])('gets %s although inspections have failed', async (_, first, later) => {
    const { startGuard, startRegistrar } = onHost();
    const [read, reporter] = [startGuard(), startRegistrar()];
    let all: InspectedContainer[] = first === undefined ? [] : [first];
    let isBusy = false;
    const containers = new Containers(
      {
        list: async () => all.filter(({ State }) => State?.Running).map(({ Id }) => ({ Id })),
        inspect: async (id) => {
          if (isBusy) throw new Error('timeout');
          return all.find(({ Id }) => Id === id);
        },
      },
      () => {},
      (id, inspected) => reporter.onInspected(id, inspected),
    );
    const list = () => containers.list().then(() => setImmediate());
    await list();
    await reporter.onConnected();
    isBusy = true;
    containers.onEvent({ Action: 'die', Actor: { ID: (first ?? db()).Id }, time: 1 });
    await containers.settled(1000);
    all = [];
    await list();
    expect(read()).toBe('ports  end\n');
    [all, isBusy] = [later, false];
    await list();
    expect(read()).toBe('first ports 5432/tcp routes end\n');
  });

  /** Returns a registrar whose guard has the list with the port 5432, on a clock that the test advances. */
  async function withList(...others: InspectedContainer[]) {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const { startGuard, startRegistrar } = onHost(stopped(db()), ...others);
    let read = startGuard();
    const reporter = startRegistrar();
    await reporter.onConnected();
    expect(read()).toBe('ports 5432/tcp end\n');
    const restartGuard = (): void => {
      read = startGuard();
    };
    const see = (one: InspectedContainer): string => {
      reporter.onInspected(one.Id, one);
      return read();
    };
    const after = (ms: number): string => {
      vi.advanceTimersByTime(ms);
      return read();
    };
    return { reporter, see, after, restartGuard };
  }
  const site = (port: number) => container(`site${port}`, { labels: NAMED, ports: { '80/tcp': port } });

  it('gets only the new ports of a stack, and the list a second after the last one', async () => {
    const { see, after } = await withList();
    expect([see(stopped(site(8080))), see(site(8080)), after(900)]).toEqual([
      'first ports 8080/tcp end\n',
      '',
      '',
    ]);
    expect([see(stopped(site(8082))), after(900), after(100), after(5000)]).toEqual([
      'first ports 8082/tcp end\n',
      '',
      'ports 5432/tcp 8080/tcp 8082/tcp end\n',
      '',
    ]);
  });

  it('gets the list after five seconds although new ports keep coming', async () => {
    const { see, after } = await withList();
    const waits = [0, 2, 4, 6, 8, 10].map((at) => see(stopped(site(8080 + at))) && after(900));
    expect(waits).toEqual(['', '', '', '', '', expect.stringMatching(/^ports 5432.* 8090\/tcp end\n$/)]);
  });

  it('gets the list at once if an unlabeled container takes a port, the registrar ends, or it has restarted', async () => {
    const { reporter, see, after, restartGuard } = await withList();
    see(stopped(site(8080)));
    expect(see(unlabeled)).toBe('ports 8080/tcp end\n');
    see(stopped(site(8082)));
    reporter.onExit();
    expect(after(0)).toBe('ports 8080/tcp 8082/tcp end\n');
    restartGuard();
    expect(see(stopped(site(8084)))).toBe('first ports 8084/tcp end\nports 8080/tcp 8082/tcp 8084/tcp end\n');
  });

  it('gets a new range or address ahead of the list, with the ports that it must spare', async () => {
    const { see } = await withList(container('neighbor', { ports: { '80/tcp': 40_000 } }));
    expect(see(choosing(stopped(site(8080))))).toBe(
      `first ports ${ANY} open:40000/tcp end\nports 5432/tcp ${ANY} open:40000/tcp end\n`,
    );
    see(at('2001:db8::3', stopped(site(8082))));
    expect(see(at('2001:db8::2', stopped(site(443))))).toBe(
      'first ports 443/tcp routes at:2001:db8::2 via:443=80/tcp=2001:db8::2 end\n',
    );
  });

  it('gets the port that Docker has chosen ahead of the list, and the list at once for a new range or a stopped container', async () => {
    const { see, after } = await withList();
    const [one, next] = [choosing(site(40_000)), choosing(site(40_002))];
    expect(see(choosing(stopped(one)))).toBe(`first ports ${ANY} end\nports 5432/tcp ${ANY} end\n`);
    expect([see(one), see(next), after(1000)]).toEqual([
      'first ports now:40000/tcp end\n',
      'first ports now:40002/tcp end\n',
      `ports 5432/tcp ${ANY} now:40000/tcp now:40002/tcp end\n`,
    ]);
    expect(see(choosing(stopped(one)))).toBe(`ports 5432/tcp ${ANY} now:40002/tcp end\n`);
  });

  it('gets a new line after one that did not fit', () => {
    const { path, startGuard } = onHost();
    const [read, pipe] = [startGuard(), new GuardPipe()];
    expect(pipe.send(path, Array(200_000).fill('5432/tcp'), [])).toBe('failed');
    while (read() !== '');
    expect([pipe.send(path, ['53/udp'], []), read()]).toEqual(['sent', '\nports 53/udp end\n']);
  });

  it('gets the list whenever it starts, with the ports of the registrar’s last run', async () => {
    const { startGuard, startRegistrar } = onHost();
    const first = startRegistrar();
    await first.onConnected();
    first.onInspected(db().Id, db());
    const second = startRegistrar();
    await second.onConnected();
    for (const _ of [1, 2]) {
      const read = startGuard();
      second.report();
      expect(read()).toBe('ports 5432/tcp end\n');
    }
  });
});
