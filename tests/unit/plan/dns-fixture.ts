import {
  lacksLocalAgent,
  resolverPaths,
  sourceIn,
  upstreamIn,
} from '../../../src/shared/capabilities/dns/desired/resolver.js';
import { installedPaths } from '../../../src/shared/capabilities/dns/desired/watchdog-control.js';
import { desiredNodes } from '../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import type { DnsFacts } from '../../../src/shared/plan/capability-data/dns.js';
import { discoveredSettings } from '../../../src/shared/plan/discovered.js';
import type { ReachableFacts } from '../../../src/shared/plan/facts.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import type { DnsOptions, Topology } from '../../../src/shared/topology/types.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';

export const DNS: DnsOptions = { containers: true, hosts: false, upstream: [], search: ['service.consul'] };
export const absent = { state: 'absent', used: false, mode: 0o644, dns: [], search: [] } as const;
export const LOOK: DnsFacts = {
  bridge: { interface: 'docker0', address: '172.17.0.1' },
  subnets: ['172.17.0.0/16'],
  bridgeTrusted: true,
  resolvers: ['192.0.2.53'],
  search: ['corp.example'],
  daemonJson: { ...absent, path: '/etc/docker/daemon.json' },
  flags: { dns: [], search: [] },
  pending: false,
  running: [],
};

export const named = (change: Partial<DnsOptions> = {}): Topology =>
  threeServers({ dns: { ...DNS, ...change } });
export type Look = Record<string, ReachableFacts>;
export const seen = (
  topology: Topology,
  change: Partial<DnsFacts> = {},
  more: Partial<ReachableFacts> = {},
): Look =>
  Object.fromEntries(
    Object.entries(bareFacts(topology)).map(([host, facts]) => [
      host,
      { ...facts, ...more, dns: { ...LOOK, ...change } },
    ]),
  );

/** The hosts after the plan went through, their engines and resolvers as its steps say. */
export function after(topology: Topology, before: Look, plan: Plan): Look {
  const found = discoveredSettings(topology, before);
  const nodes = desiredNodes(topology, found);
  const facts = appliedFacts(topology, before, plan) as Look;
  return Object.fromEntries(
    Object.entries(facts).map(([host, value]) => {
      const node = nodes.find((entry) => entry.host === host);
      const steps = plan.steps.filter((step) => step.host === host);
      let dns = value.dns ?? LOOK;
      let outside = (before[host]?.workdir.files ?? []).filter(({ path }) => path.startsWith('/etc/'));
      const put = (path: string, content: string | undefined): void => {
        outside = outside.filter((file) => file.path !== path);
        if (content !== undefined) outside.push({ path, mode: 0o644, sha256: sha256Hex(content) });
      };
      for (const step of steps) {
        const action = step.action.kind === 'engine-dns-write' ? step.action.change : step.action;
        if (action.kind === 'resolver-run') {
          const { name, image, labels } = action.container;
          const containers = [{ id: 'resolver', name, image, labels, imageId: 'sha256:2', running: true }];
          dns = { ...dns, resolver: { containers, users: [], image: { id: 'sha256:2', digests: [] } } };
          put(resolverPaths(topology.id).corefile, action.corefile);
          const source = sourceIn(action.corefile) ?? 'fixed';
          const followed = source === 'fixed' ? [] : (upstreamIn(action.corefile) ?? []);
          dns = {
            ...dns,
            surroundings: {
              ...dns.surroundings,
              source,
              followed,
              omitsLocalAgent: lacksLocalAgent(action.corefile),
            },
          };
        }
        if (action.kind === 'resolver-watchdog') {
          for (const path of installedPaths(topology.id))
            put(path, (action.files.find((file) => file.path === path) ?? action.files.at(-1))?.content);
          dns = { ...dns, surroundings: { ...dns.surroundings, watchdog: 'active' } };
        }
        if (action.kind === 'engine-dns')
          dns = {
            ...dns,
            daemonJson: { ...dns.daemonJson, state: 'good', dns: action.dns, search: action.search },
          };
        if (action.kind === 'host-resolver' && dns.resolved !== undefined && action.content !== null)
          dns = { ...dns, resolved: { ...dns.resolved, sha256: sha256Hex(action.content) } };
      }
      const last = steps.findLast(({ action }) => action.kind === 'record')?.action;
      const state =
        last?.kind === 'record'
          ? { ...last.state, since: 'then', updated: 'then', lastPlan: plan.id }
          : undefined;
      return [
        host,
        {
          ...value,
          dns,
          containers: value.containers.map((container) => ({
            ...container,
            labels: node?.container.labels ?? {},
            command: node?.container.command ?? [],
            env: [...(node?.container.env ?? []), 'PATH=/bin'],
          })),
          workdir: {
            ...value.workdir,
            files: [
              ...(node?.files ?? []).map(({ path, mode, content }) => ({
                path,
                mode,
                sha256: sha256Hex(content),
              })),
              ...outside,
            ],
            ...(state === undefined ? {} : { state }),
          },
        },
      ];
    }),
  );
}

export const stepsOfKind = (plan: Plan, kind: Step['action']['kind']): Step[] =>
  plan.steps.filter(({ action }) => action.kind === kind);
export const codes = (plan: Plan): string[] => plan.issues.map(({ code }) => code);
/** Returns the direct and transitive dependencies of a step. */
export function waitsFor(plan: Plan, step: Step | undefined): Set<string> {
  const all = new Set<string>();
  const visit = (ids: readonly string[]): void => {
    for (const id of ids)
      if (!all.has(id)) {
        all.add(id);
        visit(plan.steps.find((entry) => entry.id === id)?.needs ?? []);
      }
  };
  visit(step?.needs ?? []);
  return all;
}
