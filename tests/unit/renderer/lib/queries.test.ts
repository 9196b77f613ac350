import { onlineManager, QueryObserver } from '@tanstack/react-query';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { queryClient, readQuery } from '../../../../src/renderer/lib/queries.js';
import { useDocument } from '../../../../src/renderer/stores/document.js';

const invoke = vi.fn(async (_channel: string, _request: unknown) => ({ ok: true }));
const never = () => vi.fn((_task: string) => new Promise<never>(() => undefined));
const cached = () => queryClient.getQueryCache().getAll();
/** Subscribes as a mounted component does, and returns the function that unmounts it. */
const mount = (read: (task: string) => Promise<string>) =>
  new QueryObserver(queryClient, readQuery(['test'], read)).subscribe(() => undefined);

beforeEach(() => {
  invoke.mockClear();
  vi.stubGlobal('window', { raftyard: { invoke } });
  queryClient.clear();
});
afterEach(() => {
  onlineManager.setOnline(true);
  vi.unstubAllGlobals();
});

it('cancels the task in the main process when the view closes', () => {
  const read = never();
  mount(read)();
  expect(invoke.mock.calls).toEqual([['task:cancel', { task: read.mock.calls[0]?.[0] }]]);
});

it('drops a response when its view closes', async () => {
  const unmount = mount(async () => 'secret');
  await vi.waitFor(() => expect(cached()[0]?.state.data).toEqual({ data: 'secret' }));
  unmount();
  await vi.waitFor(() => expect(cached()).toEqual([]));
});

it('cancels and drops the queries of a document when another one opens', () => {
  const read = never();
  mount(read);
  useDocument.setState({ key: 'another' });
  expect(cached()).toEqual([]);
  expect(invoke).toHaveBeenCalledWith('task:cancel', { task: read.mock.calls[0]?.[0] });
});

it('reads while offline, does not retry, and keeps the last response with an error', async () => {
  onlineManager.setOnline(false);
  const read = vi.fn().mockResolvedValueOnce('first').mockRejectedValue(new Error('down'));
  mount(read);
  await queryClient.fetchQuery(readQuery(['test'], read));
  expect(await queryClient.fetchQuery(readQuery(['test'], read))).toMatchObject({
    data: 'first',
    error: { message: 'down' },
  });
  expect(read).toHaveBeenCalledTimes(2);
});
