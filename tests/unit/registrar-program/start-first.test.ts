/** Which containers `redeploy --start-first` removes, and when. tests/integration/applications/default-cluster.test.ts has a case on a host. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type Call, Catalog, pass, type SimulatedHost, sleep } from './simulated-hosts.js';

let catalog: Catalog;
let host: SimulatedHost;
let count: number;

const inCompose = (project: string, service = 'web') => ({
  'com.docker.compose.project': project,
  'com.docker.compose.service': service,
});

/** Starts the next container of `web`: web-1, web-2 and so on. */
function add(image: string, labels: Record<string, string> = inCompose('shop'), to = host): void {
  count++;
  to.ship(`web-${count}`, image, {
    labels: { SERVICE_NAME: 'web', ...labels },
    ports: { '80/tcp': 8000 + count },
    imageId: image.at(-1) ?? '',
    created: new Date(Date.now() + count).toISOString(),
  });
}

const release = (command: () => unknown, on = host, services = 'web'): Call =>
  on.redeploy(`--start-first --wait=5 --timeout=20 ${services}`, command);

const inDns = (): string[] =>
  catalog
    .entriesOf('web')
    .filter(({ Checks }) => Checks.every(({ Status }) => Status === 'passing'))
    .map(({ Service }) => Service.ID.split(':')[1] ?? '');

/** Lets time pass, and requires an answer all along. */
async function passAnswering(seconds: number): Promise<void> {
  for (let elapsed = 0; elapsed < seconds; elapsed += 0.25) {
    await pass(0.25);
    expect(inDns()).not.toEqual([]);
  }
}

async function ended(call: Call): Promise<Call> {
  await passAnswering(30);
  return call;
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] });
  catalog = new Catalog();
  host = catalog.add();
  count = 0;
  add('web:1');
});
afterEach(() => vi.useRealTimers());

describe('a good release', () => {
  it('keeps the old instance in DNS until the new one passes, and removes it after the wait', async () => {
    const call = release(() => sleep(3).then(() => add('web:2')));
    await passAnswering(3);
    expect(inDns()).toEqual(['web-1']);
    await passAnswering(4);
    expect([inDns(), host.names]).toEqual([['web-2'], ['web-1', 'web-2']]);
    await passAnswering(3);
    expect([call.code, host.names]).toEqual([0, ['web-2']]);
    expect(call.text).toContain('Its old image was web:1');
  });

  it('replaces an old container that fails', async () => {
    host.remove('web-1');
    add('broken:1');
    const call = release(() => add('web:2'));
    await pass(3);
    expect([call.code, host.names]).toEqual([0, ['web-3']]);
  });

  it.each([
    ['another project', inCompose('shop'), inCompose('staging')],
    ['another service', inCompose('shop'), inCompose('shop', 'canary')],
    ['no project', inCompose('shop'), {}],
    ['a project, if it has none', {}, inCompose('shop')],
  ])('spares a container with %s', async (_title, own, other) => {
    host.remove('web-1');
    add('web:1', other);
    add('web:1', own);
    const call = await ended(release(() => add('web:2', own)));
    expect([call.code, host.names]).toEqual([0, ['web-2', 'web-4']]);
    expect(call.text).toContain('web-2 stays');
  });

  it('spares a one-off container of Compose, and a stopped one without a project', async () => {
    add('web:1', { ...inCompose('shop'), 'com.docker.compose.oneoff': 'True' });
    add('web:0', {});
    host.stop('web-3');
    await ended(release(() => [add('web:2'), add('web:2'), add('web:2', {})]));
    expect(host.names).toEqual(['web-2', 'web-3', 'web-4', 'web-5', 'web-6']);
  });

  it('removes no more containers than have passed, the oldest first', async () => {
    add('web:1');
    await ended(release(() => add('web:2')));
    expect(host.names).toEqual(['web-2', 'web-3']);
  });

  it('fails if the old container outlasts its removal', async () => {
    host.refusesRemoval = true;
    const call = await ended(release(() => add('web:2')));
    expect([call.code, host.names]).toEqual([1, ['web-1', 'web-2']]);
    expect(call.text.match(/docker stop .*|Removing .*/g)).toEqual([
      'Removing web-1.',
      'docker stop web-1 && docker rm web-1',
    ]);
  });

  it('waits for a Docker that is busy for longer than the timeout', async () => {
    const call = release(() => {
      add('web:2');
      host.isDockerBusy = true;
    });
    await passAnswering(40);
    host.isDockerBusy = false;
    expect([(await ended(call)).code, host.names]).toEqual([0, ['web-2']]);
  });

  it('takes turns with another host', async () => {
    const other = catalog.add();
    add('web:1', inCompose('shop'), other);
    const calls = [host, other].map((on) => release(() => add('web:2', inCompose('shop'), on), on));
    await passAnswering(4);
    expect(calls.map(({ hasRun }) => hasRun)).toEqual([true, false]);
    await passAnswering(10);
    expect(calls.map(({ code }) => code)).toEqual([0, 0]);
  });

  it('removes nothing in a first release, and says what the next one needs', async () => {
    host.remove('web-1');
    const call = release(() => [add('web:1'), add('web:1')]);
    await pass(3);
    expect([call.code, host.names]).toEqual([0, ['web-2', 'web-3']]);
    expect(call.text).toContain('This was the first release');
  });
});

