/** Steps that prepare one host: record, firewall, directory, files, image, volume. */
import type { DesiredFile, DesiredNode } from '../../desired/types.js';
import { digestOf, sha256Hex } from '../../digest.js';
import { containerApiRules } from '../../features/container-api/plan-need.js';
import { firewallOfRule, firewallRules, hasRule, isManaged, isOpenable } from '../../shell/firewall.js';
import { fileOf, isPacketFilter } from '../../shell/packet-filter.js';
import { commandLine } from '../../shell/quote.js';
import { msg } from '../../text/index.js';
import type { SecurePart } from '../../topology/index.js';
import type { Lane } from '../builder.js';
import { isFor, type Membership, recordedNodes } from '../cluster/former-nodes.js';
import { recordedGone } from '../cluster/gone.js';
import type { DnsNeed } from '../dns/need.js';
import type { Facts, FirewallFacts, HostState, ReachableFacts } from '../facts.js';
import type { RecordedState } from '../types.js';
import { digestAt, fileAt } from './files.js';
import { recordsTimer } from './snapshots.js';

export interface HostInput {
  readonly node: DesiredNode;
  readonly facts: ReachableFacts;
  readonly all: Facts;
  readonly adopted: boolean;
  /** An image archive is available on this computer. */
  readonly archive: boolean;
  /** DNS changes; absent if there are none. */
  readonly dns?: DnsNeed;
  readonly membership: Membership;
  /** MinQuorum of its datacenter follows the number of servers. */
  readonly minQuorum?: boolean;
  /** The start script of an earlier version stays, in the working directory and in the record. */
  readonly keepsScript?: boolean;
}

/** Returns the path of the host state file, which records the host's state before Raftyard and the resources that Raftyard manages. */
export function statePath(workdir: string): string {
  return `${workdir}/.raftyard/state.json`;
}

/** Returns the path of an image archive on a host until it is loaded. */
export function uploadPath(workdir: string): string {
  return `${workdir}/.raftyard/image.tar`;
}

const octal = (mode: number): string => mode.toString(8).padStart(3, '0');

/** Returns the source addresses of other hosts, as measured towards a node's host. */
const measured = (node: DesiredNode, all: Facts, of: (host: string) => boolean): readonly string[] =>
  Object.values(all).flatMap((facts) => {
    if (!facts.reachable || facts.host === node.host || !of(facts.host)) return [];
    const source = facts.sourceTowards[node.host];
    return source === undefined || source.startsWith('127.') ? [] : [source];
  });

/** Returns the advertise addresses of the other nodes' hosts, and the source addresses measured for them. */
const peerSources = (node: DesiredNode, all: Facts, { placed }: Membership): string[] =>
  [...new Set([...node.firewall.sources, ...measured(node, all, (host) => placed.has(host))])].sort();

/** Returns the addresses of agents on other hosts that run until this plan makes them leave. */
function leavingSources(node: DesiredNode, all: Facts, { leaving, placed }: Membership): readonly string[] {
  const running = leaving.filter(({ alive, at }) => alive && at !== undefined && !placed.has(at.node.host));
  const hosts = new Set(running.map(({ at }) => at?.node.host));
  return [
    ...new Set([...running.map(({ address }) => address), ...measured(node, all, (host) => hosts.has(host))]),
  ];
}

/** Returns the addresses whose rules stay: members that cannot leave, and hosts that earlier versions allowed without a node. */
const keptSources = (node: DesiredNode, all: Facts, membership: Membership): readonly string[] => {
  const { placed, stuck, hosts } = membership;
  const former = new Set(hosts.map((host) => host.facts.host));
  return [
    ...stuck.map(({ address }) => address),
    ...measured(node, all, (host) => !placed.has(host) && !former.has(host)),
  ];
};

export interface FirewallNeed {
  readonly missing: readonly string[];
  readonly disable: boolean;
  readonly enable: boolean;
  /** Rules that are or will be ours, including stale ones. */
  readonly ours: readonly string[];
  /** Rules of ours that are no longer needed: closed after the missing ones are open. */
  readonly stale: readonly string[];
}

/** Returns whether the source address of every other node's host is known: otherwise a rule that seems obsolete may be needed. */
const seesAll = (host: string, all: Facts, { placed }: Membership): boolean =>
  Object.values(all).every(
    (facts) =>
      facts.host === host ||
      !placed.has(facts.host) ||
      (facts.reachable && facts.sourceTowards[host] !== undefined),
  );

