/** Combines two versions of a cluster's secrets without losing a value. Pure. */

import { GOSSIP_KEY } from '../../../shared/desired/index.js';
import { areRelated as areRelatedLineages } from '../../../shared/plan/lineage/find.js';
import type { Lineage } from '../../../shared/plan/lineage/types.js';
import { jsonAs } from '../../lib/json.js';
import { lineageSchema } from '../state/lineage-formats.js';
import {
  type Contents,
  changedAt,
  formerOf,
  GOSSIP_GENERATION,
  isMarker,
  tidyFormer,
  withChanges,
} from './history.js';
import { missedRevocation } from './revocations.js';

const lineageOf = ({ lineage }: Contents): Lineage | undefined => jsonAs(lineageSchema, lineage);

/** Returns whether two versions belong to the same deployment, or one to the successor of the other. Without a record, they may. */
export function areRelated(ours: Contents, theirs: Contents): boolean {
  const [a, b] = [lineageOf(ours), lineageOf(theirs)];
  return a === undefined || b === undefined || areRelatedLineages(a, b);
}

function laterLineage(ours: Contents, theirs: Contents): string | undefined {
  const updated = (side: Contents): number => Date.parse(lineageOf(side)?.updated ?? '') || 0;
  return updated(theirs) > updated(ours) ? theirs.lineage : (ours.lineage ?? theirs.lineage);
}

const generationOf = ({ values }: Contents): number => Number(values[GOSSIP_GENERATION] ?? 0);

const knows = ({ values, history }: Contents, name: string): boolean => name in values || name in history;

/** Returns the version that changed a secret last: a run stores a value just before the cluster gets it. */
function newerIn(ours: Contents, theirs: Contents, name: string): Contents {
  if (!knows(ours, name)) return theirs;
  if (!knows(theirs, name)) return ours;
  const [a, b] = [changedAt(ours, name), changedAt(theirs, name)];
  const ahead = generationOf(theirs) - generationOf(ours);
  // Earlier versions recorded no times, but counted the rotations.
  if ((name === GOSSIP_KEY || name === GOSSIP_GENERATION) && Math.min(a, b) === 0 && ahead !== 0)
    return ahead > 0 ? theirs : ours;
  return b > a ? theirs : ours;
}

/** Takes each current value from the version that `choose` returns, unless it was revoked; the other version's value becomes a former one. */
function combine(ours: Contents, theirs: Contents, choose: (name: string) => Contents): Contents {
  const names = [ours, theirs].flatMap(({ values, history }) => Object.keys({ ...values, ...history }));
  const values: Record<string, string> = {};
  const history: Record<string, Contents['history'][string]> = {};
  for (const name of new Set(names)) {
    const [chosen, other] = choose(name) === ours ? [ours, theirs] : [theirs, ours];
    const [winner, loser] = missedRevocation(chosen, name, other) ? [other, chosen] : [chosen, other];
    const [current, lost] = [winner.values[name], loser.values[name]];
    const known = [...formerOf(winner, name), ...formerOf(loser, name)];
    if (lost !== undefined && !known.some(({ value }) => value === lost))
      known.push({ value: lost, until: changedAt(loser, name), displaced: true });
    const record = { changed: changedAt(winner, name), former: tidyFormer(name, known, current) };
    if (current !== undefined) values[name] = current;
    if (record.changed > 0 || record.former.length > 0) history[name] = record;
  }
  return { values, history, lineage: laterLineage(ours, theirs) };
}

/** Merges two versions: for each secret, the later change wins, which may be its removal. */
export const merged = (ours: Contents, theirs: Contents): Contents =>
  combine(ours, theirs, (name) => newerIn(ours, theirs, name));

/** Makes a kit's secrets current, whatever their age, except revoked tokens. Keeps those that it lacks. */
export function restored(ours: Contents, kit: Contents, now: number): Contents {
  const both = combine(ours, kit, (name) => {
    const newer = newerIn(ours, kit, name);
    return name in ours.values && !(name in newer.values) ? ours : newer;
  });
  const valid = Object.entries(kit.values).filter(([name]) => !missedRevocation(kit, name, ours));
  // Where the kit is older, this counts as a new change, so that a later merge does not undo it.
  return withChanges(both, Object.fromEntries(valid), now, true);
}

/** Returns the secrets that both versions changed independently: neither has ever had the other's value. */
export function disputed(ours: Contents, theirs: Contents): readonly string[] {
  const isNewTo = (side: Contents, name: string, value: string | undefined): boolean =>
    value !== undefined &&
    side.values[name] !== value &&
    !formerOf(side, name).some((former) => former.value === value);
  return Object.keys(ours.values)
    .filter((name) => !isMarker(name))
    .filter((name) => isNewTo(ours, name, theirs.values[name]) && isNewTo(theirs, name, ours.values[name]))
    .sort();
}
