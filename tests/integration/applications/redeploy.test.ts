/** The program `redeploy` on a secured cluster, judged by a client that calls the service by name and never retries. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { registrarName } from '../../../src/shared/capabilities/registrar/desired/paths.js';
import { applyTo, CONSUL, destroyAll, reboot } from '../support/range.js';
import { underRequests } from '../support/redeploy.js';
import {
  adviceIn,
  computer,
  consul,
  dropSession,
  eventually,
  HOSTS,
  jobCode,
  listed,
  on,
  printed,
  REDEPLOY,
  redeploy,
  secrets,
  settled,
  setUp,
  started,
  sudoUnderTest,
  tearDown,
  topology,
  versions,
} from '../support/redeploy-cluster.js';
import { restartOn } from '../support/restart-containers.js';
import { changesLeft } from '../support/secured.js';
import { afterEarlierTests } from '../support/steps.js';

beforeAll(setUp, 400_000);
afterAll(tearDown, 120_000);
beforeEach(afterEarlierTests);

it('ships a first release at once, and a second one in turns without losing a request', async () => {
  for (const { code, text } of await Promise.all(
    HOSTS.map((host) => redeploy(host, 'web ship web 8087 old')),
  )) {
    expect(text).toContain('has no instance of web in DNS');
    expect(code, text).toBe(0);
  }
  const turn = "sh -c 'date +%s%3N >/tmp/began; ship web 8087 new' && date +%s%3N >/tmp/ended";
  const outcomes = await underRequests(topology, 'web.service.consul', 8087, async () => {
    for (const { code, text } of await Promise.all(HOSTS.map((host) => redeploy(host, `web ${turn}`)))) {
      expect(code, text).toBe(0);
      expect(text).toMatch(/web was replaced, and has the same image as before: \S+ \([0-9a-f]{12}\)/);
      expect(text).toContain('The old container web was killed without "docker stop"');
      expect(text).not.toContain('cannot confirm');
      expect(text).not.toMatch(/[0-9a-f]{8}-[0-9a-f]{4}-/);
    }
  });
  expect(new Set(outcomes)).toEqual(new Set(['old', 'new']));
  expect(await versions()).toEqual(['new', 'new', 'new']);
  // The hosts share this computer's clock.
  const turns = (await Promise.all(HOSTS.map((host) => on(host, 'cat /tmp/began /tmp/ended')))).sort();
  const times = turns.flatMap((one) => one.split('\n'));
  expect(times).toEqual(times.toSorted());
  await settled();
});

it('restarts two hosts’ instances for the window, without a question or a lost request', async () => {
  const starts = () =>
    Promise.all(HOSTS.map((host) => on(host, `docker inspect -f '{{.State.StartedAt}}' web`)));
  const before = await starts();
  const outcomes = await underRequests(topology, 'web.service.consul', 8087, async () => {
    expect(await restartOn('web', ['docker02', 'docker03'])).toEqual({ state: 'started' });
  });
  expect(new Set(outcomes)).toEqual(new Set(['new']));
  expect((await starts()).map((at, index) => at === before[index])).toEqual([true, false, false]);
  await settled();
});

it('stops the waiting hosts after a broken release, and then ships its fix', async () => {
  const outcomes = await underRequests(topology, 'web.service.consul', 8087, async () => {
    const runs = await Promise.all(
      HOSTS.map((host) => redeploy(host, '--timeout 15 web ship web 8087 broken')),
    );
    expect(runs.map(({ code }) => code)).toEqual([1, 1, 1]);
    expect(runs.filter(({ text }) => text.includes('404 Not Found'))).toHaveLength(1);
    expect(runs.filter(({ text }) => text.includes('this host keeps its release'))).toHaveLength(2);
    expect((await versions()).sort()).toEqual(['broken', 'new', 'new']);
    for (const { code, text } of await Promise.all(
      HOSTS.map((host) => redeploy(host, 'web ship web 8087 fix')),
    ))
      expect(code, text).toBe(0);
  });
  expect(new Set(outcomes)).toEqual(new Set(['new', 'fix']));
  expect(await versions()).toEqual(['fix', 'fix', 'fix']);
  await settled();
});

it('fails a release that only redirects to another host, and names its log', async () => {
  const { code, text } = await redeploy('docker03', '--timeout 6 web ship web 8087 redirects');
  expect(code, text).toBe(1);
  expect(text).toContain('Check a path that answers 200');
  expect(text).toContain('docker logs --tail 50 web');
  expect(text).not.toContain('secret');
});

it('follows a redirect in plain UTF-8 with large headers, and notices when the labeled path fails later', async () => {
  await on(
    'docker03',
    `mkdir -p /tmp/site/cgi-bin; cd /tmp/site; echo welcome >首页; rm -f broken
    printf '%s\\n' '#!/bin/sh' '[ ! -e /site/broken ] || exec printf "Status: 500 Error\\n\\n"' \\
      'echo Status: 302 Found' 'echo Link: $(seq -s , 5000)' 'echo Location: /首页' echo >cgi-bin/index.cgi
    chmod +x cgi-bin/index.cgi
    docker run -d --name site -p 8093:80 -v /tmp/site:/site -l SERVICE_NAME=site -l SERVICE_CHECK_HTTP=/ --entrypoint httpd ${CONSUL} -f -h /site`,
  );
  await eventually(() => listed('site?passing')).toEqual(['node3:site:80']);
  await on('docker03', 'touch /tmp/site/broken');
  await eventually(() => listed('site?passing')).toEqual([]);
  await on('docker03', 'docker rm -f site; rm -r /tmp/site');
});

/** Ships a version after a migration that prints 1 MB, and kills the SSH client when that has begun. */
async function shipWithoutClient(terminal: string, version: string, sudo = ''): Promise<void> {
  // docker passes SIGHUP to the container, even if the signal was ignored at its start.
  const migration = `docker run --rm --init -v /tmp:/host --entrypoint sh ${CONSUL} -c \\
    "touch /host/begun; until rm /host/dropped; do sleep 0.2; done 2>/dev/null; seq -s , 170000"`;
  const command = `docker stop -t 0 web; ${migration} && ship web 8087 ${version}`;
  await dropSession(terminal, `${sudo} ${REDEPLOY} --wait 0 web sh -c '${command}'`, () =>
    eventually(() => on('docker03', 'rm /tmp/begun 2>/dev/null && echo begun; true')).toBe('begun'),
  );
  await on('docker03', 'touch /tmp/dropped');
  await eventually(async () => (await versions())[2]).toBe(version);
  await settled();
}

