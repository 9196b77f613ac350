/** Whole runs of `redeploy` that overlap, hang or repair. tests/integration/applications/redeploy.test.ts has such cases on hosts. */
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { container, type Run } from '../container-labels/container.js';
import { type Call, Catalog, pass, type SimulatedHost, sleep } from './simulated-hosts.js';

let catalog: Catalog;
let first: SimulatedHost;
let second: SimulatedHost;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] });
  catalog = new Catalog();
  [first, second] = [catalog.add(), catalog.add()];
  for (const host of catalog.hosts) host.ship('web', 'web:1');
});
afterEach(() => vi.useRealTimers());

const codesOf = (...calls: Call[]) => calls.map(({ code }) => code);
const hang = () => sleep(1000);

/** Ships an image of each service, with a command that takes some seconds. */
const release = (host: SimulatedHost, image: string, seconds = 1, services = 'web') =>
  host.redeploy(`--wait=1 --timeout=50 ${services}`, async () => {
    await sleep(seconds);
    for (const name of services.split(',')) host.ship(name, image);
  });

/** Lets time pass, and requires an answer for the services all along. */
async function passAnswering(seconds: number, ...services: string[]): Promise<void> {
  for (let elapsed = 0; elapsed < seconds; elapsed += 0.5) {
    await pass(0.5);
    for (const name of services) expect(catalog.answering(name)).not.toEqual([]);
  }
}

describe('a host with the last healthy instance', () => {
  it.each([
    ['at once', 0, 1],
    ['late', 25, 1],
    ['late and is slow', 8, 45],
  ])('ships after a repair that starts %s', async (_when, delay, seconds) => {
    second.remove('web');
    const healthy = release(first, 'web:2');
    await passAnswering(delay, 'web');
    const repair = release(second, 'web:2', seconds);
    await passAnswering(seconds + 8, 'web');
    expect(codesOf(healthy, repair)).toEqual([0, 0]);
  });

  it('lets a repair pass that must queue for its other service', async () => {
    first.ship('api', 'api:1');
    const healthy = release(first, 'web:2', 1, 'web,api');
    await pass(8);
    const repair = release(second, 'web:2', 1, 'api,web');
    await passAnswering(15, 'web', 'api');
    expect(codesOf(healthy, repair)).toEqual([0, 0]);
  });

  it('ships on three hosts, of which each repairs what another one needs', async () => {
    const third = catalog.add();
    second.remove('web');
    second.ship('api', 'api:1');
    const calls = [first, second].map((host) => release(host, 'web:2', 1, 'web,api'));
    await pass(10);
    calls.push(release(third, 'web:2', 1, 'web,api'));
    await passAnswering(20, 'web', 'api');
    expect(codesOf(...calls)).toEqual([0, 0, 0]);
  });

  it('refuses if the other host has the last instance of another of its services', async () => {
    second.remove('web');
    second.ship('api', 'api:1');
    const calls = catalog.hosts.map((host) => release(host, 'web:2', 1, 'web,api'));
    await passAnswering(35, 'web', 'api');
    expect(calls).toMatchObject([
      { code: 1, hasRun: false },
      { code: 1, hasRun: false },
    ]);
  });

  it('keeps its release if the repair fails, also after it has let that pass', async () => {
    first.ship('api', 'api:1');
    const calls = catalog.hosts.map((host) => release(host, 'broken', 1, 'web,api'));
    await pass(60);
    expect(calls[0]).toMatchObject({
      code: 1,
      hasRun: false,
      text: expect.stringContaining('keeps its release'),
    });
  });

  async function refusal(): Promise<string> {
    const call = release(first, 'web:2');
    await pass(32);
    expect(call).toMatchObject({ code: 1, hasRun: false });
    return call.text.replace(/^say .*\n/gm, '');
  }

  it('names the host whose instance fails, before --last', async () => {
    catalog.add();
    second.ship('web', 'broken');
    expect(await refusal()).toMatch(/web is down on h2 \(10\.0\.0\.2\)\. .*--last/s);
  });

  it('names the host whose container is gone, if an earlier run has seen it', async () => {
    catalog.add();
    release(first, 'web:1');
    await pass(5);
    second.remove('web');
    expect(await refusal()).toMatch(/web is down on h2 \(10\.0\.0\.2\)\. .*--last/s);
  });

  it('otherwise names the hosts that may have had one', async () => {
    catalog.add();
    second.remove('web');
    expect(await refusal()).toMatch(/on h2 \(10\.0\.0\.2\) or n3 \(10\.0\.0\.3\) is stopped.*--last/s);
  });
});