/** Returns whether a recorded rule is still open; undefined if unknown. */
function isOpen({ kind, runtime, permanent, former = [] }: FirewallFacts, rule: string): boolean | undefined {
  const of = firewallOfRule(rule);
  if (of === kind) return hasRule(kind, runtime, rule) || hasRule(kind, permanent, rule);
  const other = former.find((entry) => entry.kind === of);
  return other === undefined ? undefined : hasRule(of, other.rules, rule);
}

/** Returns the changes that the firewall of a host needs, and the rules of ours that are obsolete. */
export function firewallNeed({ node, facts, all, adopted, membership }: HostInput): FirewallNeed {
  const { firewall } = facts;
  const { kind } = firewall;
  const { mode } = node.firewall;
  const recorded = facts.workdir.state?.rules ?? [];
  const none = { missing: [], disable: false, enable: false, ours: recorded, stale: [] };
  if (!isOpenable(kind)) return none;
  if (mode === 'disable') {
    // Stopping iptables or nftables removes every rule of the host, including Docker's and those of others.
    if (!isManaged(kind)) return none;
    return { ...none, disable: firewall.active || firewall.enabledAtBoot };
  }
  const before = facts.workdir.state?.firewallBefore;
  const enable =
    mode === 'open' &&
    facts.workdir.state?.firewallDisabled === true &&
    before?.active === true &&
    !firewall.active;
  if (!firewall.active && !enable) return none;
  const rulesFor = (sources: readonly string[]): readonly string[] =>
    firewallRules(
      kind,
      node.firewall.rules,
      sources,
      `raftyard-${node.clusterId.slice(0, 8)}`,
      firewall.chains,
    );
  const wanted = [...rulesFor(peerSources(node, all, membership)), ...containerApiRules({ node, facts })];
  const needed = new Set(wanted);
  const unwanted = recorded.filter((rule) => !needed.has(rule));
  const kept = keptSources(node, all, membership);
  // With `leave`, the firewall keeps what the cluster needs, and what was created for another firewall.
  const closes = (rule: string): boolean =>
    isOpen(firewall, rule) === true &&
    (mode === 'open' || firewallOfRule(rule) === kind) &&
    !kept.some((address) => isFor(rule, address));
  const stale = membership.known && seesAll(node.host, all, membership) ? unwanted.filter(closes) : [];
  if (mode === 'leave') return { ...none, stale };
  const permanent = (rule: string): boolean =>
    (isPacketFilter(kind) && fileOf(kind, rule, firewall.keptIn ?? {}) === undefined) ||
    hasRule(kind, firewall.permanent, rule);
  const lacks = (rule: string): boolean =>
    !permanent(rule) || !(enable || hasRule(kind, firewall.runtime, rule));
  const missing = wanted.filter(lacks);
  // Opened for this run only.
  const passing = rulesFor(leavingSources(node, all, membership)).filter(
    (rule) => !needed.has(rule) && lacks(rule),
  );
  // An existing rule that is not recorded belongs to the host's owner: destroy will not remove it.
  const own = new Set([...recorded, ...missing]);
  const ours = wanted.filter((rule) => own.has(rule));
  const left = unwanted.filter((rule) => isOpen(firewall, rule) !== false);
  if (adopted) return { ...none, enable };
  return {
    missing: [...missing, ...passing],
    disable: false,
    enable,
    ours: [...new Set([...ours, ...left, ...passing])],
    stale: [...new Set([...stale, ...passing])],
  };
}

/** A file that has to be written, and whether the existing one was created or edited outside Raftyard. */
export interface FileNeed {
  readonly file: DesiredFile;
  readonly state: 'new' | 'ours' | 'edited' | 'foreign';
}

/** Returns the files of a node that are missing, or differ in content or mode; none for an adopted container. */
export function fileNeeds(input: HostInput): FileNeed[] {
  if (input.adopted) return [];
  const { facts, node } = input;
  return node.files.slice(input.keepsScript === true ? 1 : 0).flatMap((file): FileNeed[] => {
    const have = fileAt(facts, file.path);
    const wanted = sha256Hex(file.content);
    if (have !== undefined && have.sha256 === wanted && (have.mode & 0o777) === file.mode) return [];
    if (have === undefined) return [{ file, state: 'new' }];
    const ours = facts.workdir.state?.files.find((entry) => entry.path === file.path);
    if (ours === undefined) return [{ file, state: have.sha256 === wanted ? 'ours' : 'foreign' }];
    const known = have.sha256 === ours.sha256 || have.sha256 === wanted;
    return [{ file, state: known ? ('ours' as const) : ('edited' as const) }];
  });
}

