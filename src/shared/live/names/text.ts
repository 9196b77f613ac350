/** The words in which every command and the app report a name. Pure. */
import { firstOf, type Message, msg, plural, type Text } from '../../text/index.js';
import { type Mute, muteText } from '../../values/mutes.js';
import type { NameVerdict } from './types.js';
import { hasNonePassing } from './verdict.js';

type Named = Pick<NameVerdict, 'datacenter' | 'service' | 'tags'>;

const MAX_TAGS = 5;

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

/** Returns the entries of `mute` that accept a verdict. */
export function mutesFor({ datacenter, service, tags, state, muted }: NameVerdict, several: boolean): Mute[] {
  if (state === 'excused' || muted) return [];
  const place = { ...(several && { datacenter }), service };
  return tags.length === 0
    ? [{ ...place, state }]
    : tags.slice(0, MAX_TAGS).map((tag) => ({ ...place, tag, state }));
}

export const muteHint = (mutes: readonly Mute[]): Message =>
  msg`If that is intended, add \`${mutes.map(muteText).join(', ')}\` to the document’s mute list.`;
