/** Types for tests in TypeScript; the code and its explanations are in report.mjs. */
export interface Verdict {
  readonly what: string;
  readonly ratio: string;
  readonly target: string;
  readonly met: boolean;
}
interface Result {
  readonly verdicts: readonly Verdict[];
  readonly file: string;
  readonly title: string;
  readonly text: string;
}
export function total(values: readonly number[]): number;
export function range(values: readonly number[], digits?: number): string;
export function within(what: string, value: number, most: number, unit: string, digits?: number): Verdict;
export function section(part: string, title: string, verdicts: readonly Verdict[], body: string): Result;
export function row(
  part: string,
  title: string,
  verdicts: readonly Verdict[],
  cells: { result: string; method: string },
): Result;
export function withResult(content: string, result: Result, measuredOn?: string): string;
