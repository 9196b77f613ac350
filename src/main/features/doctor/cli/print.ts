/** Formats the result of `doctor`: each cause with its evidence, next step and symptoms; then the risks and the gaps. */

import { oneLine } from '../../../../shared/clean.js';
import { FAULT_CODES, type FindingCode } from '../../../../shared/doctor/codes.js';
import type { DoctorResult } from '../../../../shared/doctor/result.js';
import type { Finding, Note, Observation } from '../../../../shared/doctor/types.js';
import { groupBy } from '../../../../shared/group-by.js';
import { afterExpected } from '../../../../shared/live/application-health.js';
import { muteHint } from '../../../../shared/live/names/text.js';
import {
  exactTimeText,
  type Message,
  moreSimilar,
  msg,
  plural,
  timeText,
} from '../../../../shared/text/index.js';
import type { Style } from '../../../cli/print/style.js';
import { notCheckedLines } from '../../status/cli/not-checked.js';
import { healthText } from '../../status/cli/print.js';
import { historyLines } from './history-lines.js';
import { loadLines } from './load-lines.js';
import { pathsLines } from './paths-lines.js';

export interface PrintOptions {
  readonly verbose: boolean;
  /** Returns the lines that follow a finding's next step, without indentation. */
  readonly repairLines?: (finding: Finding) => readonly string[];
}

/** Without `--verbose`. */
const SHOWN = { evidence: 4, symptoms: 3, remarks: 5, characters: 300 };
/** The risks that cannot wait are the first to get a line. */
const PRESSING: readonly FindingCode[] = [
  'run-unfinished',
  'adoption-unfinished',
  'certificate-ends',
  'disk-filling',
  'metadata-empty',
];
const DAY_MS = 86_400_000;

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

/** Returns the first lines and the number of the others. A single other line takes no more room than its count. */
function folded(lines: readonly string[], most: number, style: Style, { verbose }: PrintOptions): string[] {
  if (verbose || lines.length <= most + 1) return [...lines];
  return [...lines.slice(0, most), style('dim', msg`… and ${lines.length - most} more (--verbose)`)];
}

function heading({ severity, likely, message, code }: Finding | Note, style: Style): string {
  const isCause = code !== 'unexplained' && code !== 'mute-outdated';
  const text = {
    fault: `${style('red', !isCause ? msg`problem:` : likely ? msg`likely cause:` : msg`cause:`)} ${style('bold', message)}`,
    risk: `${style('yellow', msg`risk:`)} ${style('yellow', message)}`,
    note: `${style('cyan', msg`note:`)} ${style.say(message)}`,
  };
  return `${text[severity]} ${style('dim', `[${code}]`)}`;
}

function observationLine(
  { host, at, text }: Observation,
  asOf: string,
  style: Style,
  verbose: boolean,
): string {
  const isRecent = Math.abs(Date.parse(asOf) - Date.parse(at)) < DAY_MS / 2;
  const place = `${oneLine(host)} ${(isRecent ? timeText : exactTimeText)(at, style.language)}`.trim();
  const whole = oneLine(style.say(text), Number.POSITIVE_INFINITY);
  const isCut = !verbose && whole.length > SHOWN.characters;
  return `${style('dim', place)}  ${isCut ? `${whole.slice(0, SHOWN.characters)}…` : whole}`;
}

const nextStep = ({ next, mutes }: Finding | Note): Message =>
  mutes ? msg`${next} ${muteHint(mutes)}` : next;

function findingLines(finding: Finding | Note, asOf: string, style: Style, options: PrintOptions): string[] {
  const { say } = style;
  if (finding.prune) return [heading(finding, style), ...indented(finding.mutes ? [say(finding.next)] : [])];
  const evidence = finding.evidence.map((one) => observationLine(one, asOf, style, options.verbose));
  const symptoms = [...new Set(finding.symptoms.map(({ message }) => say(message)))];
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [title, ...indented(lines)];
  return [
    heading(finding, style),
    ...indented([
      ...section(say(msg`Evidence:`), folded(evidence, SHOWN.evidence, style, options)),
      say(msg`Next: ${nextStep(finding)}`),
      ...(finding.severity === 'note' ? [] : (options.repairLines?.(finding) ?? [])),
      ...section(say(msg`Symptoms:`), folded(symptoms, SHOWN.symptoms, style, options)),
    ]),
  ];
}

