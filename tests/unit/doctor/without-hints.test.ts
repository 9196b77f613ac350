/** Hints can be withheld, and reports do not store them, so no diagnosis may depend on one. */
import { expect, it } from 'vitest';
import { downAgents } from '../../../src/shared/doctor/rules/down.js';
import type { Evidence } from '../../../src/shared/live/evidence.js';
import { dockerStarts } from '../../../src/shared/live/remedies.js';
import { complete, unavailable } from '../../../src/shared/reading.js';
import { msg } from '../../../src/shared/text/index.js';
import { healthy, liveStateOf, withHost } from '../live/fixture.js';

const withContainer = (container: Evidence['hosts'][number]['container']) =>
  liveStateOf(withHost(healthy(), 'node4', { container }));

it.each([
  [{}, 'agent-stopped'],
  [{ cause: { message: msg`its key is not valid` } }, 'agent-crashed'],
])('takes an exited agent with %j for %s', (found, expected) => {
  const { datacenters, problems } = withContainer(complete({ state: 'exited', ...found }));
  const down = downAgents({ at: 0, datacenters, problems, hostOf: new Map(), agents: [], causes: [] });
  expect(down.map(({ code }) => code)).toEqual([expected]);
});

it.each([
  ['docker-not-running', [{ kind: 'start-docker', hosts: ['host-node4'] }]],
  ['docker-failed', []],
])('offers to start Docker only if it is stopped: %s', (code, expected) => {
  const { problems } = withContainer(unavailable({ cause: 'failed', reason: 'no answer', code }, 0));
  expect(dockerStarts(problems)).toEqual(expected);
});
