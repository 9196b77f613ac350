import { nodeNamePath, statePath } from '../../desired/paths.js';
import type { DesiredFile, DesiredNode } from '../../desired/types.js';
import { digestOf, sha256Hex } from '../../digest.js';
import { commandLine } from '../../shell/quote.js';
import { makeParent, shownWrite } from '../../shell/write-file.js';
import { msg } from '../../text/index.js';
import type { SecurePart } from '../../topology/index.js';
import type { Lane } from '../builder.js';
import { type Membership, previousContainer, recordedNodes } from '../cluster/former-nodes.js';
import type { Facts, HostState, ReachableFacts } from '../facts.js';
import type { RecordedState } from '../types.js';
import { digestAt, fileAt } from './files.js';

export interface HostInput {
  readonly node: DesiredNode;
  readonly facts: ReachableFacts;
  readonly all: Facts;
  readonly adopted: boolean;
  /** An image archive is available on this computer. */
  readonly archive: boolean;
  readonly capabilityState: CapabilityState;
  readonly membership: Membership;
  /** MinQuorum of its datacenter follows the number of servers. */
  readonly minQuorum?: boolean;
  /** The start script of an earlier version stays, in the working directory and in the record. */
  readonly keepsScript?: boolean;
  /** Its data has to move from a named volume to an anonymous one. */
  readonly movesData?: boolean;
}

/** Returns the path of an image archive on a host until it is loaded. */
export function uploadPath(workdir: string): string {
  return `${workdir}/.raftyard/image.tar`;
}

const octal = (mode: number): string => mode.toString(8).padStart(3, '0');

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
export const securedParts = (state: HostState | undefined): readonly SecurePart[] => state?.secured ?? [];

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
function recordedGoneOn({ node, facts, membership }: HostInput): Pick<HostState, 'gone'> {
  const gone = node.role === 'server' ? membership.lost : facts.workdir.state?.gone;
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
    ...(node.role === 'server' ? { nodes: recordedNodes(membership) } : {}),
    madeWorkdir: previous?.madeWorkdir ?? !facts.workdir.exists,
    ...(adopted ? { adopted: true, ...beyondOf(input) } : {}),
    ...(input.minQuorum === true && node.role === 'server' ? { minQuorum: true } : {}),
    ...recordedGoneOn(input),
    ...(input.movesData === true ? { movesData: true as const } : {}),
    ...(facts.workdir.previous === undefined ? {} : { movedFrom: facts.workdir.previous }),
    ...input.capabilityState,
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
  const late = lateNameFile(input);
  for (const need of needs) if (need.file !== late?.file) addFile(lane, need);
}

/** Returns the file with a renamed node's name. It waits for the new container, because the old one must not restart with that name. */
export function lateNameFile(input: HostInput): FileNeed | undefined {
  if (previousContainer(input.node, input.membership) === undefined) return undefined;
  const file = input.node.files.find(({ path }) => path === nodeNamePath(input.node.workdir));
  return file && (fileNeeds(input).find((need) => need.file === file) ?? { file, state: 'ours' });
}

/** @param needs steps that must succeed first */
export function addFile(lane: Lane, { file, state }: FileNeed, needs: readonly string[] = []): void {
  lane.add(
    { kind: 'file', path: file.path, mode: file.mode, content: file.content },
    {
      title: msg`Write ${file.path}`,
      before:
        state === 'new' ? msg`absent` : state === 'edited' ? msg`edited manually` : msg`an earlier version`,
      after: msg`${file.path}, mode ${octal(file.mode)}`,
      risk: state === 'edited' ? 'medium' : 'low',
      needsRoot: true,
      commands: [makeParent(file.path), `${shownWrite(file.path, file.mode)}   # content: see the file`],
      needs,
      undo: msg`destroy removes it`,
    },
  );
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

export interface FirewallNeed {
  readonly missing: readonly string[];
  readonly disable: boolean;
  readonly enable: boolean;
  /** Rules that are or will be ours, including stale ones. */
  readonly ours: readonly string[];
  /** Rules of ours that are no longer needed: closed after the missing ones are open. */
  readonly stale: readonly string[];
}

/** The keys of the host state that capabilities write. */
export type CapabilityState = Pick<HostState, 'dns' | 'snapshots'>;
