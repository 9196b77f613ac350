/** An interrupted rotation of an application's token is advised and finished with its own command. */
import { expect, it } from 'vitest';
import { snapshotAccessWith } from '../../../src/main/engine/runner/planner.js';
import { ClusterSecrets } from '../../../src/main/engine/secrets/index.js';
import { define } from '../../../src/main/operations/apply/definition.js';
import { rotationWork } from '../../../src/main/operations/apply/token-rotation.js';
import { memoryStore } from '../../../src/main/store/secrets/memory.js';
import { applicationToken } from '../../../src/shared/capabilities/applications/desired/acl.js';
import { presetApplication } from '../../../src/shared/capabilities/applications/desired/presets.js';
import { formerToken } from '../../../src/shared/desired/index.js';
import type { Rotation } from '../../../src/shared/plan/capability-data/applications.js';
import type { ReachableFacts } from '../../../src/shared/plan/facts.js';
import { finishes, type OpenWork } from '../../../src/shared/plan/open-work/rules.js';
import { finishHint } from '../../../src/shared/plan/open-work/text.js';
import { english } from '../../../src/shared/text/index.js';
import { NOT_SECURED } from '../../../src/shared/topology/index.js';
import { bareFacts, threeServers } from '../plan/fixture.js';
import { blockers } from '../plan/secured.js';

const topology = {
  ...threeServers({ secure: { ...NOT_SECURED, acl: true } }),
  applications: [presetApplication('generic', 'shop')],
};
const TOKEN = applicationToken('shop');
const recordOf = (step: Rotation['step'], application = 'shop'): OpenWork => ({
  ...rotationWork({ application, step }),
  run: '1',
  who: 'ann',
  at: '',
  hosts: [],
  state: 'stopped',
});

it('is finished by its own command, which also applies the document', () => {
  const record = recordOf('finish');
  expect(english(finishHint(record))).toContain('(raftyard app rotate FILE shop --finish)');
  expect(english(finishHint(recordOf('begin')))).toContain('(raftyard app rotate FILE shop)');
  const intent = rotationWork({ application: 'shop', step: 'finish' });
  expect(finishes({ operation: 'apply' }, record)).toBe(false);
  expect(finishes(intent, recordOf('finish', 'other'))).toBe(false);
  for (const one of [record, recordOf('begin'), { ...record, operation: 'apply', scope: undefined } as const])
    expect(finishes(intent, one)).toBe(true);
});

it.each([
  ['begin', 'nowhere', false],
  ['begin', 'in the store', true],
  ['begin', 'in Consul', true],
  ['finish', 'in Consul', false],
  ['finish', 'nowhere', true],
] as const)('repeats %s with the previous token %s', async (step, previous, needsRecord) => {
  const secrets = await ClusterSecrets.of(topology, memoryStore());
  await secrets.make();
  const first = secrets.value(TOKEN);
  if (previous !== 'nowhere') await secrets.overlapToken(TOKEN);
  const storeAhead = previous === 'in the store';
  const token = { stored: !storeAhead, policies: [] };
  const tokens = { [TOKEN]: token, ...(previous === 'in Consul' && { [formerToken(TOKEN)]: token }) };
  const acl = {
    node: 'node1',
    container: 'consul01',
    found: { tokens, rules: {}, earlier: [], dns: true, storeAhead },
  };
  const bare = bareFacts(topology);
  const facts = { ...bare, docker01: { ...(bare['docker01'] as ReachableFacts), acl } };
  const inputs = { facts, secrets, snapshotAccess: snapshotAccessWith(secrets) };
  const definition = define(topology, { options: { rotation: { application: 'shop', step } } });
  expect(blockers(definition.plan(inputs))).toEqual(needsRecord ? ['token-rotation'] : []);
  const plan = definition.plan({ ...inputs, open: [recordOf(step)] });
  expect(blockers(plan)).toEqual([]);
  expect(definition.work?.(plan, inputs)).toEqual(rotationWork({ application: 'shop', step }));
  await definition.makeSecrets?.(secrets, plan);
  if (step === 'begin') expect(secrets.value(formerToken(TOKEN))).toBe(first);
});
