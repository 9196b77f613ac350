import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { inspectHosts } from '../../../../src/main/engine/runner/planner.js';
import { acceptedToken } from '../../../../src/main/engine/secrets/accepted.js';
import { type Contents, withChanges } from '../../../../src/main/engine/secrets/history.js';
import type { ClusterSecrets } from '../../../../src/main/engine/secrets/index.js';
import { merged } from '../../../../src/main/engine/secrets/merge.js';
import { Revocations } from '../../../../src/main/engine/secrets/revocations.js';
import type { Site } from '../../../../src/main/engine/types.js';
import { sha256 } from '../../../../src/main/lib/sha256.js';
import {
  formerToken,
  GOSSIP_KEY,
  MANAGEMENT_TOKEN,
  READ_TOKEN,
  secretPlaceholder,
} from '../../../../src/shared/desired/index.js';
import { computer, lineage, rotate } from './computer.js';

// Later files must not get the modules that have imported a mock.
afterAll(() => void vi.resetModules());
vi.mock('../../../../src/main/engine/preflight/index.js', () => ({ preflight: async () => ({}) }));
vi.setConfig({ testTimeout: 60_000 });
afterEach(() => vi.unstubAllEnvs());

const EMPTY: Contents = { values: {}, history: {}, lineage: undefined };

describe('a replaced or removed secret', () => {
  it('stays as a former value, and is redacted', async () => {
    const one = computer();
    const secrets = await one.deploy();
    const names = [GOSSIP_KEY, MANAGEMENT_TOKEN, READ_TOKEN];
    const before = names.map((name) => secrets.value(name));
    await rotate(secrets);
    await secrets.keepManagementToken('the second token');
    await secrets.forget([READ_TOKEN]);
    const again = await one.secrets();
    expect(names.flatMap((name) => again.formerValues(name))).toEqual(before);
    expect(again.redact(`1 ${before.join(' ')}`)).toBe('1 (secret) (secret) (secret)');
    expect(again.names).not.toContain('history');
  });

  it('stays if another process stored it in the meantime', async () => {
    const one = computer();
    const [first, second] = [await one.deploy(), await one.secrets()];
    await first.keepManagementToken('from the first');
    await second.keepManagementToken('from the second');
    expect((await one.secrets()).formerValues(MANAGEMENT_TOKEN)).toContain('from the first');
  });

  it('is limited in number only for the certificates of agents', () => {
    let contents = EMPTY;
    for (let n = 0; n < 20; n += 1)
      contents = withChanges(contents, { 'tls-key/n1': `${n}`, 'tls-ca-key': `${n}` }, n);
    expect(contents.history['tls-key/n1']?.former.map(({ value }) => value)).toEqual(['18', '17', '16']);
    expect(contents.history['tls-ca-key']?.former).toHaveLength(19);
  });

  it('survives a forced restore, and is current again if the cluster uses it', async () => {
    const one = computer();
    const secrets = await one.deploy();
    await secrets.keepLineage(lineage('a', '2026-01-01T00:00:00Z'));
    const [kit, count] = [await one.exportKit(), secrets.names.length];
    await secrets.keepLineage(lineage('a', '2026-02-01T00:00:00Z'));
    expect(await one.use().restore(kit, { force: false })).toBe(count);
    await secrets.renewTokens([READ_TOKEN]);
    await secrets.setTokensAhead(false);
    const [old, secret] = [secrets.formerValues(READ_TOKEN)[0], secrets.value(READ_TOKEN)];
    await expect(one.use().restore(kit, { force: false })).rejects.toMatchObject({ code: 'conflict' });
    await one.use().restore(kit, { force: true });

    const restored = await one.secrets();
    expect([restored.value(READ_TOKEN), restored.lineage]).toEqual([old, secrets.lineage]);
    restored.recognize(new Map([[READ_TOKEN, { secret }]]));
    expect(restored.value(READ_TOKEN)).toBe(secret);
    expect((await one.secrets()).value(READ_TOKEN)).toBe(old);
    await restored.keepRecognized();
    expect((await one.secrets()).value(READ_TOKEN)).toBe(secret);
  });

  it('is not restored if it was replaced on purpose and Consul is out of date', async () => {
    const one = computer();
    const first = await one.deploy();
    const secret = first.value(READ_TOKEN);
    await first.renewTokens([READ_TOKEN]);
    await first.setTokensAhead(false);
    const secrets = await one.secrets();
    secrets.recognize(new Map([[READ_TOKEN, { secret: 'unknown' }]]));
    expect(secrets.tokensAhead).toBe(false);
    secrets.recognize(new Map([[READ_TOKEN, { secret }]]));
    expect([secrets.tokensAhead, secrets.value(READ_TOKEN)]).toEqual([true, first.value(READ_TOKEN)]);
  });
});

