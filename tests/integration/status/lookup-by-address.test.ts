/** By address, `lookup` judges a name with its domain as the agent's real DNS answers it. */
import { Resolver } from 'node:dns/promises';
import { createServer as createHttpServer } from 'node:http';
import { createConnection, createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { reaches } from '../../../src/shared/values/index.js';
import { cli, listen, relay } from '../../support/by-address.js';
import { programVersion } from '../../support/consul-program.js';
import { type PlainConsul, plainConsul } from '../../support/plain-consul.js';
import { temporaryFolder } from '../../support/temporary.js';

const folder = temporaryFolder('lookup-by-address-');
const WEB = 'web.service.consul';
const READ = 'node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }';

interface Agent {
  readonly consul: PlainConsul;
  readonly file: string;
}
let usual: Agent;
/** It has `only_passing`. */
let strict: Agent;
let documents = 0;

const put = async ({ consul }: Pick<Agent, 'consul'>, path: string, body: object) =>
  JSON.parse((await consul.http('PUT', path, JSON.stringify(body))) || '{}');

async function imported(address: string): Promise<string> {
  const file = join(folder, `${documents++}.raftyard`);
  const env = { CONSUL_HTTP_TOKEN: process.env['CONSUL_HTTP_TOKEN'] ?? '' };
  expect(await cli(['import', '--address', address, '--out', file], { env })).toMatchObject({ code: 0 });
  return file;
}

/** Replaces the instances of `web`, each given as the status of its check, its address and its tag. */
async function register(...instances: readonly string[]): Promise<void> {
  await put(usual, 'catalog/deregister', { Node: 'apps' });
  for (const [index, instance] of instances.entries()) {
    const [state = '', Address, ...Tags] = instance.split(' ');
    const ID = `web-${index}`;
    const [Status, CheckID] =
      state === 'maintenance' ? ['critical', `_service_maintenance:${ID}`] : [state, ID];
    await put(usual, 'catalog/register', {
      Node: 'apps',
      Address: '192.0.2.1',
      Service: { ID, Service: 'web', Address, Port: 80, Tags },
      Check: { CheckID, Name: 'answers', ServiceID: ID, Status, Output: 'an answer' },
    });
  }
}

async function resolves({ consul }: Agent, name: string): Promise<boolean> {
  const resolver = new Resolver();
  resolver.setServers([`127.0.0.1:${consul.ports.dns}`]);
  const answers = await Promise.allSettled([resolver.resolve4(name), resolver.resolve6(name)]);
  return answers.some((answer) => answer.status === 'fulfilled' && answer.value.length > 0);
}

const lookup = ({ file }: Agent, ...args: string[]) => cli(['lookup', file, ...args]);

beforeAll(async () => {
  const server = await plainConsul({ acl: true, dns: true });
  const config = { server: false, dns_config: { only_passing: true } };
  const client = await plainConsul({ join: server, dns: true, config });
  vi.stubEnv('CONSUL_HTTP_TOKEN', server.managementToken);
  const { ID } = await put({ consul: server }, 'acl/policy', { Name: 'read', Rules: READ });
  await put({ consul: server }, 'acl/token/00000000-0000-0000-0000-000000000002', { Policies: [{ ID }] });
  usual = { consul: server, file: await imported(server.address) };
  strict = { consul: client, file: await imported(client.address) };
});
afterAll(() => void vi.unstubAllEnvs());

// The columns: whether it resolves, the same with only_passing, and what --min-healthy counts.
// biome-ignore format: one case per line
it.each<[string[], string, boolean, boolean, number]>([
  [['passing 192.0.2.7'], WEB, true, true, 1],
  [['passing 2001:db8::7'], WEB, true, true, 1],
  [['warning 192.0.2.7'], WEB, true, false, 0],
  [['critical 192.0.2.7'], WEB, false, false, 0],
  [['passing http://192.0.2.7'], WEB, false, false, 0],
  [['passing 192.0.2.7:80'], WEB, false, false, 0],
  [['passing [2001:db8::7]'], WEB, false, false, 0],
  [['warning http://192.0.2.7'], WEB, false, false, 0],
  [['passing http://192.0.2.7', 'passing 192.0.2.8'], WEB, true, true, 1],
  [['passing http://192.0.2.7', 'warning 192.0.2.8'], WEB, true, false, 0],
  [['warning 192.0.2.7 Blue', 'passing 192.0.2.8 green'], `blue.${WEB}`, true, false, 0],
  [['critical 192.0.2.7 blue', 'warning 192.0.2.8 green'], `blue.${WEB}`, false, false, 0],
  [['passing http://192.0.2.7 blue', 'passing 192.0.2.8 green'], `blue.${WEB}`, false, false, 0],
  [['warning 192.0.2.7 blue'], `green.${WEB}`, false, false, 0],
])('judges %j as %s', async (instances, name, isResolved, isResolvedIfStrict, healthy) => {
  await register(...instances);
  for (const [agent, expected] of [[usual, isResolved], [strict, isResolvedIfStrict]] as const) {
    expect(await resolves(agent, name)).toBe(expected);
    const { code, stdout } = await lookup(agent, name);
    expect(code, stdout).toBe(expected ? 0 : 1);
  }
  const { stdout } = await lookup(usual, name, '--min-healthy', '1', '--timeout', '0s', '--json');
  expect(JSON.parse(stdout).wait).toMatchObject({ healthy, reached: healthy > 0 });
});

it('names an unusable address, and gives its instance no tick', async () => {
  await register('passing http://192.0.2.7', 'warning 192.0.2.8');
  expect((await lookup(usual, WEB)).stdout).toMatch(
    /web-0 on apps has the address http:\/\/192.0.2.7\..*✗ apps +web-0.*~ apps +web-1/s,
  );
});

it('does not say that DNS gives a warning instance if the token may not read only_passing', async () => {
  await register('warning 192.0.2.7');
  const { SecretID } = await put(usual, 'acl/token', { Policies: [{ Name: 'read' }] });
  vi.stubEnv('CONSUL_HTTP_TOKEN', SecretID);
  onTestFinished(() => void vi.stubEnv('CONSUL_HTTP_TOKEN', usual.consul.managementToken));
  const { code, stdout } = await lookup(strict, WEB);
  expect([code, stdout]).toEqual([1, expect.stringMatching(/unknown whether DNS answers .* only_passing/)]);
  expect(stdout).not.toContain('degraded');
});

it('says that maintenance leaves a name without an answer', async () => {
  await register('maintenance 192.0.2.7 blue', 'passing 192.0.2.8');
  const stdout = expect.stringContaining(`maintenance leaves blue.${WEB} without an answer`);
  expect(await lookup(usual, `blue.${WEB}`)).toMatchObject({ code: 1, stdout });
  expect(await lookup(usual, WEB)).toMatchObject({ code: 0, stdout: expect.not.stringContaining('leaves') });
});

it('offers a mute only after the reasons', async () => {
  await register('critical 192.0.2.7');
  const lines = (await lookup(usual, WEB)).stdout.trimEnd().split('\n');
  expect(lines.filter((line) => line.includes('mute'))).toEqual([lines.at(-1)]);
});

it('fails for a name with its domain if the agent serves no DNS', async () => {
  const consul = await plainConsul();
  onTestFinished(() => consul.stop());
  const agent = { consul, file: await imported(consul.address) };
  await put(agent, 'catalog/register', { Node: 'apps', Address: '192.0.2.1', Service: { Service: 'web' } });
  const stdout = expect.stringContaining(`DNS does not answer ${WEB}: it is turned off`);
  for (const options of [[], ['--min-healthy', '1', '--timeout', '0s']]) {
    expect(await lookup(agent, WEB, ...options)).toMatchObject({ code: 1, stdout });
    expect(await lookup(agent, 'web', ...options)).toMatchObject({ code: 0 });
  }
});

it('offers to mute a warning only if it fails status', async () => {
  // Having a recursor shows that applications use DNS.
  const config = { recursors: [`127.0.0.1:${usual.consul.ports.dns}`] };
  const consul = await plainConsul({ dns: true, config });
  onTestFinished(() => consul.stop());
  const agent = { consul, file: await imported(consul.address) };
  for (const [ServiceID, fails] of [
    ['', false],
    ['web', true],
  ] as const) {
    await put(agent, 'catalog/register', {
      Node: 'apps',
      Address: '192.0.2.1',
      Service: { Service: 'web', Port: 80 },
      Check: { CheckID: `disk${ServiceID}`, Name: 'disk', ServiceID, Status: 'warning', Output: 'full' },
    });
    const { stdout } = await lookup(agent, WEB);
    const { code } = await cli(['status', agent.file]);
    expect([stdout.includes('mute'), code], stdout).toEqual([fails, fails ? 1 : 0]);
  }
});

it.runIf(!reaches(programVersion(), '1.17.0'))('blames no agent behind a load balancer', async () => {
  await register('passing 192.0.2.7');
  let turns = 0;
  const nextPort = (): number => (turns++ % 2 === 0 ? usual : strict).consul.ports.http;
  const byRequest = createHttpServer((request, response) => relay(request, response, nextPort()));
  const byConnection = createServer((socket) => {
    const channel = createConnection(nextPort(), '127.0.0.1').on('error', () => socket.destroy());
    socket.on('error', () => channel.destroy()).on('close', () => channel.destroy());
    channel.pipe(socket).pipe(channel);
  });
  const files: string[] = [];
  for (const server of [byRequest, byConnection]) {
    const balancer = await listen(server);
    onTestFinished(() => balancer.close());
    files.push(await imported(`http://127.0.0.1:${balancer.port}`));
  }
  for (const agent of [usual, strict])
    await put(agent, 'agent/token/default', { Token: crypto.randomUUID() });
  expect((await lookup(usual, WEB)).stdout).toContain('the token that node1 uses');
  for (const file of files) {
    const { code, stdout } = await cli(['lookup', file, WEB]);
    expect([code, stdout]).toEqual([1, expect.stringContaining('the token that an agent behind 127.0.0.1:')]);
    expect(stdout).not.toMatch(/queried node/);
  }
});
