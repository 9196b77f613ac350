/**
 * What the host that has the turn of a redeploy reports about it. The report is in the name of the claim's check: earlier releases ignore
 * that, and `status` reads it without a further request. It has durations instead of times, so that no two clocks are compared.
 */

const STAGES = ['withdrawal', 'command', 'checks'] as const;

export type TurnStage = (typeof STAGES)[number];

/** A script of an earlier release reports none of these. */
export interface RedeployProcesses {
  /** Where the program runs. With `DOCKER_HOST`, that is not the host that has the turn. */
  readonly machine?: string | undefined;
  readonly programPid?: number | undefined;
  readonly commandPid?: number | undefined;
}

export interface TurnReport extends RedeployProcesses {
  /** Absent if the host has an earlier release, which reports nothing. The durations are then what another host has seen. */
  readonly stage?: TurnStage;
  readonly turnSeconds: number;
  readonly stageSeconds: number;
}

const CHECK_NAME = 'Redeploy in progress';

// Users copy these values into a shell. `kill` takes 0 and negative numbers for whole groups, and 1 is the machine's init.
export const pidIn = (text = ''): number | undefined =>
  /^[1-9]\d{0,6}$/.test(text) && text !== '1' ? Number(text) : undefined;

export const machineIn = (text = ''): string | undefined =>
  /^\w[\w.-]{0,252}$/.test(text) ? text : undefined;

const secondsIn = (text = ''): number | undefined => (/^\d{1,8}$/.test(text) ? Number(text) : undefined);

export function claimCheckName(report: TurnReport | undefined): string {
  if (report === undefined) return CHECK_NAME;
  const fields = {
    stage: report.stage,
    'stage-seconds': report.stageSeconds,
    'turn-seconds': report.turnSeconds,
    machine: report.machine,
    'program-pid': report.programPid,
    'command-pid': report.commandPid,
  };
  const known = Object.entries(fields).filter(([, value]) => value !== undefined);
  return `${CHECK_NAME}: ${known.map((field) => field.join('=')).join(' ')}`;
}

/** Returns the valid parts of the report in the name of a claim's check; undefined if it has none. */
export function turnReportIn(checkName: string): TurnReport | undefined {
  const field = (key: string): string | undefined => new RegExp(` ${key}=(\\S+)`).exec(checkName)?.[1];
  const stage = STAGES.find((known) => known === field('stage'));
  const stageSeconds = secondsIn(field('stage-seconds'));
  const turnSeconds = secondsIn(field('turn-seconds'));
  if (stage === undefined || stageSeconds === undefined || turnSeconds === undefined) return undefined;
  return {
    stage,
    stageSeconds,
    turnSeconds,
    machine: machineIn(field('machine')),
    programPid: pidIn(field('program-pid')),
    commandPid: pidIn(field('command-pid')),
  };
}
