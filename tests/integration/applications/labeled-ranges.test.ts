/** The own addresses of a labeled container, and the ports that Docker chooses for it, against a stranger on the internet. */
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { addressesOf, countDuring, internetAddresses, serving } from '../support/internet.js';
import { HOME, listening, onHome, untilClosed } from '../support/labeled-host.js';
import {
  describeEachFilter,
  fromOutside,
  LONG,
  NONE,
  OPEN,
  portsIn,
  registrar,
  SITE,
  scene,
  untilReached,
  watched,
  withLabeledContainers,
} from '../support/labeled-scene.js';
import { OUTSIDE_SERVERS, REGISTRY_PORT, STOP_OUTSIDE_SERVERS } from '../support/outside-server.js';
import { CONSUL, changesLeft, RESTART_DOCKER, reboot, until } from '../support/range.js';
import { reachedFrom, type Target, withRule } from '../support/rented.js';

const SMALL_RANGE = '8100-8102';
const [UNLABELED_IN_RANGE, PROGRAM_IN_RANGE] = [60_901, 60_902];
const SETUP_UNIT = 'raftyard-test-routes.service';

/** Docker begins there whenever it starts. */
let firstChoice: number | undefined;

/** Returns the ports that Docker has chosen for a container, as the stranger's targets. Docker 20 may choose one for each version of IP. */
async function chosenFor(name: string): Promise<Target[]> {
  const [ipv4, ipv6] = internetAddresses(HOME);
  const lines = (await onHome(`docker port ${name} 80/tcp`)).split('\n');
  return lines.map(
    (line): Target => `tcp/${line.startsWith('0.') ? ipv4 : ipv6}/${Number(line.replace(/.*:/, ''))}`,
  );
}

/**
 * An attempt during a reboot leaves a conntrack entry without translation. A later connection from that source port would go to Docker's
 * proxy instead of the container, and so be accepted or refused whatever the guard does.
 */
const untilAttemptsExpire = () =>
  until('the kernel forgets the unanswered attempts', 180_000, async () => {
    const [source] = addressesOf(scene.stranger.address);
    return (await onHome(`grep -c 'SYN_SENT src=${source} ' /proc/net/nf_conntrack || true`)) === '0';
  });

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
    from === 'public'
      ? addressesOf(scene.stranger.address)
      : [scene.stranger.address, scene.stranger.ipv6Address];
  await onHome(`ip route replace ${scene.stranger.ipv6Address} dev eth0`);
  await scene.stranger.run(`ip route replace ${NETWORKS.ipv4} via ${ipv4} src ${sources[0]}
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
  const addresses = addressesOf(scene.stranger.address);
  await scene.stranger.run(`export ADDRESSES='${addresses.join(' ')}'\n${OUTSIDE_SERVERS}`);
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
    await scene.stranger.run(STOP_OUTSIDE_SERVERS);
  }
}

describe('a labeled container', () => {
  // Registered first, so that it runs when the containers on these networks are gone.
  afterAll(() => onHome('docker network rm inner routed || true'), LONG);
  withLabeledContainers();
  afterAll(async () => {
    await onHome(`systemctl disable -q --now ${SETUP_UNIT} || true; rm -f /etc/systemd/system/${SETUP_UNIT}`);
  }, LONG);
  beforeAll(() => onHome(SET_UP), LONG);
  afterEach(() => onHome(`systemctl stop program-${PROGRAM_IN_RANGE} || true`), LONG);

  describeEachFilter((name, fresh) => {
    it('is closed at its own addresses and at any port that Docker chooses, also after a reboot without the registrar', async () => {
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
          await watched(`first range, ${name}`, closed, () => onHome(`${labeled.join('\n')}; sleep 3`), open),
        )
        .toEqual(NONE);
      await expectWatched(closed);
      await routeToContainers('private');
      await untilReached(DIRECT);
      await routeToContainers('public');
      await expectReplies();
      expect(await changesLeft(scene.topology)).toBe(0);

      onTestFinished(async () => void (await onHome(`docker update --restart always ${registrar()}`)));
      await onHome(`docker update --restart no ${registrar()}; docker stop ${registrar()}`);
      const restart = () => onHome('docker restart -t 0 chosen ranged inner routed; sleep 6');
      expect(await watched(`restart, ${name}`, closed, restart, open)).toEqual(NONE);
      await expectWatched(closed);

      // It returns at the reboot, and a labeled container may get its former port.
      await onHome('docker stop -t 0 drifting');
      const run = (script: string) => scene.stranger.run(script);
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
        await scene.stranger.reaches([
          ...(await chosenFor('chosen')),
          ...(await chosenFor('ranged')),
          ...DIRECT,
        ]),
      ).toEqual([]);
      await untilAttemptsExpire();
    });

    it('is closed at a public address that it shares or publishes nothing on, except at the public ports', async () => {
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
      const open: Target[] = ['tcp/2001:db8:7::20/80', `tcp/2001:db8:7::20/${SITE}`, 'tcp/2001:db8:7::21/80'];
      await routeToContainers('private');
      await untilReached(closed);
      await routeToContainers('public');
      const restart = () => onHome('docker restart -t 0 sidecar; sleep 2');
      expect(await watched(`addresses, ${name}`, closed, restart, open)).toEqual(NONE);
    });

    it('spares a range’s unlabeled ports and the user’s translations, also while live-restore keeps them without Docker', async () => {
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
    });

    it('is closed at an unlabeled container’s former port after Docker’s restart', async () => {
      // Docker begins at the same port again, which this one gives up. Nothing answers at its port 81.
      await onHome(`${RESTART_DOCKER}; ${serving('drifting', '-p 81')}; docker update --restart no drifting`);
      const port = Number((await onHome('docker port drifting 81/tcp')).replace(/.*:/s, ''));
      const former = fromOutside(port);
      await onHome(serving('chosen', '-l SERVICE_NAME=chosen -p 80'));
      await untilClosed(`${Number((await chosenFor('chosen'))[0]?.replace(/.*\//, ''))}/tcp`);
      const run = (script: string) => scene.stranger.run(script);
      const { stranger: counts } = await countDuring(
        { stranger: { run, targets: former.slice(0, 1), isEager: true } },
        () => onHome(`${RESTART_DOCKER}; sleep 3`),
      );
      console.log(`Docker’s restart, ${name}`, JSON.stringify(counts));
      expect([await chosenFor('chosen'), counts.reached]).toEqual([former, 0]);
    });
  });
});
