/** Describes an imported agent for the document: from the agent's API if possible, else from its configuration. */
import { API_PORT, configuredIdentity, imageFamily } from '../../../shared/consul/index.js';
import { text } from '../../../shared/topology/lenient.js';
import type { Host } from '../../../shared/topology/types.js';
import {
  addressOf,
  endpoint,
  isIpAddress,
  isLoopback,
  isUnspecified,
  sameAddress,
} from '../../../shared/values/index.js';
import { settingOf } from '../../probes/agent/agent-config.js';
import type { RunningAgent } from '../../probes/agent/discovery.js';
import { dataLocation } from '../../probes/container/mounts.js';
import { type AgentAnswers, canBeAsked, type NoAnswer } from './agent.js';
import { type Route, unmanagedOf } from './routes.js';
import type { ImportedConfig } from './settings.js';

/** An agent with its own entry of `hosts`. */
export interface Found {
  readonly host: Host;
  readonly running: RunningAgent;
  /** Its machine also runs other agents. */
  readonly shared: boolean;
  /** The usual working directory belongs to another document, whose adoption was undone. */
  readonly undone?: boolean;
  readonly agent: AgentAnswers | NoAnswer;
  /** Settings from its configuration files. */
  readonly settings: ImportedConfig;
  /** Agent and `docker run` options that the document cannot represent. */
  readonly beyond: readonly string[];
  /** Besides loopback, its HTTP API listens on Docker's default bridge only. */
  readonly onBridge?: boolean;
}

/** Returns whether an agent answered. */
export const answers = (agent: AgentAnswers | NoAnswer): agent is AgentAnswers => 'self' in agent;

export interface Described extends Pick<Host, 'unmanaged'> {
  readonly found: Found;
  readonly name: string;
  readonly server: boolean;
  readonly datacenter: string;
  /** Number of servers that it waits for before the first election; 0 if it joins others. */
  readonly expect: number;
  /** Absent if it is unknown: the agent does not answer, and its host was given by name. */
  readonly advertise?: string;
  readonly advertiseWan?: string;
  /** Where its HTTP API answers, if not where Raftyard expects it. */
  readonly httpApi?: string;
  /** Whether its HTTP API is reachable from outside the host. */
  readonly exposed: boolean;
  /** Whether it serves metrics for Prometheus; absent if it does not answer. */
  readonly prometheus?: boolean;
  /** Named volume or directory of the host that keeps its data; absent if the data is lost with the container. */
  readonly dataIn?: string;
}

const keptIn = ({ running }: Found, dataDir: string): Pick<Described, 'dataIn'> => {
  const dataIn =
    running.container === undefined
      ? (running.dataDir ?? (dataDir || undefined))
      : dataLocation(running.container.info, dataDir);
  return dataIn === undefined ? {} : { dataIn };
};

const httpApiOf = ({ address, port }: Route): Pick<Described, 'httpApi'> =>
  address === '127.0.0.1' && port === API_PORT ? {} : { httpApi: endpoint(address, port) };

/** Describes a responding agent from its API. */
function fromAgent(found: Found, { self, setup, place, listens }: AgentAnswers): Described {
  const { advertise, advertiseWan, http, dataDir, expect } = setup;
  const published = Object.values(found.running.container?.info.HostConfig.PortBindings ?? {}) as (
    | { HostIp?: string }[]
    | null
  )[];
  return {
    found,
    name: self.nodeName,
    server: self.server,
    datacenter: self.datacenter,
    expect: self.server ? expect : 0,
    advertise,
    ...(sameAddress(advertise, advertiseWan) ? {} : { advertiseWan }),
    ...httpApiOf(place),
    prometheus: setup.prometheus,
    exposed:
      found.running.container?.address === undefined
        ? (listens.length > 0 ? listens : http.map(({ address }) => address)).some(
            (address) => !isLoopback(address),
          )
        : published.flat().some((place) => place !== null && !isLoopback(place.HostIp ?? '')),
    ...keptIn(found, dataDir),
  };
}

/** Describes an agent from its files and options. */
function fromConfiguration(found: Found, { peers, serves, place }: NoAnswer): Described {
  const { running, host } = found;
  const { container, nodeName, dataDir = '' } = running;
  const value = (key: string): string | undefined => text(settingOf(running, key));
  const isSet = (key: string): boolean => settingOf(running, key) === true;
  const known = [value('advertise_addr'), value('bind_addr'), container?.address, host.address].find(
    (address) => address !== undefined && isIpAddress(address) && !isUnspecified(address),
  );
  const { server, datacenter } = configuredIdentity(running.config, nodeName);
  const wan = value('advertise_addr_wan');
  const client = value('client_addr');
  return {
    found,
    name: nodeName,
    // The servers' addresses are available without a token.
    server:
      server ||
      serves ||
      (!found.shared && peers.some((peer) => known !== undefined && sameAddress(addressOf(peer), known))),
    datacenter,
    expect: isSet('bootstrap') ? 1 : Number(settingOf(running, 'bootstrap_expect') ?? 0),
    ...(known === undefined ? {} : { advertise: known }),
    ...(wan !== undefined && isIpAddress(wan) ? { advertiseWan: wan } : {}),
    ...(place !== undefined && canBeAsked(place, [known ?? '', host.address]) ? httpApiOf(place) : {}),
    exposed:
      client === undefined
        ? container !== undefined && imageFamily(container.image).listensEverywhere
        : isUnspecified(client),
    ...keptIn(found, dataDir),
  };
}

/** Returns an agent's description for the document. */
export function describe(found: Found): Described {
  const { agent, running, shared } = found;
  const described = answers(agent) ? fromAgent(found, agent) : fromConfiguration(found, agent);
  const unmanaged = unmanagedOf(running, agent.place);
  // `apply --adopt` takes a machine's only container as it is.
  const isUsual = running.form === 'container' && !shared && !unmanaged.https && !unmanaged.inside;
  return isUsual ? described : { ...described, unmanaged };
}
