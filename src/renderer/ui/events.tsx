/** Formats the events of a live cluster as text. */
import type { LiveEvent } from '../../shared/live/index.js';
import { goneText } from '../../shared/live/names/text.js';
import { isMessage, type Message, msg, strong } from '../../shared/text/index.js';
import { quorumOf } from '../../shared/values/index.js';
import { useSay } from '../i18n/index.js';
import { eventByHost } from '../lib/by-host.js';
import { useHosts } from '../stores/machines.js';
import type { Tone } from './parts.js';

const eventMessages = ({
  datacenter,
  node = '',
  service = '',
  container = '',
  tags = [],
  check = '',
  reason = '',
  from = '',
  to = '',
  voters = 0,
  votersAlive = 0,
}: LiveEvent) => ({
  'leader-elected': msg`Leader elected: ${strong(to)}`,
  'leader-lost': msg`${strong(from)} is no longer leader, and there is no new one: writes have stopped`,
  'leader-moved': msg`Leader moved ${strong(from)} → ${strong(to)}`,
  'node-failed': msg`${strong(node)} failed`,
  'node-failed-safe': msg`${strong(node)} failed · ${votersAlive} of ${voters} voters, writes continue`,
  'node-failed-risk': msg`${strong(node)} failed · losing one more server stops writes`,
  'node-failed-stopped': msg`${strong(node)} failed · no quorum, writes have stopped`,
  'node-left': msg`${strong(node)} left the cluster`,
  'node-left-risk': msg`${strong(node)} left the cluster · losing one more server stops writes`,
  'node-left-stopped': msg`${strong(node)} left the cluster · no quorum, writes have stopped`,
  'node-alive': msg`${strong(node)} is alive again`,
  'node-alive-voters': msg`${strong(node)} is alive again · ${votersAlive} of ${voters} voters`,
  'node-joined': msg`${strong(node)} joined`,
  'voter-added': msg`${strong(node)} is now a voter · ${voters} voters`,
  'voter-removed': msg`${strong(node)} is no longer a voter · ${voters} voters`,
  'voter-added-plain': msg`${strong(node)} is now a voter`,
  'voter-removed-plain': msg`${strong(node)} is no longer a voter`,
  'check-critical': msg`Check “${check}” on ${strong(node)} became critical`,
  'check-passing': msg`Check “${check}” on ${strong(node)} passes again`,
  'service-critical': msg`${strong(service)} on ${node}: check “${check}” became critical`,
  'service-passing': msg`${strong(service)} on ${node}: check “${check}” passes again`,
  'node-maintenance': msg`${strong(node)} was put into maintenance`,
  'node-maintenance-why': msg`${strong(node)} was put into maintenance: ${reason}`,
  'service-maintenance': msg`${strong(service)} on ${node} was put into maintenance`,
  'service-maintenance-why': msg`${strong(service)} on ${node} was put into maintenance: ${reason}`,
  'node-maintained': msg`${strong(node)} is out of maintenance`,
  'service-maintained': msg`${strong(service)} on ${node} is out of maintenance`,
  'container-stopped': msg`The agent’s container on ${strong(node)} stopped`,
  'container-started': msg`The agent’s container on ${strong(node)} started`,
  'resolver-failed': msg`The resolver of ${strong(node)} stopped working`,
  'resolver-working': msg`The resolver of ${strong(node)} is working`,
  'registrar-failed': msg`The registrar of ${strong(node)} stopped working`,
  'registrar-working': msg`The registrar of ${strong(node)} is working`,
  'service-crashed': msg`A container of ${strong(service)} crashed on ${node}`,
  'worker-failed': msg`The container ${strong(container)} failed on ${node}`,
  'worker-unhealthy': msg`The container ${strong(container)} on ${node} became unhealthy`,
  'container-recovered': msg`The container ${strong(container)} on ${node} no longer fails`,
  redeployed: msg`${strong(service)} ${from} → ${to} on ${node}`,
  'redeployed-as': msg`${strong(service)} was redeployed on ${node}, and runs ${to}`,
  'redeployed-unread': msg`The redeploy of ${strong(service)} on ${node} ended; its image could not be read`,
  'redeploy-idle': msg`The redeploy of ${strong(service)} on ${node} ended without a new container`,
  'redeploy-failed': msg`The redeploy of ${strong(service)} on ${node} failed`,
  'redeploy-failed-as': msg`The redeploy of ${strong(service)} on ${node} failed: ${from === '' ? to : `${from} → ${to}`}`,
  'name-gone': goneText({ datacenter, service, tags }, false),
  'name-back': msg`${strong(service)} answers again`,
  stale: msg`No server of ${strong(datacenter)} responds; the data shown is no longer updated`,
  fresh: msg`${strong(datacenter)} is responding again`,
  'wan-cut': msg`${strong(datacenter)} and ${strong(to)} can no longer reach each other; each continues on its own`,
  'wan-back': msg`${strong(datacenter)} and ${strong(to)} can reach each other again`,
});

