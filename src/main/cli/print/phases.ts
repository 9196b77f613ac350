/** The short form of a plan's steps: its phases. Routine steps share a line; a step with a risk has its own, with what it changes. */
import { hostsOf, MAX_CASES, type StepCase, type StepGroup } from '../../../shared/plan/index.js';
import { isHousekeeping, isRisky, type Section, sectionsOf } from '../../../shared/plan/sections.js';
import { changesHost, traitsOf } from '../../../shared/plan/step-kinds.js';
import type { Plan, Risk, Step, StepKind } from '../../../shared/plan/types.js';
import { hostsIn, type Message, msg, type Text } from '../../../shared/text/index.js';
import { type Colour, type ColouredWord, type Style, wrap } from './style.js';

export const RISK: Record<Exclude<Risk, 'none'>, ColouredWord> = {
  low: ['dim', msg`risk: low`],
  medium: ['yellow', msg`risk: medium`],
  high: ['red', msg`risk: high`],
};

/** A plan with at most this many different changes has room for the details of each. */
const FEW_CHANGES = 4;
/** More routine files than this in one phase are counted. */
const FEW_FILES = 2;
/** Without a risk, the notes of these steps only explain how they work. */
const EXPLAINING: ReadonlySet<StepKind> = new Set([
  'acl-bootstrap',
  'connect-ca',
  'federation',
  'image-load',
]);
/** The titles of these steps say what they change, so a large plan omits their states before and after. */
const SELF_EXPLANATORY: ReadonlySet<StepKind> = new Set(['acl-bootstrap', 'acl-tokens', 'container-restart']);
/** In a large plan, the title of a phase stands for these routine steps. */
const NAMED_BY_PHASE: Partial<Record<Section['phase'], readonly StepKind[]>> = {
  tokens: ['agent-token', 'secret-file'],
  gossip: ['keyring', 'secret-file'],
  certificates: ['secret-file'],
  restart: ['secret-file'],
  connect: ['connect-ca'],
  verify: ['exposure-check'],
};
/** Empty places for what other steps create. */
const IMPLIED: ReadonlySet<StepKind> = new Set(['directory', 'volume-create']);

/** Returns whether a step has a risk, deletes data, or interrupts an agent. */
export function isDisruptive(step: Step): boolean {
  const { deletesData, agent } = traitsOf(step);
  return isRisky(step) || deletesData || !['none', 'create', 'start'].includes(agent);
}

/** Names the hosts of steps, or counts them if there are many. */
const hostsOfSteps = (steps: readonly Step[]): Message =>
  hostsOf({ hosts: [...new Set(steps.map(({ host }) => host))], change: null });

/** Returns the first line of a list, and the number of the others. */
export function summed(text: string, style: Style): string {
  const [first = '', ...rest] = text.split('\n');
  return rest.length === 0 ? text : style.say(msg`${first} (and ${rest.length} more)`);
}

const namesItsPlace = ({ title, host, node }: Step): boolean =>
  title.values.some((value) => value === host || value === node);

const kindOf = ({ steps: [{ action }] }: StepGroup): StepKind => action.kind;

/** Returns the change for each group of hosts in the same state, one line per group. */
function caseLines(cases: readonly StepCase[], style: Style): string[] {
  const shown = cases.slice(0, MAX_CASES).flatMap((one) => {
    if (one.change === null) return [];
    const { before, after } = style.say(one.change);
    const where = cases.length === 1 ? '' : `${style.say(hostsOf(one))}: `;
    return `${where}${summed(before, style)} → ${summed(after, style)}`;
  });
  const more = cases.slice(MAX_CASES).reduce((sum, { hosts }) => sum + hosts.length, 0);
  return more === 0 ? shown : [...shown, style.say(msg`${hostsIn(more)} in other states`)];
}

