import { afterEach, expect, it, vi } from 'vitest';
import { SecretAccess } from '../../../../src/main/engine/secrets/access.js';
import { english } from '../../../../src/shared/text/index.js';
import { computer, lineage, rotate, topology } from './computer.js';

vi.setConfig({ testTimeout: 60_000 });
afterEach(() => vi.unstubAllEnvs());

async function kitOf(one: ReturnType<typeof computer>): Promise<string[]> {
  const { kit } = await one.use().state(topology.id);
  return kit === null ? [] : [kit.state, ...kit.reasons.map((reason) => english(reason))];
}

it('reports an unknown state while the vault is locked, and does not prompt', async () => {
  const passphrase = vi.fn();
  const access = new SecretAccess({ keyring: null, vault: 'missing.json', passphrase });
  expect(await access.state(topology.id)).toEqual({ kit: null, file: null });
  expect(passphrase).not.toHaveBeenCalled();
});

it('says why a kit is outdated, until a new one is exported', async () => {
  const one = computer();
  const secrets = await one.deploy();
  expect(await kitOf(one)).toEqual(['missing']);
  await one.exportKit();
  expect((await one.use().state(crypto.randomUUID())).kit?.state).toBe('missing');
  await secrets.keepLineage(lineage('a', '2026-01-01T00:00:00Z'));
  await secrets.setTokensAhead(true);
  await secrets.forget(['acl-write']);
  expect(await kitOf(one)).toEqual(['current']);
  await rotate(secrets);
  await secrets.renewTokens(['acl-agent/c1']);
  expect(await kitOf(one)).toEqual(['outdated', 'the gossip key has changed', 'there are new tokens for c1']);
  await one.exportKit();
  expect(await kitOf(one)).toEqual(['current']);
  await secrets.keepManagementToken('another');
  expect(await kitOf(one)).toEqual(['outdated', 'the ACL tokens were reset']);
});

it('treats a kit from an earlier version as current until a secret changes', async () => {
  const one = computer();
  await one.keyring.write({ [`cluster/${topology.id}/gossip-key`]: 'a key', [`kits/${topology.id}`]: '{}' });
  expect(await kitOf(one)).toEqual(['current']);
  await rotate(await one.secrets());
  expect(await kitOf(one)).toEqual(['outdated', 'the gossip key has changed']);
});
