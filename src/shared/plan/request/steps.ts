/** Selects and names the steps of a plan. */
import { type Message, msg, namesOr, type Text } from '../../text/index.js';
import type { Step, StepAction, StepKind } from '../types.js';
import type { Purpose } from './types.js';

type StepOf<Kind extends StepKind> = Step & { readonly action: Extract<StepAction, { kind: Kind }> };

export const ofKind = <Kind extends StepKind>(steps: readonly Step[], kind: Kind): StepOf<Kind>[] =>
  steps.filter((step): step is StepOf<Kind> => step.action.kind === kind);

export const nodesOf = (steps: readonly Step[]): string[] => [
  ...new Set(steps.map(({ node, host }) => node ?? host)),
];

/** Names the hosts of some steps, or counts them if there are many. */
export function hostsNamed(steps: readonly Step[]): Text {
  const hosts = [...new Set(steps.map(({ host }) => host))];
  return namesOr(hosts, msg`${hosts.length} hosts`);
}

/** Returns one purpose for all of these agents, and none if there are none. */
export const aboutAgents = (
  names: readonly string[],
  text: (agents: Text) => Message,
  count = names.length,
): Purpose[] =>
  names.length === 0 ? [] : [{ text: text(namesOr(names, msg`${names.length} agents`)), count }];
