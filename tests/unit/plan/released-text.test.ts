/** Scripts get today's wording, and neither plans nor their IDs depend on it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { resolverFile } from '../../../src/shared/capabilities/dns/desired/index.js';
import { withTokenOf } from '../../../src/shared/capabilities/scheduled-snapshots/desired/script.js';
import { snapshotPaths } from '../../../src/shared/desired/index.js';
import { acceptedText, releasedText } from '../../../src/shared/desired/released-text.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planId } from '../../../src/shared/plan/identity.js';
import { changeCount, planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';
import { FIXTURES, planBesideUpdates, recordedCluster } from './recorded.js';

const filesOf = ({ steps }: Plan): string[] =>
  steps.flatMap(({ action }) => (action.kind === 'file' ? action.content : []));

const topology = threeServers({ dailySnapshots: 7 });
const bare = bareFacts(topology);
const plan = planApply(topology, bare);
/** The same plan as an earlier release made it. */
const released: Plan = JSON.parse(
  filesOf(plan).reduce(
    (json, text) =>
      json
        .replaceAll(JSON.stringify(text), () => JSON.stringify(releasedText(text)))
        .replaceAll(sha256Hex(text), sha256Hex(releasedText(text))),
    JSON.stringify(plan),
  ),
);

it('gives a plan with the new wording the ID that a release saved', () => {
  const saved = JSON.parse(
    readFileSync(join(FIXTURES, 'saved-plans/d4b97d6e/applications-option.json'), 'utf8'),
  );
  const cluster = recordedCluster('applications', 'option', 'd4b97d6e');
  const now = planBesideUpdates(cluster.topology, cluster.facts, { ...saved.options, ...cluster.options });
  expect(filesOf(now)[0]).toContain('# Check that Docker is installed and running.');
  expect(filesOf(now).map(releasedText)).toEqual(filesOf(saved.plan));
  expect(now.id).toBe(saved.plan.id);
});

it('ignores only the listed wording in an ID', () => {
  expect(filesOf(released)).not.toEqual(filesOf(plan));
  expect(planId(released)).toBe(plan.id);
  expect(planId(JSON.parse(JSON.stringify(plan).replace('set -eu', 'set -e')))).not.toBe(plan.id);
});

it.each([
  ['released', released],
  ['current', plan],
])('keeps scripts with the %s wording, even if their host changes', (_name, deployed) => {
  const { link } = snapshotPaths(topology.id, topology.workdir);
  const facts: Facts = Object.fromEntries(
    Object.entries(appliedFacts(topology, bare, deployed)).map(([name, found]) => {
      const written = deployed.steps.flatMap(({ host, action }) =>
        host === name && action.kind === 'file'
          ? { path: action.path, mode: action.mode, sha256: sha256Hex(action.content) }
          : [],
      );
      const files = [...written, { path: link, mode: 0o777, sha256: '' }];
      return [name, found.reachable ? { ...found, workdir: { ...found.workdir, files } } : found];
    }),
  );
  expect(changeCount(planApply(topology, facts))).toBe(0);
  const host = facts['docker01'] as ReachableFacts;
  const containers = host.containers.map((container) => ({ ...container, running: false }));
  const stopped: Facts = { ...facts, docker01: { ...host, containers } };
  expect(changeCount(planApply(topology, stopped))).toBe(1);
});

it('keeps a released resolver file until its server changes', () => {
  const old =
    '# Names below .consul are asked of the Consul agent on this host. Written by Raftyard.\n[Resolve]\nDNS=127.0.0.1:8600\nDomains=~consul\n';
  expect(acceptedText(resolverFile('127.0.0.1', 8600), sha256Hex(old))).toBe(old);
  expect(acceptedText(resolverFile('127.0.0.1', 53), sha256Hex(old))).toMatch(/^# Forwards/);
});

it('gives timers a listener check that never seeks in the socket table', () => {
  expect(withTokenOf('/token', 'true')).not.toContain('< "$list"');
  expect(releasedText(withTokenOf('/token', 'true'))).toContain('done < "$list"');
});
