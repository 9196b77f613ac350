/** Types for tests in TypeScript; the code and its explanations are in test-platform.mjs. */
export function unsupportedUnitTests(
  platform: NodeJS.Platform,
  hasProgram: (program: string) => boolean,
): { file: string; needs: string }[];