it.each(['-tt', '-T'])('finishes a release whose client of ssh %s is killed', async (terminal) => {
  await shipWithoutClient(terminal, `after${terminal}`);
  await eventually(jobCode).toBe('0');
});

it('finishes a release under sudo whose terminal is lost', async () => {
  await shipWithoutClient('-tt', 'after-sudo', await sudoUnderTest());
  await eventually(() => on('docker03', `pgrep -fc '^bash ${REDEPLOY}'; true`)).toBe('0');
});

it('fails a release that listens nowhere, although docker-proxy passes its check', async () => {
  // Docker serves a port on IPv6 through its proxy if the container has only IPv4.
  await on('docker03', 'sysctl -q net.ipv6.conf.lo.disable_ipv6=0; ip addr replace fd00:115::13/128 dev lo');
  const run = (start: string) =>
    redeploy(
      'docker03',
      `--timeout 8 --last v6 docker run -d --name v6 -p '[fd00:115::13]:8095:80' -l SERVICE_NAME=v6 --entrypoint sh ${CONSUL} -c '${start}'`,
    ).finally(() => on('docker03', 'docker rm -f v6'));
  const deaf = await run('exec sleep 600');
  const late = await run('sleep 3; exec httpd -f -p 80');
  await on('docker03', 'ip addr del fd00:115::13/128 dev lo');
  expect([deaf.code, deaf.text]).toEqual([1, expect.stringContaining('no connection on its own port 80')]);
  expect(late.code, late.text).toBe(0);
});

it('fails a release without a check label that listens nowhere', async () => {
  const { code, text } = await redeploy('docker03', '--timeout 6 web env CHECK= ship web 8087 deaf');
  expect([code, text]).toEqual([1, expect.stringContaining('SERVICE_CHECK_TCP=false')]);
  expect((await redeploy('docker03', 'web ship web 8087 fix')).code).toBe(0);
});