describe('the search for an accepted management token', () => {
  async function withFormer(count: number) {
    const one = computer();
    const secrets = await one.deploy();
    for (let n = 1; n <= count; n += 1) await secrets.keepManagementToken(`token ${n}`);
    return one;
  }
  function server(valid: string) {
    const agent = crypto.randomUUID();
    const accepts = vi.fn(async (token: string) => token === valid);
    const name = MANAGEMENT_TOKEN;
    const ask = (secrets: ClusterSecrets) =>
      acceptedToken(secrets, { name, agent, former: secrets.formerValues(name), accepts });
    return { accepts, ask };
  }

  it('sends nothing without former values, or for a token that this run created', async () => {
    const secrets = await (await withFormer(0)).secrets();
    const { accepts, ask } = server('none');
    await ask(secrets);
    await secrets.keepManagementToken('new');
    expect(await ask(secrets)).toBe('new');
    expect(accepts).not.toHaveBeenCalled();
  });

  it('tries a few values once', async () => {
    const one = await withFormer(20);
    const { accepts, ask } = server('none');
    for (let n = 0; n < 10; n += 1) expect(await ask(await one.secrets())).toBe('token 20');
    expect(accepts).toHaveBeenCalledTimes(6);
  });

  it('is repeated for a plan, although the agent has just rejected every value', async () => {
    const one = await withFormer(2);
    const { accepts, ask } = server('none');
    await ask(await one.secrets());
    accepts.mockImplementation(async (token) => token === 'token 1');
    const secrets = await one.secrets();
    expect(await ask(secrets)).toBe('token 2');
    const context = { connector: {}, signal: new AbortController().signal };
    await inspectHosts({}, { topology: secrets.topology, secrets, context } as Site);
    expect(await ask(secrets)).toBe('token 1');
  });

  it('makes the accepted one current at an apply, unless two sets of servers disagree', async () => {
    const one = await withFormer(3);
    const split = await one.secrets();
    expect([await server('token 1').ask(split), await server('token 3').ask(split)]).toEqual([
      'token 1',
      'token 3',
    ]);
    await split.keepRecognized();
    const secrets = await one.secrets();
    expect(secrets.value(MANAGEMENT_TOKEN)).toBe('token 3');
    await server('token 1').ask(secrets);
    await secrets.keepRecognized();
    expect((await one.secrets()).value(MANAGEMENT_TOKEN)).toBe('token 1');
    expect(secrets.formerValues(MANAGEMENT_TOKEN)[0]).toBe('token 3');
  });
});

