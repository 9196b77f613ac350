/**
 * The upgrade path from the running Consul version to a target version: each version on the path, and its changes for this cluster. Pure.
 * Each version is applied as a document with that image, using the same plan as any other change.
 */
import { imageFamily, isEnterprise, listensOn, parseAgentCommand } from '../consul/index.js';
import { desiredNodes } from '../desired/index.js';
import { RaftyardError } from '../errors.js';
import { durationText, type Message, msg, suggest } from '../text/index.js';
import { allNodes } from '../topology/index.js';
import type { Topology } from '../topology/types.js';
import {
  compareVersions,
  isGone,
  parseImage,
  parseVersion,
  reaches,
  type Version,
  versionNamed,
  withoutTag,
} from '../values/index.js';
import {
  BEHAVIOUR_CHANGES,
  CAPABILITIES,
  type Capability,
  faultsOf,
  intermediateVersions,
  isOutOfSupport,
  isUntried,
  upgradeProblem,
} from '../versions/index.js';
import type { Facts } from './facts.js';
import { existingContainer, isOurs } from './host/compare.js';
import { isOmission } from './plan.js';
import { type LegacyTokens, legacyTokensText } from './security/legacy-tokens.js';
import type { Plan } from './types.js';

export interface UpgradeStop {
  readonly version: string;
  /** The document's image at this version, without a digest. */
  readonly image: string;
  /** Changes in this version that affect this cluster. */
  readonly changes: readonly Message[];
  /** Known faults and other reasons not to stay on this version. */
  readonly warnings: readonly Message[];
}

export interface UpgradePath {
  /** The oldest version that runs. */
  readonly from: string;
  readonly to: string;
  /** Empty if every agent runs the version and the document names it. */
  readonly stops: readonly UpgradeStop[];
}

/** An upgrade in the cluster's run history. */
export interface PastUpgrade {
  readonly from: string;
  readonly to: string;
  readonly ms: number;
}

/** A cluster's upgrade path, with the facts from its hosts. */
export interface ClusterWay extends UpgradePath {
  /** Agents that do not run the version yet. */
  readonly behind: readonly Behind[];
  /** Absent if none is recorded. */
  readonly last?: PastUpgrade;
}

/** Describes how long the last upgrade took, as an estimate for the next one. */
export const lastUpgradeText = ({ from, to, ms }: PastUpgrade): Message =>
  msg`The last upgrade, from Consul ${from} to ${to}, took ${durationText(ms)}.`;

/** A part of an upgrade; the parts are done in order. */
export interface UpgradeTask {
  /**
   * `images`: distributes a version's image to the hosts. `apply`: upgrades the agents to it; the document is updated before the first
   * step.
   */
  readonly kind: 'images' | 'apply';
  readonly version: string;
  readonly image: string;
}

/** Describes the procedure of every upgrade, and the parts that cannot be undone. */
export const UPGRADE_ORDER = msg`All hosts fetch the images first. Then, for each version, a snapshot is saved and the agents are recreated one at a time.`;
export const NO_DOWNGRADE = msg`An upgrade cannot be undone: an earlier Consul may not be able to read the data. To go back, restore a snapshot into a new cluster.`;

const refuse = (message: Message, hint: Message): RaftyardError =>
  new RaftyardError('usage', message, { hint });

const byVersion = (a: string, b: string): number => {
  const [one, other] = [parseVersion(a), parseVersion(b)];
  return one === undefined || other === undefined ? 0 : compareVersions(one, other);
};

const isSame = (named: Version | undefined, version: string): boolean => {
  const other = parseVersion(version);
  return named !== undefined && other !== undefined && compareVersions(named, other) === 0;
};

/** Returns the document's image at another version: the same repository, with the version replaced in its tag. */
export function imageAt(image: string, version: string): string {
  const { tag = '' } = parseImage(image);
  const named = versionNamed(image);
  const next = `${withoutTag(image)}:${named === undefined ? version : tag.replace(named, version)}`;
  // Docker Hub's former official image ended with Consul 1.15.
  return isGone(next) ? `hashicorp/consul:${version}` : next;
}

/** Returns whether a version boundary lies between two versions: after `from`, and not after `to`. */
const crossed = (boundary: string | undefined, from: string, to: string): boolean =>
  boundary !== undefined && reaches(from, boundary) === false && reaches(to, boundary) === true;

