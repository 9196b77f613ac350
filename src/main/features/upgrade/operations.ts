/** Operations before and after an upgrade; each of its stops is an ordinary change. */
import {
  behind,
  type ClusterWay,
  runningVersions,
  type UpgradeTask,
  type UpgradeWay,
  upgradeWay,
} from '../../../shared/plan/index.js';
import { lastUpgrade, mergedRuns } from '../../../shared/run/history.js';
import type { Topology } from '../../../shared/topology/types.js';
import { Journal } from '../../cluster/apply/journal.js';
import type { ChangeOptions, Looked } from '../../cluster/operations/types.js';
import type { UseCases } from '../../cluster/operations/use-cases.js';
import type { SecretAccess } from '../../cluster/secrets/access.js';
import type { Connections } from '../../cluster/sessions/connections.js';
import type { ImageOperations } from '../images/operations.js';
import { proveUpgraded, tokensEnding, upgradeTasks } from './run.js';

interface Cluster {
  readonly connections: Connections;
  readonly secrets: SecretAccess;
  readonly images: ImageOperations;
  look(topology: Topology, signal: AbortSignal): Promise<Looked>;
}

/** The upgrade operations of one caller. */
export class UpgradeOperations {
  constructor(
    private readonly cluster: Cluster,
    private readonly use: UseCases,
  ) {}

  /**
   * Returns the way to another version of Consul.
   * @throws RaftyardError usage if there is none; conflict if nothing is left to do, and yet not every agent says so; secrets-needed,
   *   cancelled
   */
  async way(topology: Topology, version: string, signal: AbortSignal): Promise<ClusterWay> {
    // Without their token, agents do not say what they run: they would pass for agents that do not answer.
    const secrets = await this.cluster.secrets.forAsking(topology);
    const { facts } = await this.cluster.look(topology, signal);
    const legacy = await this.cluster.connections.use(topology, signal, (context) =>
      tokensEnding(topology, facts, () => this.use.legacyTokens(topology, context, secrets), version),
    );
    const way = upgradeWay(topology, runningVersions(facts), version, legacy);
    const left = behind(topology, facts, version);
    if (way.stops.length === 0) proveUpgraded(version, left);
    const onHosts = Object.values(facts).map((found) => (found.reachable && found.workdir.runs) || []);
    const here = new Journal(this.cluster.connections.journalDir, topology.id).runs();
    const last = lastUpgrade(mergedRuns([...onHosts, here]));
    return { ...way, behind: left, ...(last === undefined ? {} : { last }) };
  }

  /** Asks every agent for its version. @throws RaftyardError conflict if one runs another, or does not answer; cancelled */
  async prove(topology: Topology, version: string, signal: AbortSignal): Promise<void> {
    proveUpgraded(version, behind(topology, (await this.cluster.look(topology, signal)).facts, version));
  }

  /** Returns what an upgrade does, in order. Changes nothing. @throws RaftyardError usage, image-unavailable, cancelled … */
  tasks(
    topology: Topology,
    way: UpgradeWay,
    { signal, imageArchive }: ChangeOptions,
  ): Promise<readonly UpgradeTask[]> {
    return upgradeTasks(
      topology,
      way,
      imageArchive,
      async (unpinned) => (await this.cluster.images.pin(unpinned, signal)).image,
    );
  }
}
