/** The fixed ports of a labeled container, against a stranger on the internet, with each packet filter. */
import { randomUUID } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { guardLayout } from '../../../src/shared/capabilities/port-guard/desired/guard.js';
import { countDuring, serving } from '../support/internet.js';
import { closedPorts, MEMBER, onHome, untilClosed } from '../support/labeled-host.js';
import {
  CACHE,
  describeEachFilter,
  fromNeighbor,
  fromOutside,
  LONG,
  NONE,
  portsIn,
  registrar,
  SITE,
  scene,
  UNLABELED,
  untilReached,
  watched,
  withLabeledContainers,
} from '../support/labeled-scene.js';
import { applyTo, changesLeft, destroyAll, planFor, statusOf, until } from '../support/range.js';
import { onRented, reachedFrom, type Target } from '../support/rented.js';

const TRIALS = 20;

/** Opens a connection, waits for /run/closed, and prints whether a request then gets an answer. */
const keptConnection = (target: Target): string => `python3 -I - ${target} <<'END'
import os, socket, sys, time
_, address, port = sys.argv[1].split("/")
kept, end = socket.create_connection((address, int(port)), 5), time.time() + 50
open("/run/kept-" + address + port, "w").close()
while time.time() < end and not os.path.exists("/run/closed"): time.sleep(0.1)
kept.sendall(b"GET /passwd HTTP/1.0\\r\\n\\r\\n")
try: print("answered" if kept.recv(1) else "ended")
except socket.timeout: print("silent")
END`;