/** Returns how an upgrade affects an agent option that the document uses. */
function optionChange(row: Capability, value: string | undefined, from: string, to: string): Message | null {
  const { name, until, deprecated, only } = row;
  if (crossed(until, from, to)) return msg`-${name} no longer exists and is omitted`;
  if (crossed(only?.since, from, to) && value !== undefined && only?.values.includes(value) === false)
    return msg`-${name}=${value} is no longer accepted and is omitted`;
  if (deprecated !== undefined && crossed(deprecated.since, from, to))
    return msg`-${name} is deprecated: use -${deprecated.instead}`;
  return null;
}

/** Returns what changes for a cluster between two versions, from the capability table. */
function changesBetween(
  topology: Topology,
  from: string,
  to: string,
  legacy: LegacyTokens | undefined,
): readonly Message[] {
  const nodes = allNodes(topology).map(({ node }) => node);
  const options = parseAgentCommand([
    ...topology.agentOptions,
    ...nodes.flatMap((node) => node.agentOptions),
  ]);
  const ports = (version: string): ReadonlySet<number> => {
    const family = { family: imageFamily(topology.image).family, version };
    return new Set(nodes.flatMap(({ role }) => listensOn({ family, role }).map(({ port }) => port)));
  };
  const [before, after] = [ports(from), ports(to)];
  const opened = [...after].filter((port) => !before.has(port));
  const closed = [...before].filter((port) => !after.has(port));
  const found = new Map<string, Message>();
  for (const row of CAPABILITIES) {
    if (row.kind === 'flag')
      for (const { value } of options.filter(({ name }) => name === row.name)) {
        const change = optionChange(row, value, from, to);
        if (change !== null) found.set(row.name, change);
      }
    else if (row.kind === 'right' && topology.secure.acl) {
      if (crossed(row.since, from, to))
        found.set(row.name, msg`ACL tokens need an additional permission: ${row.name}`);
      if (crossed(row.until, from, to)) found.set(row.name, msg`No longer accepted: ${row.name}`);
    } else if (row.kind === 'data' && crossed(row.since, from, to))
      found.set(
        row.name,
        msg`Servers that start without data write ${row.name}, which earlier versions do not read`,
      );
  }
  return [
    ...(opened.length === 0
      ? []
      : [msg`Agents also listen on port ${opened}, which no other program may use`]),
    ...(closed.length === 0 ? [] : [msg`Agents no longer listen on port ${closed}`]),
    ...found.values(),
    ...BEHAVIOUR_CHANGES.filter(({ since }) => crossed(since, from, to)).flatMap(({ what, legacyAcl }) =>
      legacyAcl !== true ? what : legacy === undefined ? [] : (legacyTokensText(legacy) ?? []),
    ),
  ];
}

function warningsOf(version: string, enterprise: boolean): readonly Message[] {
  return [
    ...faultsOf(version, enterprise).map(({ reason }) => msg`Known issue: ${reason}`),
    ...(isOutOfSupport(version) === true && !enterprise ? [msg`Out of support`] : []),
    ...(isUntried(version) ? [msg`Not tested with Raftyard; support is based on its documentation`] : []),
  ];
}

/** Returns the versions that agents report. */
export const runningVersions = (facts: Facts): readonly string[] =>
  Object.values(facts).flatMap((found) =>
    found.reachable && found.agent !== undefined ? [found.agent.version] : [],
  );

/** An agent that does not run a version. */
export interface Behind {
  readonly node: string;
  /** Its current version; absent if it does not respond. */
  readonly version?: string;
  /** It runs in a container that Raftyard did not create, and so does not recreate. */
  readonly kept: boolean;
  /** For a client that an upgrade leaves out: its host, which cannot be reached. */
  readonly away?: string;
}

/** Returns the agents of the document that do not run a version, or do not answer. */
export const behind = (topology: Topology, facts: Facts, to: string): readonly Behind[] =>
  desiredNodes(topology).flatMap((node): readonly Behind[] => {
    const found = facts[node.host];
    if (found?.reachable !== true)
      return [{ node: node.node, kept: false, ...(node.role === 'client' ? { away: node.host } : {}) }];
    const version = found.agent?.version;
    if (version !== undefined && isSame(parseVersion(version), to)) return [];
    const container = existingContainer(node, found);
    return [
      {
        node: node.node,
        ...(version === undefined ? {} : { version }),
        kept: container !== undefined && !isOurs(container, node),
      },
    ];
  });

