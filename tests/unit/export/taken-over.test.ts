/** Plans for a secured cluster that was started from an export. */
import { expect, it } from 'vitest';
import { entrypointPaths } from '../../../src/shared/desired/entrypoint.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import { exportTopology } from '../../../src/shared/export/index.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, planApply } from '../../../src/shared/plan/index.js';
import { recordedCluster, withSecretGuards } from '../plan/recorded.js';
import { at } from './parse.js';

const { topology, facts: recorded, options } = recordedCluster('gossip');
const facts = withSecretGuards(topology, recorded);
const SCRIPT = `${topology.workdir}/consul-start.sh`;

const withWorkdir = (change: (found: ReachableFacts) => ReachableFacts['workdir']): Facts =>
  Object.fromEntries(
    Object.entries(facts).map(([host, found]) => [
      host,
      found.reachable ? { ...found, workdir: change(found) } : found,
    ]),
  );

/** The hosts with these start scripts, which no apply has recorded. */
const startedBy = (scriptOf: (host: string) => string): Facts =>
  withWorkdir(({ host, workdir }) => ({
    ...workdir,
    files: workdir.files.map((file) =>
      file.path === SCRIPT ? { ...file, sha256: sha256Hex(scriptOf(host)) } : file,
    ),
  }));

const exported = (host: string): string => at(exportTopology(topology, 'scripts'), `${host}/consul-start.sh`);

it('keeps the start script of an export, but no other', () => {
  const changes = (scriptOf: (host: string) => string): number =>
    changeCount(planApply(topology, startedBy(scriptOf), options));
  expect(changes(exported)).toBe(0);
  expect(changes((host) => `${exported(host)}true\n`)).toBeGreaterThan(0);
});

it('destroy removes the entrypoint before its directory', () => {
  const [path = ''] = entrypointPaths(topology.workdir);
  const found = withWorkdir(({ workdir }) => ({
    ...workdir,
    files: [...workdir.files, { path, mode: 0o555, sha256: '' }],
  }));
  const removed = planDestroy(topology, found, { snapshot: false }).steps.flatMap(({ host, action }) =>
    host === 'docker01' && action.kind === 'file-remove' ? action.path : [],
  );
  expect(removed.slice(0, removed.indexOf(`${topology.workdir}/.secret/agent`))).toContain(path);
});
