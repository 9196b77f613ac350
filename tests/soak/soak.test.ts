/** Applies to a secured cluster with service discovery that are interrupted at random moments. scripts/soak.mjs says by which faults, and until when. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import type { ClusterSecrets } from '../../src/main/engine/index.js';
import { preparePracticeHosts } from '../../src/main/range/index.js';
import { Vault } from '../../src/main/store/secrets/vault.js';
import type { Topology } from '../../src/shared/topology/types.js';
import {
  applyTo,
  bareHosts,
  range,
  rangeDocument,
  STEADY_LEADER,
  statusOf,
} from '../integration/support/range.js';
import { secretsIn } from '../integration/support/secrets.js';
import { ALL } from '../integration/support/secured.js';
import { createQuickVault } from '../support/quick-vault.js';
import { temporaryFolder } from '../support/temporary.js';
import { closedApp } from './app-closed.js';
import { interruptedApply, type SharedVault } from './moments.js';
import { expectSurvived } from './survived.js';

interface Soak {
  readonly faults: readonly { readonly kind: string; readonly seed: number }[];
  /** Milliseconds since 1970; no fault begins later. */
  readonly until: number;
  readonly commit: string;
  /** A line of JSON is added for each fault. */
  readonly results: string;
}

const soak = JSON.parse(process.env['RAFTYARD_SOAK'] ?? '{"faults":[]}') as Soak;
const PASSPHRASE = 'the passphrase of the soak test';
let topology: Topology;
let vault: SharedVault;
let secrets: ClusterSecrets;

async function deploy(): Promise<void> {
  const folder = temporaryFolder('raftyard-soak-vault-');
  vault = { path: join(folder, 'vault.json'), passphraseFile: join(folder, 'passphrase') };
  writeFileSync(vault.passphraseFile, PASSPHRASE, { mode: 0o600 });
  createQuickVault(vault.path, PASSPHRASE);
  secrets = await secretsIn(topology, await Vault.open(vault.path, PASSPHRASE));
  await bareHosts(topology);
  expect((await applyTo(topology, { secrets })).summary).toMatchObject({ result: 'done', failed: [] });
}

beforeAll(async () => {
  // Nothing answers at this upstream address, but no query leaves the practice hosts.
  const upstream = range.hosts.slice(0, 1).map(({ address }) => address);
  const dns = {
    containers: true,
    resolver: true as const,
    hosts: false,
    upstream,
    shortNames: false,
    search: [],
  };
  topology = await rangeDocument({ ...ALL, ...STEADY_LEADER, registerContainers: { variables: false }, dns });
  await preparePracticeHosts(topology);
  await deploy();
});

beforeEach(async () => {
  // The fault before this one may have left the cluster of the other document.
  if (Date.now() <= soak.until && !(await statusOf(topology, secrets)).healthy) await deploy();
});

afterEach(({ task }) => {
  const [kind, seed] = task.name.split(' ');
  const { state, startTime, errors } = task.result ?? {};
  if (state === 'skip') return;
  const line = {
    at: new Date().toISOString(),
    commit: soak.commit,
    kind,
    seed: Number(seed),
    passed: state === 'pass' || (errors ?? []).length === 0,
    ms: Math.round(Date.now() - (startTime ?? Date.now())),
    ...(errors === undefined || errors.length === 0 ? {} : { error: errors[0]?.message.slice(0, 2000) }),
  };
  appendFileSync(soak.results, `${JSON.stringify(line)}\n`);
});

for (const { kind, seed } of soak.faults)
  it(`${kind} ${seed}`, async ({ skip }) => {
    if (Date.now() > soak.until) skip();
    await expectSurvived(
      topology,
      seed,
      (nth, scene) => (kind === 'app-closed' ? closedApp(nth, scene) : interruptedApply(kind, nth, scene)),
      { vault, secrets },
    );
  });