/** Returns the parts of `secure` that a host's state records as enabled. */
export const securedParts = (state: HostState | undefined): readonly SecurePart[] =>
  state?.secured ?? ((state?.secretFiles ?? []).length > 0 ? ['gossip'] : []);

/** Returns the services files to be removed: ours until they are gone. */
function formerServices({ node, facts }: HostInput): HostState['files'] {
  const { state, files } = facts.workdir;
  return (state?.files ?? []).filter(
    ({ path }) =>
      (path === node.services?.path || path === node.services?.otherPath) &&
      !node.files.some((file) => file.path === path) &&
      files.some((file) => file.path === path),
  );
}

/** Returns the IDs of our services: those of the document, and former ones that may still be registered. */
function recordedServices({ node, facts, adopted }: HostInput): Pick<HostState, 'services'> {
  const before = facts.workdir.state?.services ?? [];
  const wanted = adopted ? [] : (node.services?.registered ?? []).map(({ id }) => id);
  const reported = facts.agent?.services;
  const left = before.filter((id) => reported === undefined || reported.some((service) => service.id === id));
  const services = [...new Set([...wanted, ...left])];
  return services.length === 0 ? {} : { services };
}

/** Returns the adopted container's settings that a document cannot represent. */
function beyondOf({ node, facts }: HostInput): Pick<HostState, 'beyond' | 'dataIn'> {
  const { beyond = [], dataIn } = facts.containers.find(({ name }) => name === node.container.name) ?? {};
  return { ...(beyond.length === 0 ? {} : { beyond }), ...(dataIn === undefined ? {} : { dataIn }) };
}

/** Returns the servers declared lost. Every server's host keeps the list, since the hosts that first recorded it may leave. */
function recordedGoneOn({ node, facts, all }: HostInput): Pick<HostState, 'gone'> {
  const gone = node.role === 'server' ? recordedGone(node.clusterId, all) : facts.workdir.state?.gone;
  return gone === undefined || gone.length === 0 ? {} : { gone };
}

/** Returns the state that the record step writes: the state before the first step, and the resources that Raftyard manages from now on. */
export function recordedState(input: HostInput, need: FirewallNeed): RecordedState {
  const { node, facts, adopted, membership } = input;
  const previous = facts.workdir.state;
  const { kind, active, enabledAtBoot } = facts.firewall;
  return {
    version: 1,
    clusterId: node.clusterId,
    clusterName: node.clusterName,
    node: node.node,
    firewallBefore: previous?.firewallBefore ?? { kind, active, enabledAtBoot },
    rules: need.ours,
    firewallDisabled: need.disable || (previous?.firewallDisabled === true && !need.enable),
    files: adopted
      ? (previous?.files ?? [])
      : [
          ...node.files.map(({ path, content }, index) => {
            const kept = index === 0 && input.keepsScript === true ? digestAt(facts, path) : undefined;
            return { path, sha256: kept ?? sha256Hex(content) };
          }),
          ...formerServices(input),
        ],
    ...(node.fileSettings === undefined || adopted ? {} : { fileSettings: node.fileSettings }),
    ...(node.secret === undefined || adopted
      ? previous?.secretFiles === undefined
        ? {}
        : { secretFiles: previous.secretFiles, secured: securedParts(previous) }
      : {
          // Includes those of an earlier role: a client that was a server still has its certificate.
          secretFiles: [
            ...new Set([
              node.secret.path,
              ...node.secret.files.map((file) => file.path),
              ...(node.services?.secret === undefined ? [] : [node.services.secret.path]),
              ...(previous?.secretFiles ?? []),
            ]),
          ],
          secured: node.secret.parts.map(({ part }) => part),
        }),
    ...recordedServices(input),
    ...(input.dns?.record === undefined ? {} : { dns: input.dns.record }),
    ...(node.role === 'server' ? { nodes: recordedNodes(membership) } : {}),
    madeWorkdir: previous?.madeWorkdir ?? !facts.workdir.exists,
    ...(adopted ? { adopted: true, ...beyondOf(input) } : {}),
    ...(input.minQuorum === true && node.role === 'server' ? { minQuorum: true } : {}),
    ...recordedGoneOn(input),
    ...(recordsTimer(input) ? { snapshots: true as const } : {}),
  };
}

