/** What release a6a413de stored for a team's cluster and two adopted ones: this version reads all of it. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { LocalRecords } from '../../../src/main/engine/lineage/local-records.js';
import { readRevision } from '../../../src/main/engine/lineage/revision-file.js';
import { SecretAccess } from '../../../src/main/engine/secrets/access.js';
import { hasUsedSharedFile } from '../../../src/main/engine/secrets/shared-file.js';
import { readRecord } from '../../../src/main/engine/state/adoption-record.js';
import type { HostConnection } from '../../../src/main/host/types.js';
import { changeCount, isStillValid } from '../../../src/shared/plan/index.js';
import { planBesideNodeNames, planBesideUpdates, recordedCluster } from '../plan/recorded.js';
import {
  digestsIn,
  expectWholeJournal,
  expectWholeState,
  PASSPHRASE,
  savedPlanOf,
  storedBy,
} from './stored-by.js';

const RELEASE = 'a6a413de';
const { folder, home, text, json } = storedBy(RELEASE);

/** Returns a host that has one stored file, at the path where the release wrote it. */
const hostWith = (path: string, name: string) =>
  ({
    host: { name: 'host01' },
    readFile: async (asked: string) => (asked === path ? Buffer.from(text(name)) : null),
  }) as unknown as HostConnection;

describe.each([
  { form: 'team', store: 'team.raftyard.secrets', applies: 2 },
  { form: 'adopted', store: 'home/vault.json', applies: 1 },
])(`the $form cluster of ${RELEASE}`, ({ form, store, applies }) => {
  const { id, workdir } = recordedCluster(form, 'unchanged', RELEASE).topology;
  const access = new SecretAccess({
    keyring: null,
    vault: join(home, 'vault.json'),
    documentOf: () => join(folder, `${form}.raftyard`),
    passphrase: async () => PASSPHRASE,
  });

  it(`has all its secrets in ${store}`, async () => {
    expect(await digestsIn(join(folder, store))).toEqual(json('secret-digests.json')[store]);
    expect(hasUsedSharedFile(id)).toBe(form === 'team');
  });

  it.each(['unchanged', 'option'] as const)(
    'has the saved plan with those secrets: %s',
    async (situation) => {
      const { topology, facts } = recordedCluster(form, situation, RELEASE);
      const saved = savedPlanOf(RELEASE, `${form}-${situation}`);
      const secrets = (await access.of(topology, { create: false }))?.forPlan();
      const plan = planBesideUpdates(topology, facts, { ...saved.options, secrets });
      expect(changeCount(plan) === 0).toBe(situation === 'unchanged');
      // A recreated container now gets the entrypoint that checks its secrets, which the saved plan does not show.
      expect(isStillValid(saved.plan, plan)).toBe(situation === 'unchanged');
    },
  );

  it('has its whole revision and lineage, on the host and on the computer', async () => {
    const name = `revision-${form}.json`;
    const revision = json(name);
    expect(revision.number).toBe(applies);
    expect(await readRevision(hostWith(`${workdir}/.raftyard/revision.json`, name), workdir)).toEqual(
      revision,
    );
    const local = new LocalRecords(join(home, 'journal'), id);
    expect(local.seen(revision.lineage)).toEqual(revision);
    expect(local.lineages()).toEqual([json(`home/journal/${id}/${revision.lineage}.lineage.json`)]);
  });

  it('has its whole host state', () => expectWholeState(text(`state-${form}.json`)));

  it('has every run in the journal', () => expectWholeJournal(home, id, applies));
});

it.each([
  ['adoption-unit.json', 'adopted'],
  ['adoption-container.json', 'adopted-container'],
])(`the record %s of ${RELEASE} is read whole`, async (name, form) => {
  const { id } = recordedCluster(form, 'unchanged', RELEASE).topology;
  const host = hostWith(`/var/lib/raftyard-adoption-${id.slice(0, 8)}/record.json`, name);
  expect(await readRecord(host, id)).toEqual({ ...json(name), stage: 'adopted' });
});

it.each(['imported', 'adopted-container'])(`the empty plan that ${RELEASE} saved is valid: %s`, (form) => {
  const { topology, facts } = recordedCluster(form, 'unchanged', RELEASE);
  const saved = savedPlanOf(RELEASE, `${form}-unchanged`);
  expect(isStillValid(saved.plan, planBesideNodeNames(topology, facts, saved.options))).toBe(true);
});
