/** A deployed cluster, and the commands that its operator runs on it. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import type { Topology } from '../../../src/shared/topology/types.js';
import { ClusterLife, run } from '../../story/cluster-life.js';
import { bareHosts, raftyard, rangeDocument, rootScript } from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';

/** The cluster of the current `describe`. */
export let life: ClusterLife;

export const start = (...args: string[]): ChildProcessWithoutNullStreams =>
  spawn(process.execPath, ['bin/raftyard.js', '--lang', 'en', ...args]);
export const consulArgs = (options: readonly string[], args: readonly string[]): string[] => [
  ...['consul', life.file, ...life.unlock, ...options, '--', ...args],
];
export const read = (...args: string[]) => raftyard(...consulArgs([], args));
export const write = (...args: string[]) => run(0, ...consulArgs(['--write'], args));
export const onFirst = (script: string): Promise<string> => rootScript(life.plain, 'docker01', script);
export const newToken = async (): Promise<string> => {
  const { code, stdout, stderr } = await raftyard(
    'token',
    life.file,
    '--ttl',
    '30m',
    '--yes',
    ...life.unlock,
  );
  expect(code, stderr).toBe(0);
  return stdout.trim();
};
export const api = (token: string, path: string): Promise<string> =>
  onFirst(`curl -s -H 'X-Consul-Token: ${token}' 127.0.0.1:8500/v1/${path}`);

/** Deploys a cluster for the tests of a `describe`. */
export function deployCluster(document: () => Promise<Topology>): void {
  beforeAll(async () => {
    life = new ClusterLife(await document());
    await bareHosts(life.plain);
    await life.apply();
  }, 600_000);
  beforeEach(afterEarlierSteps);
  afterAll(() => bareHosts(life.plain), 120_000);
}

/** The range's document with its first server alone. */
export async function single(change: Partial<Topology>): Promise<Topology> {
  const all = await rangeDocument(change);
  const datacenters = all.datacenters.map(({ name, nodes }) => ({ name, nodes: nodes.slice(0, 1) }));
  return { ...all, hosts: all.hosts.slice(0, 1), datacenters };
}
