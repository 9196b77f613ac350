/** The last phase of a gossip key rotation, with real servers' responses. */
import { describe, expect, it, vi } from 'vitest';
import type { StepContext } from '../../../../../src/main/engine/apply/context.js';
import { promoteSecret } from '../../../../../src/main/engine/apply/steps/secrets.js';
import { ClusterSecrets } from '../../../../../src/main/engine/secrets/index.js';
import type { HostConnection, HttpRequest } from '../../../../../src/main/host/types.js';
import { memoryStore } from '../../../../../src/main/store/secrets/memory.js';
import { GOSSIP_KEY, GOSSIP_KEY_NEXT } from '../../../../../src/shared/desired/index.js';
import { NOT_SECURED } from '../../../../../src/shared/topology/index.js';
import { newTopology } from '../../../../support/plain-topology.js';
import { answer, jsonOf, VERSIONS } from '../../../consul-client/stand-in.js';

interface Pool {
  readonly NumNodes: number;
  readonly Keys: Readonly<Record<string, number>>;
  readonly PrimaryKeys?: Readonly<Record<string, number>>;
}
/** How many agents of a pool have each key, and send with it. */
type Counts = readonly [has: Readonly<Record<string, number>>, sends: Readonly<Record<string, number>>];

const hosts = [1, 2, 3].map((n) => ({ name: `docker0${n}`, address: `192.0.2.${n}` }));
const topology = newTopology({ name: 'shop', hosts, secure: { ...NOT_SECURED, gossip: true } });

/** @param output the last server's LAN pool response at each poll; the last one repeats. The other servers are healthy. */
async function promote(
  version: string,
  output: (old: string, next: string) => readonly Counts[],
  { silent = false, lost = 0 } = {},
) {
  const secrets = await ClusterSecrets.of(topology, memoryStore());
  await secrets.make();
  await secrets.makeNextKey();
  const [old, next] = [secrets.value(GOSSIP_KEY), secrets.value(GOSSIP_KEY_NEXT)];
  const looks = output(old, next);
  let asked = 0;
  let failures = lost;
  const keyring = (name: string): string => {
    const own = name === 'docker03' ? (looks[asked++] ?? looks.at(-1)) : undefined;
    const pools = jsonOf(version, 'secured', 'keyring') as readonly (Pool & { readonly WAN: boolean })[];
    return JSON.stringify(
      pools.map(({ PrimaryKeys: _, ...pool }) => {
        const all = { [next]: pool.NumNodes };
        const [has, sends] = own === undefined || pool.WAN ? [all, all] : own;
        return { ...pool, Keys: has, ...(silent ? {} : { PrimaryKeys: sends }) };
      }),
    );
  };
  const connection = (name: string) => ({
    host: { name, address: '192.0.2.1' },
    hostKey: `SHA256:${name}`,
    http: async (request: HttpRequest) => {
      // Every poll takes ten seconds of the step's time.
      vi.advanceTimersByTime(10_000 / hosts.length);
      if (name === 'docker03' && request.path.startsWith('/v1/operator/keyring') && failures-- > 0)
        return {
          status: 500,
          headers: {},
          body: '1 error occurred:\n\t* dc1 (LAN) error: 3/4 nodes reported success\n\n',
        };
      return answer(version, 'secured', request, {
        instead: { 'GET /v1/operator/keyring': { body: keyring(name) } },
      });
    },
  });
  // State after a preflight and a confirmed plan.
  await secrets.noteHost(connection('docker01') as unknown as HostConnection);
  await secrets.admit();
  const context = {
    connection: connection('docker01'),
    connectionOf: async (host: string) => connection(host),
    signal: new AbortController().signal,
    secrets,
    nodes: new Map(
      hosts.map(({ name, address }, index) => [
        `node${index + 1}`,
        {
          name: `node${index + 1}`,
          host: name,
          address,
          container: `consul0${index + 1}`,
          role: 'server',
          datacenter: 'dc1',
        },
      ]),
    ),
  } as unknown as StepContext;
  vi.useFakeTimers({ toFake: ['performance'] });
  try {
    const step = promoteSecret({ kind: 'secret-promote', from: GOSSIP_KEY_NEXT, to: GOSSIP_KEY }, context);
    const error = await step.then(
      () => null,
      (thrown: unknown) => thrown,
    );
    return { error, asked, kept: secrets.value(GOSSIP_KEY) === next, rotating: secrets.rotating };
  } finally {
    vi.useRealTimers();
  }
}

describe.each(VERSIONS)('the new gossip key, on Consul %s,', (version) => {
  it('becomes the only key once every server reports that all agents use it', async () => {
    const done = await promote(version, (old, next) => [
      [
        { [old]: 4, [next]: 4 },
        { [old]: 1, [next]: 3 },
      ],
      [{ [old]: 1, [next]: 4 }, { [next]: 4 }],
      [{ [next]: 4 }, { [next]: 4 }],
    ]);
    expect(done).toEqual({ error: null, asked: 3, kept: true, rotating: false });
  });
});

describe('a gossip key rotation', () => {
  const complete = (_old: string, next: string): Counts[] => [[{ [next]: 4 }, { [next]: 4 }]];

  it('retries when an agent’s response is lost', async () => {
    expect(await promote('1.22.0', complete, { lost: 2 })).toMatchObject({ error: null, kept: true });
  });

  it('fails with Consul’s reason when an agent never responds', async () => {
    const { error, kept } = await promote('1.22.0', complete, { lost: 99 });
    expect([String(error), kept]).toEqual([expect.stringContaining('3/4 nodes reported success'), false]);
  });

  it.each([
    [
      'an agent sends with the old key',
      (old: string, next: string): Counts => [{ [next]: 4 }, { [old]: 1, [next]: 3 }],
    ],
    [
      'an agent has the old key',
      (old: string, next: string): Counts => [{ [old]: 1, [next]: 4 }, { [next]: 4 }],
    ],
    ['an agent has no new key', (_old: string, next: string): Counts => [{ [next]: 3 }, { [next]: 3 }]],
  ])('is incomplete while %s: both keys are kept, and it can be retried', async (_name, output) => {
    const { error, ...rest } = await promote('1.21.4', (old, next) => [output(old, next)]);
    expect(error).toMatchObject({
      code: 'consul-api',
      retryable: true,
      message: 'not every agent uses the new key yet: LAN pool of dc1',
    });
    expect(rest).toMatchObject({ kept: false, rotating: true });
  });

  it('counts the agents that have the key if Consul does not report primary keys', async () => {
    const done = await promote('1.8.7', (_old, next) => [[{ [next]: 4 }, {}]], { silent: true });
    expect(done).toMatchObject({ error: null, kept: true });
  });
});
