/** Reads quoted words as a shell or systemd does, without expansions. */

const QUOTED = /"((?:\\.|[^"\\])*)"|'([^']*)'|\\(.)/gs;
const WORD = new RegExp(`(?:${QUOTED.source}|\\S)+`, 'gs');

export const unquoted = (text: string): string =>
  text.replace(
    QUOTED,
    (_all, double?: string, single?: string, escaped?: string) =>
      double?.replace(/\\(["\\$`])/g, '$1') ?? single ?? escaped ?? '',
  );

/** Splits a command line into words. A quote that is never closed stays in its word. */
export const shellWords = (line: string): string[] => (line.match(WORD) ?? []).map(unquoted);
