/** Which of Start, Restart and Stop the window offers for a container. */
import { expect, it } from 'vitest';
import { changesOf, type PlacedWorkload } from '../../../../src/renderer/commands/start-container.js';
import type { ListedContainer } from '../../../../src/shared/capabilities/registrar/live/containers.js';
import type { Crash } from '../../../../src/shared/capabilities/registrar/live/crashes.js';

const listed = (state: string, cause?: string) => ({
  listed: { id: 'a', state, crash: cause && { cause } } as ListedContainer,
});
const crash = (state: Crash['state']) => ({ crash: { id: 'a', state } as Crash });
const LOST = { place: { state: 'unreachable' } } as const;

it.each<[string, Partial<PlacedWorkload>, string[]]>([
  ['runs', listed('running'), ['restart', 'stop']],
  ['is paused', listed('paused'), []],
  ['was stopped', { ...listed('exited'), state: 'stopped' }, ['start']],
  ['has crashed', crash('down'), ['start']],
  ['loops, by the live state', crash('looping'), ['stop']],
  ['waits for its next start', listed('restarting'), ['stop']],
  ['runs between two crashes', listed('running', 'restart-loop'), ['stop']],
  [
    'has lost its network',
    { ...listed('running', 'network-lost'), ...crash('cut-off') },
    ['restart', 'stop'],
  ],
  ['runs, but has left the catalog', { ...listed('running'), state: 'gone' }, ['restart', 'stop']],
  ['ran on a lost host', { ...listed('running'), ...LOST, state: 'gone' }, []],
  ['had crashed on a lost host', { ...crash('down'), ...LOST, state: 'gone' }, []],
  ['was stopped on a lost host', { ...listed('exited'), ...LOST, state: 'stopped' }, []],
])('offers the right changes for a container that %s', (_title, more, changes) => {
  expect(changesOf({ name: 'web', isService: true, state: 'passing', ...more })).toEqual(changes);
});
