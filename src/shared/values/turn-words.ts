/**
 * Says who holds the turn of a redeploy, and how to end it, for `status` and for a blocked run. The registrar has no translations, so each
 * caller passes its own `msg`.
 */
import type { TurnReport } from './turn-report.js';

type Tag<Words> = (parts: TemplateStringsArray, ...values: readonly (string | number | Words)[]) => Words;

export interface HeldTurn {
  readonly node: string;
  readonly service: string;
  readonly report: TurnReport;
}

const EXACT_SECONDS = 120;

function duration<Words>(msg: Tag<Words>, seconds: number): Words {
  return seconds < EXACT_SECONDS ? msg`${seconds} s` : msg`${Math.floor(seconds / 60)} min`;
}

export function whoHoldsTurn<Words>(msg: Tag<Words>, { node, service, report }: HeldTurn): Words {
  const turn = duration(msg, report.turnSeconds);
  const stage = duration(msg, report.stageSeconds);
  switch (report.stage) {
    case 'withdrawal':
      return msg`${node} has held the turn to redeploy ${service} for ${turn}, and is still waiting for its clients`;
    case 'command':
      return msg`${node} has held the turn to redeploy ${service} for ${turn}, and its command has been running for ${stage}`;
    case 'checks':
      return msg`${node} has held the turn to redeploy ${service} for ${turn}, and has been waiting for its checks for ${stage}`;
    default:
      return msg`${node} has held the turn to redeploy ${service} for at least ${turn}`;
  }
}

export function howToEndTurn<Words>(msg: Tag<Words>, { node, report }: HeldTurn): Words {
  const { machine, programPid, commandPid } = report;
  // While the command runs, the program outlasts SIGTERM. SIGKILL would leave the command running without a turn.
  const isInCommand = report.stage === 'command';
  const isProgramKnown = machine !== undefined && programPid !== undefined;
  // A shell leaves its children running when it is killed.
  const kill = `kill ${commandPid} $(pgrep -P ${commandPid})`;
  if (isProgramKnown && isInCommand && commandPid !== undefined)
    return msg`It reports that redeploy is process ${programPid} on ${machine}, and its command is process ${commandPid}. To end the turn, run "${kill}" there, with -9 if necessary. Make sure that nothing else of the command keeps running.`;
  if (isProgramKnown && !isInCommand)
    return msg`It reports that redeploy is process ${programPid} on ${machine}. To end the turn, run "kill ${programPid}" there.`;
  return msg`To end the turn, find redeploy with "pgrep -af redeploy" on ${node}, or on the machine that started it, and kill both it and its command.`;
}
