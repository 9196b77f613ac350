/** Keeps a change from restarting an agent whose disk is full: it could not start again, and its data might be damaged. */
import { ROOM_TO_START } from '../probes/disk.js';
import { type Message, msg } from '../text/index.js';
import { FREE_DOCKER_SPACE } from './checks/vitals.js';
import { traitsOf } from './step-kinds.js';
import type { Plan, Step } from './types.js';

export interface FullDisk {
  readonly mount: string;
  readonly lacks: 'space' | 'inodes';
  /** Whether Docker keeps its own data there. */
  readonly isDockers: boolean;
}

/** Returns whether a step may stop its host's agent and start it again. */
function mayRestartAgent(step: Step): boolean {
  const { agent } = traitsOf(step);
  // This step restarts Docker only as a last resort, and can do without.
  if (step.action.kind === 'docker-chains') return false;
  return agent === 'recreate' || agent === 'restart' || agent === 'engine';
}

/** Returns the steps that bring back an agent which the plan stops. A destroy leaves no agent to protect. */
export function restartingSteps({ kind, steps }: Pick<Plan, 'kind' | 'steps'>): readonly Step[] {
  if (kind === 'destroy') return [];
  const stopped = new Set(
    steps.flatMap(({ action, host }) => (action.kind === 'container-stop' ? host : [])),
  );
  const startsAgain = (step: Step): boolean => traitsOf(step).agent === 'start' && stopped.has(step.host);
  return steps.filter((step) => mayRestartAgent(step) || startsAgain(step));
}

export function fullDiskText(
  node: string,
  { mount, lacks, isDockers }: FullDisk,
): { readonly message: Message; readonly hint: Message } {
  const needed = msg`An agent needs ${ROOM_TO_START.kib / 1024} MiB and ${ROOM_TO_START.inodes} inodes to start safely.`;
  return {
    message:
      lacks === 'space'
        ? msg`${node} cannot be restarted, because the disk at ${mount} is full`
        : msg`${node} cannot be restarted, because the disk at ${mount} is full: almost no inodes are left`,
    hint: msg`${isDockers ? FREE_DOCKER_SPACE : msg`Free up space.`} ${needed}`,
  };
}