/** Returns the hosts of the clients that an upgrade leaves out. */
export const hostsLeftOut = ({ behind }: Pick<ClusterWay, 'behind'>): readonly string[] =>
  behind.flatMap(({ away }) => away ?? []);

/** Names the clients that an upgrade leaves out, before it begins; null if there are none. */
export function leftOutText({ behind }: Pick<ClusterWay, 'behind'>): Message | null {
  const clients = behind.flatMap(({ node, away }) => (away === undefined ? [] : [msg`${node} (${away})`]));
  return clients.length === 0
    ? null
    : msg`Skipped because their hosts are unreachable: ${clients}. These clients keep their Consul version until you upgrade again.`;
}

/** Returns whether a run completed its plan, skipping at most these hosts. */
export function completedExcept(
  hosts: readonly string[],
  { issues }: Pick<Plan, 'issues'>,
  { result, failed }: { readonly result: string; readonly failed: readonly unknown[] },
): boolean {
  if (result === 'done' || result === 'cancelled' || failed.length > 0) return result === 'done';
  const out = issues.filter(isOmission);
  return (
    out.length > 0 && out.every(({ code, host = '' }) => code === 'host-unreachable' && hosts.includes(host))
  );
}

/** Returns the versions that run, oldest first; that of the document's image if none is known. */
function sorted({ image }: Topology, reportedVersions: readonly string[]): readonly string[] {
  const named = imageFamily(image).version;
  return reportedVersions.length > 0
    ? [...reportedVersions].sort(byVersion)
    : named === undefined
      ? []
      : [named];
}

/**
 * Returns the upgrade path to a version. An interrupted upgrade resumes: the path starts at the oldest agent and skips versions that
 * another agent has passed.
 * @param reportedVersions versions of the agents, in any order; empty if none is known
 * @param to full version, `1.18.2`
 * @param legacy undefined if the cluster cannot have such tokens
 * @throws RaftyardError usage if there is no upgrade path
 */
export function planUpgradePath(
  topology: Topology,
  reportedVersions: readonly string[],
  to: string,
  legacy?: LegacyTokens,
): UpgradePath {
  const { image } = topology;
  const wanted = parseVersion(to);
  if (wanted?.patch === undefined || !/^[\d.]+$/.test(to))
    throw refuse(
      msg`${to} is not a full Consul version`,
      msg`Use a full version, such as --to 1.18.2. See docs/reference/consul-versions.md for the list.`,
    );
  const running = sorted(topology, reportedVersions);
  const [from, newest] = [running.at(0), running.at(-1)];
  if (from === undefined || newest === undefined)
    throw refuse(
      msg`cannot determine which Consul version this cluster runs: no agent responds, and ${image} does not include one`,
      msg`Start its agents first. The cluster’s status shows what is wrong${suggest('status')}.`,
    );
  const enterprise = isEnterprise(image, from);
  const stops = intermediateVersions(from, to, enterprise);
  const named = parseVersion(versionNamed(image) ?? '');
  // Tags of other repositories are not necessarily Consul versions. After an interruption, the document can name a version that no agent
  // runs yet.
  const likely = [...running, ...(stops ?? []), to];
  if (imageFamily(image).family === 'plain' && !likely.some((version) => isSame(named, version)))
    throw refuse(
      msg`the tag of ${image} is not its Consul version, so the image for another version cannot be determined`,
      msg`Set the new image in the document and apply it.`,
    );
  const back = byVersion(newest, to) > 0 ? upgradeProblem(newest, to, enterprise) : null;
  const problem = back ?? (stops === undefined ? upgradeProblem(from, to, enterprise) : null);
  if (problem !== null || stops === undefined)
    throw refuse(
      msg`cannot upgrade Consul ${newest} to ${to}: ${problem ?? msg`there is no upgrade path`}`,
      msg`docs/reference/consul-versions.md lists the versions.`,
    );
  const there = byVersion(from, to) === 0 && byVersion(newest, to) === 0 && versionNamed(image) === to;
  const ahead = there ? [] : [...stops.filter((stop) => byVersion(stop, newest) >= 0), to];
  return {
    from,
    to,
    stops: ahead.map((version, index) => ({
      version,
      image: imageAt(image, version),
      changes: changesBetween(topology, ahead[index - 1] ?? from, version, legacy),
      warnings: index === ahead.length - 1 ? warningsOf(version, enterprise) : [],
    })),
  };
}