it('fails a release that listens only on loopback, although its HEALTHCHECK passes', async () => {
  const run = (address: string) =>
    redeploy(
      'docker03',
      `--timeout 8 --last photos sh -c "docker rm -f photos; docker run -d --name photos -p 8096:80 -p 8097:81 -l SERVICE_80_NAME=photos \
        --health-cmd 'wget -qO- 127.0.0.1/hostname' --health-interval 1s --entrypoint httpd ${CONSUL} -f -h /etc -p ${address}:80"`,
    );
  const runs = [await run('0.0.0.0'), await run('0.0.0.0'), await run('127.0.0.1'), await run('127.0.0.1')];
  await on('docker03', 'docker rm -f photos');
  expect(
    runs.map(({ code }) => code),
    JSON.stringify(runs),
  ).toEqual([0, 0, 1, 1]);
  expect(runs[2]?.text).toContain('no connection on its own port 80.');
});

it('fails at once for an invalid label', async () => {
  const { code, text } = await redeploy('docker03', 'web ship web 8087 fix -l SERVICE_CHECK_INTERVAL=soon');
  expect([code, text]).toEqual([
    1,
    expect.stringMatching(/SERVICE_CHECK_INTERVAL has an invalid.*docker logs/s),
  ]);
  expect(text).not.toContain('The timeout');
  expect((await redeploy('docker03', 'web ship web 8087 fix')).code).toBe(0);
});

it('does not rely on hung instances that still count as passing', async () => {
  const signalOthers = (signal: string) =>
    Promise.all(
      HOSTS.slice(0, 2).map((host) => on(host, `kill -${signal} $(docker inspect -f '{{.State.Pid}}' web)`)),
    );
  await settled();
  await signalOthers('STOP');
  const { code, text } = await redeploy('docker03', '--timeout 3 web touch /tmp/never');
  await signalOthers('CONT');
  expect([code, text]).toEqual([1, expect.stringContaining('cannot confirm that it answers')]);
  expect(text).not.toContain('has left DNS');
  await settled();
});

it('is no problem for status, and puts the instance back when the program is killed', async () => {
  const id = await started('--wait 600 web touch /tmp/never', 'has left DNS');
  const status = await computer.unlocked('status', computer.file);
  expect(status.text).toContain('docker03 is redeploying web');
  expect(status.code, status.text).toBe(0);
  const containers = await computer.unlocked('containers', computer.file, '--node', 'node3');
  expect(containers.text).toContain(':8087: redeploying');
  expect(containers.text).not.toContain('raftyard-redeploy');
  await on('docker03', `kill -9 ${id}`);
  await settled();
  await on('docker03', 'test ! -e /tmp/never');
});

// This comes before the cases that keep stopping the other hosts' containers, which `doctor` reports as flapping.
it('is no problem while the new instance starts, and no change in a plan', async () => {
  const id = await started('--wait 0 web ship web 8087 broken', 'to pass');
  await eventually(() => consul('docker03', 'agent/checks')).toContain('404');
  for (const command of ['status', 'doctor']) {
    const { code, text } = await computer.unlocked(command, computer.file);
    expect(code, text).toBe(0);
  }
  expect((await computer.unlocked('lookup', computer.file, 'web')).text).not.toContain('raftyard-redeploy');
  expect(await changesLeft(topology, secrets)).toBe(0);
  await on('docker03', `kill ${id}`);
  await eventually(async () => (await computer.unlocked('status', computer.file)).code).toBe(1);
  expect((await redeploy('docker03', 'web ship web 8087 fix')).code).toBe(0);
});

it('keeps its turn after SIGTERM, and tells a second run how to end its command', async () => {
  const id = await started('--wait 0 web sleep 600', 'Running the command');
  await eventually(() => consul('docker01', 'health/service/web')).toContain('command-pid');
  await on('docker03', `kill ${id}`);
  const { code, text } = await redeploy('docker03', '--timeout 1 web touch /tmp/never');
  expect([code, text]).toEqual([1, expect.stringContaining(`redeploy is process ${id} on docker03`)]);
  expect(await listed('web')).not.toContain('node3:web:80');
  await on('docker03', adviceIn(text));
  await eventually(printed).toContain('The command exited with code 143');
  await settled();
  await on('docker03', 'test ! -e /tmp/never');
});

