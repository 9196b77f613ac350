/** Types for tests in TypeScript; the code and its explanations are in report.mjs. */
interface Verdict {
  readonly what: string;
  readonly ratio: string;
  readonly target: string;
  readonly met: boolean;
}
export function section(
  part: string,
  title: string,
  verdicts: readonly Verdict[],
  body: string,
): { verdicts: readonly Verdict[]; text: string };
export function withSection(page: string, text: string, measuredOn?: string): string;
