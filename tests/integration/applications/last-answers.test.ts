/** The instances that must get no last answer, and the files behind it, on the default cluster. The benchmark has the outages. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { resolverName, resolverPaths } from '../../../src/shared/capabilities/dns/desired/resolver.js';
import { registrarName } from '../../../src/shared/capabilities/registrar/desired/paths.js';
import { Operator } from '../export/by-readme.js';
import { inZone, lastAnswerOn } from '../support/last-answers.js';
import { namesFound, STOP_OUTSIDE, startOutside } from '../support/names.js';
import { bareHosts, CONSUL, rootScript } from '../support/range.js';
import { HOSTS, publicAddress } from '../support/rented.js';
import { afterEarlierTests } from '../support/steps.js';

const [CALLER, FIRST, SECOND] = ['docker01', 'docker02', 'docker03'];
const AGENT = '$(docker ps -aqf label=raftyard.cluster)';
const SOON = { timeout: 90_000, interval: 500 };
/** Longer than a registrar and a resolver need to pass on a change. */
const SETTLED_MS = 4000;

const operator = new Operator();
const on = (host: string, script: string) => rootScript(operator.topology, host, script);
const onAll = (script: string) => Promise.all(HOSTS.map((host) => on(host, script)));
const full = (name: string): string => `${name}.service.consul`;
const answer = (name: string) => lastAnswerOn(operator.topology, CALLER, full(name));
const found = (name: string) => namesFound(operator.topology, CALLER, full(name));
const zones = (name: string) => Promise.all(HOSTS.map((host) => inZone(operator.topology, host, full(name))));
const everywhere = (...hosts: string[]) => HOSTS.map(() => hosts.map(publicAddress));
const inConsul = async (name: string): Promise<boolean> =>
  (await on(CALLER, `curl -sf 'http://127.0.0.1:8500/v1/health/service/${name}?passing'`)) !== '[]';

/** Returns the command that runs a service whose HTTP check passes while its container has /etc/up. */
const run = (name: string, port: number, isUp: boolean, options = ''): string =>
  `docker run -d --name ${name} --stop-timeout 0 -p ${port}:80 -l SERVICE_NAME=${name} -l SERVICE_CHECK_HTTP=/up \
    -l SERVICE_CHECK_INTERVAL=1s ${options} --entrypoint sh ${CONSUL} -c "${isUp ? 'touch /etc/up;' : ''} exec httpd -f -p 80 -h /etc"`;

beforeEach(afterEarlierTests);
beforeAll(async () => {
  await operator.init(HOSTS.length, '--service-discovery');
  await on(CALLER, `${STOP_OUTSIDE}; ${startOutside(publicAddress(CALLER))}`);
  await onAll(`cp /etc/resolv.conf /root; echo nameserver ${publicAddress(CALLER)} >/etc/resolv.conf`);
  await operator.must('apply', operator.file, '--yes');
  await on(FIRST, `${run('single', 8081, true, '-l SERVICE_TAGS=main')}; ${run('db', 8082, true)}`);
  await on(SECOND, run('db', 8082, false));
}, 600_000);

afterAll(async () => {
  await onAll(
    `${STOP_OUTSIDE}; [ ! -e /root/resolv.conf ] || { cat /root/resolv.conf >/etc/resolv.conf; rm /root/resolv.conf; }`,
  );
  await bareHosts(operator.topology);
});

it('names a failing instance, but not by its tag or in the form _name._tcp, nor in maintenance', async () => {
  await expect.poll(() => zones('single'), SOON).toEqual(everywhere(FIRST));
  await on(FIRST, 'docker exec single rm /etc/up');
  await expect.poll(() => inConsul('single'), SOON).toBe(false);
  await sleep(SETTLED_MS);
  expect(await answer('single')).toEqual([publicAddress(FIRST)]);
  expect(await Promise.all(['main.single', '_single._tcp'].map(found))).toEqual([[], []]);

  const maintenance = (change: string) =>
    operator.must('maintenance', operator.file, '--node', FIRST, change, '--yes');
  await maintenance('--on');
  await expect.poll(() => zones('single'), SOON).toEqual(everywhere());
  await maintenance('--off');
  await expect.poll(() => zones('single'), SOON).toEqual(everywhere(FIRST));
});

