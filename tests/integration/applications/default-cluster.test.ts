/** One short test of each promise of service discovery, on the document that `init --service-discovery` writes. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Operator } from '../export/by-readme.js';
import {
  connectToInternet,
  disconnectFromInternet,
  moveToInternet,
  overInternet,
  serving,
} from '../support/internet.js';
import { lastAnswerOn } from '../support/last-answers.js';
import { namesFound, STOP_OUTSIDE, startOutside } from '../support/names.js';
import { bareHosts, CONSUL, rootScript, until } from '../support/range.js';
import { underRequests } from '../support/redeploy.js';
import { HOSTS, publicAddress, Stranger } from '../support/rented.js';

/** The first host has a container that calls `web` by name, and is the upstream name server. The others run `web`. */
const CALLER = 'docker01';
const WEB_HOSTS = ['docker02', 'docker03'] as const;
const [WEB, WEB_PORT, UNLABELED_PORT] = ['web.service.consul', 8080, 9000];
const SOON = { timeout: 90_000, interval: 500 };

const operator = new Operator();
const on = (host: string, script: string) => rootScript(operator.topology, host, script);
const onEach = (hosts: readonly string[], script: string) =>
  Promise.all(hosts.map((host) => on(host, script)));

/** Returns the command that replaces `web` by a container whose page is its version. */
const ship = (version: string): string =>
  `sh -c 'docker rm -f web; docker run -d --name web --stop-timeout 0 -p ${WEB_PORT}:80 -l SERVICE_NAME=web --entrypoint sh ${CONSUL} \
    -c "echo ${version} >/etc/index.html; exec httpd -f -p 80 -h /etc"'`;

const addressesOfWeb = () => namesFound(operator.topology, CALLER, WEB);
/** Requests the page of each instance from the container. In the stand-in image of Consul 1.8, only nslookup can resolve a name. */
const pagesOfWeb = () =>
  on(
    CALLER,
    `docker exec caller sh -c 'for address in $(nslookup -type=a ${WEB} | sed -n "/^Name:/{n;s/^Address: *//p}"); do
      timeout 10 wget -qO- http://$address:${WEB_PORT}
    done'`,
  );

const status = () => operator.unlocked('status', operator.file);

beforeAll(async () => {
  await operator.init(HOSTS.length, '--service-discovery');
  await on(CALLER, `${STOP_OUTSIDE}; ${startOutside(publicAddress(CALLER))}`);
  await onEach(
    HOSTS,
    `cp /etc/resolv.conf /root; echo nameserver ${publicAddress(CALLER)} >/etc/resolv.conf`,
  );
  await operator.must('apply', operator.file, '--yes');
  await on(CALLER, serving('caller', ''));
  await onEach(WEB_HOSTS, ship('old'));
  await until(
    'both instances are in DNS',
    SOON.timeout,
    async () => (await addressesOfWeb()).length === WEB_HOSTS.length,
  );
}, 600_000);

afterAll(async () => {
  await onEach(
    HOSTS,
    `${STOP_OUTSIDE}
    [ ! -e /root/resolv.conf ] || { cat /root/resolv.conf >/etc/resolv.conf; rm /root/resolv.conf; }`,
  );
  await bareHosts(operator.topology);
});

it('lets a container call a service on another host by its name', async () => {
  expect(await addressesOfWeb()).toEqual(WEB_HOSTS.map(publicAddress).sort());
  expect(await pagesOfWeb()).toBe('old\nold');
});

it('closes a labeled port to the internet, and leaves an unlabeled one open', async ({ onTestFinished }) => {
  const [host] = WEB_HOSTS;
  onTestFinished(async () => void (await disconnectFromInternet(host)));
  const [stranger] = await Promise.all([
    Stranger.start(),
    connectToInternet(host),
    on(host, serving('unlabeled', `-p ${UNLABELED_PORT}:80`)),
  ]);
  await moveToInternet(stranger);
  // Docker started without IPv6, and so publishes only on IPv4.
  const fromInternet = (port: number) => overInternet(host, port).slice(0, 1);
  const open = fromInternet(UNLABELED_PORT);
  await expect.poll(() => stranger.reaches(open), SOON).toEqual(open);
  expect(await stranger.reaches(fromInternet(WEB_PORT))).toEqual([]);
  expect(await stranger.reaches([`tcp/${publicAddress(host)}/${WEB_PORT}`])).toHaveLength(1);
});

it('ships a release with redeploy, and loses no request', async () => {
  const outcomes = await underRequests(operator.topology, WEB, WEB_PORT, () =>
    onEach(WEB_HOSTS, `/opt/consul/redeploy --wait 1 web ${ship('new')}`),
  );
  expect(new Set(outcomes)).toEqual(new Set(['old', 'new']));
  await expect.poll(pagesOfWeb, SOON).toBe('new\nnew');
});

it('removes the old container after --start-first, or the new one if it crashes, and keeps the volumes', async () => {
  const run = (name: string, start: string, options = '') =>
    `docker run -d --name ${name} --stop-timeout 0 -p 8000-8001:80 -l SERVICE_NAME=shop -l SERVICE_CHECK_HTTP=/ \
      ${options} -v shop:/www --tmpfs /consul/data --entrypoint sh ${CONSUL} -c '${start}; exec httpd -f -p 80 -h /www'`;
  const release = (command: string) =>
    on(CALLER, `/opt/consul/redeploy --start-first --wait 1 shop ${command} 2>&1; echo "code $?"`);
  const containers = () => on(CALLER, "docker ps -af label=SERVICE_NAME=shop --format '{{.Names}}'");
  await on(CALLER, run('shop-1', 'echo kept >/www/index.html'));
  expect(await release(run('shop-2', 'true'))).toMatch(/code 0$/);
  expect(await containers()).toBe('shop-2');
  expect(await release(run('shop-3', 'echo last words; exit 3', '-v /cache'))).toMatch(
    /last words.*code 1$/s,
  );
  expect(await containers()).toBe('shop-2');
  expect(await on(CALLER, 'docker volume ls -qf dangling=true')).toMatch(/^[0-9a-f]{64}$/m);
  expect(await on(CALLER, 'docker exec shop-2 cat /www/index.html && docker rm -f shop-2')).toContain('kept');
});

it('fails status while an expected instance is stopped', async () => {
  const healthy = { code: 0, text: expect.stringContaining('1 of 1 service up') };
  operator.set(['expect'], [{ service: 'web', instances: 2 }]);
  await expect.poll(status, SOON).toMatchObject(healthy);
  await on(WEB_HOSTS[0], 'docker stop web');
  await expect
    .poll(status, SOON)
    .toMatchObject({ code: 1, text: expect.stringContaining('1 of 2 expected instances') });
  await on(WEB_HOSTS[0], 'docker start web');
  await expect.poll(status, SOON).toMatchObject(healthy);
});

it('keeps the name of a single instance while its agent is stopped', async () => {
  const [host, other] = WEB_HOSTS;
  await on(other, 'docker rm -f web');
  await on(host, 'docker stop $(docker ps -qf label=raftyard.cluster)');
  await expect
    .poll(() => namesFound(operator.topology, CALLER, '_web._tcp.service.consul'), SOON)
    .toEqual([]);
  for (const caller of [CALLER, other])
    await expect
      .poll(() => lastAnswerOn(operator.topology, caller, WEB), SOON)
      .toEqual([publicAddress(host)]);
  expect(await lastAnswerOn(operator.topology, host, WEB)).toContain(publicAddress(host));
});
