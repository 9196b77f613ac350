/** Every way into a labeled container, against a stranger on the internet, with each packet filter. */
import { randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { guardLayout } from '../../../src/shared/capabilities/port-guard/desired/guard.js';
import { registrarName } from '../../../src/shared/capabilities/registrar/desired/paths.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { addressesOf, countDuring, internetAddresses, overInternet, serving } from '../support/internet.js';
import {
  closedPorts,
  enterInternet,
  HOME,
  leaveInternet,
  listening,
  MEMBER,
  NFTABLES,
  onHome,
  untilClosed,
  untilCluster,
} from '../support/labeled-host.js';
import { OUTSIDE_SERVERS, REGISTRY_PORT, STOP_OUTSIDE_SERVERS } from '../support/outside-server.js';
import { install } from '../support/packages.js';
import {
  applyTo,
  CONSUL,
  changesLeft,
  destroyAll,
  planFor,
  RESTART_DOCKER,
  reboot,
  statusOf,
  until,
} from '../support/range.js';
import {
  onRented,
  publicAddress,
  reachedFrom,
  type Stranger,
  type Target,
  withRule,
} from '../support/rented.js';

const [CACHE, SITE, UNLABELED] = [6379, 8080, 9000];
const LONG = 900_000;
const TRIALS = 20;
const SMALL_RANGE = '8100-8102';
const [UNLABELED_IN_RANGE, PROGRAM_IN_RANGE] = [60_901, 60_902];
const SETUP_UNIT = 'raftyard-test-routes.service';

let topology: Topology;
let stranger: Stranger;
/** Docker begins there whenever it starts. */
let firstChoice: number | undefined;

const portsIn = (range: string): number[] => {
  const [first = 0, last = 0] = range.split('-').map(Number);
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
};
const fromOutside = (...ports: number[]): Target[] => ports.flatMap((port) => overInternet(HOME, port));
const fromNeighbor = (...ports: number[]): Target[] =>
  ports.map((port): Target => `tcp/${publicAddress(HOME)}/${port}`);
const OPEN = fromOutside(80, SITE, UNLABELED);
const registrar = (): string => registrarName(topology.id);

const untilReached = (targets: readonly Target[], ms = 60_000) =>
  until('the stranger reaches its targets', ms, async () => {
    const reached = await stranger.reaches(targets);
    expect(targets.filter((target) => !reached.includes(target))).toEqual([]);
    return true;
  });

/** Returns the ports that Docker has chosen for a container, as the stranger's targets. Docker 20 may choose one for each version of IP. */
async function chosenFor(name: string): Promise<Target[]> {
  const [ipv4, ipv6] = internetAddresses(HOME);
  const lines = (await onHome(`docker port ${name} 80/tcp`)).split('\n');
  return lines.map(
    (line): Target => `tcp/${line.startsWith('0.') ? ipv4 : ipv6}/${Number(line.replace(/.*:/, ''))}`,
  );
}

/** Counts the stranger's connections to these targets, and those that visitors and a member lose. */
async function watched(what: string, targets: readonly Target[], work: () => Promise<unknown>, open = OPEN) {
  const run = (script: string) => stranger.run(script);
  const counts = await countDuring(
    {
      stranger: { run, targets, isEager: true },
      visitor: { run, targets: open },
      member: { run: (script) => onRented(MEMBER, script), targets: fromOutside(CACHE).slice(0, 1) },
    },
    work,
  );
  console.log(
    what,
    JSON.stringify(counts, ['stranger', 'visitor', 'member', 'reached', 'missed']),
    ...counts.stranger.at,
  );
  expect(counts.stranger.missed).toBeGreaterThan(20);
  return { intrusions: counts.stranger.reached, losses: counts.visitor.missed + counts.member.missed };
}

/**
 * An attempt during a reboot leaves a conntrack entry without translation. A later connection from that source port would go to Docker's
 * proxy instead of the container, and so be accepted or refused whatever the guard does.
 */
const untilAttemptsExpire = () =>
  until('the kernel forgets the unanswered attempts', 180_000, async () => {
    const [source] = addressesOf(stranger.address);
    return (await onHome(`grep -c 'SYN_SENT src=${source} ' /proc/net/nf_conntrack || true`)) === '0';
  });

const NONE = { intrusions: 0, losses: 0 };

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

const NETWORKS = { ipv4: '10.213.7.0/24', local: 'fd00:5241:7::/64', routed: '2001:db8:7::/64' };

/** While Docker is down, the host must not pass on what the stranger sends to its containers. */
const SET_UP = `cat >/etc/systemd/system/${SETUP_UNIT} <<'END'
[Unit]
Before=raftyard-test-internet.service docker.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=ip route replace blackhole ${NETWORKS.ipv4} metric 9999
ExecStop=ip route del blackhole ${NETWORKS.ipv4} metric 9999
[Install]
WantedBy=multi-user.target
END
systemctl enable -q --now ${SETUP_UNIT}
docker network create --ipv6 --subnet ${NETWORKS.ipv4} --subnet ${NETWORKS.local} inner
docker network create --ipv6 --subnet ${NETWORKS.routed} routed`;

/** Gives the stranger routes to the containers' own addresses, over which it sends from its public or its private addresses. */
async function routeToContainers(from: 'public' | 'private'): Promise<void> {
  const [ipv4, ipv6] = internetAddresses(HOME);
  const sources =
    from === 'public' ? addressesOf(stranger.address) : [stranger.address, stranger.ipv6Address];
  await onHome(`ip route replace ${stranger.ipv6Address} dev eth0`);
  await stranger.run(`ip route replace ${NETWORKS.ipv4} via ${ipv4} src ${sources[0]}
for network in ${NETWORKS.local} ${NETWORKS.routed}; do ip route replace $network via ${ipv6} src ${sources[1]}; done`);
}

const DIRECT = ['10.213.7.9', 'fd00:5241:7::9', '2001:db8:7::9'].map(
  (address): Target => `tcp/${address}/80`,
);
const VISITED = ['2001:db8:7::10', '2001:db8:7::11'].map((address): Target => `tcp/${address}/80`);
const DAEMON_JSON = '/etc/docker/daemon.json';

/** Runs `work` while Docker has further settings, which it must be able to reload. */
async function withDockerSettings(settings: object, work: () => Promise<void>): Promise<void> {
  const before = await onHome(`cat ${DAEMON_JSON} || echo {}`);
  const reload = (all: object) =>
    onHome(`cat >${DAEMON_JSON} <<'END'\n${JSON.stringify(all)}\nEND\nsystemctl reload docker; sleep 6`);
  await reload({ ...JSON.parse(before), ...settings });
  try {
    await work();
  } finally {
    // A reload keeps the value of a key that is missing.
    await reload({ 'live-restore': false, ...JSON.parse(before) });
    await onHome(`cat >${DAEMON_JSON} <<'END'\n${before}\nEND`);
  }
}

/** Pulls an image from the stranger's machine and asks it for a name, over IPv4 and IPv6, from the host and from a container. */
async function expectReplies(): Promise<void> {
  const addresses = addressesOf(stranger.address);
  await stranger.run(`export ADDRESSES='${addresses.join(' ')}'\n${OUTSIDE_SERVERS}`);
  await onHome('cp /etc/hosts /root/hosts');
  try {
    await onHome(`printf '%s registry%s.test\\n' ${addresses[0]} 4 ${addresses[1]} 6 >>/etc/hosts`);
    await withDockerSettings(
      { 'insecure-registries': ['203.0.113.0/24', '2001:db8:5241::/64'] },
      async () => {
        for (const version of [4, 6]) {
          const image = `registry${version}.test:${REGISTRY_PORT}/empty`;
          expect(await onHome(`timeout 60 docker pull ${image}; docker rmi ${image}`)).toContain(
            'Downloaded newer image',
          );
        }
      },
    );
    const servers = addresses.flatMap((address): Target[] => [
      `tcp/${address}/${REGISTRY_PORT}`,
      `udp/${address}/53`,
    ]);
    expect(await reachedFrom(HOME, servers)).toEqual(servers.toSorted());
    for (const [container, address] of [
      ['chosen', addresses[0]],
      ['routed', addresses[1]],
    ])
      expect(await onHome(`docker exec ${container} nslookup -type=a name.test ${address}`)).toContain(
        '192.0.2.7',
      );
  } finally {
    await onHome('cat /root/hosts >/etc/hosts');
    await stranger.run(STOP_OUTSIDE_SERVERS);
  }
}

describe('a labeled container', () => {
  beforeAll(async () => {
    [topology, stranger] = await enterInternet([String(SITE)]);
    expect((await applyTo(topology)).summary).toMatchObject({ result: 'done', failed: [] });
    await onHome(
      [
        SET_UP,
        serving('cache', `-l SERVICE_NAME=cache -p ${CACHE}:80`),
        serving('site', `-l SERVICE_NAME=site -p 80:80 -p ${SITE}:80`),
        serving('unlabeled', `-p ${UNLABELED}:80`),
      ].join('\n'),
    );
    await untilReached([...OPEN, ...fromNeighbor(CACHE)]);
  }, LONG);
  afterEach(async () => {
    const lasting = 'cache|site|unlabeled|consul.*|raftyard-.*';
    await onHome(`docker ps -a --format '{{.Names}}' | grep -vxE '${lasting}' | xargs -r docker rm -f
systemctl stop program-${PROGRAM_IN_RANGE} || true
docker update --restart always ${registrar()}; docker start ${registrar()}`);
    await untilCluster(topology);
  }, LONG);
  afterAll(async () => {
    await onHome(`systemctl disable -q --now ${SETUP_UNIT} || true; rm -f /etc/systemd/system/${SETUP_UNIT}`);
    await leaveInternet(topology);
    await onHome('docker network rm inner routed || true');
  }, LONG);

  for (const [index, name] of ['iptables', 'nftables'].entries()) {
    /** Each test needs ports that no label has closed before. */
    const fresh = (port: number): number => port + 1000 * index;

    it(
      `is closed at every port, and status names those without a service, with ${name}`,
      async () => {
        if (name === 'nftables') {
          await install(topology, HOME, ...NFTABLES);
          await onHome(`systemctl restart ${guardLayout(topology.id, topology.workdir).unit}`);
        }
        const [own, further, ignored] = [fresh(10_001), fresh(10_002), fresh(10_003)];
        const labels = '-l SERVICE_81_NAME=pool -l SERVICE_82_IGNORE=true';
        await onHome(serving('pool', `${labels} -p ${own}:81 -p ${further}:80 -p ${ignored}:82`));
        await untilReached(fromNeighbor(further));
        const restart = () =>
          onHome('docker restart -t 0 pool').then(() => untilReached(fromNeighbor(further)));
        expect(await watched(`two ports, ${name}`, fromOutside(own, further, ignored), restart)).toEqual(
          NONE,
        );
        const notes = (await statusOf(topology)).notes.filter(({ code }) => code === 'port-closed');
        expect(notes.map(({ hint }) => hint)).toEqual([expect.stringContaining(`publicPorts: [${further}]`)]);
      },
      LONG,
    );

    it(
      `ends a stranger’s open connection when its port closes, with ${name}`,
      async () => {
        const port = fresh(10_010);
        await onHome(
          `docker stop ${registrar()}; ${serving('early', `-l SERVICE_NAME=early -p ${port}:80`)}`,
        );
        await untilReached(fromOutside(port));
        await stranger.run('rm -f /run/closed /run/kept-*');
        const targets = [...fromOutside(port, UNLABELED), ...fromNeighbor(port)];
        const answers = Promise.all(targets.map((target) => stranger.run(keptConnection(target))));
        await until(
          'the connections',
          30_000,
          async () => (await stranger.run('ls /run | grep -c ^kept- || true')) === '5',
        );
        await onHome(`docker start ${registrar()}`);
        await untilClosed(`${port}/tcp`);
        await stranger.run('touch /run/closed');
        expect(await answers).toEqual(['silent', 'silent', 'answered', 'answered', 'answered']);
      },
      LONG,
    );

    it(
      `is closed at its first start, beside 300 ports and in a stack of ten, with ${name}`,
      async () => {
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
        expect(await watched(`300 ports, ${name}`, fromOutside(many[100] ?? 0, last), startMany)).toEqual(
          NONE,
        );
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
      },
      LONG,
    );

    it(
      `is closed at its own addresses and at any port that Docker chooses, also after a reboot without the registrar, with ${name}`,
      async () => {
        await routeToContainers('public');
        await onHome(
          [
            serving('plain', '--network routed --ip6 2001:db8:7::11'),
            serving('visited', '-l SERVICE_NAME=visited --network routed --ip6 2001:db8:7::10 -p 443:80'),
            serving('neighbor', `-p ${UNLABELED_IN_RANGE}:80`),
            serving('drifting', '-p 80'),
            listening(PROGRAM_IN_RANGE),
          ].join('\n'),
        );
        const drifting = await chosenFor('drifting');
        const steady = [...OPEN, ...VISITED, ...fromOutside(UNLABELED_IN_RANGE)];
        const open = [...steady, ...fromOutside(PROGRAM_IN_RANGE), ...drifting];
        await untilReached(open);
        firstChoice ??= Number(drifting[0]?.replace(/.*\//, ''));
        const likely = fromOutside(...portsIn(`${firstChoice}-${firstChoice + 7}`), ...portsIn(SMALL_RANGE));
        const closed = [...likely.filter((one) => !drifting.includes(one)), ...DIRECT];
        const expectWatched = async (targets: readonly Target[]) =>
          expect(targets).toEqual(
            expect.arrayContaining([...(await chosenFor('chosen')), ...(await chosenFor('ranged'))]),
          );

        const labeled = [
          serving(
            'inner',
            `-l SERVICE_NAME=inner --network inner --ip 10.213.7.9 --ip6 fd00:5241:7::9 -p ${fresh(10_301)}:80`,
          ),
          serving(
            'routed',
            `-l SERVICE_NAME=routed --network routed --ip6 2001:db8:7::9 -p ${fresh(10_302)}:80`,
          ),
          serving('chosen', '-l SERVICE_NAME=chosen -p 80 -p 53/udp'),
          serving('ranged', `-l SERVICE_NAME=ranged -p ${SMALL_RANGE}:80`),
        ];
        expect
          .soft(
            await watched(
              `first range, ${name}`,
              closed,
              () => onHome(`${labeled.join('\n')}; sleep 3`),
              open,
            ),
          )
          .toEqual(NONE);
        await expectWatched(closed);
        await routeToContainers('private');
        await untilReached(DIRECT);
        await routeToContainers('public');
        await expectReplies();
        expect(await changesLeft(topology)).toBe(0);

        await onHome(`docker update --restart no ${registrar()}; docker stop ${registrar()}`);
        const restart = () => onHome('docker restart -t 0 chosen ranged inner routed; sleep 6');
        expect(await watched(`restart, ${name}`, closed, restart, open)).toEqual(NONE);
        await expectWatched(closed);

        // It returns at the reboot, and a labeled container may get its former port.
        await onHome('docker stop -t 0 drifting');
        const run = (script: string) => stranger.run(script);
        const counts = await countDuring(
          { stranger: { run, targets: [...likely, ...DIRECT], isEager: true } },
          async () => {
            await reboot(HOME);
            await untilReached(steady, 180_000);
            await onHome(listening(PROGRAM_IN_RANGE));
            await untilReached([...(await chosenFor('drifting')), ...fromOutside(PROGRAM_IN_RANGE)]);
          },
        );
        console.log(`reboot, ${name}`, JSON.stringify(counts), await chosenFor('chosen'));
        expect(await onHome(`docker inspect -f '{{.State.Running}}' ${registrar()}`)).toBe('false');
        await expectWatched(likely);
        const ofUnlabeled = await chosenFor('drifting');
        expect(counts.stranger.at.filter((one) => !ofUnlabeled.includes(one))).toEqual([]);
        expect(
          await stranger.reaches([...(await chosenFor('chosen')), ...(await chosenFor('ranged')), ...DIRECT]),
        ).toEqual([]);
        await untilAttemptsExpire();
      },
      LONG,
    );

    it(
      `is closed at a public address that it shares or publishes nothing on, except at the public ports, with ${name}`,
      async () => {
        await routeToContainers('public');
        const listen = (container: string, port: number): string =>
          `docker exec -d ${container} httpd -f -p ${port} -h /etc`;
        await onHome(
          [
            serving('quiet', '-l SERVICE_NAME=quiet --network routed --ip6 2001:db8:7::20'),
            serving('owner', `--network routed --ip6 2001:db8:7::21 -p ${fresh(10_401)}:81`),
            `docker run -d --name sidecar -l SERVICE_81_NAME=sidecar --network container:owner --entrypoint httpd ${CONSUL} -f -p 81`,
            listen('quiet', 81),
            listen('quiet', SITE),
          ].join('\n'),
        );
        const closed: Target[] = ['tcp/2001:db8:7::20/81', 'tcp/2001:db8:7::21/81'];
        const open: Target[] = [
          'tcp/2001:db8:7::20/80',
          `tcp/2001:db8:7::20/${SITE}`,
          'tcp/2001:db8:7::21/80',
        ];
        await routeToContainers('private');
        await untilReached(closed);
        await routeToContainers('public');
        const restart = () => onHome('docker restart -t 0 sidecar; sleep 2');
        expect(await watched(`addresses, ${name}`, closed, restart, open)).toEqual(NONE);
      },
      LONG,
    );

    it(
      `spares a range’s unlabeled ports and the user’s translations, also while live-restore keeps them without Docker, with ${name}`,
      async () => {
        await onHome(
          [serving('drifting', '-p 80'), serving('chosen', '-l SERVICE_NAME=chosen -p 80')].join('\n'),
        );
        const address = await onHome(
          "docker inspect -f '{{.NetworkSettings.Networks.bridge.IPAddress}}' drifting",
        );
        const translation = `PREROUTING -t nat -p tcp --dport 50000:50099 -j DNAT --to-destination ${address}:80`;
        // Docker's proxy, which relays IPv6, ends with Docker.
        const open = [...(await chosenFor('drifting')).slice(0, 1), ...fromOutside(50_050).slice(0, 1)];
        const closed = await chosenFor('chosen');
        await withRule(HOME, translation, () =>
          withDockerSettings({ 'live-restore': true }, async () => {
            // A change of the range's sockets makes the guard read the translations.
            await onHome(listening(PROGRAM_IN_RANGE));
            await untilReached(open);
            // Its start is not counted: Docker then writes its rules anew, and refuses everybody for a moment.
            const stop = () => onHome('systemctl stop docker.socket docker; sleep 12');
            const counts = await watched(`live-restore, ${name}`, closed, stop, open).finally(() =>
              onHome('systemctl start docker'),
            );
            expect(counts).toEqual(NONE);
          }),
        );
      },
      LONG,
    );

    it(
      `is closed at an unlabeled container’s former port after Docker’s restart, with ${name}`,
      async () => {
        // Docker begins at the same port again, which this one gives up. Nothing answers at its port 81.
        await onHome(
          `${RESTART_DOCKER}; ${serving('drifting', '-p 81')}; docker update --restart no drifting`,
        );
        const port = Number((await onHome('docker port drifting 81/tcp')).replace(/.*:/s, ''));
        const former = fromOutside(port);
        await onHome(serving('chosen', '-l SERVICE_NAME=chosen -p 80'));
        await untilClosed(`${Number((await chosenFor('chosen'))[0]?.replace(/.*\//, ''))}/tcp`);
        const run = (script: string) => stranger.run(script);
        const { stranger: counts } = await countDuring(
          { stranger: { run, targets: former.slice(0, 1), isEager: true } },
          () => onHome(`${RESTART_DOCKER}; sleep 3`),
        );
        console.log(`Docker’s restart, ${name}`, JSON.stringify(counts));
        expect([await chosenFor('chosen'), counts.reached]).toEqual([former, 0]);
      },
      LONG,
    );
  }

  it(
    'admits only the cluster and the load balancers from the network that Linode shares',
    async () => {
      const [home, member, customer, balancer] = [
        '192.168.130.1',
        '192.168.130.2',
        '192.168.130.3',
        '192.168.255.3',
      ];
      const target: Target[] = [`tcp/${home}/${CACHE}`];
      const reachesFrom = async (source: string): Promise<boolean> => {
        await stranger.run(`ip route replace ${home} dev eth0 src ${source}`);
        return (await stranger.reaches(target)).length > 0;
      };
      const change = (verb: string) =>
        Promise.all([
          onHome(`ip addr ${verb} ${home}/17 dev eth0`),
          onRented(MEMBER, `ip addr ${verb} ${member}/17 dev eth0`),
          stranger.run(`ip addr ${verb} ${balancer}/32 dev eth0; ip addr ${verb} ${customer}/32 dev eth0`),
        ]);
      await change('add');
      try {
        expect(await reachesFrom(customer)).toBe(true);
        expect((await planFor(topology)).issues).toContainEqual(
          expect.objectContaining({ severity: 'confirm', code: 'labeled-shared-network' }),
        );
        expect((await applyTo(topology)).summary).toMatchObject({ result: 'done', failed: [] });
        expect([await reachesFrom(customer), await reachesFrom(balancer)]).toEqual([false, true]);
        expect(await reachedFrom(MEMBER, target)).toEqual(target);
        expect(await changesLeft(topology)).toBe(0);
        await applyTo({ ...topology, privatePorts: [{ port: String(CACHE), from: [customer] }] });
        expect(await reachesFrom(customer)).toBe(true);
      } finally {
        await change('del');
      }
      await applyTo(topology);
    },
    LONG,
  );

  it(
    'stays closed while a new cluster takes over the guard of a destroyed one',
    async () => {
      const former = guardLayout(topology.id, topology.workdir);
      await onHome(serving('kept', '-l SERVICE_NAME=kept -p 5432:80 -p 5433:80'));
      await untilClosed('5433/tcp');
      const run = (script: string) => stranger.run(script);
      const counts = await countDuring(
        { stranger: { run, targets: fromOutside(5432, CACHE), isEager: true } },
        async () => {
          expect((await destroyAll(topology)).failed).toEqual([]);
          topology = { ...topology, id: randomUUID(), publicPorts: [String(SITE), '5433'] };
          expect((await planFor(topology)).issues.map(({ code }) => code)).toContain('labeled-ports-open');
          expect((await applyTo(topology)).summary).toMatchObject({ result: 'done', failed: [] });
          await untilReached(fromOutside(5433));
        },
      );
      console.log('take-over', JSON.stringify(counts));
      expect(counts.stranger.reached).toBe(0);
      const traces = 'nft list tables; ls /etc/systemd/system /etc/systemd/system/*.wants /run /var/lib';
      expect(await onHome(traces)).not.toContain(former.name.slice(-8));
      expect(await changesLeft(topology)).toBe(0);
    },
    LONG,
  );
});
