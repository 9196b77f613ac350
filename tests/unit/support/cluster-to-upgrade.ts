/** A stand-in for a cluster of Consul 1.8.7 that is upgraded: it runs what was applied last. */
import type { Services } from '../../../src/main/cli/services.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import type { Facts, PastRun, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { blockingIssues, isOmission, planApply } from '../../../src/shared/plan/index.js';
import { msg } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { versionNamed } from '../../../src/shared/values/index.js';
import type { Fakes } from '../cli/fake-io.js';
import { fakeServices } from '../cli/fake-io.js';
import { appliedFacts, bareFacts, threeServers } from '../plan/fixture.js';

export const first = threeServers({ image: 'hashicorp/consul:1.8.7' });

/** The same cluster with a client. */
export const withClient: Topology = {
  ...first,
  hosts: [
    ...first.hosts,
    ...first.hosts
      .slice(0, 1)
      .map((host) => ({ ...host, name: 'docker04', address: '192.0.2.4', advertise: '192.0.2.4' })),
  ],
  datacenters: first.datacenters.map((datacenter) => ({
    ...datacenter,
    nodes: [
      ...datacenter.nodes,
      {
        name: 'client1',
        host: 'docker04',
        role: 'client',
        bootstrap: false,
        container: 'consul',
        agentOptions: [],
      },
    ],
  })),
};

const RUNS: readonly PastRun[] = ['1.8.7', '1.6.10'].map((version, index) => ({
  run: version,
  at: `2026-01-0${2 - index}T10:00:00Z`,
  who: 'ann@laptop',
  kind: 'apply',
  plan: version,
  image: `hashicorp/consul:${version}`,
  operation: 'apply',
  what: [],
  titles: [],
  agents: 3,
  end: { at: `2026-01-0${2 - index}T10:04:30Z`, result: 'done', changed: 3 },
}));

export interface Faults {
  /** Image from which agents do not start. */
  readonly failing?: string;
  /** Host that cannot be reached. */
  readonly away?: string;
  /** Changes what is found on the first host. */
  readonly first?: (found: ReachableFacts) => ReachableFacts;
}

/**
 * @param documentText returns the document as it is now
 * @param done receives what is done to the cluster, in order
 */
export function clusterToUpgrade(documentText: () => string, done: string[], odd: Faults = {}): Services {
  let now: Topology | undefined;
  const images = new Set([first.image]);
  const factsFor = (topology: Topology): Facts => {
    const { image } = topology;
    now ??= topology;
    const bare = bareFacts(now);
    const found = appliedFacts(now, bare, planApply(now, bare));
    const version = versionNamed(now.image) ?? '';
    return Object.fromEntries(
      Object.entries(found).map(([host, one]) => {
        if (host === odd.away) {
          const error = new RaftyardError('host-unreachable', msg`no route`, { host });
          return [host, { host, reachable: false, error: error.toEnvelope() }];
        }
        if (!one.reachable || one.agent === undefined) return [host, one];
        const now: ReachableFacts = {
          ...one,
          agent: { ...one.agent, version },
          image: { reference: image, present: images.has(image) },
          workdir: { ...one.workdir, runs: RUNS },
        };
        return [host, host === 'docker01' && odd.first !== undefined ? odd.first(now) : now];
      }),
    );
  };
  const applyPlan: Fakes['applyPlan'] = async (topology, plan) => {
    const [stopper] = blockingIssues(plan);
    if (stopper !== undefined) throw new RaftyardError('blocked', stopper.message);
    const kinds = new Set(plan.steps.map(({ action }) => action.kind));
    const fails = kinds.has('container-replace') && topology.image === odd.failing;
    const written = versionNamed(documentText().match(/image: (.*)/)?.[1] ?? '');
    if (kinds.has('image-pull')) images.add(topology.image);
    if (kinds.has('snapshot')) done.push('snapshot');
    if (kinds.has('container-replace')) {
      done.push(`${versionNamed(topology.image)} with ${written} in the document`);
      if (!fails) now = topology;
    } else done.push(`images of ${versionNamed(topology.image)}`);
    const result = fails ? 'failed' : plan.issues.some(isOmission) ? 'partial' : 'done';
    return { result, changed: 1, skipped: 0, failed: [], hosts: {} };
  };
  return fakeServices({
    createConnector: () => ({
      connect: () => Promise.reject(new Error('no host may be dialled here')),
      close: async () => undefined,
    }),
    preflight: async (topology) => factsFor(topology),
    applyPlan,
  });
}
