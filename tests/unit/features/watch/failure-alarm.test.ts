import { PassThrough } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { summaryOf } from '../../../../src/main/features/watch/cli/summary.js';
import { HEARTBEAT_MS, Schedule } from '../../../../src/main/features/watch/schedule.js';
import type { HostConnection } from '../../../../src/main/host/types.js';
import type { FailureState } from '../../../../src/shared/live/failure.js';
import { problem } from '../../../../src/shared/live/index.js';
import { english, msg } from '../../../../src/shared/text/index.js';

/** Returns a schedule that has just had its check, and whose alarm listens to a host. */
async function listening(ping = async () => 'OK') {
  const [schedule, stream, over] = [new Schedule(0), new PassThrough(), new AbortController()];
  const connection = {
    docker: async () => ({ getEvents: async () => stream, ping }),
  } as unknown as HostConnection;
  const ended = schedule.alarm.listen({ use: (signal, use) => use(connection, signal) }, over.signal);
  onTestFinished(() => {
    over.abort();
    return ended;
  });
  schedule.checked(performance.now(), 60_000);
  await expect.poll(() => stream.destroyed || stream.listenerCount('readable') > 0).toBe(true);
  const send = async (Action: string, Attributes: object = {}): Promise<boolean> => {
    stream.write(`${JSON.stringify({ Action, Actor: { ID: 'a', Attributes } })}\n`);
    await nextTurn();
    return schedule.alarm.hasRung;
  };
  return { schedule, send };
}

const CRASH = { exitCode: '1' };

it.each<[string, object, boolean]>([
  ['die', CRASH, true],
  ['health_status: unhealthy', {}, true],
  ['die', { exitCode: '0' }, false],
  ['health_status: healthy', {}, false],
  ['die', { ...CRASH, 'com.docker.compose.oneoff': 'True' }, false],
  ['die', { ...CRASH, 'raftyard.cluster': 'a' }, false],
  ['die', { exitCode: [] }, false],
])('rings for the event %s with %j: %s', async (action, attributes, rings) => {
  const { send } = await listening();
  expect(await send(action, attributes)).toBe(rings);
});

it.each<[FailureState, boolean]>([
  ['looping', false],
  ['restarted', true],
])('rings for the next crash of a container that is %s: %s', async (state, rings) => {
  const { schedule, send } = await listening();
  const container = { id: 'a', name: 'mail', services: [], state };
  schedule.alarm.knowOf([{ ...problem('worker-failed', { datacenter: 'dc1' }, msg`crashed`), container }]);
  expect(await send('die', CRASH)).toBe(rings);
});

it('rings at most four times a minute for one program, and still for another', async () => {
  const { schedule, send } = await listening();
  const rings: boolean[] = [];
  while (rings.length < 5) {
    rings.push(await send('die', CRASH));
    schedule.alarm.reset();
  }
  expect(rings).toEqual([true, true, true, true, false]);
  expect(await send('die', { ...CRASH, 'com.docker.compose.service': 'mail' })).toBe(true);
  schedule.alarm.reset();
  expect(await send('die', { ...CRASH, image: 'shop' })).toBe(true);
});

it.each(['15', '9', '3'])('rings for a crash after five exits that followed signal %s', async (signal) => {
  const { schedule, send } = await listening();
  const exits: boolean[] = [];
  while (exits.length < 5) {
    expect(await send('kill', { signal })).toBe(false);
    exits.push(await send('die', { exitCode: '137' }));
    schedule.alarm.reset();
  }
  expect(exits).toEqual([true, true, true, true, false]);
  expect(await send('die', CRASH)).toBe(true);
});

it.each(['15', '2', '3', '28', '37'])('rings for a clean exit after signal %s', async (signal) => {
  const { send } = await listening();
  await send('kill', { signal });
  expect(await send('die', { exitCode: '0' })).toBe(true);
});

it('ends the pause after a crash, and then checks twice', async () => {
  const { schedule, send } = await listening();
  expect(schedule.isDue(false)).toBe(false);
  const began = performance.now();
  await Promise.all([schedule.wait(false, {}), send('die', CRASH)]);
  expect(performance.now() - began).toBeLessThan(HEARTBEAT_MS);
  const checks = [1, 2, 3].map(() => {
    const isDue = schedule.isDue(false);
    schedule.checked(performance.now(), 60_000);
    return isDue;
  });
  expect(checks).toEqual([true, true, false]);
});

it('keeps listening to a host that is too busy for another request', async () => {
  const { send } = await listening(() => Promise.reject(new Error('no answer')));
  expect(await send('die', CRASH)).toBe(true);
});

it.each([
  [10, 20, undefined],
  [60, 60, undefined],
  [100, 77, '  and 23 more'],
])('gives a summary of %i problems %i whole lines, and the ending %j', (count, lines, ending) => {
  const [line, advice] = ['p'.repeat(50), 'a'.repeat(50)];
  const summary = summaryOf([['shop: unhealthy'], ...Array(count).fill([line, advice])], english);
  const [, ...rest] = summary.split('\n');
  const whole = rest.filter((one) => one === line || one === advice);
  expect([whole.length, rest[whole.length]]).toEqual([lines, ending]);
  expect(summary.length).toBeLessThanOrEqual(4000);
});
