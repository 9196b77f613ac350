/** When the window reads the containers of hosts, and which hosts. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { useDocument } from '../../../../src/renderer/stores/document.js';
import {
  shownListing,
  useListings,
  wantContainers,
} from '../../../../src/renderer/stores/host-containers.js';
import { useLive } from '../../../../src/renderer/stores/live.js';
import { useTabs } from '../../../../src/renderer/stores/tabs.js';
import type { LiveNode } from '../../../../src/shared/live/types.js';
import { serialiseTopology } from '../../../../src/shared/topology/index.js';
import { healthy, liveStateOf } from '../../live/fixture.js';
import { threeServers } from '../../plan/fixture.js';

let asked: string[][];
let fails: boolean;
let page: EventTarget & { visibilityState: string };
let report: (change: { host: string }) => void;
let wanted: (() => void)[];

function watch(second: Partial<LiveNode> = {}): void {
  const state = liveStateOf(healthy());
  const datacenters = state.datacenters.map((one) => ({
    ...one,
    nodes: one.nodes.map(
      (node): LiveNode => ({ ...node, container: 'running', ...(node.name === 'node2' && second) }),
    ),
  }));
  useLive.setState({ watching: true, liveState: { ...state, datacenters } });
}

const want = (...hosts: string[]) => wanted.push(...hosts.map(wantContainers));
const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);
const listing = (host: string) => useListings.getState().listings.get(host);

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  [asked, fails, wanted] = [[], false, []];
  page = Object.assign(new EventTarget(), { visibilityState: 'visible' });
  const invoke = async (_channel: string, { hosts }: { hosts: string[] }) => {
    asked.push(hosts);
    if (fails) return { ok: false, error: { code: 'io', message: 'failed' } };
    return {
      ok: true,
      value: { hosts: hosts.map((host) => ({ host, registrar: 'running', containers: [] })) },
    };
  };
  const on = (_event: string, listener: typeof report) => {
    report = listener;
    return () => undefined;
  };
  vi.stubGlobal('window', { raftyard: { invoke, on } });
  vi.stubGlobal('document', page);
  useTabs.setState(useTabs.getInitialState());
  useDocument.getState().open({ path: null, text: serialiseTopology(threeServers()), layout: {} });
  watch();
});
afterEach(async () => {
  for (const end of wanted) end();
  await pass(70);
  useListings.setState(useListings.getInitialState());
  useLive.setState(useLive.getInitialState());
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

it('reads all wanted hosts in one poll, and keeps a listing that has not changed', async () => {
  want('docker01', 'docker02', 'docker01');
  await pass(2);
  const first = listing('docker01');
  wanted.splice(0, 2).forEach((end) => void end());
  await pass(60);
  expect(asked).toEqual([['docker01', 'docker02'], ['docker01']]);
  expect([listing('docker01') === first, listing('docker02')]).toEqual([true, undefined]);
});

it('shows no old answer after a failed read, and soon tries again', async () => {
  want('docker01');
  await pass(2);
  expect(listing('docker01')).toMatchObject({ host: 'docker01' });
  fails = true;
  await pass(60);
  expect(listing('docker01')).toBe('failed');
  fails = false;
  await pass(15);
  expect(listing('docker01')).toMatchObject({ host: 'docker01' });
});

it('reads a quiet host once a minute, and a host whose containers have changed at once', async () => {
  want('docker01', 'docker02');
  await pass(30);
  report({ host: 'docker02' });
  await pass(2);
  expect(asked).toEqual([['docker01', 'docker02'], ['docker02']]);
});

it('shows the last answer after a return, until the host has been read again', async () => {
  const shown = (watching = true) => shownListing(useListings.getState(), 'docker01', watching);
  want('docker01');
  await pass(2);
  const first = shown();
  wanted.pop()?.();
  await pass(2);
  expect(listing('docker01')).toBeUndefined();
  want('docker01');
  expect([shown() === first, shown(false)]).toEqual([true, undefined]);
  fails = true;
  await pass(2);
  expect([shown(), useListings.getState().lastRead.get('docker01')]).toEqual(['failed', first]);
});

it('reads nothing while the window is hidden', async () => {
  page.visibilityState = 'hidden';
  want('docker01');
  await pass(60);
  expect(asked).toEqual([]);
  page.visibilityState = 'visible';
  page.dispatchEvent(new Event('visibilitychange'));
  await pass(2);
  expect(asked).toEqual([['docker01']]);
});

it('leaves out a node that is only drawn, and reads it soon after it is deployed', async () => {
  watch({ container: 'missing', status: 'missing', voter: null });
  want('docker02');
  await pass(2);
  expect([asked, listing('docker02')]).toEqual([[], undefined]);
  watch();
  await pass(2);
  expect(asked).toEqual([['docker02']]);
});

it('reads only the host that has changed', async () => {
  want('docker01', 'docker02');
  await pass(2);
  watch({ container: 'exited' });
  await pass(2);
  expect(asked).toEqual([['docker01', 'docker02'], ['docker02']]);
});