describe('a faulty release', () => {
  const crashing = (restarts: boolean) => async () => {
    add('broken:2');
    await sleep(1);
    host.crash('web-2', 1, true);
    if (!restarts) host.stop('web-2');
  };

  it.each([
    ['fails its check', 22, () => add('broken:2')],
    ['has lost its labels', 22, () => add('web:2', { ...inCompose('shop'), SERVICE_IGNORE: 'true' })],
    ['crashes', 3, crashing(false)],
    ['crashes and is restarted', 3, crashing(true)],
  ])('is shown and removed if it %s', async (_title, seconds, command) => {
    const call = release(command);
    await passAnswering(seconds);
    expect([call.code, host.names, inDns()]).toEqual([1, ['web-1'], ['web-1']]);
    expect(call.text).toMatch(/log of web-2:\nlog \w{64}\n.*keeps its release/s);
  });

  it('leaves what another project has created meanwhile', async () => {
    await ended(release(() => [add('broken:2'), add('broken:2', inCompose('staging'))]));
    expect(host.names).toEqual(['web-1', 'web-3']);
  });

  it('is removed if its command fails', async () => {
    const call = await ended(
      release(() => {
        add('broken:2');
        throw new Error('port is already allocated');
      }),
    );
    expect([call.code, host.names]).toEqual([1, ['web-1']]);
  });

  it('is removed as a whole, after the clients of its passing container have left', async () => {
    const call = release(() => [add('web:2'), add('broken:2')]);
    await passAnswering(24);
    expect([inDns(), host.names]).toEqual([['web-1'], ['web-1', 'web-2', 'web-3']]);
    await passAnswering(4);
    expect([call.code, host.names]).toEqual([1, ['web-1']]);
  });

  it('keeps its passing container if no old one passes', async () => {
    host.remove('web-1');
    add('broken:1');
    const call = release(() => [add('web:2'), add('broken:2')]);
    await pass(30);
    expect([call.code, host.names]).toEqual([1, ['web-2', 'web-3']]);
  });

  it('puts the old instance back if the new one crashes during the wait', async () => {
    const call = release(() => add('web:2'));
    await pass(3);
    expect(inDns()).toEqual(['web-2']);
    host.crash('web-2', 1, true);
    await pass(2);
    expect([call.code, host.names, inDns()]).toEqual([1, ['web-1'], ['web-1']]);
  });
});

describe('data', () => {
  const volume = (Name: string) => ({ Mounts: [{ Type: 'volume', Name, Destination: '/data' }] });
  const ANONYMOUS = volume('ab'.repeat(32));
  const WITH_RM = { HostConfig: { AutoRemove: true } };

  it.each([
    ['an anonymous volume at /data', ANONYMOUS],
    ['--rm', WITH_RM],
  ])('refuses an old container with %s', async (text, fields) => {
    host.change('web-1', fields);
    const call = await ended(release(() => add('web:2')));
    expect(call).toMatchObject({ code: 1, hasRun: false, text: expect.stringContaining(text) });
  });

  it('ignores a stopped container of another project', async () => {
    add('web:1', inCompose('staging'));
    host.change('web-2', ANONYMOUS);
    host.stop('web-2');
    expect([(await ended(release(() => add('web:2')))).code, host.names]).toEqual([0, ['web-2', 'web-3']]);
  });

  it('accepts a named volume', async () => {
    host.change('web-1', volume('shop_uploads'));
    expect((await ended(release(() => add('web:2')))).code).toBe(0);
  });

  it('does not stop a faulty container whose volume Docker would delete', async () => {
    await ended(release(() => [add('broken:2'), host.change('web-2', { ...ANONYMOUS, ...WITH_RM })]));
    expect(host.names).toEqual(['web-1', 'web-2']);
  });
});

