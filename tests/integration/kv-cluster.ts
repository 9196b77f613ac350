/** One secured server for tests of keys, reachable over SSH and, through a relay on loopback, by address. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect } from 'vitest';
import { nodeLocations } from '../../src/main/engine/agents/servers.js';
import { MANAGEMENT_TOKEN } from '../../src/shared/desired/index.js';
import { NOT_SECURED, serialiseTopology } from '../../src/shared/topology/index.js';
import type { Topology } from '../../src/shared/topology/types.js';
import { cli, listen } from '../by-address.js';
import { Machine } from '../lifecycle/machine.js';
import { type PlainConsul, plainConsul } from '../plain-consul.js';
import { ClusterLife } from '../story/cluster-life.js';
import { temporaryFolder } from '../temporary.js';
import { ALL } from './secured.js';
import { bareHosts, range, rangeDocument } from './support.js';

/** Runs a command, and returns both outputs. */
export async function ran(code: number, ...argv: string[]): Promise<string> {
  const { stdout, stderr, ...ended } = await cli(argv);
  expect(ended.code, stdout + stderr).toBe(code);
  return stdout + stderr;
}

function keyTools(
  { address, http, managementToken: management }: Pick<PlainConsul, 'address' | 'http' | 'managementToken'>,
  folder: string,
) {
  const saved = (content: string): string => {
    const path = join(folder, randomUUID());
    writeFileSync(path, content);
    return path;
  };
  /** Returns a reference to a token with these rules; by default to the management token. */
  async function tokenWith(Rules?: string): Promise<string> {
    const [Name, SecretID] = [randomUUID(), Rules === undefined ? management : randomUUID()];
    if (Rules !== undefined) {
      await http('PUT', 'acl/policy', JSON.stringify({ Name, Rules }));
      await http('PUT', 'acl/token', JSON.stringify({ SecretID, Policies: [{ Name }] }));
    }
    return `file:${saved(SecretID)}`;
  }
  return {
    saved,
    tokenWith,
    /** Returns a document with the address, and a token with these rules; by default the management token. */
    async connect(rules?: string): Promise<string> {
      const file = join(folder, `${randomUUID()}.raftyard`);
      await ran(0, 'import', '--address', address, '--token', await tokenWith(rules), '--out', file);
      return file;
    },
    /** Each character of a value is one byte. */
    async put(values: Readonly<Record<string, string>>): Promise<void> {
      const operations = Object.entries(values).map(([Key, value]) => ({
        KV: { Verb: 'set', Key, Value: btoa(value) },
      }));
      while (operations.length > 0) await http('PUT', 'txn', JSON.stringify(operations.splice(0, 64)));
    },
    async stored(): Promise<Record<string, string>> {
      const entries: { Key: string; Value: string | null }[] = JSON.parse(
        (await http('GET', 'kv/?recurse')) || '[]',
      );
      return Object.fromEntries(entries.map(({ Key, Value }) => [Key, atob(Value ?? '')]));
    },
    /** Replaces the anonymous token's policies. */
    async grantAnonymous(Rules: string): Promise<void> {
      const Name = randomUUID();
      await http('PUT', 'acl/policy', JSON.stringify({ Name, Rules }));
      await http(
        'PUT',
        'acl/token/00000000-0000-0000-0000-000000000002',
        JSON.stringify({ Policies: [{ Name }] }),
      );
    },
    /** Registers services of a node that has no agent. */
    async register(Node: string, names: readonly string[]): Promise<void> {
      await http('PUT', 'catalog/register', JSON.stringify({ Node, Address: '192.0.2.1' }));
      const operations = names.map((ID) => ({
        Service: { Verb: 'set', Node, Service: { ID, Service: ID, Port: 80 } },
      }));
      while (operations.length > 0) await http('PUT', 'txn', JSON.stringify(operations.splice(0, 64)));
    },
  };
}

/** Starts a secured server without a host. */
export async function plainKeys() {
  const consul = await plainConsul({ acl: true });
  return { ...consul, ...keyTools(consul, temporaryFolder('keys-')) };
}

/** Deploys a cluster with its own vault and passphrase on one host of the range. */
export async function keyCluster(at: number, change: Partial<Topology> = {}) {
  const all = await rangeDocument({ ...ALL, id: randomUUID(), ...change });
  const datacenters = all.datacenters.map(({ name, nodes }) => ({ name, nodes: nodes.slice(at, at + 1) }));
  const life = new ClusterLife({ ...all, hosts: all.hosts.slice(at, at + 1), datacenters });
  const host = range.hosts[at];
  if (host === undefined) throw new Error(`the range has no host ${at}`);
  writeFileSync(life.passphrase, `the passphrase of cluster ${at}`);
  await bareHosts(life.plain);
  await ran(0, 'apply', life.file, '--yes', ...life.unlock);
  const management = (await life.kept())[MANAGEMENT_TOKEN] ?? '';
  const machine = new Machine(range, host);
  let afterWrite: (() => Promise<unknown>) | undefined;
  const relay = await listen(
    createServer(async (incoming, response) => {
      const { method, url: path, headers } = incoming;
      const [body, stream] = await Promise.all([buffer(incoming), machine.dial(8500)]);
      response.on('close', () => stream.destroy());
      request({ method, path, headers, createConnection: () => stream }, async (answer) => {
        const whole = await buffer(answer).catch(() => '');
        if (body.includes('cas"') || path?.includes('cas=')) {
          const due = afterWrite;
          afterWrite = undefined;
          await due?.();
        }
        response.writeHead(answer.statusCode ?? 502, answer.headers).end(whole);
      })
        .on('error', () => response.destroy())
        .end(body);
    }),
  );
  const address = `http://127.0.0.1:${relay.port}`;
  const http = async (method: string, path: string, body: string | null = null): Promise<string> => {
    const response = await fetch(`${address}/v1/${path}`, {
      method,
      body,
      headers: { 'X-Consul-Token': management },
    });
    const text = await response.text();
    expect([200, 404], text).toContain(response.status);
    return text;
  };
  const tools = keyTools({ address, http, managementToken: management }, life.folder);
  return {
    life,
    machine,
    http,
    ...tools,
    /** Returns a document that has the agent as an imported one, and a token with these rules. */
    async imported(rules?: string): Promise<string> {
      const token = await tools.tokenWith(rules);
      const unmanaged = {
        form: 'container',
        container: nodeLocations(life.plain)[0]?.container ?? '',
        uid: 0,
      } as const;
      const hosts = life.plain.hosts.map((one) => ({ ...one, token, unmanaged }));
      return tools.saved(serialiseTopology({ ...life.plain, id: randomUUID(), secure: NOT_SECURED, hosts }));
    },
    /** Runs once, when Consul has made Raftyard's next write and Raftyard has no answer yet. */
    afterNextWrite(work: () => Promise<unknown>): void {
      afterWrite = work;
    },
    async close(): Promise<void> {
      relay.close();
      await machine.close();
      await bareHosts(life.plain);
    },
  };
}
