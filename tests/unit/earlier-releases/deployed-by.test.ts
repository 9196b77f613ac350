/** Clusters that older versions of Raftyard raised: this one changes nothing of them. See docs/development/testing.md. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { desiredNodes, secretGuardPath } from '../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { changeCount, planApply } from '../../../src/shared/plan/index.js';
import { requestOf } from '../../../src/shared/plan/request/index.js';
import { changesHost } from '../../../src/shared/plan/step-kinds.js';
import { english } from '../../../src/shared/text/index.js';
import { readTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { withFormerImage, withNodeNames } from '../plan/recorded.js';
import { updatesProgram } from './program-updates.js';

const FOLDER = join(import.meta.dirname, '../../fixtures/deployed-by');

/** Not adopted yet, so no plan may change it. */
const IMPORTED = 'imported.json';

/** Of the other releases, the updates are known exactly. This one may need any of them, or none. */
const ANY_UPDATES = 'b22984ab';

/** Of the programs that a plan compares by recorded facts, only the guard and the watchdog have changed since these releases. */
const LATEST = ['0db2500a5', 'a24b058ad'];

const LAST_RELEASE = 'cd7077732';

/** Returns the kinds of the steps that update each host. */
const updatesOf = (version: string, topology: Topology, host: string): string[] => [
  ...(topology.api === 'containers' ? ['api-guard'] : []),
  ...(topology.dns?.resolver && version !== '652b9840' && version !== ANY_UPDATES ? ['resolver-run'] : []),
  ...(topology.dns?.resolver ? ['resolver-watchdog'] : []),
  ...(desiredNodes(topology).some((node) => node.host === host && node.snapshots) ? ['snapshot-timer'] : []),
];

interface Recorded {
  readonly topology: Topology;
  readonly facts: Facts;
  /** What the cluster's store says of a template, by the template's own digest. */
  readonly digests: Readonly<Record<string, string | null>>;
}

function recorded(version: string, form: string): Recorded {
  const { document, ...rest } = JSON.parse(readFileSync(join(FOLDER, version, form), 'utf8')) as {
    readonly document: string;
    readonly facts: Facts;
    readonly digests: Recorded['digests'];
  };
  const { topology, findings } = readTopology(document);
  if (topology === undefined) throw new Error(JSON.stringify(findings));
  return { topology, ...rest, facts: withNodeNames(topology, withFormerImage(rest.facts)) };
}

const VERSIONS = readdirSync(FOLDER, { withFileTypes: true }).flatMap((entry) =>
  entry.isDirectory() ? [entry.name] : [],
);

/** The recorded secrets; those that were not recorded are unknown. */
const secretsOf = ({ digests }: Recorded) => ({
  rotate: false,
  digest: (template: string) => digests[sha256Hex(template)] ?? undefined,
});

/** Returns the hosts whose agents have secrets, and no entrypoint that checks them. */
const withoutSecretCheck = ({ topology, facts }: Recorded): string[] =>
  desiredNodes(topology).flatMap(({ host, secret }) => {
    const found = facts[host];
    const isChecked = found?.reachable === true && found.containers.some(({ secretCheck }) => secretCheck);
    return secret === undefined || isChecked ? [] : host;
  });

describe.each(VERSIONS)('a cluster deployed by %s', (version) => {
  it.each(readdirSync(join(FOLDER, version)))(
    'plans no changes, except for updating our programs on its hosts: %s',
    (form) => {
      const cluster = recorded(version, form);
      const plan = planApply(cluster.topology, cluster.facts, { secrets: secretsOf(cluster) });
      const obstacles = plan.issues.filter(
        ({ severity }) => severity === 'blocker' || severity === 'conflict',
      );
      expect(obstacles.map(({ code }) => code)).toEqual(form === IMPORTED ? ['not-managed'] : []);
      const { topology } = cluster;
      const changes = plan.steps.filter(changesHost);
      const others = changes.filter((step) => !updatesProgram(topology, step));
      // Files are written while the agents run. A host that changes also gets today's wording of its start script.
      expect(others.map(({ host, action }) => [host, action.kind === 'file' && action.path])).toEqual(
        withoutSecretCheck(cluster).flatMap((host) => [
          [host, `${topology.workdir}/consul-start.sh`],
          [host, secretGuardPath(topology.workdir)],
        ]),
      );
      // The guard has a step for its script, and one for its rules.
      if (LATEST.includes(version)) expect(changeCount(plan)).toBe(3 * topology.hosts.length);
      const { title, more } = requestOf({ topology, facts: cluster.facts, plan }, 'apply');
      if (changes.some(({ action }) => action.kind === 'api-guard'))
        expect([title, ...more].map(english).join()).toMatch(/Set the private ports|Block API access/);
      for (const { name } of topology.hosts) {
        const kinds = changes.flatMap(({ host, action }) =>
          host === name && action.kind !== 'file' ? action.kind : [],
        );
        const updates = LATEST.includes(version)
          ? ['api-guard', 'resolver-watchdog']
          : updatesOf(version, topology, name);
        if (version === ANY_UPDATES)
          expect([...updates, 'registrar-run']).toEqual(expect.arrayContaining(kinds));
        else expect(kinds).toEqual(version === LAST_RELEASE ? ['api-guard'] : updates);
      }
    },
  );

  it.each(readdirSync(join(FOLDER, version)).filter((form) => form !== IMPORTED))(
    'differs from a changed document: %s',
    (form) => {
      const cluster = recorded(version, form);
      const { topology } = cluster;
      const changed = { ...topology, agentOptions: ['-log-level=debug'] };
      expect(changeCount(planApply(changed, cluster.facts, { secrets: secretsOf(cluster) }))).toBeGreaterThan(
        0,
      );
    },
  );
});