describe('a command that adds no container', () => {
  it('fails', async () => {
    const call = await ended(release(() => undefined));
    expect([call.code, host.names]).toEqual([1, ['web-1']]);
    expect(call.text).toContain('neither added nor replaced');
  });

  it('fails if it only starts a stopped one', async () => {
    add('web:1');
    host.stop('web-2');
    const call = await ended(release(() => host.start('web-2')));
    expect([call.code, host.names]).toEqual([1, ['web-1', 'web-2']]);
  });

  it('fails if it leaves out one of the services', async () => {
    host.ship('api', 'api:1');
    const call = await ended(release(() => add('web:2'), host, 'web,api'));
    expect([call.code, host.names]).toEqual([1, ['api', 'web-1']]);
  });

  it('passes with a warning if it replaces one, and removes no other', async () => {
    add('web:1');
    const call = await ended(release(() => [host.remove('web-1'), add('web:2')]));
    expect([call.code, host.names]).toEqual([0, ['web-2', 'web-3']]);
    expect(call.text).toContain('The command itself has replaced web-1');
  });

  it('leaves a faulty replacement in place', async () => {
    const call = release(() => [host.remove('web-1'), add('broken:2')]);
    await pass(30);
    expect([call.code, host.names]).toEqual([1, ['web-2']]);
    expect(call.text).toContain('Nothing was rolled back');
  });
});

describe('after a kill', () => {
  /** Returns the containers that the command of the next run finds. */
  async function foundByNextRun(): Promise<string[]> {
    let found: string[] = [];
    const call = release(() => {
      found = host.names;
      add('web:3');
    });
    expect([(await ended(call)).code, host.names]).toEqual([0, ['web-3']]);
    return found;
  }

  it.each([
    ['in the command', 1.5, 'web:2', 'web-2'],
    ['in the wait', 5, 'web:2', 'web-2'],
    ['in the checks of a faulty release', 5, 'broken:2', 'web-1'],
  ])('%s, the next run keeps the newest version that works', async (_title, seconds, image, kept) => {
    const call = release(() => sleep(2).then(() => add(image)));
    await passAnswering(seconds);
    call.kill();
    await passAnswering(10);
    expect([host.names, inDns()]).toEqual([['web-1', 'web-2'], expect.arrayContaining(['web-1'])]);
    expect(await foundByNextRun()).toEqual([kept]);
  });

  it('the next run refuses to rely on a newer version that lacks one of the services', async () => {
    const both = { ...inCompose('shop'), SERVICE_80_NAME: 'web', SERVICE_81_NAME: 'api' };
    host.ship('web-1', 'web:1', { labels: both, ports: { '80/tcp': 8001, '81/tcp': 9001 } });
    add('web:2');
    const call = await ended(release(() => add('web:3'), host, 'web,api'));
    expect([call.code, call.hasRun, host.names]).toEqual([1, false, ['web-1', 'web-2']]);
  });

  it('the next run removes a stopped old container, which Compose would start again', async () => {
    add('web:2');
    host.stop('web-1');
    expect(await foundByNextRun()).toEqual(['web-2']);
  });

  it('the next run leaves the two versions of another project', async () => {
    add('web:1', inCompose('staging'));
    add('web:2', inCompose('staging'));
    await ended(release(() => add('web:3')));
    expect(host.names).toEqual(['web-2', 'web-3', 'web-4']);
  });

  it('the next run refuses to rely on a newer version that only accepts connections', async () => {
    add('web:2', { ...inCompose('shop'), SERVICE_CHECK_HTTP: '', SERVICE_CHECK_TCP: 'true' });
    const call = await ended(release(() => add('web:3')));
    expect([call.code, call.hasRun, host.names]).toEqual([1, false, ['web-1', 'web-2']]);
    expect(call.text).toContain('two versions in web-1, web-2');
  });

  it('the next run does not guess among containers without a project', async () => {
    host.remove('web-1');
    add('web:1', {});
    add('web:2', {});
    await ended(release(() => undefined));
    expect(host.names).toEqual(['web-2', 'web-3']);
  });
});

describe('a cluster of one node', () => {
  it('refuses at once without the option, and prints both choices', async () => {
    host.remove('web-1');
    add('web:1', inCompose('shop', 'app'));
    const call = host.redeploy('web');
    await pass(1);
    expect(call).toMatchObject({ code: 1, hasRun: false });
    expect(call.text).toMatch(/--start-first web docker compose .* --scale app=2 app\n.*--last/);
  });

  it('runs the command with --last', async () => {
    expect(await ended(host.redeploy('--last web'))).toMatchObject({ code: 0, hasRun: true });
  });
});