describe('a second run on one host', () => {
  it('waits until a broken release has failed, and then ships on every host', async () => {
    const broken = catalog.hosts.map((host) => release(host, 'broken'));
    await pass(5);
    const good = catalog.hosts.map((host) => release(host, 'web:2'));
    await passAnswering(40, 'web');
    expect(good).toMatchObject([{ hasRun: false }, { hasRun: false }]);
    await passAnswering(25, 'web');
    expect(codesOf(...broken, ...good)).toEqual([1, 1, 0, 0]);
  });

  it('waits for a first release, which has nothing to withdraw, although that takes longer than its timeout', async () => {
    first.remove('web');
    const broken = release(first, 'broken');
    const good = first.redeploy('--timeout=5 WEB', () => first.ship('web', 'web:2'));
    await pass(45);
    expect([broken.code, good.code, good.hasRun]).toEqual([undefined, undefined, false]);
    await pass(10);
    expect([broken.code, good.hasRun]).toEqual([1, true]);
  });

  it('runs a fix at once after a failure', async () => {
    const calls = [release(first, 'broken'), release(second, 'broken')];
    while (calls[0]?.code === undefined) await pass(0.1);
    const fix = release(first, 'web:2');
    await pass(1);
    expect(fix.hasRun).toBe(true);
  });

  it('neither waits for another service, nor takes that for one that was not named', async () => {
    for (const host of catalog.hosts) host.ship('api', 'api:1');
    const [web, api] = [release(first, 'web:2', 20), release(first, 'api:2', 1, 'api')];
    await pass(10);
    expect(codesOf(web, api)).toEqual([undefined, 0]);
    await pass(15);
    expect([web.code, web.text]).toEqual([0, expect.not.stringContaining('warn')]);
  });
});

describe('a hung command', () => {
  const ADVICE =
    'redeploy is process 100 on runner, and its command is process 101. To end the turn, run "kill 101 $(pgrep -P 101)"';

  it.each([
    ['its own host', () => first],
    ['another host', () => second],
  ])('is named by a run on %s', async (_where, host) => {
    const words =
      'h1 has held the turn to redeploy web for 3 min, and its command has been running for 2 min';
    const hung = first.redeploy('--wait=60 web', hang);
    await pass(185);
    const blocked = host().redeploy('--timeout=5 web');
    await pass(17);
    expect(blocked).toMatchObject({ code: 1, hasRun: false, text: expect.stringContaining(words) });
    expect(blocked.text).toContain(`warn It reports that ${ADVICE}`);
    expect([hung.code, catalog.answering('web')]).toEqual([undefined, ['n2']]);
  });

  it('is named while a run still waits, also behind one that waits itself', async () => {
    first.redeploy('--wait=0 web', hang);
    await pass(1);
    const [waiting, behind] = [second.redeploy('--timeout=900 web'), second.redeploy('--timeout=40 web')];
    await pass(45);
    expect(codesOf(waiting, behind)).toEqual([undefined, 1]);
    expect(waiting.text.split(ADVICE)).toHaveLength(2);
    expect(behind.text).toContain(ADVICE);
  });

  it('is found by a search if its program is of an earlier release', async () => {
    first.redeploy('--wait=0 web', hang, true);
    await pass(1);
    const blocked = first.redeploy('--timeout=5 web');
    await pass(6);
    expect([blocked.code, blocked.text]).toEqual([1, expect.stringContaining('"pgrep -af redeploy" on h1')]);
  });
});

describe('a host in the queue', () => {
  it('gives the clients their time if its own check fails meanwhile', async () => {
    const withdrawing = second.redeploy('--wait=20 web');
    await pass(1);
    const waiting = first.redeploy('--wait=20 web', () => first.ship('web', 'web:2'));
    await pass(5);
    first.ship('web', 'broken:1');
    await pass(15);
    expect([withdrawing.code, waiting.hasRun]).toEqual([1, false]);
    await pass(10);
    expect(waiting.code).toBe(0);
  });

  it('is not told to end a long withdrawal', async () => {
    second.redeploy('--wait=60 web');
    await pass(1);
    const waiting = first.redeploy('web');
    await pass(55);
    expect(waiting.text).toBe('say Waiting for the redeploy on h2.\n');
  });
});

