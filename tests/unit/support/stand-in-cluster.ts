/**
 * A cluster of stand-in agents that applies the steps of a plan, and is read through the real parsers. An agent's effective settings are
 * those of its files when it started. It reports them by substituting them into responses recorded from a real agent of its version
 * (tests/fixtures/consul-answers).
 */

import { consulApi } from '../../../src/main/consul/client.js';
import { agentFacts } from '../../../src/main/engine/preflight/agent.js';
import type { HostConnection, HttpRequest, HttpResponse } from '../../../src/main/host/types.js';
import { entrypointPath, entrypointText } from '../../../src/shared/desired/entrypoint.js';
import { desiredNodes } from '../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import type { ContainerFacts, Facts, FileFacts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import type { PlanSecrets } from '../../../src/shared/plan/index.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { reaches } from '../../../src/shared/values/index.js';
import { answer, type Form, jsonOf } from '../consul-client/stand-in.js';
import { bareFacts } from '../plan/fixture.js';
import { StandInApi } from './stand-in-api.js';
import { type Settings, StandInHost } from './stand-in-host.js';

/** Every secret has a value. */
export const rendered = (template: string): string =>
  template.replace(/@@raftyard:([A-Za-z0-9._/-]+)@@/g, 'value of $1');
export const secretsKnown = (more: Partial<PlanSecrets> = {}): PlanSecrets => ({
  rotate: false,
  // A next CA would ask for a replacement.
  digest: (template) => (template.includes('tls-ca-next') ? undefined : sha256Hex(rendered(template))),
  ...more,
});

type Tree = Record<string, unknown>;

/** Sets every occurrence of a key, at any depth. @returns the number of occurrences */
function putIn(tree: Tree, key: string, value: unknown): number {
  let count = 0;
  for (const [name, below] of Object.entries(tree)) {
    if (name === key) {
      tree[name] = value;
      count += 1;
    } else if (typeof below === 'object' && below !== null && !Array.isArray(below))
      count += putIn(below as Tree, key, value);
  }
  return count;
}

/** From 1.15 on, a reloaded agent reports the values in its files for all settings. */
const SHOWS_FILES = '1.15';

export class StandInCluster {
  readonly #hosts = new Map<string, StandInHost>();
  readonly #api: StandInApi;
  #clock = 0;

  constructor(
    readonly version: string,
    readonly topology: Topology,
  ) {
    const nodes = desiredNodes(topology);
    this.#api = new StandInApi(version, nodes);
    for (const node of nodes) this.#hosts.set(node.host, new StandInHost(node));
  }

