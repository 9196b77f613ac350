/** What a capability contributes to preflight, apply, status, lookups and restore. */

import type { Abortable } from 'node:events';
import type Docker from 'dockerode';
import type { DesiredNode } from '../../shared/desired/types.js';
import type { LookupNote, LookupResult } from '../../shared/live/lookup.js';
import type { ContainerDns, FailedContainer, HostSurvey, TunnelState } from '../../shared/live/survey.js';
import type { LiveProblem } from '../../shared/live/types.js';
import type { AclFacts, TokenFacts } from '../../shared/plan/acl-facts.js';
import type { Facts, ReachableFacts } from '../../shared/plan/facts.js';
import type { Step } from '../../shared/plan/types.js';
import type { ResolverAnswer } from '../../shared/probes/last-answer.js';
import type { Reading } from '../../shared/reading.js';
import type { Topology } from '../../shared/topology/types.js';
import type { AclTokenAnswer } from '../consul/acl.js';
import type { ConsulApi } from '../consul/client.js';
import type { ClusterAccess } from '../engine/access/index.js';
import type { NodeLocation } from '../engine/agents/servers.js';
import type { AroundRestart, StepHandlers } from '../engine/apply/context.js';
import type { Engine } from '../engine/preflight/docker.js';
import type { ClusterSecrets } from '../engine/secrets/index.js';
import type { Sections } from '../host/script-sections.js';
import type { HostConnection } from '../host/types.js';
import type { ConnectionOf, HostContext } from '../host/with-host.js';
import type { LabeledProbe } from '../probes/labeled-entrances.js';
import type { RunScript } from '../probes/unprompted.js';

/** The addresses and sources replace those that core has read. */
export type CapabilityFacts = Pick<
  ReachableFacts,
  'applications' | 'containerApi' | 'dns' | 'workloads' | 'registrar' | 'snapshots' | 'tunnel'
> &
  Partial<Pick<ReachableFacts, 'addresses' | 'sourceTowards'>>;

/** A host during preflight. */
export interface InspectedHost {
  readonly connection: HostConnection;
  readonly topology: Topology;
  readonly node: DesiredNode | undefined;
  /** Core's facts. */
  readonly facts: ReachableFacts;
  /** Output of the preflight script. */
  readonly output: Sections;
  /** undefined if Docker does not answer. */
  readonly engine: Engine | undefined;
  readonly options: Abortable;
}

export interface KnownTokens {
  readonly found: TokenFacts;
  readonly secrets: ClusterSecrets;
  /** Returns the token that has this secret; null if Consul does not know it. */
  readonly lookUp: (secret: string) => Promise<AclTokenAnswer | null>;
}

export interface FoundFile {
  readonly path: string;
  /** Raftyard wrote it for this cluster. */
  readonly ours: boolean;
}

export interface LabeledContainers {
  readonly failed: readonly FailedContainer[];
  readonly uninspected?: HostSurvey['uninspected'];
  readonly started: NonNullable<HostSurvey['startedInstances']>;
  readonly crashedWorkers: NonNullable<HostSurvey['crashedWorkers']>;
}

/** The DNS server of a host's containers. A result is undefined if it does not reply. */
export interface Resolver {
  /** Returns whether the document wants last answers. Only a host shows whether it gives them. */
  hasLastAnswers(topology: Topology, datacenter: string): boolean;
  resolve(connection: HostConnection, service: string): Promise<ResolverAnswer | undefined>;
  /** Returns whether a service would have a last answer if no agent gave an address. */
  keeps(connection: HostConnection, service: string): Promise<boolean | undefined>;
}