type EventKey = keyof ReturnType<typeof eventMessages>;

interface EventLine {
  readonly key: EventKey;
  readonly tone: Tone;
}

/** Returns whether the remaining voters allow writes; null if the event does not include voters. */
function writes({ voters, votersAlive }: LiveEvent): 'safe' | 'risk' | 'stopped' | null {
  if (voters === undefined || votersAlive === undefined || voters === 0) return null;
  const { needed } = quorumOf(voters, votersAlive);
  if (votersAlive < needed) return 'stopped';
  // A single-server cluster never has a spare server, so this is not reported as a risk.
  return votersAlive === needed && voters > 1 ? 'risk' : 'safe';
}

export function eventLine(event: LiveEvent): EventLine {
  const { kind, service } = event;
  const left = writes(event);
  switch (kind) {
    case 'node-failed':
      return { key: left === null ? kind : `node-failed-${left}`, tone: 'bad' };
    case 'node-left':
      return left === null || left === 'safe'
        ? { key: kind, tone: 'muted' }
        : { key: `node-left-${left}`, tone: left === 'stopped' ? 'bad' : 'warn' };
    case 'node-alive':
      return { key: left === null ? kind : 'node-alive-voters', tone: 'good' };
    case 'voter-added':
      return { key: left === null || event.voters === 1 ? 'voter-added-plain' : kind, tone: 'good' };
    case 'voter-removed':
      return { key: left === null || event.voters === 1 ? 'voter-removed-plain' : kind, tone: 'muted' };
    case 'check-critical':
      return { key: service === undefined ? kind : 'service-critical', tone: 'bad' };
    case 'check-passing':
      return { key: service === undefined ? kind : 'service-passing', tone: 'good' };
    case 'maintenance-on':
      return {
        key: `${service === undefined ? 'node' : 'service'}-maintenance${event.reason === '' ? '' : '-why'}`,
        tone: 'warn',
      };
    case 'maintenance-off':
      return { key: service === undefined ? 'node-maintained' : 'service-maintained', tone: 'good' };
    case 'redeployed':
      if (event.to === undefined) return { key: 'redeployed-unread', tone: 'muted' };
      return { key: event.from === undefined ? 'redeployed-as' : kind, tone: 'accent' };
    case 'redeploy-idle':
      return { key: kind, tone: 'muted' };
    case 'redeploy-failed':
      return { key: event.to === undefined ? kind : 'redeploy-failed-as', tone: 'bad' };
    case 'leader-lost':
      return { key: kind, tone: 'bad' };
    case 'leader-moved':
    case 'leader-elected':
      return { key: kind, tone: 'accent' };
    case 'name-gone':
    case 'stale':
      return { key: kind, tone: 'warn' };
    case 'container-stopped':
    case 'resolver-failed':
    case 'registrar-failed':
    case 'service-crashed':
    case 'worker-failed':
    case 'worker-unhealthy':
    case 'wan-cut':
      return { key: kind, tone: 'bad' };
    case 'name-back':
    case 'container-recovered':
    case 'node-joined':
    case 'container-started':
    case 'resolver-working':
    case 'registrar-working':
    case 'fresh':
    case 'wan-back':
      return { key: kind, tone: 'good' };
  }
}

/** Returns the message that describes an event. */
export const eventMessage = (event: LiveEvent): Message => eventMessages(event)[eventLine(event).key];

/** Renders a message with the values that `strong` marks in bold. */
export function RichText({ message }: { readonly message: Message }) {
  const say = useSay();
  const template = say({ ...message, values: message.values.map((_, index) => `{${index}}`) });
  // Odd parts are the indexes of values.
  return template.split(/\{(\d+)\}/).map((part, index) => {
    if (index % 2 === 0) return part;
    const value = message.values[Number(part)] ?? '';
    const text = say(msg`${value}`);
    return isMessage(value) && value.strong ? <strong key={part}>{text}</strong> : text;
  });
}

export const EventText = ({ event }: { readonly event: LiveEvent }) => (
  <RichText message={eventMessage(eventByHost(event, useHosts()))} />
);