/** Returns the state to record while an agent still has its previous files: see restart-files.ts. */
function stateBeforeRestart(input: HostInput, need: FirewallNeed): RecordedState {
  const {
    files: _files,
    fileSettings: _fileSettings,
    secretFiles: _secretFiles,
    secured: _secured,
    services: _services,
    ...rest
  } = recordedState(input, need);
  const previous = input.facts.workdir.state;
  const { fileSettings, secretFiles, services } = previous ?? {};
  return {
    ...rest,
    files: previous?.files ?? [],
    ...(fileSettings === undefined ? {} : { fileSettings }),
    ...(secretFiles === undefined ? {} : { secretFiles, secured: securedParts(previous) }),
    ...(services === undefined ? {} : { services }),
  };
}

/** Adds the record step of a host whose files are written later, unless that state is already recorded. */
export function addRecordBeforeRestart(lane: Lane, input: HostInput, need: FirewallNeed): void {
  const {
    since: _since,
    updated: _updated,
    lastPlan: _lastPlan,
    ...output
  } = input.facts.workdir.state ?? {};
  const state = stateBeforeRestart(input, need);
  if (digestOf(output) !== digestOf(state)) addRecord(lane, input, state);
}

/** Adds the record step; first on every host that changes, so that destroy always knows the previous state. */
export function addRecord(
  lane: Lane,
  input: Pick<HostInput, 'node' | 'facts'>,
  state: RecordedState,
  needs: readonly string[] = [],
): void {
  const path = statePath(input.node.workdir);
  lane.add(
    { kind: 'record', statePath: path, state },
    {
      title: msg`Record the current state`,
      before: input.facts.workdir.state === undefined ? msg`nothing recorded` : msg`recorded earlier`,
      after: msg`${path} records the previous state and what Raftyard creates`,
      needsRoot: true,
      risk: 'none',
      commands: [`mkdir -p ${commandLine([`${input.node.workdir}/.raftyard`])}`, `write ${path}`],
      needs,
      undo: msg`destroy removes it`,
    },
  );
}

/** Adds the steps that create the working directory and write the necessary files. */
export function addFiles(lane: Lane, input: HostInput): void {
  const { facts, node } = input;
  const needs = fileNeeds(input);
  if (needs.length > 0 && !facts.workdir.exists) {
    lane.add(
      { kind: 'directory', path: node.workdir },
      {
        title: msg`Create the working directory ${node.workdir}`,
        before: msg`absent`,
        after: msg`${node.workdir}`,
        needsRoot: true,
        commands: [commandLine(['mkdir', '-p', node.workdir])],
        undo: msg`destroy removes it if it is empty`,
      },
    );
  }
  for (const { file, state } of needs) {
    lane.add(
      { kind: 'file', path: file.path, mode: file.mode, content: file.content },
      {
        title: msg`Write ${file.path}`,
        before:
          state === 'new' ? msg`absent` : state === 'edited' ? msg`edited manually` : msg`an earlier version`,
        after: msg`${file.path}, mode ${octal(file.mode)}`,
        risk: state === 'edited' ? 'medium' : 'low',
        needsRoot: true,
        commands: [
          `install -D -m ${octal(file.mode)} /dev/stdin ${commandLine([file.path])}   # content: see the file`,
        ],
        undo: msg`destroy removes it`,
      },
    );
  }
}

/** Adds the step that creates the data volume, if there is none. */
export function addVolume(lane: Lane, { facts, node }: HostInput): void {
  if (node.volume === undefined || facts.volume !== undefined) return;
  const labels = Object.entries(node.volume.labels).flatMap(([key, value]) => ['--label', `${key}=${value}`]);
  lane.add(
    { kind: 'volume-create', name: node.volume.name, labels: node.volume.labels },
    {
      title: msg`Create the data volume ${node.volume.name}`,
      before: msg`absent`,
      after: msg`${node.volume.name}`,
      commands: [commandLine(['docker', 'volume', 'create', ...labels, node.volume.name])],
      undo: msg`destroy removes it, unless the data is kept`,
    },
  );
}