describe('a withdrawn instance', () => {
  it.each(['web', '--last web'])('answers while the others fail during the command of "%s"', async (args) => {
    const call = first.redeploy(`--wait=0 ${args}`, hang);
    await pass(2);
    expect(catalog.answering('web')).toEqual(['n2']);
    second.remove('web');
    await pass(1);
    expect([catalog.answering('web'), call.text]).toEqual([['n1'], expect.stringContaining('were put back')]);
    second.ship('web', 'web:1');
    await pass(1);
    expect(catalog.answering('web')).toEqual(['n2']);
  });

  it('stays out if only another service has failed elsewhere', async () => {
    for (const host of catalog.hosts) host.ship('api', 'api:1');
    first.redeploy('--wait=0 web,api', hang);
    await pass(2);
    second.remove('api');
    await pass(1);
    expect([catalog.answering('web'), catalog.answering('api')]).toEqual([['n2'], ['n1']]);
  });

  it('stays out when its container is renamed', async () => {
    first.redeploy('--wait=0 web', hang);
    await pass(2);
    first.change('web', { Name: '/web-old' });
    expect(catalog.answering('web')).toEqual(['n2']);
  });
});

describe('the last lines', () => {
  const [A, B] = ['a'.repeat(12), 'b'.repeat(12)];
  const router = (name: string, rule: string) => ({
    labels: { [`traefik.http.routers.${name}.rule`]: rule },
  });

  /** Returns the lines after the one which says that the release passes. */
  async function linesAfter(command: () => unknown): Promise<string[]> {
    const call = first.redeploy('--wait=0 web', command);
    await pass(3);
    expect(call.code).toBe(0);
    return call.text.split('passes on h1.\n')[1]?.trimEnd().split('\n') ?? [];
  }

  // biome-ignore format: one case per line
  it.each<[string, () => unknown]>([
    [`web was replaced. Its old image was web:1 (${A}), and its new image is web:2 (${B}).`, () => first.ship('web', 'web:2', { imageId: 'b' })],
    [`web was replaced. Its old image was web:1 (${A}), and its new image is web:1 (${B}).`, () => first.ship('web', 'web:1', { imageId: 'b' })],
    [`web was replaced, and has the same image as before: web:1 (${A}).`, () => first.ship('web', 'web:1')],
    [`No container of web was replaced: it still has the image web:1 (${A}).`, () => undefined],
    [`No container of web was replaced: it was restarted, and still has the image web:1 (${A}).`, () => first.change('web', { State: { Running: true, StartedAt: 'later' } })],
    [`web has a new container with the image web:2 (${A}). Those with web:1 (${A}) still run.`, () => first.ship('next', 'web:2', { labels: { SERVICE_NAME: 'web' } })],
  ])('say: %s', async (line, command) => expect(await linesAfter(command)).toEqual([`say ${line}`]));

  it('give the old image after a failure too', async () => {
    const call = release(first, 'broken');
    await pass(55);
    expect([call.code, call.text]).toEqual([1, expect.stringContaining('Its old image was web:1')]);
  });

  // biome-ignore format: one case per line
  it.each<[string, () => unknown]>([
    ['The port of web has changed from 8080 to 9090', () => first.ship('web', 'web:2', { ports: { '80/tcp': 9090 } })],
    ['api was also replaced', () => first.ship('api', 'api:2')],
    ['api was also stopped', () => first.remove('api')],
    ['traefik.http.routers.web now differs from that on h2', () => first.ship('web', 'web:2', router('web', 'b'))],
  ])('warn: %s', async (warning, command) => {
    first.ship('api', 'api:1');
    second.ship('web', 'web:1', router('web', 'a'));
    expect((await linesAfter(command)).slice(1)).toEqual([expect.stringContaining(`warn ${warning}`)]);
  });

  it.each([
    ['8080', true],
    ['', false],
    ['8080-8089', false],
  ])('warn of a changed port that was published as "%s": %s', async (HostPort, warns) => {
    first.change('web', { HostConfig: { PortBindings: { '80/tcp': [{ HostPort }] } } });
    const lines = await linesAfter(() => first.ship('web', 'web:2', { ports: { '80/tcp': 8081 } }));
    expect(lines.join().includes('The port of web has changed')).toBe(warns);
  });

  it.each([
    ['the same', router('web', 'a')],
    ['a renamed', router('web2', 'b')],
    ['a disabled', { labels: { ...router('web', 'b').labels, 'traefik.enable': 'false' } }],
  ])('do not warn of %s router', async (_kind, run) => {
    second.ship('web', 'web:1', router('web', 'a'));
    expect(await linesAfter(() => first.ship('web', 'web:2', run))).toHaveLength(1);
  });

  /** Returns the warnings after a release whose old container has ended like this. */
  async function warningsAfterStop(
    ...end: [signals: number[], code: number, at?: number]
  ): Promise<string[]> {
    const lines = await linesAfter(() => {
      first.exit('web', ...end);
      first.ship('web', 'web:2');
    });
    return lines.slice(1);
  }

  it.each([
    ['did not stop in time and was killed', [15, 9], 137],
    ['was killed without "docker stop"', [9], 137],
    ['exited with code 1 when it was stopped', [15], 1],
    ['exited with code 139 when it was stopped', [15], 139],
    ['exited with code 2 when it was stopped', [10], 2],
  ])('warn that the old container %s', async (fault, signals, code) => {
    expect(await warningsAfterStop(signals, code)).toEqual([
      `warn The old container web ${fault}, so it may have cut requests.`,
      expect.stringMatching(/handle SIGTERM, finish its running requests.*npm start/),
    ]);
  });

  it.each<[string, Parameters<typeof warningsAfterStop>]>([
    ['exited with 0', [[15], 0]],
    ['ended by SIGTERM', [[15], 143]],
    ['ended by a stop signal of its own', [[3], 131]],
    ['nobody stopped', [[], 1]],
    ['was killed before the command', [[9], 137, 0]],
  ])('do not warn of an old container that %s', async (_end, end) => {
    expect(await warningsAfterStop(...end)).toEqual([]);
  });

  it('judge only the first stop of a restarted container', async () => {
    const lines = await linesAfter(() => {
      first.exit('web', [15], 0);
      first.exit('web', [9], 137);
    });
    expect(lines).toHaveLength(1);
  });

  it('link a section of the guide for a bad stop', async () => {
    const [, page = '', anchor] = /(docs\S+)#(\S+)/.exec((await warningsAfterStop([9], 137)).join()) ?? [];
    const headings = readFileSync(page, 'utf8').match(/(?<=^#+ ).*/gm);
    expect(headings?.map((text) => text.toLowerCase().replaceAll(' ', '-'))).toContain(anchor);
  });

  it('fail if a named service is absent, and the command has replaced one that was not named', async () => {
    first.ship('api', 'api:1');
    const harmless = first.redeploy('--wait=0 web,shop');
    const mistaken = first.redeploy('--wait=0 web,shop', () => first.ship('api', 'api:2'));
    await pass(6);
    expect(codesOf(harmless, mistaken)).toEqual([0, 1]);
    expect(mistaken.text).toContain('no instance of shop, but the command has replaced api');
  });
});

describe('a name that no host has', () => {
  const UNLABELED = { labels: { SERVICE_NAME: '', SERVICE_CHECK_HTTP: '' } };
  const shipGit = async (options = ''): Promise<Call> => {
    const call = first.redeploy(`${options}--wait=0 git`, () => first.ship('git', 'git:2'));
    await pass(6);
    return call;
  };

  // biome-ignore format: one case per line
  it.each<[string, string, Run]>([
    ['git has no label SERVICE_NAME=git', 'git', UNLABELED],
    ['git-1 has no label SERVICE_NAME=git', 'git-1', UNLABELED],
    ['git provides git-22, git-3000, but not git', 'git', { ports: { '22/tcp': 2222, '3000/tcp': 3000 } }],
    ['gti provides gti, but not git', 'gti', { labels: { SERVICE_NAME: 'gti' } }],
    ['code provides code, but not git', 'code', { labels: { 'com.docker.compose.service': 'git' } }],
  ])('is refused without --last, because the container %s', async (reason, name, run) => {
    first.ship(name, 'git:1', run);
    expect(await shipGit()).toMatchObject({ code: 1, hasRun: false, text: expect.stringContaining(reason) });
    expect((await shipGit('--last ')).code).toBe(0);
  });

  it('is a first release if the other containers only begin like it', async () => {
    first.ship('git-runner', 'runner:1', UNLABELED);
    expect((await shipGit()).code).toBe(0);
  });

  // biome-ignore format: one case per line
  it.each<[string, () => unknown]>([
    ['another host has it after all', () => second.ship('git', 'broken')],
    ['its container here has stopped', () => first.stopped.push(container('old', { labels: { SERVICE_NAME: 'git' } }))],
    ['its container here has an invalid label', () => first.ship('git', 'git:1', { labels: { SERVICE_CHECK_INTERVAL: 'soon' } })],
  ])('is not refused if %s', async (_case, prepare) => {
    first.ship('code', 'code:1', { labels: { 'com.docker.compose.service': 'git' } });
    prepare();
    expect((await shipGit()).code).toBe(0);
  });
});

describe('an HTTP check', () => {
  const WITH_HOST = { SERVICE_CHECK_HTTP_HOST: 'shop.example' };
  const SET_HOST = 'Set the label SERVICE_CHECK_HTTP_HOST';
  const CHANGE_PATH = 'Check a path that answers 200';

  async function ship(image: string, labels = {}): Promise<Call> {
    const call = first.redeploy('--wait=0 --timeout=5 web', () => first.ship('web', image, { labels }));
    await pass(10);
    return call;
  }

  it.each([
    ['in a circle', 302, [CHANGE_PATH]],
    ['to another site’s login', 404, [CHANGE_PATH]],
    ['to a page that refuses its host', 400, [CHANGE_PATH]],
    ['to a broken page', 500, [SET_HOST]],
  ])('that fails behind a redirect %s gets one advice', async (_where, status, advice) => {
    first.output = 'HTTP GET http://10.0.0.1:8080/login: 400 Bad Request Output: ';
    const location = 'https://login.example/login?token=secret';
    first.respond = async ({ HTTP }) => ({ status: HTTP.includes('/login') ? status : 302, location });
    second.ship('web', 'web:1', { labels: { SERVICE_CHECK_HTTP: '', SERVICE_CHECK_TCP: 'true' } });
    const { code, text } = await ship('broken');
    expect([code, [SET_HOST, CHANGE_PATH].filter((one) => text.includes(one))]).toEqual([1, advice]);
    expect(text).not.toContain('secret');
  });

  it.each([
    ['HTTP GET http://10.0.0.1:8080/: 400 Bad Request Output: ', {}, [SET_HOST]],
    ['HTTP GET http://10.0.0.1:8080/: 421 Misdirected Request Output: ', {}, [SET_HOST]],
    ['Get "https://10.0.0.1:8080/": http: server gave HTTP response to HTTPS client', {}, [SET_HOST]],
    ['HTTP GET http://10.0.0.1:8080/: 302 Found Output: ', WITH_HOST, [CHANGE_PATH]],
    ['HTTP GET http://10.0.0.1:8080/: 500 Internal Server Error Output: ', {}, []],
  ])('that fails with "%s" gets the advice for that', async (output, labels, advice) => {
    first.output = output;
    const { code, text } = await ship('broken', labels);
    expect([code, [SET_HOST, CHANGE_PATH].filter((one) => text.includes(one))]).toEqual([1, advice]);
  });
});

describe('a failed release', () => {
  const LOG = `The container web has the image web:2 (${'a'.repeat(12)}). See its log: docker logs --tail 50 web`;

  async function after(seconds: number, command: () => unknown): Promise<Call> {
    const call = first.redeploy('--wait=0 web', command);
    await pass(seconds);
    return call;
  }

  const crashing = (code: number, restarts?: boolean) => async () => {
    first.ship('web', 'web:2');
    await sleep(0.1);
    first.crash('web', code, restarts);
  };

  it.each([0, 3])('ends at once if its container has exited for good with code %i', async (exit) => {
    const { code, text } = await after(4, crashing(exit));
    expect([code, text]).toEqual([1, expect.stringContaining(`web exited with code ${exit}.\nwarn ${LOG}`)]);
  });

  it('tells the first crash of a container that Docker restarts, which may still pass', async () => {
    const call = await after(4, crashing(3, true));
    expect(call.text.split(`code 3. Waiting for it to start again.\nsay ${LOG}`)).toHaveLength(2);
    first.change('web', { State: { Running: true } });
    await pass(2);
    expect(call.code).toBe(0);
  });

  it.each([
    ['SERVICE_CHECK_HTTP_HOST', 'shop example', 'has an invalid value'],
    ['SERVICE_NAME', 'my web', 'has an invalid value'],
    ['SERVICE_CHECK_SCRIPT', 'true', 'is refused'],
  ])('ends at once, and names the label %s', async (key, value, fault) => {
    const { code, text } = await after(4, () => first.ship('web', 'web:2', { labels: { [key]: value } }));
    expect([code, text]).toEqual([1, expect.stringContaining(`cannot be registered: ${key} ${fault}`)]);
    expect(text).toContain(LOG);
  });

  it('names the image and the log after its timeout', async () => {
    const { code, text } = await after(125, () => first.ship('web', 'broken'));
    expect([code, text.match(/has the image broken .* docker logs/g)?.length]).toEqual([1, 1]);
  });
});

describe('another host’s instance that counts as passing', () => {
  /** Lets requests to the second host time out while a condition holds. Returns all requested URLs. */
  function hangWhile(isHung: () => boolean): string[] {
    const urls: string[] = [];
    first.respond = async ({ HTTP }) => {
      urls.push(HTTP);
      if (!HTTP.includes('//10.0.0.2:') || !isHung()) return { status: 200, location: undefined };
      await sleep(5);
      throw new Error('no response');
    };
    return urls;
  }

  it('is asked before the withdrawal and before the command, with this host’s own path', async () => {
    second.ship('web', 'web:1', { labels: { SERVICE_CHECK_HTTP: '/theirs' }, ports: { '80/tcp': 9090 } });
    const urls = hangWhile(() => false);
    const call = release(first, 'web:2');
    await pass(6);
    expect([call.code, urls]).toEqual([0, ['http://10.0.0.2:9090/', 'http://10.0.0.2:9090/']]);
  });

  it('keeps this host in DNS while it hangs, until the catalog agrees', async () => {
    hangWhile(() => true);
    const call = release(first, 'web:2');
    await pass(30);
    expect(catalog.answering('web')).toContain('n1');
    second.ship('web', 'broken');
    await pass(35);
    expect(call).toMatchObject({
      code: 1,
      hasRun: false,
      text: expect.stringContaining('web is down on h2'),
    });
    expect(call.text).not.toContain('has left DNS');
  });

  it('stops the run if it hangs during the withdrawal', async () => {
    hangWhile(() => !catalog.answering('web').includes('n1'));
    const call = release(first, 'web:2');
    await pass(10);
    expect(call).toMatchObject({ code: 1, hasRun: false, text: expect.stringContaining('no longer answer') });
    expect(catalog.answering('web')).toContain('n1');
  });

  it('is not waited for if a third host answers', async () => {
    catalog.add().ship('web', 'web:1');
    hangWhile(() => true);
    const call = release(first, 'web:2');
    await pass(5);
    expect(call.code).toBe(0);
  });

  it('is trusted without an answer once its own agent would have noticed a hang', async () => {
    hangWhile(() => true);
    const call = first.redeploy('--wait=1 web');
    await pass(60);
    expect(call).toMatchObject({ hasRun: false, text: expect.stringContaining('Waiting up to 65 s') });
    await pass(10);
    expect(call.code).toBe(0);
  });

  it.each([
    ['web', 1],
    ['--last web', 0],
  ])('is waited for only within the timeout of "%s"', async (args, code) => {
    hangWhile(() => true);
    const call = first.redeploy(`--wait=1 --timeout=8 ${args}`);
    await pass(13);
    expect([call.code, call.hasRun]).toEqual([code, code === 0]);
  });

  it('is taken from the catalog if its check is of another kind', async () => {
    second.ship('web', 'web:1', { labels: { SERVICE_CHECK_HTTP: '', SERVICE_CHECK_TCP: 'true' } });
    const urls = hangWhile(() => true);
    const call = release(first, 'web:2');
    await pass(5);
    expect([call.code, urls]).toEqual([0, []]);
  });

  it.each([
    ['192.0.2.9', '10.0.0.2'],
    ...['10.0.0.1', '127.0.0.1', '::1', '::ffff:127.0.0.1', '0.0.0.0', '169.254.169.254', 'db.example'].map(
      (address) => [address, address],
    ),
  ])('is not asked at %s on a node at %s', async (Address, nodeAddress) => {
    second.entries = second.entries.map((entry) => ({
      ...entry,
      Node: { Node: 'n2', Address: nodeAddress },
      Service: { ...entry.Service, Address },
    }));
    const urls = hangWhile(() => false);
    const call = first.redeploy('--wait=1 web');
    await pass(70);
    expect([call.code, urls, call.text]).toEqual([0, [], expect.stringContaining('cannot confirm')]);
  });
});