describe('a labeled container', { timeout: LONG }, () => {
  withLabeledContainers();

  describeEachFilter((name, fresh) => {
    it('is closed at every port, and status names those without a service', async () => {
      const [own, further, ignored] = [fresh(10_001), fresh(10_002), fresh(10_003)];
      const labels = '-l SERVICE_81_NAME=pool -l SERVICE_82_IGNORE=true';
      await onHome(serving('pool', `${labels} -p ${own}:81 -p ${further}:80 -p ${ignored}:82`));
      await untilReached(fromNeighbor(further));
      const restart = () =>
        onHome('docker restart -t 0 pool').then(() => untilReached(fromNeighbor(further)));
      expect(await watched(`two ports, ${name}`, fromOutside(own, further, ignored), restart)).toEqual(NONE);
      const notes = (await statusOf(scene.topology)).notes.filter(({ code }) => code === 'port-closed');
      expect(notes.map(({ hint }) => hint)).toEqual([expect.stringContaining(`publicPorts: [${further}]`)]);
    });

    it('ends a stranger’s open connection when its port closes', async () => {
      const port = fresh(10_010);
      await onHome(`docker stop ${registrar()}; ${serving('early', `-l SERVICE_NAME=early -p ${port}:80`)}`);
      await untilReached(fromOutside(port));
      await scene.stranger.run('rm -f /run/closed /run/kept-*');
      const targets = [...fromOutside(port, UNLABELED), ...fromNeighbor(port)];
      const answers = Promise.all(targets.map((target) => scene.stranger.run(keptConnection(target))));
      await until(
        'the connections',
        30_000,
        async () => (await scene.stranger.run('ls /run | grep -c ^kept- || true')) === '5',
      );
      await onHome(`docker start ${registrar()}`);
      await untilClosed(`${port}/tcp`);
      await scene.stranger.run('touch /run/closed');
      expect(await answers).toEqual(['silent', 'silent', 'answered', 'answered', 'answered']);
    });

    it('is closed at its first start, beside 300 ports and in a stack of ten', async () => {
      // No two of them are neighbors, so each is a word of the guard's list.
      const many = Array.from({ length: 300 }, (_, at) => fresh(20_000) + 2 * at);
      const publish = many
        .map((port, at) => (at < 100 ? `-p ${port}:${port}/udp` : `-p ${port}:80`))
        .join(' ');
      const create = (container: string, options: string): string =>
        serving(container, `-l SERVICE_NAME=${container} ${options}`).replace('run -d', 'create');
      const expectClosedStack = async (from: number, title: string): Promise<void> => {
        const stack = portsIn(`${fresh(from)}-${fresh(from + 9)}`);
        const names = stack.map((port) => `part${port}`);
        const up = `${stack.map((port) => `${create(`part${port}`, `-p ${port}:80`)} &`).join('\n')}\nwait; docker start ${names.join(' ')}`;
        const startStack = () => onHome(up).then(() => untilReached(fromNeighbor(...stack)));
        expect.soft(await watched(`${title}, ${name}`, fromOutside(...stack), startStack)).toEqual(NONE);
        await onHome(`docker rm -f ${names.join(' ')}`);
      };
      await expectClosedStack(10_120, 'a stack');

      await onHome(create('many', publish));
      await untilClosed(`${many.at(-1)}/tcp`);
      const last = many.at(-1) ?? 0;
      const startMany = () => onHome('docker start many').then(() => untilReached(fromNeighbor(last)));
      expect(await watched(`300 ports, ${name}`, fromOutside(many[100] ?? 0, last), startMany)).toEqual(NONE);
      expect(await closedPorts()).toEqual(expect.arrayContaining([`${many[0]}/udp`, `${many[99]}/udp`]));

      await expectClosedStack(10_100, 'a stack beside 300 ports');

      let admitting = 0;
      for (const port of portsIn(`${fresh(10_200)}-${fresh(10_200) + TRIALS - 1}`)) {
        const start = () =>
          onHome(serving('db', `-l SERVICE_NAME=db -p ${port}:80`)).then(() =>
            untilReached(fromNeighbor(port)),
          );
        const { intrusions, losses } = await watched(`first start, ${name}`, fromOutside(port), start);
        if (intrusions > 0) admitting++;
        expect(losses).toBe(0);
        await onHome('docker rm -f db');
      }
      expect(admitting).toBeLessThanOrEqual(1);
    });
  });

  it('admits only the cluster and the load balancers from the network that Linode shares', async () => {
    const [home, member, customer, balancer] = [
      '192.168.130.1',
      '192.168.130.2',
      '192.168.130.3',
      '192.168.255.3',
    ];
    const target: Target[] = [`tcp/${home}/${CACHE}`];
    const reachesFrom = async (source: string): Promise<boolean> => {
      await scene.stranger.run(`ip route replace ${home} dev eth0 src ${source}`);
      return (await scene.stranger.reaches(target)).length > 0;
    };
    const change = (verb: string) =>
      Promise.all([
        onHome(`ip addr ${verb} ${home}/17 dev eth0`),
        onRented(MEMBER, `ip addr ${verb} ${member}/17 dev eth0`),
        scene.stranger.run(
          `ip addr ${verb} ${balancer}/32 dev eth0; ip addr ${verb} ${customer}/32 dev eth0`,
        ),
      ]);
    await change('add');
    try {
      expect(await reachesFrom(customer)).toBe(true);
      expect((await planFor(scene.topology)).issues).toContainEqual(
        expect.objectContaining({ severity: 'confirm', code: 'labeled-shared-network' }),
      );
      expect((await applyTo(scene.topology)).summary).toMatchObject({ result: 'done', failed: [] });
      expect([await reachesFrom(customer), await reachesFrom(balancer)]).toEqual([false, true]);
      expect(await reachedFrom(MEMBER, target)).toEqual(target);
      expect(await changesLeft(scene.topology)).toBe(0);
      await applyTo({ ...scene.topology, privatePorts: [{ port: String(CACHE), from: [customer] }] });
      expect(await reachesFrom(customer)).toBe(true);
    } finally {
      await change('del');
    }
    await applyTo(scene.topology);
  });

  it('stays closed while a new cluster takes over the guard of a destroyed one', async () => {
    const former = guardLayout(scene.topology.id, scene.topology.workdir);
    await onHome(serving('kept', '-l SERVICE_NAME=kept -p 5432:80 -p 5433:80'));
    await untilClosed('5433/tcp');
    const run = (script: string) => scene.stranger.run(script);
    const counts = await countDuring(
      { stranger: { run, targets: fromOutside(5432, CACHE), isEager: true } },
      async () => {
        expect((await destroyAll(scene.topology)).failed).toEqual([]);
        scene.topology = { ...scene.topology, id: randomUUID(), publicPorts: [String(SITE), '5433'] };
        expect((await planFor(scene.topology)).issues.map(({ code }) => code)).toContain(
          'labeled-ports-open',
        );
        expect((await applyTo(scene.topology)).summary).toMatchObject({ result: 'done', failed: [] });
        await untilReached(fromOutside(5433));
      },
    );
    console.log('take-over', JSON.stringify(counts));
    expect(counts.stranger.reached).toBe(0);
    const traces = 'nft list tables; ls /etc/systemd/system /etc/systemd/system/*.wants /run /var/lib';
    expect(await onHome(traces)).not.toContain(former.name.slice(-8));
    expect(await changesLeft(scene.topology)).toBe(0);
  });
});
