/** Clusters that older versions of Raftyard raised: this one changes nothing of them. See docs/development/testing.md. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { sha256Hex } from '../../../src/shared/digest.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { changeCount, planApply } from '../../../src/shared/plan/index.js';
import { changesHost } from '../../../src/shared/plan/step-kinds.js';
import { readTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { withFormerImage } from '../plan/recorded.js';

const FOLDER = join(import.meta.dirname, '../../fixtures/deployed-by');

/** Not adopted yet, so no plan may change it. */
const IMPORTED = 'imported.json';

/** The resolver reloads its settings, and keeps running. */
const RESOLVER_UPDATE = [{ kind: 'resolver-run', cause: 'settings' }, { kind: 'resolver-watchdog' }];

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
  return { topology, ...rest, facts: withFormerImage(rest.facts) };
}

const VERSIONS = readdirSync(FOLDER, { withFileTypes: true }).flatMap((entry) =>
  entry.isDirectory() ? [entry.name] : [],
);

/** The recorded secrets; those that were not recorded are unknown. */
const secretsOf = ({ digests }: Recorded) => ({
  rotate: false,
  digest: (template: string) => digests[sha256Hex(template)] ?? undefined,
});

describe.each(VERSIONS)('a cluster deployed by %s', (version) => {
  it.each(readdirSync(join(FOLDER, version)))(
    'plans no changes, except for updating its resolvers: %s',
    (form) => {
      const cluster = recorded(version, form);
      const plan = planApply(cluster.topology, cluster.facts, { secrets: secretsOf(cluster) });
      const obstacles = plan.issues.filter(
        ({ severity }) => severity === 'blocker' || severity === 'conflict',
      );
      expect(obstacles.map(({ code }) => code)).toEqual(form === IMPORTED ? ['not-managed'] : []);
      const { dns, hosts } = cluster.topology;
      const updates = dns?.resolver ? hosts.flatMap(() => RESOLVER_UPDATE) : [];
      expect(plan.steps.filter(changesHost).map(({ action }) => action)).toMatchObject(updates);
      expect(changeCount(plan)).toBe(updates.length);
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
