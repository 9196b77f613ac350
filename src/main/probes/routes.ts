/** Asks a host's kernel how it would reach some addresses. It sends nothing. */
import { SEARCH_PATH } from '../../shared/shell/quote.js';
import type { RunScript } from './unprompted.js';

/** Prints one line for each argument. */
const SCRIPT = `${SEARCH_PATH}
for address; do echo "route $(ip -o route get "$address" 2>/dev/null)"; done`;

/** All are undefined if the host has no route. */
export interface Route {
  readonly device: string | undefined;
  readonly gateway: string | undefined;
  readonly source: string | undefined;
}

/** Returns the routes in the order of the addresses. @throws errors of the connection */
export async function readRoutes(run: RunScript, addresses: readonly string[]): Promise<Route[]> {
  const lines = (await run(SCRIPT, addresses)).split('\n').filter((line) => line.startsWith('route '));
  return lines.map((line) => {
    const after = (word: string) => new RegExp(` ${word} (\\S+)`).exec(line)?.[1];
    return { device: after('dev'), gateway: after('via'), source: after('src') };
  });
}
