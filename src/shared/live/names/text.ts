/** The words in which every command and the app report a name. Pure. */
import { groupBy } from '../../group-by.js';
import { suggestCommand } from '../../text/actions.js';
import { english, firstOf, type Message, msg, plural, suggest, type Text } from '../../text/index.js';
import { isExact, type Mute, muteText } from '../../values/mutes.js';
import type { NameVerdict } from './types.js';
import { hasNonePassing } from './verdict.js';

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

export function verdictText(verdict: NameVerdict, several: boolean): Message {
  const { state, instances, inDns, troubled } = verdict;
  const subject = subjectOf(verdict, several);
  if (state === 'excused' && troubled.some(({ standing }) => standing === 'redeploying'))
    return msg`${subject} is being redeployed`;
  if (state === 'excused')
    return troubled.some(({ standing }) => standing === 'waiting')
      ? msg`${subject} is waiting for the first result of a check, like a job that has not run`
      : msg`${subject} has an instance in maintenance`;
  if (state === 'down')
    return isReaped(verdict)
      ? msg`${subject} is down: its last instance failed, and then left the catalog`
      : msg`${subject} is down: it has no healthy instance`;
  if (hasNonePassing(verdict))
    return msg`${subject} is degraded: DNS answers, but lookups with ?passing find nothing, because its checks warn`;
  return troubled.some(({ standing }) => standing === 'failing' || standing === 'crashed')
    ? msg`${subject} is degraded: it answers with ${inDns} of ${instances} instances`
    : msg`${subject} is degraded: it answers, but a check warns`;
}

/** Returns whether only a watcher's memory keeps a name down. */
export function isReaped({ troubled }: NameVerdict): boolean {
  const ofOutage = troubled.filter(({ reported }) => reported === 'down');
  return ofOutage.length > 0 && ofOutage.every(({ standing }) => standing === 'reaped');
}

/** Returns the exact entries of `mute` that accept a verdict. */
export const mutesFor = ({ datacenter, mutes }: NameVerdict, several: boolean): Mute[] =>
  mutes.map((mute) => ({ ...(several && { datacenter }), ...mute }));

const MAX_ENTRIES = 3;

export const muteHint = (mutes: readonly Mute[]): Message =>
  mutes.length > MAX_ENTRIES
    ? msg`If that is intended, add its ${mutes.length} entries to the document’s mute list${suggest('mute')}.`
    : msg`If that is intended, add \`${mutes.map(muteText).join(', ')}\` to the document’s mute list${mutes.every(isExact) ? suggest('mute') : ''}.`;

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
  return code === 'mute-outdated'
    ? plural(
        subjects.length,
        msg`good news: ${names} has recovered, so remove its outdated mute${prune}`,
        msg`good news: ${names} have recovered, so remove their outdated mutes${prune}`,
      )
    : plural(
        subjects.length,
        msg`${names} is no longer registered, so you can remove its mute${prune}`,
        msg`${names} are no longer registered, so you can remove their mutes${prune}`,
      );
}

/** For an entry that `raftyard mute` would keep, because only a watcher has seen the recovery. */
export const lapsedText = (mute: Mute): Message =>
  msg`${recoveredIn(mute)} had recovered for a while, so its mute is outdated: remove \`${muteText(mute)}\` from the document`;
