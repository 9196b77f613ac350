import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import {
  askRegistry as ask,
  cancelRegistry,
  versionsQuery,
} from '../../../../src/renderer/features/topology/inspector/image-offers.js';
import { queryClient } from '../../../../src/renderer/lib/queries.js';
import { useDocument } from '../../../../src/renderer/stores/document.js';
import type { ErrorEnvelope } from '../../../../src/shared/errors.js';

const LIST = { registry: 'docker.io', versions: ['2.0.3'], host: null };
const refusal = (code: ErrorEnvelope['code']) => ({
  ok: false,
  error: { code, message: 'no', retryable: true },
});
const invoke = vi.fn<(channel: string, request: unknown) => Promise<unknown>>();
const of = (place: string) => queryClient.getQueryData(versionsQuery(place).queryKey);

beforeEach(() => {
  invoke.mockReset();
  vi.stubGlobal('window', { raftyard: { invoke } });
  useDocument.setState({ text: 'text' });
  queryClient.clear();
});
afterEach(() => {
  vi.unstubAllGlobals();
});

it('a registry is queried once per document, whatever it returns', async () => {
  invoke.mockResolvedValueOnce({ ok: true, value: LIST }).mockResolvedValueOnce(refusal('image-unavailable'));
  const first = ask('a');
  expect(queryClient.isFetching(versionsQuery('a'))).toBe(1);
  await Promise.all([first, ask('a')]);
  await ask('b');
  await ask('a');
  await ask('b');
  expect(of('a')).toEqual({ data: LIST });
  expect(of('b')).toMatchObject({ error: { code: 'image-unavailable' } });
  expect(invoke).toHaveBeenCalledTimes(2);
});

it('a registry is queried again, thoroughly, on the user’s request', async () => {
  invoke.mockResolvedValueOnce(refusal('secrets-needed')).mockResolvedValueOnce({ ok: true, value: LIST });
  await ask('a');
  await ask('a', true);
  expect(invoke.mock.calls.map(([, request]) => request)).toMatchObject([
    { text: 'text' },
    { thorough: true },
  ]);
  expect(invoke.mock.calls[0]?.[1]).not.toHaveProperty('thorough');
  expect(of('a')).toEqual({ data: LIST });
});

it('a cancelled query restores the previous state', async () => {
  invoke.mockResolvedValueOnce(refusal('image-unavailable'));
  await ask('a');
  const before = of('a');
  invoke.mockImplementation(async (channel) =>
    channel === 'task:cancel' ? { ok: true } : refusal('cancelled'),
  );
  const again = ask('a', true);
  await cancelRegistry('a');
  await again;
  expect(of('a')).toEqual(before);
  expect(invoke.mock.calls.map(([channel]) => channel)).toContain('task:cancel');
});

it('a dismissed prompt is not remembered', async () => {
  invoke.mockResolvedValueOnce(refusal('cancelled')).mockResolvedValueOnce({ ok: true, value: LIST });
  await ask('a');
  await ask('a');
  expect(of('a')).toEqual({ data: LIST });
});