export interface HealthCheck {
  isEnabled(topology: Topology): boolean;
  /** What it checks works without the agent, so it also runs while the agent is down. */
  readonly standalone?: true;
  readonly resolver?: Resolver;
  /** Reads the DNS settings of a host's containers, whatever the state of its agent. */
  readonly containerDns?: {
    isEnabled(topology: Topology): boolean;
    read(
      topology: Topology,
      connection: HostConnection,
      run: RunScript,
      listContainers: (connection: HostConnection) => Promise<readonly Docker.ContainerInfo[]>,
    ): Promise<Reading<ContainerDns>>;
  };
  /** Returns the labeled containers among those listed that crashed or cannot be registered, the instances of the others, and crashed workers. */
  failedContainers?(
    topology: Topology,
    node: NodeLocation,
    connection: HostConnection,
    listed: readonly Docker.ContainerInfo[],
  ): Promise<LabeledContainers>;
  /** Returns a text that is cheap to read. The live view polls it, and checks the host again when it changes. */
  pulse?(
    topology: Topology,
    listed: readonly Docker.ContainerInfo[],
    connection: HostConnection,
  ): string | Promise<string>;
  /** Reads the state of a host's tunnel, whatever the state of its agent. */
  tunnel?(topology: Topology, connection: HostConnection): Promise<TunnelState>;
  problems?(
    topology: Topology,
    node: NodeLocation,
    connection: HostConnection,
    access: Pick<ClusterAccess, 'secrets'>,
  ): Promise<readonly LiveProblem[]>;
  /** Returns the reader of the ports that labels close to the internet. */
  readonly labeledPorts?: (topology: Topology) => LabeledProbe | undefined;
}

/** What a capability adds to the result of a lookup. */
export interface LookupFindings {
  readonly notes: readonly LookupNote[];
  /** Further commands to run on the queried host. */
  readonly commands?: readonly string[];
}

export interface MainPart {
  /** Returns the files whose digests preflight reads. */
  readonly inspectedFiles: ((clusterId: string, workdir: string) => readonly string[]) | null;
  /** Read-only lines of the preflight script, which can use its functions and variables. */
  readonly preflightScript: string | null;
  /** Reads its facts of a host, also if the document turns it off: what remains must be removed. */
  readonly hostFacts: ((inspection: InspectedHost) => Promise<CapabilityFacts>) | null;
  /** Reads the facts that need the management token. */
  readonly aclFacts:
    | ((
        topology: Topology,
        facts: Facts,
        context: HostContext,
        known: KnownTokens,
      ) => Promise<Pick<AclFacts, 'registrations'>>)
    | null;
  /** Returns its existing files that move with the working directory. Core moves everything in `.raftyard`. */
  readonly filesToMove:
    | ((clusterId: string, workdir: string, facts: ReachableFacts) => readonly FoundFile[])
    | null;
  /** Returns its facts as they will be once the files are copied from `there`. */
  readonly factsAfterMove: ((here: ReachableFacts, there: ReachableFacts) => CapabilityFacts) | null;
  /** Handlers of its kinds of step. */
  readonly steps: Partial<StepHandlers>;
  /** Surrounds every restart of an agent in a run, until the agent and its applications have recovered. */
  readonly aroundRestart: AroundRestart | null;
  /** Runs at the end of every apply, with a time limit. It cannot fail the run. */
  readonly afterApply:
    | ((
        topology: Topology,
        skipped: ReadonlySet<string>,
        connectionOf: ConnectionOf,
        secrets: ClusterSecrets | undefined,
        lineage: string | undefined,
        done: readonly Step[],
      ) => Promise<void>)
    | null;
  /** Run by status and the live view for each node whose agent is alive, or for every node if it is standalone. */
  readonly health: HealthCheck | null;
  /**
   * Explains a lookup in a cluster whose agents Raftyard manages. A failed read becomes a note.
   * @param written the name as it was entered
   */
  readonly afterLookup:
    | ((access: ClusterAccess, result: LookupResult, written: string) => Promise<LookupFindings>)
    | null;
  /** Runs for each agent of a restored datacenter that has ACLs, with the write token. It cannot fail the restore. */
  readonly afterRestore: ((api: ConsulApi, node: string) => Promise<void>) | null;
}
