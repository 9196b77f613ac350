/** Which ports the registrar names to the guard, and when. */
import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Containers } from '../../../src/registrar/containers.js';
import { PortClaims, RELEASE_MS } from '../../../src/registrar/port-claims.js';
import { PortReporter } from '../../../src/registrar/port-reporter.js';
import { GUARD_PIPE } from '../../../src/shared/capabilities/registrar/labels/labeled-ports.js';
import type { InspectedContainer } from '../../../src/shared/capabilities/registrar/labels/types.js';
import { temporaryFolder } from '../../support/temporary.js';
import { container, type Run } from '../container-labels/container.js';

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

const TWO = { '5432/tcp': 5432, '80/tcp': 8080 };

// biome-ignore format: one case per line
it.each<[string, InspectedContainer[], string[]]>([
  ['the host’s port, with its protocol', [db({ ports: { '53/udp': 5353, '80/tcp': 8080, '9/sctp': 9 } })], ['5353/udp', '8080/tcp']],
  ['a port before its container starts', [stopped(db())], ['5432/tcp']],
  ['no port that Docker has yet to choose', [stopped(db({ ports: { '80/tcp': [{ HostPort: '' }, { HostPort: '8000-8010' }] } }))], []],
  ['only the ports of services', [db({ labels: { SERVICE_5432_NAME: 'db' }, ports: TWO })], ['5432/tcp']],
  ['no ignored port', [db({ labels: { ...NAMED, SERVICE_80_IGNORE: 'true' }, ports: TWO })], ['5432/tcp']],
  ['a port whose check has a typo', [db({ labels: { ...NAMED, SERVICE_CHECK_TCP: 'true', SERVICE_CHECK_INTERVAL: 'soon' } })], ['5432/tcp']],
  ['no port on loopback', [db({ ports: { '5432/tcp': [{ HostIp: '127.0.0.1', HostPort: '5432' }] } })], []],
  ['no port on the host’s network', [db({ network: 'host' })], []],
  ['a service’s port in a shared network', [db({ network: 'container:vpn' }), container('vpn', { ports: { ...TWO, '5432/tcp': 15432 } })], ['15432/tcp']],
  ['no port without labels', [unlabeled], []],
  ['no port that an unlabeled container holds', [stopped(db()), unlabeled], []],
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
  const at = (now: number, ...all: InspectedContainer[]) => claims.update(all, {}, now).ports.join(' ');
  expect(at(0, db())).toBe('5432/tcp 6379/tcp');
  expect(at(RELEASE_MS, stopped(db()))).toBe('5432/tcp');
  expect([at(2 * RELEASE_MS), at(3 * RELEASE_MS - 1), at(3 * RELEASE_MS)]).toEqual([
    '5432/tcp',
    '5432/tcp',
    '',
  ]);
  expect([at(0, db()), at(1, unlabeled), at(2)]).toEqual(['5432/tcp', '', '']);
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
    return { startGuard, startRegistrar: () => new PortReporter(engine, () => settings) };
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
    expect(read()).toBe('ports 5432/tcp end\n');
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
