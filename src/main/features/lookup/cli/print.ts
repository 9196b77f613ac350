/** Formats the result of a lookup as text. */

import {
  type ExplainedInstance,
  endpointText,
  type LookupResult,
  noteText,
  pathText,
  reasonsOf,
} from '../../../../shared/live/index.js';
import { msg, type Rendered } from '../../../../shared/text/index.js';
import { type Style, table } from '../../../cli/print/style.js';

const LEFT_OUT = {
  both: msg`excluded`,
  dns: msg`excluded from DNS`,
  http: msg`excluded from HTTP`,
} as const;

function instanceLines(instance: Rendered<ExplainedInstance>, hasDns: boolean, style: Style): string[] {
  const { id, inDns, inHttp } = instance;
  const why = reasonsOf(instance).map(({ text, of }) => style.say(msg`${LEFT_OUT[of]}: ${text}`));
  const mark = (hasDns ? inDns && inHttp !== false : inHttp === true)
    ? style('green', '✓')
    : inDns || inHttp === true
      ? style('yellow', '~')
      : style('red', '✗');
  const [first = ''] = table([[instance.node, id, endpointText(instance), instance.tags.join(', ')]]);
  return [`  ${mark} ${first}`, ...why.map((text) => `      ${text}`)];
}

/** Returns the answers of DNS and HTTP, every instance with the reason if it is left out, and the equivalent commands. */
export function lookupLines(raw: LookupResult, style: Style): string[] {
  const { say } = style;
  const found = say(raw);
  const { dns, http } = found;
  const hasDns = dns.unavailable !== true;
  const records = dns.replies.flatMap(({ answers }) => answers);
  const statuses = [...new Set(dns.replies.map(({ status }) => status))];
  const lines = [
    style('bold', found.name),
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
  if (found.notes.length > 0) lines.push('', ...found.notes.map((note) => say(msg`note: ${noteText(note)}`)));
  lines.push(
    '',
    style('dim', hasDns ? msg`To run the same queries on ${found.asked.host}:` : msg`To run the same query:`),
    ...found.commands.map((command) => `  ${command}`),
  );
  return lines;
}
