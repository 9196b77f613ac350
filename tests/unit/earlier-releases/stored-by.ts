/** The files of tests/fixtures/stored-by, and checks that apply to every release. */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, vi } from 'vitest';
import { Journal } from '../../../src/main/engine/index.js';
import { parseStateFile } from '../../../src/main/engine/state/state-file.js';
import type { HostConnection } from '../../../src/main/host/types.js';
import { Vault } from '../../../src/main/store/secrets/vault.js';
import { listSnapshots, readSnapshot, recordOf } from '../../../src/main/store/snapshots/index.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import type { NamedRun } from '../../../src/shared/run/history.js';
import { temporaryFolder } from '../../support/temporary.js';
import { FIXTURES } from '../plan/recorded.js';

export const PASSPHRASE = 'the passphrase of a test fixture';

/** Copies a release's files, so that nothing can change the fixture. Its `home` is the data directory during the calling file. */
export function storedBy(release: string) {
  const folder = temporaryFolder('raftyard-stored-');
  cpSync(join(FIXTURES, 'stored-by', release), folder, { recursive: true });
  const home = join(folder, 'home');
  beforeAll(() => void vi.stubEnv('RAFTYARD_HOME', home));
  afterAll(() => void vi.unstubAllEnvs());
  const text = (name: string): string => readFileSync(join(folder, name), 'utf8');
  return { folder, home, text, json: (name: string) => JSON.parse(text(name)) };
}

/** A host whose scripts run in a local shell, and find the stored files in place of one of its directories. */
export const hostWith = (directory: string, folder: string) =>
  ({
    host: { name: 'docker01' },
    script: async (script: string, args: readonly string[]) => {
      const argv = ['-c', script, 'sh', ...args].map((word) => word.replaceAll(directory, folder));
      return { code: 0, stdout: execFileSync('sh', argv, { encoding: 'utf8' }) };
    },
  }) as unknown as HostConnection;

export const savedPlanOf = (release: string, name: string) =>
  JSON.parse(readFileSync(join(FIXTURES, 'saved-plans', release, `${name}.json`), 'utf8'));

/** Returns the SHA-256 of each entry of a vault or secrets file. */
export async function digestsIn(file: string): Promise<Record<string, string>> {
  const entries = Object.entries(await (await Vault.open(file, PASSPHRASE)).read(''));
  return Object.fromEntries(entries.map(([name, value]) => [name, sha256Hex(value)]));
}

/** Returns a stored run as it is read. Releases up to b22984ab marked a deployment only by its title. */
const asRead = (run: NamedRun): NamedRun => ({
  ...(run.request?.template === 'Deploy {0}: {1}' && { deployment: true }),
  ...run,
});

export function expectWholeState(text: string): void {
  const { state, runs, identity } = parseStateFile(Buffer.from(text).toString('base64'));
  const stored = JSON.parse(text);
  expect({ ...state, ...identity, history: runs }).toEqual({
    ...stored,
    history: stored.history.map(asRead),
  });
}

export function expectWholeJournal(home: string, id: string, runs: number): void {
  const entries = readFileSync(join(home, 'journal', `${id}.jsonl`), 'utf8')
    .trimEnd()
    .split('\n');
  const ended = entries.map((line) => JSON.parse(line)).filter(({ run }) => run?.end !== undefined);
  const journal = new Journal(join(home, 'journal'), id);
  expect(ended).toHaveLength(runs);
  expect(journal.runs().filter(({ end }) => end !== undefined)).toEqual(ended.map(({ run }) => asRead(run)));
  expect(journal.interrupted()).toBeNull();
}

/** Checks a cluster's only snapshot and its record. */
export async function expectWholeSnapshot(id: string): Promise<void> {
  const [snapshot, ...others] = await listSnapshots(id);
  if (snapshot === undefined) throw new Error('the snapshot is not listed');
  expect(others).toEqual([]);
  expect(recordOf(snapshot.path)).toEqual(JSON.parse(readFileSync(`${snapshot.path}.json`, 'utf8')));
  expect((await readSnapshot(snapshot.path)).index).toBe(snapshot.index);
}
