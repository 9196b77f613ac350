/** Formats the result of `doctor`: each cause with its evidence, next step and symptoms; then the risks and the gaps. */
import { oneLine } from '../../../../shared/clean.js';
import type { DoctorResult } from '../../../../shared/doctor/result.js';
import type { Finding, Note, Observation } from '../../../../shared/doctor/types.js';
import { groupBy } from '../../../../shared/group-by.js';
import { exactTimeText, msg, plural, timeText } from '../../../../shared/text/index.js';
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
const SHOWN = { evidence: 4, symptoms: 3, risks: 3, characters: 300 };
const DAY_MS = 86_400_000;

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

/** Returns the first lines and the number of the others. A single other line takes no more room than its count. */
function folded(lines: readonly string[], most: number, style: Style, { verbose }: PrintOptions): string[] {
  if (verbose || lines.length <= most + 1) return [...lines];
  return [...lines.slice(0, most), style('dim', msg`… and ${lines.length - most} more (--verbose)`)];
}

function heading({ severity, likely, message, code }: Finding | Note, style: Style): string {
  const text = {
    fault: `${style('red', code === 'unexplained' ? msg`problem:` : likely ? msg`likely cause:` : msg`cause:`)} ${style('bold', message)}`,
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

function findingLines(finding: Finding | Note, asOf: string, style: Style, options: PrintOptions): string[] {
  const { say } = style;
  const evidence = finding.evidence.map((one) => observationLine(one, asOf, style, options.verbose));
  const symptoms = [...new Set(finding.symptoms.map(({ message }) => say(message)))];
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [title, ...indented(lines)];
  return [
    heading(finding, style),
    ...indented([
      ...section(say(msg`Evidence:`), folded(evidence, SHOWN.evidence, style, options)),
      say(msg`Next: ${finding.next}`),
      ...(finding.severity === 'note' ? [] : (options.repairLines?.(finding) ?? [])),
      ...section(say(msg`Symptoms:`), folded(symptoms, SHOWN.symptoms, style, options)),
    ]),
  ];
}

/** Returns the risks or notes of one code, with each next step once. */
function riskLines(risks: readonly (Finding | Note)[], style: Style, options: PrintOptions): string[] {
  const headings = risks.map((risk) => heading(risk, style));
  const steps = new Set(risks.slice(0, SHOWN.risks + 1).map(({ next }) => style.say(next)));
  return [...folded(headings, SHOWN.risks, style, options), ...indented([...steps])];
}

export function resultLines(result: DoctorResult, style: Style, options: PrintOptions): string[] {
  const { cluster, asOf, health, muted, unchecked } = result;
  const findings = [...result.findings, ...result.notes];
  const { say } = style;
  const inFull = findings.filter(({ severity }) => severity === 'fault' || options.verbose);
  const brief = groupBy(
    findings.filter((finding) => !inFull.includes(finding)),
    ({ code }) => code,
  );
  const verdict = healthText(health === 'healthy', health === 'unknown', style);
  const paragraphs = [
    [`${oneLine(cluster)}: ${verdict}  ${style('dim', exactTimeText(asOf, style.language))}`],
    ...inFull.map((finding) => findingLines(finding, asOf, style, options)),
    ...[historyLines, loadLines, pathsLines].map((lines) => lines(result, style, options.verbose)),
    [...brief.values()].flatMap((risks) => riskLines(risks, style, options)),
    muted === 0
      ? []
      : [say(plural(muted, msg`The document mutes 1 risk.`, msg`The document mutes ${muted} risks.`))],
    notCheckedLines(unchecked, style, options.verbose),
  ];
  // A message may quote a log or a check, whose second line could imitate a step.
  return paragraphs
    .filter((lines) => lines.length > 0)
    .flatMap((lines, index) => (index === 0 ? lines : ['', ...lines]))
    .map((line) => line.replace(/\s*\n\s*/g, ' '));
}
