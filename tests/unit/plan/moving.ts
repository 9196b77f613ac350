/** Facts of a deployed cluster, as preflight reports them for a changed document. */
import { duringMove } from '../../../src/main/engine/preflight/previous-workdir.js';
import { desiredNodes, renderSecrets } from '../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import type { DnsFacts } from '../../../src/shared/plan/capability-data/dns.js';
import { desiredOn } from '../../../src/shared/plan/discovered.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { appliedFacts, bareFacts } from './fixture.js';
import { KNOWN, STAGES, VALUES } from './secured.js';

const ANONYMOUS = 'a'.repeat(64);
const bridge = { interface: 'docker0', address: '172.17.0.1' };
const DNS: DnsFacts = {
  bridge,
  subnets: ['172.17.0.0/16'],
  bridgeTrusted: true,
  resolvers: ['192.0.2.53'],
  search: [],
  daemonJson: {
    path: '/etc/docker/daemon.json',
    state: 'absent',
    used: false,
    mode: 0o644,
    dns: [],
    search: [],
  },
  flags: { dns: [], search: [] },
  pending: false,
  running: [],
  resolved: { active: true, version: 252, asked: true, global: [] },
};

/** What a host needs for `dns`, `api: containers` and the registrar. */
const ABILITIES: Partial<ReachableFacts> = {
  dns: DNS,
  containerApi: { bridge, bridgeTrusted: true, guard: 'missing', watched: false },
  registrar: { image: { id: 'sha256:2', digests: [] }, program: 'b'.repeat(64) },
};

/** Returns the facts with each reachable host changed. */
export const onEach = (
  facts: Facts,
  change: (found: ReachableFacts) => ReachableFacts,
): Record<string, ReachableFacts> =>
  Object.fromEntries(
    Object.entries(facts).flatMap(([host, found]) => (found.reachable ? [[host, change(found)]] : [])),
  );

/** Returns the facts of hosts on which a document was applied, with at most gossip encryption. */
export function deployedWith(
  topology: Topology,
  atFirst: Partial<ReachableFacts> = {},
): Record<string, ReachableFacts> {
  const bare = onEach(bareFacts(topology), (found) => ({ ...found, ...ABILITIES }));
  const plan = planApply(
    topology,
    onEach(bare, (found) => ({ ...found, ...atFirst })),
    { secrets: KNOWN },
  );
  const nodes = desiredOn(topology, bare);
  const peers = desiredNodes(topology).flatMap(({ role, advertise }) =>
    role === 'server' ? `${advertise}:8300` : [],
  );
  const applied = onEach(appliedFacts(topology, bare, plan), (found) => {
    const { container: desired, volume } = nodes.find(({ host }) => host === found.host) ?? {};
    const data = { type: 'volume', source: ANONYMOUS, target: '/consul/data', readOnly: false };
    const files = plan.steps.flatMap(({ host, action }) => {
      if (host !== found.host || (action.kind !== 'file' && action.kind !== 'secret-file')) return [];
      const content = action.kind === 'file' ? action.content : renderSecrets(action.template, VALUES);
      return { path: action.path, mode: action.mode, sha256: sha256Hex(content) };
    });
    const engine = plan.steps.find(
      ({ host, action }) => host === found.host && action.kind === 'engine-dns',
    )?.action;
    const gossip = STAGES[topology.secure.gossip ? 3 : 0];
    const version = topology.image.split(':')[1] ?? '';
    return {
      ...found,
      containers: found.containers.map((container) => ({
        ...container,
        ...(desired && { labels: desired.labels, command: desired.command, env: desired.env }),
        mounts: volume === undefined ? [data, ...container.mounts] : container.mounts,
      })),
      workdir: { ...found.workdir, files },
      dns:
        engine?.kind === 'engine-dns'
          ? {
              ...DNS,
              daemonJson: { ...DNS.daemonJson, state: 'good', dns: engine.dns, search: engine.search },
            }
          : DNS,
      ...(found.agent && gossip && { agent: { ...found.agent, version, peers, gossip } }),
    };
  });
  return { ...bare, ...applied };
}

/** Returns what preflight finds with the document `after` on hosts that have `before`. */
export const inspectedFor = (
  after: Topology,
  before: Topology,
  facts: Facts,
): Record<string, ReachableFacts> =>
  onEach(facts, (there) =>
    after.workdir === before.workdir
      ? there
      : duringMove(after, { ...there, workdir: { exists: false, files: [] } }, there, [before.workdir]),
  );