it('tells another host how to end a hung command', async () => {
  await on('docker03', "echo 'sleep 601; true' >/tmp/hangs");
  await started('--wait 0 web sh /tmp/hangs', 'Running the command');
  const { code, text } = await redeploy('docker02', '--timeout 1 web touch /tmp/never');
  expect([code, text]).toEqual([
    1,
    expect.stringMatching(/docker03 has held the turn to redeploy web for \d\d s/),
  ]);
  await on('docker03', adviceIn(text));
  await settled();
  await on('docker03', "! pgrep -xf 'sleep 601'");
  expect((await redeploy('docker02', 'web true')).code).toBe(0);
});

it('judges a broken release by its own container, and then runs the one that waited', async () => {
  await started('--wait 0 --timeout 8 web ship web 8087 broken', 'to pass');
  const second = await redeploy('docker03', 'web ship web 8087 fix');
  expect([second.code, second.text]).toEqual([0, expect.stringContaining('that started earlier')]);
  expect(await printed()).toMatch(/404 Not Found.*The redeploy has failed/s);
  await settled();
});

it('keeps a renamed container out of DNS', async () => {
  const rename = 'docker rename web web-old; echo renamed; sleep 6; docker rename web-old web';
  await started(`--wait 0 web sh -c '${rename}'`, 'renamed');
  await sleep(3000);
  expect((await listed('web')).filter((id) => id.startsWith('node3'))).toEqual([]);
  await eventually(printed).toContain('No container of web was replaced');
  await settled();
});

it('puts the last instance back if the others fail during the command', async () => {
  const others = (command: string) => Promise.all(HOSTS.slice(0, 2).map((host) => on(host, command)));
  await started("--wait 0 web sh -c 'until rm /tmp/go; do sleep 1; done 2>/dev/null'", 'Running the command');
  await others('docker kill web');
  await eventually(() => listed('web?passing')).toEqual(['node3:web:80']);
  await others('docker start web');
  await eventually(() => listed('web?passing')).toEqual(['node1:web:80', 'node2:web:80']);
  await on('docker03', 'touch /tmp/go');
  await eventually(printed).toContain('web passes on docker03');
  await settled();
});

it('waits for a repair that starts late and is slow, and names its host otherwise', async () => {
  await Promise.all(['docker01', 'docker02'].map((host) => on(host, 'docker rm -f web')));
  await eventually(() => listed('web')).toEqual(['node3:web:80']);
  expect(await redeploy('docker03', 'web touch /tmp/never')).toMatchObject({
    code: 1,
    text: expect.stringMatching(/web is down on docker01 .* and docker02 .*--last/s),
  });
  const outcomes = await underRequests(topology, 'web.service.consul', 8087, async () => {
    await started('--wait 1 web ship web 8087 late', 'for that to begin');
    await sleep(8000);
    const repair = (host: string) => redeploy(host, "web sh -c 'sleep 8; ship web 8087 late'");
    for (const { code, text } of await Promise.all(['docker01', 'docker02'].map(repair)))
      expect(code, text).toBe(0);
    await eventually(printed).toContain('web passes on docker03');
  });
  expect(new Set(outcomes)).toEqual(new Set(['fix', 'late']));
  await settled();
});

it('lets a repair pass that must queue for another of its services', async () => {
  const both = "web,cart sh -c 'ship web 8087 fix && ship cart 8093 one'";
  for (const host of ['docker02', 'docker03']) expect((await redeploy(host, both)).code).toBe(0);
  await on('docker02', 'docker kill cart');
  await eventually(() => listed('cart')).toEqual(['node3:cart:80']);
  await started(`--wait 1 ${both}`, 'for that to begin');
  const { code, text } = await redeploy('docker02', both);
  expect(code, text).toBe(0);
  await eventually(printed).toContain('web, cart passes on docker03');
  await settled();
});