/** Returns the steps of a phase that are worth naming. Checks and waits are, if it has nothing else. */
function mainGroups(groups: readonly StepGroup[]): readonly StepGroup[] {
  const main = groups.filter(
    (group) => group.steps.some(isDisruptive) || (changesHost(group.steps[0]) && !IMPLIED.has(kindOf(group))),
  );
  return main.length > 0 ? main : groups;
}

/** Returns the titles of routine steps. Removed files are counted only when the whole cluster goes. */
function routineTitles(
  groups: readonly StepGroup[],
  { kind }: Plan,
  titleOf: (group: StepGroup) => string,
): Text[] {
  const counted: readonly StepKind[] = kind === 'destroy' ? ['file-remove'] : ['file', 'secret-file'];
  const files = groups.filter((group) => counted.includes(kindOf(group)));
  if (files.length <= FEW_FILES) return groups.map(titleOf);
  const count =
    kind === 'destroy'
      ? msg`Remove ${files.length} files and directories that Raftyard manages`
      : msg`Write ${files.length} files`;
  return groups.flatMap((group): Text[] =>
    group === files[0] ? [count] : files.includes(group) ? [] : [titleOf(group)],
  );
}

/** Returns a plan's phases, without Raftyard's own housekeeping. */
export const phasesOf = (plan: Plan): readonly Section[] =>
  sectionsOf(
    plan,
    plan.steps.filter((step) => !isHousekeeping({ steps: [step] })),
  );

/** Returns the numbered phases of a plan. Lines are wrapped to `columns`, and never cut. */
export function phaseLines(plan: Plan, style: Style, columns: number): string[] {
  const { say } = style;
  const phases = phasesOf(plan);
  const all = phases.flatMap(({ groups }) => groups);
  const isSmall = all.filter(({ steps }) => changesHost(steps[0])).length <= FEW_CHANGES;
  const indented = (depth: number, text: string, colour?: Colour): string[] =>
    wrap(text, columns - depth)
      .split('\n')
      .map((line) => `${' '.repeat(depth)}${colour === undefined ? line : style(colour, line)}`);
  const noted = new Set<string>();
  const noteLines = (group: StepGroup): string[] =>
    (EXPLAINING.has(kindOf(group)) && !isRisky(group) ? [] : say(group.notes)).flatMap((note) => {
      if (noted.has(note)) return [];
      noted.add(note);
      return indented(5, note, 'yellow');
    });

  return phases.flatMap(({ phase, title, groups }, index) => {
    const main = mainGroups(groups);
    const steps = main.flatMap((group) => group.steps);
    const { size } = new Set(steps.map(({ host }) => host));
    const titleOf = (group: StepGroup): string =>
      group.steps.length === size || group.steps.every(namesItsPlace)
        ? say(group.title)
        : `${say(group.title)} (${say(hostsOfSteps(group.steps))})`;
    const lines = [`${index + 1}. ${style('bold', title)}  ${style('cyan', hostsOfSteps(steps))}`];
    const routine: StepGroup[] = [];
    const addRoutine = (): void => {
      const some = routine.splice(0);
      if (some.length > 0)
        lines.push(
          ...indented(3, say(routineTitles(some, plan, titleOf)).join(' · ')),
          ...some.flatMap(noteLines),
        );
    };
    for (const group of main) {
      if (!group.steps.some(isDisruptive) && !(isSmall && changesHost(group.steps[0]))) {
        if (isSmall || !NAMED_BY_PHASE[phase]?.includes(kindOf(group))) routine.push(group);
        continue;
      }
      addRoutine();
      const [colour, risk] = group.risk === 'medium' || group.risk === 'high' ? RISK[group.risk] : [];
      const cases = !isSmall && SELF_EXPLANATORY.has(kindOf(group)) ? [] : group.cases;
      lines.push(
        ...indented(3, risk === undefined ? titleOf(group) : `${titleOf(group)}  ${say(risk)}`, colour),
        ...caseLines(cases, style).flatMap((line) => indented(5, line)),
        ...noteLines(group),
      );
    }
    addRoutine();
    return [...lines, ...groups.flatMap(noteLines)];
  });
}
