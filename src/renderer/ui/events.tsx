/** Events of a live cluster in words. */
import { Trans, useTranslation } from 'react-i18next';
import type { LiveEvent } from '../../shared/live/index.js';
import { quorumOf } from '../../shared/values/index.js';
import type { en } from '../i18n/en/index.js';
import type { Tone } from './parts.js';

type EventKey = keyof (typeof en)['findings']['event'];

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
    case 'leader-lost':
      return { key: kind, tone: 'bad' };
    case 'leader-moved':
    case 'leader-elected':
    case 'stale':
      return { key: kind, tone: 'warn' };
    case 'container-stopped':
    case 'wan-cut':
      return { key: kind, tone: 'bad' };
    case 'node-joined':
    case 'container-started':
    case 'fresh':
    case 'wan-back':
      return { key: kind, tone: 'good' };
  }
}

export function EventText({ event }: { readonly event: LiveEvent }) {
  const { t } = useTranslation('findings');
  const { at: _at, kind: _kind, ...values } = event;
  return (
    <Trans t={t} i18nKey={`event.${eventLine(event).key}`} values={values} components={{ b: <strong /> }} />
  );
}
