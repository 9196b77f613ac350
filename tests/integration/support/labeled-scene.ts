/** A deployed cluster with labeled and unlabeled containers, and counts of who reaches them. */
import { afterAll, afterEach, beforeAll, describe, expect } from 'vitest';
import { guardLayout } from '../../../src/shared/capabilities/port-guard/desired/guard.js';
import { registrarName } from '../../../src/shared/capabilities/registrar/desired/paths.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { countDuring, overInternet, serving } from './internet.js';
import {
  enterInternet,
  HOME,
  leaveInternet,
  MEMBER,
  NFTABLES,
  onHome,
  untilCluster,
} from './labeled-host.js';
import { install } from './packages.js';
import { applyTo, until } from './range.js';
import { onRented, publicAddress, type Stranger, type Target } from './rented.js';

export const [CACHE, SITE, UNLABELED] = [6379, 8080, 9000];
export const LONG = 900_000;

/** Set by {@link withLabeledContainers}. A test that replaces the cluster sets its document. */
export const scene = {} as { topology: Topology; stranger: Stranger };

export const portsIn = (range: string): number[] => {
  const [first = 0, last = 0] = range.split('-').map(Number);
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
};
export const fromOutside = (...ports: number[]): Target[] =>
  ports.flatMap((port) => overInternet(HOME, port));
export const fromNeighbor = (...ports: number[]): Target[] =>
  ports.map((port): Target => `tcp/${publicAddress(HOME)}/${port}`);
export const OPEN = fromOutside(80, SITE, UNLABELED);
export const registrar = (): string => registrarName(scene.topology.id);

export const untilReached = (targets: readonly Target[], ms = 60_000) =>
  until('the stranger reaches its targets', ms, async () => {
    const reached = await scene.stranger.reaches(targets);
    expect(targets.filter((target) => !reached.includes(target))).toEqual([]);
    return true;
  });

/** Counts the stranger's connections to these targets, and those that visitors and a member lose. */
export async function watched(
  what: string,
  targets: readonly Target[],
  work: () => Promise<unknown>,
  open = OPEN,
) {
  const run = (script: string) => scene.stranger.run(script);
  const counts = await countDuring(
    {
      stranger: { run, targets, isEager: true },
      visitor: { run, targets: open },
      member: { run: (script) => onRented(MEMBER, script), targets: fromOutside(CACHE).slice(0, 1) },
    },
    work,
  );
  console.log(
    what,
    JSON.stringify(counts, ['stranger', 'visitor', 'member', 'reached', 'missed']),
    ...counts.stranger.at,
  );
  expect(counts.stranger.missed).toBeGreaterThan(20);
  return { intrusions: counts.stranger.reached, losses: counts.visitor.missed + counts.member.missed };
}

export const NONE = { intrusions: 0, losses: 0 };

/** Deploys the cluster for the tests of a suite, and removes their own containers after each. */
export function withLabeledContainers(): void {
  beforeAll(async () => {
    [scene.topology, scene.stranger] = await enterInternet([String(SITE)]);
    expect((await applyTo(scene.topology)).summary).toMatchObject({ result: 'done', failed: [] });
    await onHome(
      [
        serving('cache', `-l SERVICE_NAME=cache -p ${CACHE}:80`),
        serving('site', `-l SERVICE_NAME=site -p 80:80 -p ${SITE}:80`),
        serving('unlabeled', `-p ${UNLABELED}:80`),
      ].join('\n'),
    );
    await untilReached([...OPEN, ...fromNeighbor(CACHE)]);
  }, LONG);
  afterEach(async () => {
    const lasting = 'cache|site|unlabeled|consul.*|raftyard-.*';
    await onHome(`docker ps -a --format '{{.Names}}' | grep -vxE '${lasting}' | xargs -r docker rm -f
docker start ${registrar()}`);
    await untilCluster(scene.topology);
  }, LONG);
  afterAll(() => leaveInternet(scene.topology), LONG);
}

/**
 * Defines the same tests with iptables, and then with nftables.
 * @param define its `fresh` returns a port that no label has closed with the other filter
 */
export function describeEachFilter(define: (name: string, fresh: (port: number) => number) => void): void {
  describe('with iptables', { timeout: LONG }, () => define('iptables', (port) => port));
  describe('with nftables', { timeout: LONG }, () => {
    beforeAll(async () => {
      const { topology } = scene;
      await install(topology, HOME, ...NFTABLES);
      await onHome(`systemctl restart ${guardLayout(topology.id, topology.workdir).unit}`);
    }, LONG);
    define('nftables', (port) => port + 1000);
  });
}
