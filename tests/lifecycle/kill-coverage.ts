/** The scenarios of `--kills`, and which of their kills are left. Pure. */
import type { KillResult } from './results.js';
import type { Shape } from './shape.js';

const PAIR: Shape = { servers: 1, clients: 1 };
/** The two lost servers can elect a leader of their own when they return. */
const THREE: Shape = { servers: 3, clients: 0 };

/** The smallest cluster for each scenario. */
export const SHAPES = {
  destroy: PAIR,
  'destroy-busy': PAIR,
  'acl-reset': PAIR,
  'rotate-all': PAIR,
  restore: PAIR,
  recover: THREE,
  'recover-wipe': THREE,
  'recover-early-return': THREE,
} satisfies Record<string, Shape>;

export type Scenario = keyof typeof SHAPES;

const isScenario = (name: string): name is Scenario => Object.hasOwn(SHAPES, name);

export const SCENARIOS: readonly Scenario[] = Object.keys(SHAPES).filter(isScenario);

/** Reads `all`, or a list such as `restore,destroy`. @throws Error for an unknown name */
export function readScenarios(list: string): readonly Scenario[] {
  if (list === 'all') return SCENARIOS;
  return list.split(',').map((name) => {
    if (isScenario(name)) return name;
    throw new Error(`Unknown scenario "${name}". Scenarios: all, ${SCENARIOS.join(', ')}`);
  });
}

export const hostsFor = (scenarios: readonly Scenario[]): number =>
  Math.max(...scenarios.map((one) => SHAPES[one].servers + SHAPES[one].clients));

/**
 * Matches the JSON event with which a step of this kind ends; a step's ID is `HOST/KIND/NUMBER`. A restore reports only the start of each part,
 * so its kills are named after the part that follows. Nothing precedes the part `save`.
 */
export const endOf = (kind: string): RegExp =>
  new RegExp(
    `^\\{"type":(?:"step"(?=.*"state":"(?:done|skipped)").*"step":"[^"/]*/|"progress".*"part":"(?!save"))(${kind})[/"]`,
  );

/** Returns the kinds of step that ended in a command's JSON events, in order. */
export const kindsIn = (events: string): string[] => [
  ...new Set(events.split('\n').flatMap((line) => endOf('[\\w-]+').exec(line)?.[1] ?? [])),
];

function coverageOf(results: readonly KillResult[], consul: string, scenario: Scenario) {
  const own = results.filter((one) => one.consul === consul && one.scenario === scenario);
  return {
    kinds: [...new Set(own.flatMap(({ kinds }) => kinds))],
    latest: new Map(own.map((one) => [one.after, one])),
  };
}

/**
 * Returns the kinds after which a scenario still has to be killed, those that failed in an earlier run last. null stands for the run without a
 * kill, which shows what kinds there are.
 */
export function openKills(
  results: readonly KillResult[],
  consul: string,
  scenario: Scenario,
  { since, after }: { readonly since: string; readonly after?: readonly string[] | undefined },
): (string | null)[] {
  const { kinds, latest } = coverageOf(results, consul, scenario);
  return (after ?? [null, ...kinds].filter((kind) => latest.get(kind)?.passed !== true))
    .filter((kind) => (latest.get(kind)?.at ?? '') < since)
    .toSorted((a, b) => Number(latest.has(a)) - Number(latest.has(b)));
}

/** Returns the number of kills that passed on one Consul version, and the kinds of each scenario by their latest result. */
export function killReport(
  results: readonly KillResult[],
  consul: string,
  scenarios: readonly Scenario[],
): string[] {
  const total = { passed: 0, failed: 0, left: 0 };
  const lines = scenarios.flatMap((scenario) => {
    const { kinds, latest } = coverageOf(results, consul, scenario);
    const row = (state: keyof typeof total, passed?: boolean): string[] => {
      const found = kinds.filter((kind) => latest.get(kind)?.passed === passed);
      total[state] += found.length;
      return found.length === 0 ? [] : [`  ${found.length} ${state}: ${found.join(', ')}`];
    };
    const doubt = latest.get(null)?.passed ? '' : ' (has not passed without a kill, so kinds may be missing)';
    return [scenario + doubt, ...row('passed', true), ...row('failed', false), ...row('left')];
  });
  const { passed, failed, left } = total;
  return [
    `Consul ${consul}: ${passed} of ${passed + failed + left} kills passed, ${failed} failed`,
    ...lines,
  ];
}
