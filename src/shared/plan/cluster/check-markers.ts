/** Empty files on a host that record which checks have failed there; see failed-checks.ts. */
import type { StepKind } from '../types.js';

/** Checks whose failure is recorded. */
export const REPEATED_CHECKS = [
  'network-check',
  'members',
  'federation',
] as const satisfies readonly StepKind[];

export type RepeatedCheck = (typeof REPEATED_CHECKS)[number];

/** Returns the path of a check's marker. */
export const failedCheckPath = (workdir: string, kind: RepeatedCheck): string =>
  `${workdir}/.raftyard/failed-${kind}`;

/** Returns the paths of all markers. */
export const failedCheckPaths = (workdir: string): readonly string[] =>
  REPEATED_CHECKS.map((kind) => failedCheckPath(workdir, kind));
