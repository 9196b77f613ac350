import { describe, expect, it } from 'vitest';
import { eventLine, eventMessage } from '../../../../src/renderer/ui/events.js';
import type { LiveEvent, LiveEventKind } from '../../../../src/shared/live/index.js';
import { strong } from '../../../../src/shared/text/index.js';

const event = (kind: LiveEventKind, more: Partial<LiveEvent> = {}): LiveEvent => ({
  at: '2026-01-01T12:00:00Z',
  datacenter: 'dc1',
  kind,
  ...more,
});

describe('event descriptions', () => {
  it('state the quorum that remains after a failure', () => {
    const failed = (votersAlive: number, voters: number) =>
      eventLine(event('node-failed', { votersAlive, voters })).key;
    expect(failed(4, 5)).toBe('node-failed-safe');
    expect(failed(2, 3)).toBe('node-failed-risk');
    expect(failed(1, 3)).toBe('node-failed-stopped');
    expect(failed(0, 1)).toBe('node-failed-stopped');
    expect(eventLine(event('node-failed')).key).toBe('node-failed');
  });

  it('mark a departure as serious only when it is', () => {
    const left = (votersAlive: number) => eventLine(event('node-left', { votersAlive, voters: 3 }));
    expect(left(3)).toEqual({ key: 'node-left', tone: 'muted' });
    expect(left(2)).toEqual({ key: 'node-left-risk', tone: 'warn' });
    expect(left(1)).toEqual({ key: 'node-left-stopped', tone: 'bad' });
    expect(eventLine(event('node-alive', { votersAlive: 1, voters: 1 })).key).toBe('node-alive-voters');
  });

  it('name the service of a check where it has one', () => {
    expect(eventLine(event('check-critical', { service: 'web' })).key).toBe('service-critical');
    expect(eventLine(event('check-passing')).key).toBe('check-passing');
  });

  it('emphasise their subject', () => {
    const { values } = eventMessage(
      event('check-critical', { service: 'web', node: 'node1', check: 'http' }),
    );
    expect(values).toEqual(expect.arrayContaining([strong('web'), 'node1', 'http']));
  });
});
