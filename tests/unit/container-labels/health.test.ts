import { expect, it } from 'vitest';
import {
  parseRegistrarStatus,
  registrarProblem,
} from '../../../src/shared/capabilities/registrar/labels/health.js';
import type { RegistrarStatus } from '../../../src/shared/capabilities/registrar/labels/status.js';

const STARTED: RegistrarStatus = { startedAt: 0, writtenAt: 0, services: 0, containers: {} };
const SYNCED = { ...STARTED, writtenAt: 100_000, syncedAt: 100_000 };
const failure = { code: 'token-refused', detail: 'ACL not found' } as const;

it.each<[string, RegistrarStatus | undefined, number, object | undefined]>([
  ['no file', undefined, 0, { code: 'no-status' }],
  ['a recent pass', SYNCED, 130_000, undefined],
  ['a recent start', STARTED, 5000, undefined],
  ['an old pass', SYNCED, 160_000, { code: 'lagging', seconds: 60 }],
  ['passes that never finish', { ...STARTED, writtenAt: 59_000 }, 60_000, { code: 'lagging', seconds: 60 }],
  ['a failure', { ...SYNCED, failure }, 101_000, failure],
  [
    'a failure that is no longer reported',
    { ...SYNCED, failure },
    200_000,
    { code: 'lagging', seconds: 100 },
  ],
])('judges %s', (_, status, now, expected) => expect(registrarProblem(status, now)).toEqual(expected));

it.each(['', '{', 'null', '[]', '{"startedAt":"1"}'])('rejects %j as a status', (text) => {
  expect(parseRegistrarStatus(text)).toBeUndefined();
});

it('reads a status, and drops unknown reasons', () => {
  const known = { code: 'refused', id: 'a', detail: 'Permission denied' };
  const text = JSON.stringify({
    ...SYNCED,
    failure,
    containers: { one: [known, { code: 'new' }, null], two: 7 },
  });
  expect(parseRegistrarStatus(text)).toEqual({ ...SYNCED, failure, containers: { one: [known], two: [] } });
});