/** Returns whether a risk is something that does not work now, although that may be intended. */
const isInDoubt = ({ code }: Finding | Note): boolean => code in FAULT_CODES || code === 'service-withheld';

/** Returns a line for each code of the risks and notes, and the next steps for which there is room. The last line names the codes that do not fit. */
function riskLines(risks: readonly (Finding | Note)[], room: number, style: Style): string[] {
  const sorted = risks.toSorted(
    (a, b) => Number(PRESSING.includes(b.code)) - Number(PRESSING.includes(a.code)),
  );
  const kinds = [...groupBy(sorted, ({ code }) => code).values()].map(([first, ...others]) =>
    others.length === 0
      ? first
      : { ...first, message: msg`${first.message} (${moreSimilar(others.length)})` },
  );
  // A risk that is in doubt may be the reason for the diagnosis, so it keeps its next step.
  const steps = Math.max(room - kinds.length, room > 2 && kinds.slice(0, 1).some(isInDoubt) ? 1 : 0);
  const shown = kinds.length + steps > room ? kinds.slice(0, room - steps - 1) : kinds;
  const rest = kinds.slice(shown.length).map(({ code }) => code);
  return [
    ...shown.flatMap((risk, index) => [
      heading(risk, style),
      ...indented(index < steps ? [style.say(nextStep(risk))] : []),
    ]),
    ...(rest.length === 0 ? [] : [style.say(msg`Further risks and notes: ${rest} (see --verbose)`)]),
  ];
}

export function resultLines(result: DoctorResult, style: Style, options: PrintOptions): string[] {
  const { cluster, asOf, health, apiOnly, muted, unchecked, expected } = result;
  const { verbose } = options;
  const findings = [...result.findings, ...result.notes];
  const inFull = findings.filter(({ severity }) => severity === 'fault' || verbose);
  const verdict =
    apiOnly && health === 'healthy'
      ? style('green', afterExpected(expected, msg`no fault is visible through the API`))
      : healthText(health === 'healthy', health === 'unknown', style, { expected });
  const doubts = health === 'healthy' ? findings.filter(isInDoubt).length : 0;
  const reserve =
    doubts === 0
      ? ''
      : ` ${style('yellow', plural(doubts, msg`(1 risk is a fault unless intended)`, msg`(${doubts} risks are faults unless intended)`))}`;
  const history = historyLines(result, style, verbose);
  const closing = [
    ...(muted === 0
      ? []
      : [
          style.say(
            plural(muted, msg`The document mutes 1 finding.`, msg`The document mutes ${muted} findings.`),
          ),
        ]),
    ...notCheckedLines(unchecked, style, verbose),
  ];
  // Whatever is neither a fault nor was asked for shares a few lines.
  const room = SHOWN.remarks - closing.length - (result.history?.asked ? 0 : history.length);
  const risks = verbose
    ? []
    : riskLines(
        findings.filter((one) => !inFull.includes(one)),
        room,
        style,
      );
  const paragraphs = [
    [`${oneLine(cluster)}: ${verdict}${reserve}  ${style('dim', exactTimeText(asOf, style.language))}`],
    ...inFull.map((finding) => findingLines(finding, asOf, style, options)),
    history,
    loadLines(result, style, verbose),
    [...risks, ...(verbose || risks.length < room ? pathsLines(result, style, verbose) : []), ...closing],
  ];
  // A message may quote a log or a check, whose second line could imitate a step.
  return paragraphs
    .filter((lines) => lines.length > 0)
    .flatMap((lines, index) => (index === 0 ? lines : ['', ...lines]))
    .map((line) => line.replace(/\s*\n\s*/g, ' '));
}
