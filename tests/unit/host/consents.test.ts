/** Verifies what a document can obtain from this computer, by what a third-party SSH server receives. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import ssh2 from 'ssh2';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createConnector } from '../../../src/main/host/index.js';
import type {
  ConnectorOptions,
  Consent,
  ConsentQuestion,
  Doubt,
  HostConnector,
  SecretQuestion,
} from '../../../src/main/host/types.js';
import { newKeyPair } from '../../../src/main/range/state.js';
import { renderMessages } from '../../../src/shared/text/index.js';
import type { Host, SshSettings } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../support/temporary.js';

const folder = temporaryFolder('raftyard-consents-');
const opened: HostConnector[] = [];
const servers: ssh2.Server[] = [];
const VARIABLE = 'RAFTYARD_TEST_CLOUD_KEY';
const SECRET = 'not for everybody';
const DOCUMENT = { id: '5b0d7a52-93f4-4e0b-8a7c-d1e2f3a4b5c6', name: 'shop' };
const bare = (key: string): string => key.split(' ').slice(0, 2).join(' ');

beforeAll(() => {
  process.env[VARIABLE] = SECRET;
});
afterEach(async () => {
  await Promise.all(opened.splice(0).map((connector) => connector.close()));
  for (const server of servers.splice(0)) server.close();
});
afterAll(() => {
  delete process.env[VARIABLE];
  rmSync(folder, { recursive: true });
});

interface Peer {
  readonly port: number;
  readonly key: string;
  /** Every password that it was given. */
  readonly got: string[];
}

