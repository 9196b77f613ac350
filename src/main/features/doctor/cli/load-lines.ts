/** Formats what `doctor` found out about the load on the agents. */
import { oneLine } from '../../../../shared/clean.js';
import type { LoadSummary } from '../../../../shared/doctor/load/index.js';
import { callerText } from '../../../../shared/doctor/load/wording.js';
import type { DoctorResult } from '../../../../shared/doctor/result.js';
import { msg, sizeText } from '../../../../shared/text/index.js';
import { type Style, table } from '../../../cli/print/style.js';

function callerRows({ callers }: LoadSummary, { say }: Style): string[][] {
  return callers.flatMap((caller) =>
    caller.requests.map(({ method, text, perSecond }, index) => [
      index === 0 ? oneLine(say(callerText(caller, caller.node ?? caller.host))) : '',
      index === 0 ? oneLine(caller.agent) : '',
      String(perSecond),
      oneLine(`${method} ${text}`),
    ]),
  );
}

export function loadLines({ load }: DoctorResult, style: Style, _verbose: boolean): string[] {
  if (load === undefined) return [];
  const { say } = style;
  const { heard, callers, raft, byAddress } = load;
  const nodes = heard.map(({ node }) => node);
  const header = [msg`Caller`, msg`Agent`, msg`Per second`, msg`Request`].map((title) => style('dim', title));
  const ofCallers =
    callers.length === 0
      ? [say(msg`No request reached ${nodes} while Raftyard listened.`)]
      : [
          say(msg`The busiest callers of ${nodes}:`),
          ...table([header, ...callerRows(load, style)]).map((row) => `  ${row}`),
        ];
  return [
    ...(heard.length === 0 ? [say(msg`No agent could be listened to.`)] : ofCallers),
    ...heard.flatMap(({ node, seconds, capped }) =>
      capped
        ? say(
            msg`The log of ${node} reached the limit of lines after ${seconds} s. Its rates are those of that time.`,
          )
        : [],
    ),
    ...(byAddress && heard.length > 0
      ? [
          say(
            msg`By address, only one agent was heard. Use --host to hear the others, and to name programs and containers.`,
          ),
        ]
      : []),
    ...raft.map(({ datacenter, writesPerSecond, logBytes }) =>
      say(
        logBytes === undefined
          ? msg`Raft in ${datacenter} commits ${writesPerSecond} writes per second. The size of its log could not be read.`
          : msg`Raft in ${datacenter} commits ${writesPerSecond} writes per second, and its log takes ${sizeText(logBytes)}.`,
      ),
    ),
  ];
}

/** `npm run bench -- --only load` measures the cost. It is a few percent, and highest on a host whose cores are all busy. */
export const LISTENING_NOTICE = msg`After its other readings, Raftyard listens to the agents’ debug logs for ten seconds. Meanwhile, a busy agent needs about 3% more CPU time for each request, or up to 20% if all cores of its host are busy.`;