describe('a revoked token', () => {
  it.each([[[sha256('old')]], [null]])(
    'does not become the management token, with the list %j',
    async (list) => {
      const one = computer();
      const secrets = await one.deploy();
      for (const token of ['old', 'new']) await secrets.keepManagementToken(token);
      secrets.noteAccepted(MANAGEMENT_TOKEN, 'old');
      secrets.revoked.note(list);
      await secrets.keepRecognized();
      expect((await one.secrets()).value(MANAGEMENT_TOKEN)).toBe('new');
    },
  );

  it('does not return with a forced kit, whose other secrets do', async () => {
    const one = computer();
    const secrets = await one.deploy();
    const [kit, key] = [await one.exportKit(), secrets.value(GOSSIP_KEY)];
    secrets.revoked.add(secrets.value(MANAGEMENT_TOKEN));
    secrets.revoked.note([sha256(secrets.value(READ_TOKEN))]);
    await secrets.keepManagementToken('new');
    await secrets.forget([READ_TOKEN]);
    await rotate(secrets);
    await one.use().restore(kit, { force: true });
    const after = await one.secrets();
    expect([after.value(MANAGEMENT_TOKEN), after.has(READ_TOKEN), after.value(GOSSIP_KEY)]).toEqual([
      'new',
      false,
      key,
    ]);
  });

  it('loses a merge, even as the later change', () => {
    const list = new Revocations(() => ({}));
    list.add('old');
    const ours = list.copiedInto(withChanges(EMPTY, { [READ_TOKEN]: 'new' }, 1));
    const theirs = withChanges(EMPTY, { [READ_TOKEN]: 'old', [formerToken(READ_TOKEN)]: 'old' }, 2);
    const both = merged(ours, theirs);
    expect(both.values).toEqual(ours.values);
    expect([merged(theirs, ours), merged(both, theirs)]).toEqual([both, both]);
  });

  it('does not return after another store has displaced it, although Consul has it', async () => {
    const one = computer();
    const first = await one.deploy();
    const secret = first.value(READ_TOKEN);
    await first.reclaim({ [READ_TOKEN]: 'new' }, []);
    const secrets = await one.secrets();
    secrets.revoked.note([sha256(secret)]);
    secrets.recognize(new Map([[READ_TOKEN, { secret }]]));
    expect([secrets.value(READ_TOKEN), secrets.tokensAhead]).toEqual(['new', true]);
  });

  it.each([false, true])(
    'in the store is replaced; a previous one stays only until Consul has deleted it: %s',
    async (inConsul) => {
      const secrets = await computer().deploy();
      await secrets.overlapToken(READ_TOKEN);
      const used = new Map(
        [READ_TOKEN, formerToken(READ_TOKEN)].map((name) => [name, { secret: secrets.value(name) }]),
      );
      secrets.revoked.note([...used.values()].map(({ secret }) => sha256(secret)));
      if (inConsul) secrets.recognize(used);
      expect(secrets.forPlan().digest(secretPlaceholder(READ_TOKEN))).toBeUndefined();
      await secrets.make();
      expect(secrets.value(READ_TOKEN)).not.toBe(used.get(READ_TOKEN)?.secret);
      expect(secrets.has(formerToken(READ_TOKEN))).toBe(inConsul);
    },
  );
});

describe('a merge', () => {
  const base = withChanges(EMPTY, { a: 'a0', b: 'b0' }, 1000);

  it('prefers a change made on top of a value, even with a clock that is behind', () => {
    const next = withChanges(base, { a: 'a1', b: null }, 5);
    expect([merged(base, next), merged(next, base)]).toEqual([next, next]);
  });

  it('prefers the gossip key with more rotations if an earlier version stored it', () => {
    const old = { ...EMPTY, values: { [GOSSIP_KEY]: 'third', 'gossip-key-generation': '2' } };
    const recent = withChanges(EMPTY, { [GOSSIP_KEY]: 'second', 'gossip-key-generation': '1' }, 1000);
    expect([merged(old, recent).values, merged(recent, old).values]).toEqual([old.values, old.values]);
  });

  it('loses no value, in either order, and changes nothing when repeated', () => {
    let seed = 42;
    const random = (below: number): number => {
      seed = (seed * 48_271) % 2_147_483_647;
      return seed % below;
    };
    const sides = [base, base];
    const written = ['a0', 'b0'];
    for (let step = 0; step < 300; step += 1) {
      const side = random(2);
      const [own = base, other = base] = [sides[side], sides[1 - side]];
      const value = random(5) === 0 ? null : `v${step}`;
      if (value !== null) written.push(value);
      const changed = withChanges(own, { ['abc'.charAt(random(3))]: value }, 2000 + step * 10);
      const both = merged(changed, other);
      expect([merged(other, changed), merged(both, other), merged(changed, both)]).toEqual([
        both,
        both,
        both,
      ]);
      const former = Object.values(both.history).flatMap((record) => record.former.map((one) => one.value));
      expect([...Object.values(both.values), ...former].sort()).toEqual(written.toSorted());
      sides[side] = random(4) === 0 ? both : changed;
    }
  });
});
