/** Formats the result of a lookup as text. */

import {
  type ExplainedInstance,
  endpointText,
  type HealthWait,
  type LookupResult,
  NO_CHECK,
  noteText,
  offersMute,
  pathText,
  reasonsOf,
} from '../../../../shared/live/index.js';
import { isUsableAddress } from '../../../../shared/live/lookup-dns.js';
import {
  firstBroken,
  HOP_KINDS,
  originText,
  type PathHop,
  pathVerdict,
  type TracedPath,
} from '../../../../shared/live/lookup-path.js';
import { asNode, durationText, msg, type Rendered } from '../../../../shared/text/index.js';
import { type Style, table } from '../../../cli/print/style.js';

const LEFT_OUT = {
  both: msg`excluded`,
  dns: msg`excluded from DNS`,
  http: msg`excluded from HTTP`,
} as const;

function instanceMark(instance: Rendered<ExplainedInstance>, hasDns: boolean, style: Style): string {
  const { address, inDns, expectedInDns, inHttp } = instance;
  const isInAll = hasDns ? inDns && inHttp !== false : inHttp === true;
  const isInAny = inDns || expectedInDns === true || inHttp === true;
  if (!isInAny || !isUsableAddress(address)) return style('red', '✗');
  return isInAll ? style('green', '✓') : style('yellow', '~');
}

function instanceLines(instance: Rendered<ExplainedInstance>, hasDns: boolean, style: Style): string[] {
  const why = reasonsOf(instance).map(({ text, of }) => style.say(msg`${LEFT_OUT[of]}: ${text}`));
  const mark = instanceMark(instance, hasDns, style);
  const [first = ''] = table([
    [style.say(asNode(instance.node)), instance.id, endpointText(instance), instance.tags.join(', ')],
  ]);
  const unchecked = instance.checkCount === 0 ? `  ${style('dim', NO_CHECK)}` : '';
  return [`  ${mark} ${first}${unchecked}`, ...why.map((text) => `      ${text}`)];
}

const noteLines = ({ notes }: LookupResult, { say }: Style): string[] =>
  notes.map((note) => say(msg`note: ${noteText(note)}`));

const muteLines = ({ verdict }: LookupResult, { say }: Style): string[] =>
  (verdict?.hints ?? []).filter(offersMute).flatMap((hint) => ['', say(hint)]);

function verdictLines({ verdict, dns }: LookupResult, style: Style): string[] {
  const isDown = verdict?.state === 'down' && !verdict.muted;
  return [
    ...(verdict ? [{ ...verdict, fails: isDown }] : []),
    ...(dns.verdict ? [{ ...dns.verdict, fails: dns.verdict.state === 'failed' }] : []),
  ].flatMap(({ message, hints, fails }) => [
    style(fails ? 'red' : 'yellow', style.say(message)),
    ...hints.filter((hint) => !offersMute(hint)).map((hint) => `  ${style.say(hint)}`),
  ]);
}

const HOP_MARKS = {
  ok: ['green', '✓'],
  warning: ['yellow', '~'],
  broken: ['red', '✗'],
  unknown: ['dim', '?'],
} as const;

/** Returns one line for each hop, the instances that DNS leaves out, and the first broken hop with its repair. */
function pathLines(found: LookupResult, path: TracedPath, style: Style): string[] {
  const { say } = style;
  const markOf = ({ state }: PathHop): string => style(HOP_MARKS[state][0], HOP_MARKS[state][1]);
  const rows = table(
    path.hops.map(({ kind, subject, message }) => [say(HOP_KINDS[kind]), subject, say(message)]),
  );
  const { next } = firstBroken(path.hops) ?? path.hops.find((hop) => hop.next !== undefined) ?? {};
  const excluded = say(found.instances.filter(({ inHttp }) => inHttp === false));
  return [
    style('bold', msg`${found.name} from ${originText(path.from)}`),
    ...verdictLines(found, style),
    '',
    ...path.hops.map((hop, index) => `  ${markOf(hop)} ${rows[index]}`),
    ...(excluded.length === 0
      ? []
      : ['', ...excluded.flatMap((instance) => instanceLines(instance, true, style))]),
    ...(found.notes.length === 0 ? [] : ['', ...noteLines(found, style)]),
    '',
    style(HOP_MARKS[path.state][0], pathVerdict(path)),
    ...(next === undefined ? [] : [say(msg`Next: ${next}`)]),
    ...muteLines(found, style),
  ];
}

/** Returns the answers of DNS and HTTP, every instance with the reason if it is left out, and the equivalent commands. */
export function lookupLines(raw: LookupResult, style: Style): string[] {
  if (raw.path !== undefined) return pathLines(raw, raw.path, style);
  const { say } = style;
  const found = say(raw);
  const { dns, http } = found;
  const hasDns = dns.unavailable !== true;
  const records = dns.replies.flatMap(({ answers }) => answers);
  const statuses = [...new Set(dns.replies.map(({ status }) => status))];
  const lines = [
    style('bold', found.name),
    ...verdictLines(raw, style),
    '',
    `${style('cyan', 'DNS')}   ${say(pathText(dns.path))}`,
    ...(dns.problem === undefined ? [] : [`  ${style(hasDns ? 'red' : 'dim', dns.problem)}`]),
    ...(dns.problem === undefined && records.length === 0 ? [`  ${say(msg`no record (${statuses})`)}`] : []),
    ...table(records.map(({ type, data, ttl }) => [`  ${type}`, data, `TTL ${ttl}`])),
    '',
    `${style('cyan', 'HTTP')}  ${say(pathText(http.path))}`,
    ...(http.problem === undefined ? [] : [`  ${style('red', http.problem)}`]),
    ...(http.problem === undefined && http.answers.length === 0 ? [`  ${say(msg`no instance`)}`] : []),
    ...http.answers.map((answer) => `  ${answer}`),
  ];
  if (found.instances.length > 0)
    lines.push(
      '',
      style('cyan', msg`Registered`),
      ...found.instances.flatMap((entry) => instanceLines(entry, hasDns, style)),
    );
  if (found.notes.length > 0) lines.push('', ...noteLines(raw, style));
  lines.push(
    '',
    style('dim', hasDns ? msg`To run the same queries on ${found.asked.host}:` : msg`To run the same query:`),
    ...found.commands.map((command) => `  ${command}`),
    ...muteLines(raw, style),
  );
  return lines;
}

/** Returns the outcome of `--min-healthy`: the healthy instances, or the whole lookup if the time ran out. */
export function waitLines(found: LookupResult, wait: HealthWait, style: Style): string[] {
  const { name } = found;
  const { minHealthy, healthy, reached } = wait;
  const waited = durationText(wait.waitedMs);
  if (!reached) {
    const outcome =
      healthy === null
        ? msg`Timed out after ${waited}. The number of healthy instances of ${name} is unknown.`
        : msg`Timed out after ${waited}. Healthy instances of ${name}: ${healthy} of ${minHealthy} required.`;
    return [...lookupLines(found, style), '', style('red', outcome)];
  }
  const counted = found.instances.filter(({ inHttp }) => inHttp === true);
  const unchecked = counted.some(({ checkCount }) => checkCount === 0);
  return [
    style.say(msg`Healthy instances of ${name} after ${waited}: ${healthy ?? 0}.`),
    ...style.say(counted).flatMap((one) => instanceLines(one, found.dns.unavailable !== true, style)),
    ...(unchecked
      ? [
          style(
            'yellow',
            msg`An instance without a check counts as soon as it is registered, even if it is not ready.`,
          ),
        ]
      : []),
    ...verdictLines(found, style),
    ...noteLines(found, style),
  ];
}
