/** Types for tests in TypeScript; the code and its explanations are in report.mjs. */
interface Verdict {
  readonly what: string;
  readonly ratio: string;
  readonly target: string;
  readonly met: boolean;
}
interface Result {
  readonly verdicts: readonly Verdict[];
  readonly start: string;
  readonly end: string;
  readonly text: (conditions: string) => string;
}
export function section(part: string, title: string, verdicts: readonly Verdict[], body: string): Result;
export function row(
  part: string,
  title: string,
  verdicts: readonly Verdict[],
  cells: { result: string; method: string },
): Result;
export function withResult(page: string, result: Result, idle: number, measuredOn?: string): string;
