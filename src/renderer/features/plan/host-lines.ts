/** A plan in short: one line for each host, and what its risky steps warn about. Pure. */
import { optInHostsOf } from '../../../shared/capabilities/dns/plan/opt-in-hosts.js';
import { groupBy } from '../../../shared/group-by.js';
import { liveRestoreHosts, type OutlineLine } from '../../../shared/plan/outline.js';
import { isRisky, sectionsOf } from '../../../shared/plan/sections.js';
import { traitsOf } from '../../../shared/plan/step-kinds.js';
import type { Plan, Risk, Step } from '../../../shared/plan/types.js';
import { portOfRule } from '../../../shared/shell/firewall.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { portEntries } from '../../../shared/values/index.js';
import { type HostContext, phraseOf, restartsAgent, type Weight } from './step-phrases.js';
import { lanesOf } from './steps.js';

/** With more hosts than this, those that get the same changes share a line. Those with only routine changes always do. */
const MAX_LINES = 8;

interface Change {
  readonly text: Message;
  readonly risk: Risk;
  readonly weight: Weight;
}

export interface HostLine {
  readonly hosts: readonly string[];
  /** Empty if the plan only checks or waits there. */
  readonly changes: readonly Change[];
  readonly steps: readonly Step[];
}

function changesOf(steps: readonly Step[], host: HostContext): Change[] {
  // What happens to the agent comes first.
  const isOfAgent = (step: Step): boolean => !['none', 'engine'].includes(traitsOf(step).agent);
  const phrases = [...steps.filter(isOfAgent), ...steps.filter((step) => !isOfAgent(step))].flatMap(
    (step) => phraseOf(step, host) ?? [],
  );
  const isAddedOrRemoved = steps.some(({ action }) =>
    host.createsAgent
      ? action.kind === 'container-run'
      : action.kind === 'container-remove' && !action.successor,
  );
  const main = phrases.filter(
    ({ weight }) => weight === 'always' || (weight === 'part' && !isAddedOrRemoved),
  );
  return [...groupBy(main.length > 0 ? main : phrases, ({ text }) => JSON.stringify(text)).values()].map(
    (same) => same.find(({ risk }) => risk === 'high') ?? same.find(isRisky) ?? same[0],
  );
}

const OPT_IN: Change = {
  text: msg`Docker keeps running; its containers need \`--dns\``,
  risk: 'low',
  weight: 'always',
};

/** Returns the hosts whose line says that their containers must opt in to the resolver. */
export const optInHosts = (plan: Plan): string[] =>
  plan.issues.some(({ code }) => code === 'dns-opt-in')
    ? (optInHostsOf(plan) ?? []).map(({ host }) => host)
    : [];

const firewallPortsOf = ({ action }: Step): number[] =>
  action.kind === 'firewall-open' || action.kind === 'firewall-close'
    ? action.rules.flatMap((rule) => portOfRule(rule) ?? [])
    : [];

export function hostLines(plan: Plan): HostLine[] {
  const optIn = new Set(optInHosts(plan));
  const live = liveRestoreHosts(plan);
  const upgrades = plan.issues.some(({ code }) => code === 'upgrade');
  const lines = lanesOf(plan).map(({ host, steps }) => {
    const changes = changesOf(steps, {
      restarts: steps.filter(restartsAgent).length,
      createsAgent: steps.some((step) => traitsOf(step).createsAgent),
      upgrades,
      hasLiveRestore: live.has(host),
      firewallPorts: portEntries(steps.flatMap(firewallPortsOf)),
    });
    return { hosts: [host], steps, changes: optIn.has(host) ? [...changes, OPT_IN] : changes };
  });
  const keyOf = ({ hosts, changes }: HostLine): string =>
    JSON.stringify(
      lines.length <= MAX_LINES && changes.some(({ weight }) => weight === 'always') ? hosts : changes,
    );
  return [...groupBy(lines, keyOf).values()].map((same) => ({
    hosts: same.flatMap(({ hosts }) => hosts),
    steps: same.flatMap(({ steps }) => steps),
    changes: same[0].changes,
  }));
}

/** The note of such a step only repeats the host's line, or says how the run keeps it safe. */
const isToldByHostLine = ({ action }: Step): boolean =>
  action.kind === 'registrar-remove' || (action.kind === 'leave' && action.container !== undefined);

/** Returns the notes of the risky steps, unless an issue says the same. A note that several steps share appears once, without a title. */
export function riskNotes(plan: Plan): OutlineLine[] {
  const noted = sectionsOf(plan)
    .flatMap(({ groups }) => groups.filter(isRisky))
    .filter(({ steps }) => !steps.every(isToldByHostLine))
    .flatMap(({ title, notes, risk }) => notes.map((note) => ({ title, note, risk })));
  return [...groupBy(noted, ({ note }) => JSON.stringify(note)).values()].map((same) => {
    const [{ title, note }] = same;
    return {
      text: same.length > 1 ? msg`${note}` : msg`${title}: ${note}`,
      lasting: same.some(({ risk }) => risk === 'high'),
    };
  });
}