  #at(name: string): StandInHost {
    const host = this.#hosts.get(name);
    if (host === undefined) throw new Error(`no host ${name}`);
    return host;
  }

  #start(host: StandInHost, info: Omit<ContainerFacts, 'startedAt'>): void {
    this.#clock += 1;
    host.start({ ...info, startedAt: `start ${this.#clock}` });
  }

  /** Reloads an agent's files, as after a service change, a new certificate or a manual reload. */
  reload(name: string): void {
    const host = this.#at(name);
    if (host.container !== undefined && reaches(this.version, SHOWS_FILES) === true)
      host.container = { ...host.container, shown: host.settings };
  }

  restart(name: string): void {
    const host = this.#at(name);
    if (host.container !== undefined) this.#start(host, host.container.info);
  }

  get hosts(): readonly string[] {
    return [...this.#hosts.keys()];
  }

  /** What is in force in each agent that runs. */
  get inForce(): readonly Settings[] {
    return [...this.#hosts.values()].flatMap(({ container }) =>
      container === undefined ? [] : [container.inForce],
    );
  }

  /** Simulates a step on a host; steps that only wait or read do nothing. */
  run(plan: Plan, step: Step): void {
    const { action } = step;
    const host = this.#at(step.host);
    switch (action.kind) {
      case 'record':
        host.state = { ...action.state, since: 'then', updated: 'then', lastPlan: plan.id };
        break;
      case 'file':
        host.files.set(action.path, action);
        break;
      case 'secret-file': {
        const { container } = host;
        if (action.due !== undefined && container !== undefined)
          host.due = {
            container: container.info.id,
            startedAt: container.info.startedAt ?? '',
            inForce: action.due.inForce,
          };
        host.files.set(action.path, { mode: action.mode, content: rendered(action.template) });
        break;
      }
      case 'firewall-open':
        host.rules = action.rules;
        break;
      case 'volume-create':
        host.volume = { name: action.name, labels: action.labels };
        break;
      case 'image-pull':
        host.hasImage = true;
        break;
      case 'container-run':
      case 'container-replace': {
        const { name, image, labels, hostname, command, env, networkMode, restart, mounts, checkedFile } =
          action.container;
        const secretCheck = checkedFile && entrypointPath({ path: checkedFile }, image);
        if (secretCheck)
          host.files.set(secretCheck, { mode: 0o555, content: entrypointText(checkedFile, []) });
        this.#start(host, {
          id: `${name} of ${step.id} in ${plan.id}`,
          name,
          image,
          imageId: 'sha256:1',
          running: true,
          restarting: false,
          labels,
          hostname,
          command,
          env: [...env],
          networkMode,
          restart,
          mounts,
          ...(secretCheck && { secretCheck }),
        });
        break;
      }
      case 'autopilot':
        this.#api.minQuorum = action.minQuorum ?? this.#api.minQuorum;
        break;
      case 'container-restart':
        this.restart(step.host);
        break;
      case 'agent-reload':
        this.reload(step.host);
        break;
      default:
        break;
    }
  }

  /**
   * What an agent answers to GET /v1/agent/self.
   * @param form that of the recorded cluster, which answers as it did then; undefined: with the values of this one
   */
  #self({ node, container }: StandInHost, form?: Form): string {
    const output = structuredClone(
      jsonOf(this.version, form ?? 'secured', node.role === 'server' ? 'self-server' : 'self-client'),
    ) as Record<string, Tree>;
    if (form !== undefined) return JSON.stringify(output);
    const { inForce = {}, shown = {} } = container ?? {};
    const put = (block: string, key: string, value: unknown): void => {
      if (putIn(output[block] ?? {}, key, value) === 0) throw new Error(`${this.version} says no ${key}`);
    };
    put('Config', 'NodeName', node.node);
    put('Config', 'Datacenter', node.datacenter);
    // Reported by Serf, so a reload does not change it.
    put('Stats', 'encrypted', String(inForce.encrypt !== undefined));
    put('DebugConfig', 'EncryptVerifyOutgoing', shown.encrypt_verify_outgoing ?? true);
    put('DebugConfig', 'EncryptVerifyIncoming', shown.encrypt_verify_incoming ?? true);
    put('DebugConfig', 'ACLsEnabled', shown.acl?.enabled ?? false);
    put('DebugConfig', 'ACLDefaultPolicy', shown.acl?.default_policy ?? 'allow');
    const { defaults, internal_rpc: rpc } = shown.tls ?? {};
    const tls = (output['DebugConfig'] as { TLS?: { InternalRPC: Tree } }).TLS?.InternalRPC;
    const flat = output['DebugConfig'] ?? {};
    if (tls === undefined)
      Object.assign(flat, {
        CAFile: shown.ca_file ?? '',
        VerifyOutgoing: shown.verify_outgoing ?? false,
        VerifyIncomingRPC: shown.verify_incoming_rpc ?? false,
        VerifyServerHostname: shown.verify_server_hostname ?? false,
      });
    else
      Object.assign(tls, {
        CAFile: defaults?.ca_file ?? '',
        VerifyOutgoing: defaults?.verify_outgoing ?? false,
        VerifyIncoming: rpc?.verify_incoming ?? false,
        VerifyServerHostname: rpc?.verify_server_hostname ?? false,
      });
    return JSON.stringify(output);
  }

  /** What the agent of a host answers. */
  #http(host: StandInHost, request: HttpRequest, form?: Form): HttpResponse {
    const { node, container } = host;
    if (container === undefined)
      throw new RaftyardError('connection-lost', 'nothing listens there', { retryable: true });
    if (request.path === '/v1/agent/reload') this.reload(node.host);
    const own = this.#api.answer(request, container.inForce.encrypt);
    if (own !== undefined) return { status: 200, headers: {}, ...own };
    const instead = {
      'GET /v1/agent/self': { body: this.#self(host, form) },
      [`GET /v1/catalog/node/${node.node}`]: {
        body: JSON.stringify({ Node: { Node: node.node, Address: node.advertise }, Services: {} }),
      },
      [`GET /v1/health/node/${node.node}`]: { body: '[]' },
    };
    return answer(this.version, 'secured', request, {
      agent: node.role === 'server' ? 'server' : 'client',
      instead,
    });
  }

  /** A connection to one of the hosts, as an apply gets it. */
  connection(name: string, form?: Form): HostConnection {
    const host = this.#at(name);
    return {
      ...host.access,
      host: this.topology.hosts.find((entry) => entry.name === name),
      user: 'root',
      hostKey: `SHA256:${name}`,
      http: async (request: HttpRequest) => this.#http(host, request, form),
    } as unknown as HostConnection;
  }

  /**
   * Returns the preflight facts.
   * @param form if given, agents return the recorded cluster's responses unmodified
   */
  async preflight(topology: Topology, form?: Form): Promise<Facts> {
    const bare = bareFacts(topology);
    const entries = await Promise.all(
      [...this.#hosts.values()].map(async (host): Promise<[string, ReachableFacts]> => {
        const { node, container, state, due } = host;
        const found = bare[node.host];
        if (found === undefined) throw new Error(`the document has no ${node.host}`);
        const files = [...host.files].map(
          ([path, { mode, content }]): FileFacts => ({ path, mode, sha256: sha256Hex(content) }),
        );
        return [
          node.host,
          {
            ...found,
            image: { reference: topology.image, present: host.hasImage },
            containers: container === undefined ? [] : [container.info],
            ...(host.volume === undefined ? {} : { volume: host.volume }),
            firewall: { ...found.firewall, runtime: host.rules, permanent: host.rules },
            workdir: {
              exists: state !== undefined,
              files,
              ...(state === undefined ? {} : { state }),
              ...(due === undefined ? {} : { restartDue: due }),
            },
            ...(container === undefined
              ? {}
              : { agent: await agentFacts(consulApi(this.connection(node.host, form)), node.advertise) }),
          },
        ];
      }),
    );
    return Object.fromEntries(entries);
  }
}

/** The steps in an order that they may be run in. */
export function inOrder(plan: Plan): Step[] {
  const done = new Set<string>();
  const ordered: Step[] = [];
  while (ordered.length < plan.steps.length) {
    const ready = plan.steps.find(
      ({ id, needs, startAfter = [] }) =>
        !done.has(id) && [...needs, ...startAfter].every((other) => done.has(other)),
    );
    if (ready === undefined) throw new Error('steps wait for each other');
    done.add(ready.id);
    ordered.push(ready);
  }
  return ordered;
}
