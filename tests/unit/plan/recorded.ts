/** The recorded clusters of tests/fixtures/deployed-by, as inputs of the planner. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { guardFilesOf } from '../../../src/shared/capabilities/port-guard/export/files.js';
import { FORMER_REGISTRAR_IMAGES } from '../../../src/shared/capabilities/registrar/desired/image.js';
import { desiredNodes, secretGuardPath } from '../../../src/shared/desired/index.js';
import { nodeNamePath } from '../../../src/shared/desired/paths.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { draftOf } from '../../../src/shared/plan/first-draft.js';
import { planId } from '../../../src/shared/plan/identity.js';
import { type PlanOptions, planApply } from '../../../src/shared/plan/index.js';
import { factsDigest } from '../../../src/shared/plan/relevant.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { readTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { SITUATIONS } from '../../fixtures/saved-plans/situations.js';
import { changed } from '../capabilities/registrar/fixture.js';

export const FIXTURES = join(import.meta.dirname, '../../fixtures');

export interface RecordedCluster {
  readonly topology: Topology;
  readonly facts: Facts;
  readonly options: PlanOptions;
}

/** The recorded facts describe a former image of the registrar. Preflight now reads these only on a host that cannot get the current one. */
export const withFormerImage = (facts: Facts): Facts =>
  changed(facts, ({ registrar }) =>
    registrar?.container !== undefined && FORMER_REGISTRAR_IMAGES.includes(registrar.container.image)
      ? { registrar: { ...registrar, formerImage: 'offline', formerReference: registrar.container.image } }
      : {},
  );

/** Returns the facts after an update has written the nodes' names, on the hosts that have an agent's files. */
export function withNodeNames(topology: Topology, facts: Facts): Facts {
  const nodes = desiredNodes(topology);
  return changed(facts, ({ host, workdir }) => {
    const isDeployed = workdir.files.some(({ path }) => path.endsWith('/raftyard.json'));
    const names = (nodes.find((node) => node.host === host)?.files ?? [])
      .filter(({ path }) => isDeployed && path === nodeNamePath(topology.workdir))
      .filter(({ path }) => !workdir.files.some((file) => file.path === path))
      .map(({ path, mode, content }) => ({ path, mode, sha256: sha256Hex(content) }));
    return { workdir: { ...workdir, files: [...workdir.files, ...names] } };
  });
}

/** Returns the plan without that update, which neither writes nor records the names, to compare it with a plan that a release saved. */
export function planBesideNodeNames(topology: Topology, facts: Facts, options?: PlanOptions): Plan {
  const plan = planApply(topology, withNodeNames(topology, facts), options);
  const steps = plan.steps.map((step) => {
    const { action } = step;
    if (action.kind !== 'record') return step;
    const files = action.state.files.filter(({ path }) => path !== nodeNamePath(topology.workdir));
    return { ...step, action: { ...action, state: { ...action.state, files } } };
  });
  const beside = { ...plan, steps, factsDigest: factsDigest(facts) };
  return { ...beside, id: planId(beside) };
}

/** Returns the facts after an apply has written the file that keeps older containers from starting without their secrets, and the names. */
export function withSecretGuards(topology: Topology, facts: Facts): Facts {
  const { nodes } = draftOf(topology, facts);
  return changed(withNodeNames(topology, facts), ({ host, workdir }) => {
    const guards = (nodes.find((node) => node.host === host)?.files ?? [])
      .filter(({ path }) => path === secretGuardPath(topology.workdir))
      .map(({ path, mode, content }) => ({ path, mode, sha256: sha256Hex(content) }));
    return { workdir: { ...workdir, files: [...workdir.files, ...guards] } };
  });
}

/** Returns the facts after the planned update of the timer's and the guard's programs, and with those files. */
export function withUpdatedPrograms(topology: Topology, facts: Facts): Facts {
  const programs = new Map(
    // The recorded facts have nothing on labeled ports, so a plan gives these hosts no rules for them.
    desiredNodes(topology).map(({ labeledPorts: _, ...node }) => [
      node.host,
      [...(node.snapshots?.files ?? []), ...guardFilesOf(node)],
    ]),
  );
  return changed(withSecretGuards(topology, facts), ({ host, workdir }) => {
    const files = workdir.files.map((file) => {
      const content = programs.get(host)?.find(({ path }) => path === file.path)?.content;
      return content === undefined ? file : { ...file, sha256: sha256Hex(content) };
    });
    return { workdir: { ...workdir, files } };
  });
}

/** Returns the plan for these facts without that update, to compare it with a plan that a release saved. */
export function planBesideUpdates(topology: Topology, facts: Facts, options: PlanOptions): Plan {
  const plan = {
    ...planBesideNodeNames(topology, withUpdatedPrograms(topology, facts), options),
    factsDigest: factsDigest(facts),
  };
  return { ...plan, id: planId(plan) };
}

/** Returns a cluster that an earlier version deployed. */
export function recordedCluster(
  form: string,
  situation: keyof typeof SITUATIONS = 'unchanged',
  commit = 'd311c59',
): RecordedCluster {
  const recorded = JSON.parse(
    readFileSync(join(FIXTURES, 'deployed-by', commit, `${form}.json`), 'utf8'),
  ) as {
    readonly document: string;
    readonly facts: Facts;
    readonly digests: Readonly<Record<string, string | null>>;
  };
  const { document, facts } = SITUATIONS[situation](recorded);
  const { topology, findings } = readTopology(document);
  if (topology === undefined) throw new Error(JSON.stringify(findings));
  const digest = (template: string) => recorded.digests[sha256Hex(template)] ?? undefined;
  return { topology, facts: withFormerImage(facts), options: { secrets: { rotate: false, digest } } };
}
