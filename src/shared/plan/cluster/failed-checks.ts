/**
 * Checks that are planned only when agents start. A failure leaves a marker on the host, so that every later plan, from any computer,
 * repeats the check until it passes. Other checks need none: quorum is part of every plan, and the steps that wait for a DNS or catalog
 * check are planned again with it.
 */
import { commandLine } from '../../shell/quote.js';
import { msg } from '../../text/index.js';
import type { PlanBuilder } from '../builder.js';
import { type Draft, nodeWorkOf } from '../draft.js';
import type { NodeWork } from '../host/work.js';
import { isSampled } from '../scale.js';
import { changesHost } from '../step-kinds.js';
import { failedCheckPath, REPEATED_CHECKS, type RepeatedCheck } from './check-markers.js';
import { addNetworkChecks } from './network-checks.js';
import { addFederation, addMembers } from './steps.js';

const NAMES = {
  'network-check': msg`the network check`,
  members: msg`the membership check`,
  federation: msg`the federation check`,
} as const;

/** Adds a check, and returns the IDs of its steps; none if the cluster is now too small for it. */
function addCheck(
  builder: PlanBuilder,
  draft: Draft,
  kind: RepeatedCheck,
  works: readonly NodeWork[],
): readonly string[] {
  const changes = builder.steps.filter(changesHost).map(({ id }) => id);
  if (kind === 'network-check')
    return addNetworkChecks(builder, works, changes, isSampled(draft.topology) ? 'sample' : 'all');
  const needs = [...changes, ...draft.ordered.proven];
  if (kind === 'federation')
    return draft.datacenters.length < 2
      ? []
      : addFederation(
          builder,
          draft.nodes,
          nodeWorkOf(draft).map(({ node }) => node),
          needs,
        );
  const before = builder.steps.length;
  addMembers(builder, works, works, needs);
  return builder.steps.slice(before).map(({ id }) => id);
}

/** Repeats the checks that failed in an earlier run, and removes their markers once they pass. */
export function addFailedChecks(builder: PlanBuilder, draft: Draft): void {
  const repeated = draft.datacenters.flatMap(({ name, works }) => {
    // A check without one of the nodes would not show that the fault is gone.
    if (works.length < draft.nodes.filter(({ datacenter }) => datacenter === name).length) return [];
    return REPEATED_CHECKS.flatMap((kind) => {
      const marked = works.filter(({ node, facts }) =>
        facts.workdir.files.some(({ path }) => path === failedCheckPath(node.workdir, kind)),
      );
      return marked.length === 0 ? [] : [{ kind, marked, needs: addCheck(builder, draft, kind, works) }];
    });
  });
  for (const { kind, marked, needs } of repeated)
    for (const { node } of marked) {
      const path = failedCheckPath(node.workdir, kind);
      builder.add(
        node.host,
        { kind: 'file-remove', path, directory: false },
        {
          node: node.node,
          title: msg`Repeat ${NAMES[kind]}, and record that it passed`,
          before: msg`${NAMES[kind]} failed in an earlier run`,
          after: msg`absent`,
          needsRoot: true,
          commands: [commandLine(['rm', '-f', path])],
          needs,
        },
      );
    }
}
