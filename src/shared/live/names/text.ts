/** The words in which every command and the app report a name. Pure. */
import { groupBy } from '../../group-by.js';
import { suggestCommand } from '../../text/actions.js';
import { english, firstOf, type Message, msg, plural, suggest, type Text } from '../../text/index.js';
import { isExact, type Mute, muteText } from '../../values/mutes.js';
import type { NameVerdict, Standing } from './types.js';
import { hasNonePassing } from './warnings.js';

type Named = Pick<NameVerdict, 'datacenter' | 'service' | 'tags'>;

const MAX_TAGS = 5;
const PRUNE = ['raftyard', 'mute', 'FILE', '--prune'];

/** @param several whether the cluster has several datacenters */
function subjectOf({ datacenter, service, tags }: Named, several: boolean): Text {
  const names = firstOf(tags, MAX_TAGS);
  const subject =
    tags.length === 0
      ? msg`service ${service}`
      : plural(
          tags.length,
          msg`tag ${names} of service ${service}`,
          msg`each of the tags ${names} of service ${service}`,
        );
  return several ? msg`${subject} in ${datacenter}{#name}` : subject;
}

export const goneText = (name: Named, several: boolean): Message =>
  msg`${subjectOf(name, several)} is gone: its last instance has left the catalog`;

export const withheldText = (name: Named, several: boolean): Message =>
  msg`${subjectOf(name, several)} has no instance in DNS because of maintenance`;

function excuseText(verdict: NameVerdict, several: boolean): Message {
  const { troubled, withheld } = verdict;
  const subject = subjectOf(verdict, several);
  const has = (wanted: Standing): boolean => troubled.some(({ standing }) => standing === wanted);
  if (has('redeploying')) return msg`${subject} is being redeployed`;
  if (has('waiting'))
    return msg`${subject} is waiting for the first result of a check, like a job that has not run`;
  if (withheld) return withheldText({ ...verdict, tags: withheld.tags }, several);
  return has('maintenance')
    ? msg`${subject} has an instance in maintenance`
    : msg`${subject} has no instance in DNS yet, because its checks have not run`;
}

function shortfallText(
  { state, troubled }: NameVerdict,
  { wanted, healthy, cause }: NonNullable<NameVerdict['shortfall']>,
  subject: Text,
): Message {
  if (state !== 'down') {
    const count = msg`${subject} is degraded: it has ${healthy} of ${wanted} expected instances`;
    return cause ? msg`${count}; ${cause}` : count;
  }
  if (cause) return msg`${subject} is down: ${cause}`;
  return troubled.length > 0
    ? msg`${subject} is down: it has no healthy instance`
    : msg`${subject} is down: it is expected, but has no instance`;
}

function stateText(verdict: NameVerdict, several: boolean): Message {
  const { state, instances, inDns, troubled } = verdict;
  const subject = subjectOf(verdict, several);
  if (verdict.shortfall) return shortfallText(verdict, verdict.shortfall, subject);
  if (state === 'excused') return excuseText(verdict, several);
  if (state === 'down')
    return isReaped(verdict)
      ? msg`${subject} is down: its last instance failed or lost its host, and then left the catalog`
      : msg`${subject} is down: it has no healthy instance`;
  if (hasNonePassing(verdict))
    return msg`${subject} is degraded: DNS answers, but lookups with ?passing find nothing, because its checks warn`;
  return troubled.some(({ standing }) => standing === 'failing' || standing === 'crashed')
    ? msg`${subject} is degraded: it answers with ${inDns} of ${instances} instances`
    : msg`${subject} is degraded: it answers, but a check warns`;
}

export function verdictText(verdict: NameVerdict, several: boolean): Message {
  const text = stateText(verdict, several);
  return verdict.hasLastAnswer ? msg`${text}; callers still get its last address` : text;
}

/** Returns whether only a watcher's memory keeps a name down. */
export function isReaped({ troubled }: NameVerdict): boolean {
  const ofOutage = troubled.filter(({ reported }) => reported === 'down');
  return ofOutage.length > 0 && ofOutage.every(({ standing }) => standing === 'reaped');
}

/**
 * Returns the exact entries of `mute` that accept what fails in a verdict. A harmless warning gets none, because its entry would fail
 * `status` as soon as the warning ends.
 */
export const mutesFor = (verdict: NameVerdict, several: boolean, warningsFail: boolean): Mute[] =>
  verdict.mutes
    .filter(({ check }) => warningsFail || check !== 'warning')
    .map((mute) => ({ ...(several && { datacenter: verdict.datacenter }), ...mute }));

const MAX_ENTRIES = 3;

export const isOfWholeService = (mute: Mute): boolean => mute.state === 'degraded' && !isExact(mute);

export function muteHint(mutes: readonly Mute[]): Message {
  const entries = mutes.map(muteText).join(', ');
  if (mutes.every(isOfWholeService))
    return msg`Another instance fails now, as after a switchover. If the instances take turns, also add \`${entries}\` to the document’s mute list. That accepts any failing instance while the service and its tags answer.`;
  return mutes.length > MAX_ENTRIES
    ? msg`If that is intended, add its ${mutes.length} entries to the document’s mute list${suggest('mute')}.`
    : msg`If that is intended, add \`${entries}\` to the document’s mute list${mutes.every(isExact) ? suggest('mute') : ''}.`;
}

/** A name that was down can recover through another instance. */
function recoveredIn({ state, service, tag, node = '', instance }: Mute): Text {
  if (service === undefined) return node;
  return state === 'down'
    ? subjectOf({ datacenter: '', service, tags: tag === undefined ? [] : [tag] }, false)
    : msg`${instance ?? ''} on ${node}`;
}

const goneIn = ({ node = '', instance }: Mute): Text =>
  instance === undefined ? node : msg`${instance} on ${node}`;

/** Returns the one line for these entries to remove. */
export function pruneText(code: 'mute-outdated' | 'mute-unused', mutes: readonly Mute[]): Message {
  const all = mutes.map(code === 'mute-outdated' ? recoveredIn : goneIn);
  const subjects = [...groupBy(all, english).values()].map(([first]) => first);
  const [names, prune] = [firstOf(subjects), suggestCommand('mute', PRUNE.join(' '), PRUNE)];
  if (code === 'mute-unused')
    return plural(
      subjects.length,
      msg`${names} is no longer registered, so you can remove its mute${prune}`,
      msg`${names} are no longer registered, so you can remove their mutes${prune}`,
    );
  // Neither proves a recovery: another program may have taken the port.
  const isFoundByDoctor = mutes.every(({ state }) => state === undefined);
  return isFoundByDoctor
    ? plural(
        subjects.length,
        msg`${names} can be reached again, so remove its outdated mute${prune}`,
        msg`${names} can be reached again, so remove their outdated mutes${prune}`,
      )
    : plural(
        subjects.length,
        msg`${names} passes its check again, so remove its outdated mute${prune}`,
        msg`${names} pass their checks again, so remove their outdated mutes${prune}`,
      );
}

/** For an entry that `raftyard mute` would keep, because only a watcher has seen the recovery. */
export const lapsedText = (mute: Mute): Message =>
  msg`${recoveredIn(mute)} passed its check for a while, so its mute is outdated: remove \`${muteText(mute)}\` from the document`;
