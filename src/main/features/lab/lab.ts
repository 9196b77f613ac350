/** The lab: three isolated practice hosts on which experiments run their commands and verify the output. */
import { readFile } from 'node:fs/promises';
import { imageFamily } from '../../../shared/consul/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { LogLine } from '../../../shared/ipc/types.js';
import {
  type Agents,
  API,
  type Experiment,
  type LabPart,
  type LabSetup,
  type LabStep,
  type StepResult,
  whole,
} from '../../../shared/lab/index.js';
import { quote } from '../../../shared/shell/index.js';
import { msg } from '../../../shared/text/index.js';
import { allNodes, serialiseTopology } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { pause, pollUntil, stopIfAborted } from '../../lib/wait.js';
import { assetPath, type RangeConsole, rangeConsole } from '../../range/index.js';
import { forgetTwin, TWINS } from '../../twin/leftovers.js';
import { type Twin, type TwinRequest, type TwinServices, withTwin } from '../../twin/twin.js';
import { agentLogs } from '../logs/agent-log.js';
import { type WatchHandlers, watchCluster } from '../watch/index.js';

/** The longest wait is for WAN gossip, which takes about a minute to mark a server as failed. */
const STEP_MS = 180_000;
const MAX_OUTPUT = 4000;

interface PartRun {
  readonly signal: AbortSignal;
  /** Pause between steps in milliseconds, so that the user can follow. */
  readonly paceMs: number;
  onStep(result: StepResult, step: LabStep): void;
}

/** An experiment on hosts that were set up for it. */
export interface ExperimentSession {
  readonly experiment: Experiment;
  readonly topology: Topology;
  readonly setup: LabSetup;
}

/** Runs experiments on the hosts of the lab. */
export class Lab {
  constructor(
    private readonly twin: Twin,
    readonly hosts: RangeConsole,
  ) {}

  /**
   * Resets the hosts, and deploys an experiment's initial cluster.
   * @throws RaftyardError command-failed, cancelled, and errors of an apply
   */
  async setUp(experiment: Experiment, signal: AbortSignal): Promise<ExperimentSession> {
    const plain: Topology = { ...this.twin.topology, firewall: 'leave' };
    const topology = { ...plain, ...experiment.cluster?.(plain) };
    const { image } = topology;
    if (imageFamily(this.twin.imageFor(image)).family !== imageFamily(image).family)
      throw new RaftyardError(
        'image-unavailable',
        msg`this experiment needs ${image}, which the practice hosts do not have`,
        {
          hint: msg`It is built from Debian 11, which needs mmdebstrap and a mirror. The other experiments work without it.`,
        },
      );
    const asset = (name: string): Promise<string> => readFile(assetPath('lab', name), 'utf8');
    const command = `${await asset('reset.sh')}
printf %s ${quote(await asset('slow-proxy'))} >/usr/local/bin/slow-proxy
chmod 755 /usr/local/bin/slow-proxy
${topology.firewall === 'leave' ? '' : 'systemctl enable --now firewalld'}`;
    await Promise.all(plain.hosts.map(({ name }) => this.#must({ host: name, command }, signal)));
    await forgetTwin(topology.id);
    const all = allNodes(plain).map(({ node, host }) => ({
      node: node.name,
      container: node.container,
      host: host.name,
      address: host.advertise,
    }));
    const [first] = all;
    if (experiment.bare !== true) await this.twin.apply(topology, { signal });
    let leader = '';
    if (experiment.bare !== true && topology.datacenters.length === 1 && first !== undefined) {
      for (const step of whole(first)) await this.#must(step, signal);
      leader = await this.#must(
        { host: first.host, command: `curl -s ${API}/status/leader`, until: /:8300/ },
        signal,
      );
    }
    const rank = (address: string): number => (leader.includes(`${address}:`) ? 0 : 1);
    const agents = all.toSorted((a, b) => rank(a.address) - rank(b.address)) as unknown as Agents;
    return {
      experiment,
      topology,
      setup: { text: serialiseTopology(topology), image: topology.image, agents },
    };
  }

  /**
   * Runs the steps of one part, stopping at the first one with unexpected output.
   * @returns whether every step had its expected output
   * @throws RaftyardError docker-failed, cancelled
   */
  async run(
    { experiment, setup }: ExperimentSession,
    part: LabPart,
    { signal, paceMs, onStep }: PartRun,
  ): Promise<boolean> {
    for (const [index, step] of experiment.steps(setup.agents, setup.image)[part].entries()) {
      if (index > 0) await pause(paceMs, { signal });
      const began = performance.now();
      const emit = (state: StepResult['state'], output: string): void =>
        onStep(
          {
            part,
            index,
            state,
            output: output.slice(-MAX_OUTPUT),
            ms: Math.round(performance.now() - began),
          },
          step,
        );
      emit('running', '');
      const { good, output } = await this.#attempt(step, signal, (meanwhile) => emit('running', meanwhile));
      emit(good ? 'seen' : 'differs', output);
      if (!good) return false;
    }
    return true;
  }

  /** Follows the cluster and the logs of its agents; resolves when the signal has aborted. */
  async watch(
    { topology }: ExperimentSession,
    signal: AbortSignal,
    handlers: WatchHandlers & { onLine(node: string, line: LogLine): void },
  ): Promise<void> {
    await this.twin.operations.connections.use(topology, signal, async (context) => {
      const watch = watchCluster(topology, context, handlers, { expectsEvents: () => true });
      await Promise.all(
        allNodes(topology).map(({ node: { name } }) =>
          agentLogs(topology, name, context, {
            tail: 20,
            follow: true,
            byHand: true,
            signal,
            onLine: (line) => handlers.onLine(name, line),
          }),
        ),
      );
      await watch.close();
    });
  }

  async #attempt(
    { host, command, shows, until }: Omit<LabStep, 'says'>,
    signal: AbortSignal,
    onMiss?: (output: string) => void,
  ) {
    stopIfAborted({ signal });
    const once = async () => {
      // An abandoned command keeps running. Wait for it, so that it cannot change the host during the next experiment.
      const { code, output } = await this.hosts.run(host, command, (shows ?? until) && signal);
      const good = (shows ?? until)?.test(output) ?? code === 0;
      if (!good) onMiss?.(output);
      return { good, output };
    };
    return await (until === undefined
      ? once()
      : pollUntil({ everyMs: 700, withinMs: STEP_MS, signal }, once, ({ good }) => good));
  }

  async #must(step: Omit<LabStep, 'says'>, signal: AbortSignal): Promise<string> {
    const { good, output } = await this.#attempt(step, signal);
    if (good) return output;
    throw new RaftyardError(
      'command-failed',
      msg`cannot prepare the host for the experiment: ${output.slice(-500)}`,
      {
        host: step.host,
        hint: msg`Leave the lab and enter it again to get new hosts.`,
      },
    );
  }
}

/**
 * Starts the lab's hosts, and removes them when `use` has finished. It takes no document, so it cannot reach any other host.
 * @throws as {@link withTwin}
 */
export const withLab = <T>(
  request: Pick<TwinRequest, 'consul' | 'consulImages' | 'signal' | 'onProgress'>,
  services: TwinServices,
  use: (lab: Lab) => Promise<T>,
): Promise<T> =>
  withTwin(
    { ...request, ...TWINS.lab, datacenter: 'dc1' },
    services,
    async (twin) => await use(new Lab(twin, await rangeConsole(TWINS.lab.name))),
  );