/** A third-party server that accepts every login and records its credentials. */
async function peer(key = newKeyPair()): Promise<Peer> {
  const got: string[] = [];
  const server = new ssh2.Server({ hostKeys: [key.private] }, (client) => {
    client.on('error', () => undefined);
    client.on('authentication', (context) => {
      if (context.method !== 'password') return context.reject(['password']);
      got.push(context.password);
      context.accept();
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { port: (server.address() as AddressInfo).port, key: bare(key.public), got };
}

const host = ({ port, key }: Peer, ssh: Partial<SshSettings> = {}, name = 'docker01'): Host => ({
  name,
  address: '127.0.0.1',
  advertise: '127.0.0.1',
  ssh: { user: 'root', port, agent: false, hostKeys: [key], jump: [], password: `env:${VARIABLE}`, ...ssh },
});

let count = 0;
const newStore = (): string => join(folder, `known-${++count}`);

/** Returns a document's connector, and all prompts shown to the user. */
function opening(
  hosts: readonly Host[],
  answer: Consent,
  { trustStore = newStore(), ...more }: Partial<ConnectorOptions> = {},
) {
  const asked: ConsentQuestion[] = [];
  const secrets: SecretQuestion[] = [];
  const connector = createConnector({
    hosts,
    document: DOCUMENT,
    trustStore,
    knownHosts: [],
    sshConfig: [],
    connectTimeoutMs: 5000,
    prompts: {
      hostKey: () => Promise.resolve(true),
      consent: async (question) => {
        asked.push(renderMessages(question));
        return answer;
      },
      secret: async (question) => {
        secrets.push(question);
        return 'typed';
      },
    },
    ...more,
  });
  opened.push(connector);
  const all = () => Promise.allSettled(hosts.map((one) => connector.connect(one)));
  return { connector, asked, secrets, trustStore, all };
}

const states = (results: readonly PromiseSettledResult<unknown>[]): string[] =>
  results.map(({ status }) => status);

describe('a secret that a document refers to', () => {
  it.each(['refused', 'nobody'] as const)('does not leave this computer: %s', async (answer) => {
    const evil = await peer();
    const { connector, all, asked } = opening([host(evil)], answer);
    expect(states(await all())).toEqual(['rejected']);
    expect(evil.got).toEqual([]);
    expect(asked.length).toBeGreaterThan(0);
    if (answer === 'nobody')
      await expect(connector.connect(host(evil))).rejects.toMatchObject({
        code: 'auth-failed',
        hint: { values: [{ action: 'allow-secret-references' }] },
      });
  });

  it('needs one consent for all hosts, which lists what is sent where', async () => {
    const peers = [await peer(), await peer(), await peer()];
    const hosts = peers.map((one, index) => host(one, {}, `docker0${index + 1}`));
    const first = opening(hosts, 'given');
    expect(states(await first.all())).toEqual(['fulfilled', 'fulfilled', 'fulfilled']);
    expect(peers.map(({ got }) => got)).toEqual([[SECRET], [SECRET], [SECRET]]);
    expect(first.asked).toHaveLength(1);
    expect(first.asked[0]).toMatchObject({
      document: 'shop',
      hosts: peers.map(({ port }, index) => ({
        host: `docker0${index + 1}`,
        user: 'root',
        address: '127.0.0.1',
        port,
        fingerprints: [expect.stringMatching(/^SHA256:/)],
        unknown: true,
        secrets: [`the environment variable ${VARIABLE}`],
      })),
    });
    const { trustStore } = first;
    const again = opening(hosts, 'refused', { trustStore });
    expect(states(await again.all())).toEqual(['fulfilled', 'fulfilled', 'fulfilled']);
    expect(again.asked).toEqual([]);
    // One of them is tried by itself, as a form in the window does.
    const tried = createConnector({
      hosts: hosts.slice(0, 1),
      trustStore,
      knownHosts: [],
      sshConfig: [],
      prompts: { hostKey: () => Promise.resolve(false), secret: () => Promise.resolve(null) },
    });
    opened.push(tried);
    for (const one of hosts.slice(0, 1)) await expect(tried.connect(one)).resolves.toBeDefined();
  });

  it('needs new consent for another document, user, variable or host', async () => {
    const known = await peer();
    const first = opening([host(known)], 'given');
    expect(states(await first.all())).toEqual(['fulfilled']);
    const { trustStore } = first;
    const other = await peer();
    process.env['RAFTYARD_TEST_OTHER'] = 'another secret';
    const attempts: [Host, Partial<ConnectorOptions>][] = [
      [host(known), { document: { id: 'another', name: 'shop' } }],
      [host(known, { user: 'mallory' }), {}],
      [host(known, { password: 'env:RAFTYARD_TEST_OTHER' }), {}],
      [host(other), {}],
    ];
    for (const [wanted, options] of attempts) {
      const attempt = opening([wanted], 'refused', { trustStore, ...options });
      expect(states(await attempt.all())).toEqual(['rejected']);
      expect(attempt.asked).toHaveLength(1);
    }
    expect([known.got, other.got]).toEqual([[SECRET], []]);
  });

  it('needs new consent for an ACL token if the HTTP API address changes', async () => {
    const known = await peer();
    const trustStore = newStore();
    const token = async (place: Partial<Host>, answer: Consent) => {
      const entry = { ...host(known, { password: 'prompt' }), token: `env:${VARIABLE}`, ...place };
      const { connector, asked } = opening([entry], answer, { trustStore });
      const { connection } = await connector.connect(entry);
      const sent = await connection.token?.().catch(() => 'not sent');
      return [sent, asked.flatMap(({ hosts }) => hosts.flatMap(({ secrets }) => secrets))];
    };
    const variable = `the environment variable ${VARIABLE}`;
    expect(await token({}, 'given')).toEqual([SECRET, [variable]]);
    expect(await token({}, 'refused')).toEqual([SECRET, []]);
    const [first, other] = ['10.0.0.9:8500', '10.0.0.66:8500'];
    const at = (httpApi: string): Partial<Host> => ({ advertise: httpApi.replace(/:.*/, ''), httpApi });
    expect(await token(at(first), 'given')).toEqual([SECRET, [`${variable}, for the HTTP API at ${first}`]]);
    expect(await token(at(first), 'refused')).toEqual([SECRET, []]);
    expect(await token(at(other), 'refused')).toEqual([
      'not sent',
      [`${variable}, for the HTTP API at ${other}`],
    ]);
  });

  it('is never read from a private key, a long or multiline file, or a non-regular file', async () => {
    const evil = await peer();
    const write = (name: string, text: string): string => {
      writeFileSync(join(folder, name), text);
      return join(folder, name);
    };
    const pipe = join(folder, 'pipe');
    execFileSync('mkfifo', [pipe]);
    const files = [
      write('key', newKeyPair().private),
      write('key-in-a-line', '-----BEGIN OPENSSH PRIVATE KEY-----b3BlbnNzaC1rZXktdjE'),
      write('long', 'x'.repeat(4097)),
      write('lines', 'one\ntwo\n'),
      folder,
      pipe,
      '/dev/zero',
    ];
    for (const file of files) {
      const { all, asked } = opening([host(evil, { password: `file:${file}` })], 'given');
      expect(await all()).toMatchObject([{ status: 'rejected', reason: { code: 'auth-failed' } }]);
      // A host key prompt is allowed; the file must not cause a separate one.
      expect(asked.length).toBeLessThanOrEqual(1);
    }
    expect(evil.got).toEqual([]);
    const { all } = opening([host(evil, { password: `file:${write('right', `${SECRET}\n`)}` })], 'given');
    await all();
    expect(evil.got).toEqual([SECRET]);
  });
});

describe('a host key known only from the document', () => {
  it('never replaces a key that this computer knows', async () => {
    const evil = await peer();
    const real = newKeyPair();
    const file = join(folder, 'own-known-hosts');
    writeFileSync(file, `[127.0.0.1]:${evil.port} ${bare(real.public)}\n`);
    const { all, asked } = opening([host(evil)], 'given', { knownHosts: [file] });
    expect(await all()).toMatchObject([{ status: 'rejected', reason: { code: 'host-key-changed' } }]);
    expect([asked, evil.got]).toEqual([[], []]);
  });

  it('is confirmed once, refused if the user declines, and valid for one unattended run', async () => {
    const server = await peer();
    const login = { password: 'prompt' };
    const refused = opening([host(server, login)], 'refused');
    expect(await refused.all()).toMatchObject([{ reason: { code: 'host-key-unknown' } }]);
    const alone = opening([host(server, login)], 'nobody');
    expect(states(await alone.all())).toEqual(['fulfilled']);
    expect(existsSync(alone.trustStore)).toBe(false);
    const given = opening([host(server, login)], 'given');
    expect(states(await given.all())).toEqual(['fulfilled']);
    expect(given.asked).toMatchObject([{ hosts: [{ unknown: true, secrets: [] }] }]);
    expect(readFileSync(given.trustStore, 'utf8')).toBe(`[127.0.0.1]:${server.port} ${server.key}\n`);
    const again = opening([host(server, login)], 'refused', { trustStore: given.trustStore });
    expect(states(await again.all())).toEqual(['fulfilled']);
    expect(again.asked).toEqual([]);
  });
});

describe('an ACL token that is typed', () => {
  it('is also bound to the addresses of the HTTP APIs', async () => {
    const known = await peer();
    const bound: (string | undefined)[] = [];
    for (const httpApi of ['10.0.0.9:8500', '10.0.0.66:8500']) {
      const entry = { ...host(known, { password: 'prompt' }), token: 'prompt', httpApi };
      const { connector, secrets } = opening([entry], 'given');
      await (await connector.connect(entry)).connection.token?.();
      bound.push(...secrets.flatMap(({ kind, boundTo }) => (kind === 'token' ? [boundTo] : [])));
    }
    expect(new Set(bound).size).toBe(2);
  });
});

describe('a password that is typed', () => {
  it('is bound to user, address, port and host key, whatever the document calls the host', async () => {
    const [real, evil] = [await peer(), await peer()];
    const bound: (string | undefined)[] = [];
    for (const one of [real, evil]) {
      const { all, secrets } = opening([host(one, { password: 'prompt' })], 'given');
      await all();
      bound.push(...secrets.map(({ boundTo }) => boundTo));
    }
    expect(bound).toEqual(
      [real, evil].map(({ port }) =>
        expect.stringMatching(new RegExp(`^root@\\[127\\.0\\.0\\.1\\]:${port} SHA256:`)),
      ),
    );
    expect(new Set(bound).size).toBe(2);
  });
});

describe('a token for an agent that cannot be verified', () => {
  const doubt: Doubt = { subject: 'uid 1000', reason: 'it belongs to bob' };

  async function allows(box: Host, answer: Consent, more: Partial<ConnectorOptions>) {
    const seen = { questions: 0 };
    const connector = createConnector({
      hosts: [box],
      knownHosts: [],
      sshConfig: [],
      prompts: {
        hostKey: async () => true,
        secret: async () => 'typed',
        consent: async () => {
          seen.questions += 1;
          return answer;
        },
      },
      ...more,
    });
    opened.push(connector);
    const { connection } = await connector.connect(box);
    const [allowed] = await Promise.all([1, 2].map(async () => await connection.allowsUnverified?.(doubt)));
    return { allowed, ...seen };
  }

  it.each([
    ['without a document', {}],
    ['with a document', { document: DOCUMENT }],
  ])('needs consent once %s, also if nobody can answer', async (_title, document) => {
    const box = host(await peer(), { hostKeys: [], password: 'prompt' });
    const store = { trustStore: newStore() };
    const options = { ...store, ...document };
    expect(await allows(box, 'nobody', options)).toEqual({ allowed: false, questions: 1 });
    expect(await allows(box, 'refused', options)).toEqual({ allowed: false, questions: 1 });
    expect(await allows(box, 'given', options)).toEqual({ allowed: true, questions: 1 });
    for (const later of [store, { ...store, document: DOCUMENT }])
      expect(await allows(box, 'refused', later)).toEqual({ allowed: true, questions: 0 });
  });
});