it('reports a moved tag, a changed port, a differing router and a service that was not named', async () => {
  const router = (host: string) => `-l traefik.http.routers.cart.rule=${host}`;
  expect((await redeploy('docker02', `cart ship cart 8093 one ${router('a')}`)).code).toBe(0);
  const useImage = (image: string) =>
    `sed -i 's|--entrypoint sh [^ ]*|--entrypoint sh ${image}|' /usr/local/bin/ship`;
  await on('docker03', `docker tag ${CONSUL} cart:latest && ${useImage('cart:latest')}`);
  expect((await redeploy('docker03', 'cart ship cart 8093 one')).code).toBe(0);
  await on('docker03', 'docker commit cart cart:latest');
  const { code, text } = await redeploy(
    'docker03',
    `cart sh -c 'ship cart 8094 two ${router('b')} && ship web 8087 fix'`,
  );
  await on('docker03', useImage(CONSUL));
  expect(code, text).toBe(0);
  expect(text).toMatch(/old image was cart:latest \((\w{12})\), and its new image is cart:latest \((?!\1)/);
  expect(text).toContain('The port of cart has changed from 8093 to 8094');
  expect(text).toContain('web was also replaced');
  expect(text).toContain('traefik.http.routers.cart now differs from that on docker02');
  await on('docker02', 'docker rm -f cart');
  await on('docker03', 'docker rm -f cart && ship web 8087 fix && docker rmi cart:latest');
  await settled();
});

it('puts the old instance back after a command that changes nothing or fails', async () => {
  expect(await redeploy('docker03', 'web true')).toMatchObject({
    code: 0,
    text: expect.stringContaining('No container of web was replaced'),
  });
  expect(await redeploy('docker03', "web sh -c 'exit 7'")).toMatchObject({
    code: 1,
    text: expect.stringContaining('exited with code 7'),
  });
  // The instance is about to return, so the next run must protect it.
  expect(await redeploy('docker03', 'web docker restart -t 0 web')).toMatchObject({
    text: expect.stringContaining('has left DNS'),
  });
  await settled();
});

it.each(['', '--rm', '--restart always'])('gives the exit code of a container with "%s"', async (option) => {
  const { code, text } = await redeploy('docker03', `--timeout 10 web ship web 8087 crash ${option}`);
  expect([code, text]).toEqual([1, expect.stringContaining('The container web exited with code 3')]);
  expect(text).toMatch(/The container web ha[sd] the image \S+ .*docker logs/);
  expect((await redeploy('docker03', 'web ship web 8087 fix')).code).toBe(0);
});

it.each([
  ['a server without a handler', 'plain', 'did not stop in time and was killed'],
  ['a server that fails', 'ends-1', 'exited with code 1 when it was stopped'],
  ['a server that ends by the signal', 'ends-143', undefined],
  ['a server that succeeds', 'ends-0', undefined],
])('judges the stop of %s', async (_server, version, fault) => {
  expect((await redeploy('docker03', `web ship web 8087 ${version}`)).code).toBe(0);
  const { code, text } = await redeploy('docker03', "web sh -c 'docker stop web && ship web 8087 fix'");
  expect([code, /The old container web (.*), so/.exec(text)?.[1]]).toEqual([0, fault]);
});

it('advises a path if a check with a host is redirected', async () => {
  const args = '--timeout 10 web ship web 8087 redirects -l SERVICE_CHECK_HTTP_HOST=shop.example';
  const { code, text } = await redeploy('docker03', args);
  expect([code, text]).toEqual([1, expect.stringContaining('a path that answers 200')]);
  expect((await redeploy('docker03', 'web ship web 8087 fix')).code).toBe(0);
});

it.each([
  ['an initial status', '-l SERVICE_CHECK_INITIAL_STATUS=passing'],
  [
    'tolerated failures',
    '-l SERVICE_CHECK_INITIAL_STATUS=passing -l SERVICE_CHECK_FAILURES_BEFORE_CRITICAL=10',
  ],
])('does not take %s for a pass', async (_what, labels) => {
  const args = `--timeout 5 web ship web 8087 broken ${labels}`;
  expect((await redeploy('docker03', args)).code).toBe(1);
  expect((await redeploy('docker03', 'web ship web 8087 fix --restart always')).code).toBe(0);
});

it('refuses to take the last instances, unless it gets --last', async () => {
  const both = (version: string) => `api sh -c 'ship api-1 8091 ${version} && ship api-2 8092 ${version}'`;
  expect((await redeploy('docker02', both('one'))).code).toBe(0);
  expect(await redeploy('docker02', 'api touch /tmp/never')).toMatchObject({
    code: 1,
    text: expect.stringContaining('No other host has a healthy instance of api'),
  });
  await on('docker02', 'test ! -e /tmp/never');
  const { code, text } = await redeploy('docker02', `--last ${both('two')}`);
  expect([code, text]).toEqual([0, expect.not.stringContaining('has left DNS')]);
  expect(await listed('api?passing')).toEqual(['node2:api-1:80', 'node2:api-2:80']);
});

it('warns of an instance without a check, and of a tag that only this host has', async () => {
  const first = await redeploy(
    'docker03',
    'api env CHECK= ship api 8091 one -l SERVICE_CHECK_TCP=false -l SERVICE_TAGS=primary',
  );
  expect([first.code, first.text]).toEqual([0, expect.stringContaining('has no health check')]);
  const second = await redeploy('docker03', 'api ship api 8091 two');
  expect([second.code, second.text]).toEqual([0, expect.stringContaining('primary.api will not answer')]);
});

it('does not succeed with a mistyped name in its list', async () => {
  const { code, text } = await redeploy('docker03', 'web,shop ship api 8091 two');
  expect([code, text]).toEqual([1, expect.stringMatching(/No host has shop yet.*has replaced api/s)]);
  await eventually(() => listed('api?passing')).toContain('node3:api:80');
});

it('refuses the name of an unlabeled container, or of one with several ports, unless it gets --last', async () => {
  await on(
    'docker03',
    `docker run -d --name wiki --entrypoint sleep ${CONSUL} 600; CHECK= ship gitea 8098 one -p 8099:22`,
  );
  const [wiki, gitea] = [
    await redeploy('docker03', 'wiki ship wiki 8094 one'),
    await redeploy('docker03', 'gitea true'),
  ];
  const accepted = await redeploy('docker03', '--last wiki ship wiki 8094 one');
  await on('docker03', 'docker rm -f wiki gitea');
  expect([wiki.code, gitea.code, accepted.code], accepted.text).toEqual([1, 1, 0]);
  expect(wiki.text).toMatch(/wiki has no label SERVICE_NAME=wiki.*was not run/s);
  expect(gitea.text).toMatch(/provides gitea-22, gitea-80, but not gitea.*was not run/s);
});

it('serves overlapping lists of services in any order', async () => {
  const runs = await Promise.all([
    redeploy('docker01', 'web true'),
    redeploy('docker02', 'web,api true'),
    redeploy('docker03', 'api,web true'),
    redeploy('docker03', 'web true'),
  ]);
  for (const { code, text } of runs) expect(code, text).toBe(0);
  expect(runs.filter(({ text }) => text.includes('has left DNS'))).toHaveLength(4);
});

it('refuses an instance in maintenance or of another owner, and works under a node’s maintenance', async () => {
  const refusal = async () => {
    const { code, text } = await redeploy('docker03', 'web true');
    expect([code, text]).toEqual([1, expect.stringContaining('The command was not run')]);
    return text;
  };
  await consul('docker03', 'agent/service/maintenance/node3:web:80?enable=true', '-X PUT');
  expect(await refusal()).toContain('is in maintenance');
  await consul('docker03', 'agent/service/maintenance/node3:web:80?enable=false', '-X PUT');
  await consul('docker03', 'agent/service/register', `-X PUT -d '{"ID":"own","Name":"web"}'`);
  expect(await refusal()).toContain('The instance own of web was not registered from');
  await consul('docker03', 'agent/service/deregister/own', '-X PUT');
  await consul('docker03', 'agent/maintenance?enable=true', '-X PUT');
  expect((await redeploy('docker03', '--timeout 5 web ship web 8087 broken')).code).toBe(1);
  expect((await redeploy('docker03', 'web ship web 8087 fix --restart always')).code).toBe(0);
  await consul('docker03', 'agent/maintenance?enable=false', '-X PUT');
  await settled();
});

it('refuses if ACLs hide the service from DNS', async () => {
  const anonymous = 'acl/token/00000000-0000-0000-0000-000000000002';
  await consul('docker01', anonymous, `-X PUT -d '{"Policies":[]}'`);
  await eventually(() => on('docker03', 'curl -s 127.0.0.1:8500/v1/health/service/web')).toBe('[]');
  const { code, text } = await redeploy('docker03', 'web true');
  await consul('docker01', anonymous, `-X PUT -d '{"Policies":[{"Name":"raftyard-dns"}]}'`);
  expect([code, text]).toEqual([1, expect.stringContaining('ACLs hide web on docker03')]);
  await eventually(() => on('docker03', 'curl -s 127.0.0.1:8500/v1/health/service/web')).not.toBe('[]');
});

it.each([
  ['in its command', '--wait 0 web sleep 20', 'Running the command'],
  ['while it verifies', '--wait 0 web,api ship api 8091 broken', 'to pass'],
])('leaves nothing behind after a kill %s', async (_when, args, text) => {
  await on('docker03', `kill -9 ${await started(args, text)}`);
  await settled();
  expect((await redeploy('docker03', 'web,api ship api 8091 three')).code).toBe(0);
});

it('leaves the queue when it is killed there', async () => {
  const first = await on(
    'docker02',
    `setsid ${REDEPLOY} --wait 600 web true </dev/null >/dev/null 2>&1 & echo $!`,
  );
  await eventually(() => listed('web')).not.toContain('node2:web:80');
  await on(
    'docker03',
    `kill -9 ${await started('web touch /tmp/never', 'Waiting for the redeploy on docker02')}`,
  );
  await on('docker02', `kill -9 ${first}`);
  expect((await redeploy('docker01', 'web true')).code).toBe(0);
  await settled();
  await on('docker03', 'test ! -e /tmp/never');
});

it.each(['-tt', '-T'])('runs nothing if a session of ssh %s drops before the command', async (terminal) => {
  await dropSession(terminal, `${REDEPLOY} --wait 15 web touch /tmp/never`, () =>
    eventually(() => listed('web')).not.toContain('node3:web:80'),
  );
  await eventually(jobCode).toMatch(/^[1-9]/);
  await settled();
  await on('docker03', 'test ! -e /tmp/never');
  expect((await redeploy('docker02', 'web true')).code).toBe(0);
});

it('loses its lease while it is suspended, and then runs nothing', async () => {
  const id = await started('--wait 5 web touch /tmp/never', 'has left DNS');
  await on('docker03', `kill -STOP -${id}`);
  await settled();
  await on('docker03', `kill -CONT -${id}`);
  await eventually(printed).toContain('The lease has expired');
  await on('docker03', 'test ! -e /tmp/never');
});

it('ends when its registrar restarts, and refuses without one', async () => {
  await started('--wait 600 web true', 'has left DNS');
  await on('docker03', `docker stop ${registrarName(topology.id)}`);
  await eventually(printed).toContain('the command was not run');
  expect(await redeploy('docker03', 'web true')).toMatchObject({
    code: 1,
    text: expect.stringContaining('"raftyard apply FILE" starts it'),
  });
  // The claim of the stopped registrar expires.
  expect((await redeploy('docker02', 'web true')).code).toBe(0);
  await on('docker03', `docker start ${registrarName(topology.id)}`);
  await settled();
});

it('goes on after a restart of its agent, and is void after one of its host', async () => {
  await started('--wait 15 web true', 'has left DNS');
  await on('docker03', 'docker restart consul03');
  await eventually(printed).toContain('web passes on docker03');
  await started('--wait 600 web true', 'has left DNS');
  const waiting = redeploy('docker02', 'web true');
  await reboot('docker03');
  expect((await waiting).code).toBe(0);
  await settled();
});

it('refuses without a leader', async () => {
  await on('docker01', 'docker pause consul01');
  const { code, text } = await redeploy('docker03', 'web true');
  await on('docker01', 'docker unpause consul01');
  expect([code, text]).toEqual([1, expect.stringContaining('The command was not run')]);
  await settled();
});

it('keeps a user’s file of the same name, and is removed with the cluster', async () => {
  await on('docker02', `echo mine >${REDEPLOY}`);
  await on('docker03', `rm ${REDEPLOY}`);
  const { plan } = await applyTo(topology, { secrets });
  expect(plan.issues).toContainEqual(expect.objectContaining({ code: 'redeploy-taken', host: 'docker02' }));
  await on('docker03', `test -x ${REDEPLOY}`);
  await destroyAll(topology);
  expect(await Promise.all(HOSTS.map((host) => on(host, `cat ${REDEPLOY} 2>/dev/null; true`)))).toEqual([
    '',
    'mine',
    '',
  ]);
});
