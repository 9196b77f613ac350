/** Finds which value of a token an agent accepts: the current one or, if it rejects that, a former one. */
import type { ConsulApi } from '../../consul/client.js';
import { Absent } from '../../consul/refusals.js';
import { sha256 } from '../../lib/sha256.js';
import type { ClusterSecrets } from './index.js';

/** Consul logs every rejected request, so only the newest former values are tried, and a search is not repeated for a while. */
const MAX_TRIED = 5;
const REMEMBER_MS = 30_000;
const FORBIDDEN = 403;

export interface TokenSearch {
  /** The token's name in the store. */
  readonly name: string;
  /** Identifies the agent. */
  readonly agent: string;
  /** Former values, newest first. */
  readonly former: readonly string[];
  /** Asks the agent; rejects if it gives no answer. */
  readonly accepts: (token: string) => Promise<boolean>;
  /** The token is used so often that any outcome but an accepted former value is remembered across runs. */
  readonly frequent?: boolean;
}

interface Remembered {
  readonly until: number;
  readonly found: Promise<string | undefined>;
}

const searches = new WeakMap<ClusterSecrets, Map<string, Remembered>>();
/** Until when the current value is used without a search. The window reads the secrets anew for every poll. */
const settled = new Map<string, number>();

/**
 * Forgets the agents' answers, after Consul's tokens were replaced and before a plan or a change. An agent that rejected every value during
 * an election or a restore may accept one now.
 */
export function forgetAccepted(secrets: ClusterSecrets): void {
  searches.delete(secrets);
  settled.clear();
}

/** Returns whether an agent accepts a token that may read its configuration. Needs no leader. */
export const canReadAgent = (api: ConsulApi): Promise<boolean> =>
  api.self().then(
    () => true,
    (error: unknown) => {
      if (error instanceof Absent && error.status === FORBIDDEN) return false;
      throw error;
    },
  );

async function firstAccepted(
  values: readonly string[],
  { accepts }: TokenSearch,
): Promise<string | undefined> {
  for (const value of values) if (await accepts(value)) return value;
  return undefined;
}

/** Returns the value of a token to send to an agent; the current one if it accepts none. Sends no request if there is no former value. */
export async function acceptedToken(secrets: ClusterSecrets, search: TokenSearch): Promise<string | null> {
  const { name, agent, former } = search;
  const current = secrets.token(name);
  // Consul may not know a new token yet, while the one that it replaces is about to be revoked.
  if (current === null || former.length === 0 || secrets.isFresh(name)) return current;
  const values = [current, ...former.slice(0, MAX_TRIED)];
  const key = sha256(JSON.stringify([agent, values]));
  const now = Date.now();
  for (const [other, until] of settled) if (until <= now) settled.delete(other);
  if (settled.has(key)) return current;
  const own = searches.get(secrets) ?? new Map<string, Remembered>();
  searches.set(secrets, own);
  let remembered = own.get(key);
  if (remembered === undefined || remembered.until <= now) {
    remembered = { until: now + REMEMBER_MS, found: firstAccepted(values, search) };
    own.set(key, remembered);
  }
  try {
    const found = await remembered.found;
    if (found === undefined || (found === current && search.frequent === true))
      settled.set(key, remembered.until);
    if (found !== undefined) secrets.noteAccepted(name, found);
    return found ?? current;
  } catch {
    // The request that needs the token reports why the agent does not answer.
    own.delete(key);
    if (search.frequent === true) settled.set(key, remembered.until);
    return current;
  }
}