it('names a restarted container while its HEALTHCHECK starts, and not once that fails', async () => {
  const check =
    '--health-cmd "until [ -e /etc/go ]; do sleep 0.2; done; test -e /etc/up" --health-interval 1s --health-timeout 5m --health-retries 1';
  await on(FIRST, `${run('cache', 8083, true, check)}; docker exec cache touch /etc/go`);
  await expect.poll(() => zones('cache'), SOON).toEqual(everywhere(FIRST));
  await on(FIRST, 'docker exec cache rm /etc/go; docker stop cache');
  await expect.poll(() => zones('cache'), SOON).toEqual(everywhere());
  await on(FIRST, 'docker start cache');
  await expect.poll(() => answer('cache'), SOON).toEqual([publicAddress(FIRST)]);
  expect(await inConsul('cache')).toBe(false);
  await on(FIRST, 'docker exec cache sh -c "rm /etc/up; touch /etc/go"');
  await expect.poll(() => zones('cache'), SOON).toEqual(everywhere());
});

it('never names a broken release', async () => {
  await on(FIRST, run('web', 8084, true));
  await expect.poll(() => zones('web'), SOON).toEqual(everywhere(FIRST));
  const release = `sh -c 'docker rm -f web; ${run('web', 8084, false)}'`;
  expect(
    await on(FIRST, `/opt/consul/redeploy --last --wait 1 --timeout 8 web ${release} >&2 || echo failed`),
  ).toBe('failed');
  await sleep(SETTLED_MS);
  expect(await zones('web')).toEqual(everywhere());
  expect(await found('web')).toEqual([]);
});

it('gives a primary with a standby no last answer, also after the standby and the registrars have restarted', async () => {
  await expect.poll(() => zones('db'), SOON).toEqual(everywhere());
  expect(await found('db')).toEqual([publicAddress(FIRST)]);
  await on(SECOND, 'docker stop db');
  await onAll(`docker restart ${registrarName(operator.topology.id)}`);
  await sleep(SETTLED_MS);
  await on(SECOND, 'docker start db');

  await on(FIRST, `docker stop ${AGENT}`);
  await expect.poll(() => found('db'), SOON).toEqual([]);
  expect(await zones('db')).toEqual(everywhere());
  await on(FIRST, `docker start ${AGENT}`);
  await expect.poll(() => found('db'), SOON).toEqual([publicAddress(FIRST)]);

  await on(FIRST, 'docker exec db rm /etc/up');
  await expect.poll(() => found('db'), SOON).toEqual([]);
  expect(await zones('db')).toEqual(everywhere());
});

it('starts the resolver with a damaged zone and without a registrar, which repairs the zone when it is back', async () => {
  const { id } = operator.topology;
  await on(
    CALLER,
    `docker stop ${registrarName(id)}; echo 'not a ( zone' >${resolverPaths(id).zone}; docker restart ${resolverName(id)}`,
  );
  await expect.poll(() => found('consul'), SOON).toHaveLength(HOSTS.length);
  expect(await found('single')).toEqual([]);
  await on(CALLER, `docker start ${registrarName(id)}`);
  await expect.poll(() => answer('single'), SOON).toEqual([publicAddress(FIRST)]);
});

it.each([['dns', 'fallback'], ['registerContainers']])(
  'removes the files with %s %s off',
  async (...path) => {
    const exists = () => onAll(`ls ${resolverPaths(operator.topology.id).lastAnswers} 2>/dev/null | wc -l`);
    const agents = () => onAll(`docker inspect -f '{{.State.StartedAt}}' ${AGENT}`);
    const { document } = operator;
    await operator.must('apply', operator.file, '--yes');
    await expect.poll(exists, SOON).toEqual(['2', '2', '2']);
    const before = await agents();
    operator.set(path, path.length === 1 ? undefined : false);
    await operator.must('apply', operator.file, '--yes');
    expect(await exists()).toEqual(['0', '0', '0']);
    expect(await found('single')).toEqual([]);
    if (path.length > 1) expect(await agents()).toEqual(before);
    operator.write(document);
  },
);
