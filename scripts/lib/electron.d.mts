/** Types for tests in TypeScript; the code and its explanations are in electron.mjs. */
export interface ElectronRuntime {
  readonly executable: string;
  readonly dist: string;
  readonly version: string | undefined;
  readonly source: 'environment' | 'electron package' | 'npm';
}
export function electronRuntime(options?: { forTests?: boolean; ask?: boolean }): Promise<ElectronRuntime>;
export function agreesToFallback(
  input: NodeJS.ReadableStream,
  output: NodeJS.WritableStream,
): Promise<boolean>;
export function findElectron(options?: { forTests?: boolean }): Promise<string>;
export function executableIn(dist: string, platform?: NodeJS.Platform): string;
