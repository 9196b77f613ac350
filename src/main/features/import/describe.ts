/** Describes an imported agent for the document: from the agent's API if possible, else from its container's options. */
import { API_PORT, DEFAULT_DATACENTER, imageFamily } from '../../../shared/consul/index.js';
import type { Host } from '../../../shared/topology/types.js';
import {
  addressOf,
  endpoint,
  isIpAddress,
  isLoopback,
  isUnspecified,
  sameAddress,
} from '../../../shared/values/index.js';
import { dataLocation, usualDataDir } from '../../cluster/preflight/run-options.js';
import type { ApiEndpoint } from '../../consul/client.js';
import type { AgentAnswers, NoAnswer } from './agent.js';
import type { AgentContainer } from './containers.js';
import type { ImportedConfig } from './settings.js';

/** A host with its only agent. */
export interface Found {
  readonly host: Host;
  readonly container: AgentContainer;
  readonly agent: AgentAnswers | NoAnswer;
  /** Settings from its configuration files. */
  readonly settings: ImportedConfig;
  /** `docker run` options that the document cannot represent. */
  readonly beyond: readonly string[];
  /** Besides loopback, its HTTP API listens on Docker's default bridge only. */
  readonly onBridge?: boolean;
}

/** Returns whether an agent answered. */
export const answers = (agent: AgentAnswers | NoAnswer): agent is AgentAnswers => 'self' in agent;

export interface Described {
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

const keptIn = ({ container: { info } }: Found, dataDir: string): Pick<Described, 'dataIn'> => {
  const dataIn = dataLocation(info, dataDir);
  return dataIn === undefined ? {} : { dataIn };
};

const httpApiOf = ({ address, port }: Required<ApiEndpoint>): Pick<Described, 'httpApi'> =>
  address === '127.0.0.1' && port === API_PORT ? {} : { httpApi: endpoint(address, port) };

/** Describes a responding agent from its API. */
function fromAgent(found: Found, { self, setup, place, listens }: AgentAnswers): Described {
  const { advertise, advertiseWan, http, dataDir, expect } = setup;
  const published = Object.values(found.container.info.HostConfig.PortBindings ?? {}) as (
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
      found.container.address === undefined
        ? (listens.length > 0 ? listens : http.map(({ address }) => address)).some(
            (address) => !isLoopback(address),
          )
        : published.flat().some((place) => place !== null && !isLoopback(place.HostIp ?? '')),
    ...keptIn(found, dataDir),
  };
}

/** Describes an agent from its container's options. */
function fromContainer(found: Found, { peers, serves }: NoAnswer): Described {
  const { container, host } = found;
  const { options, localConfig, hostname } = container;
  const value = (names: readonly string[], key: string): string | undefined => {
    const option = options.findLast(({ name }) => names.includes(name))?.value;
    const set = localConfig[key];
    return option ?? (typeof set === 'string' || typeof set === 'number' ? String(set) : undefined);
  };
  const isSet = (name: string): boolean =>
    localConfig[name.replaceAll('-', '_')] === true ||
    options.some((option) => option.name === name && option.value !== 'false');
  const written = value(['advertise'], 'advertise_addr');
  const known = [written, host.address].find((text) => text !== undefined && isIpAddress(text));
  const wan = value(['advertise-wan'], 'advertise_addr_wan');
  const client = value(['client'], 'client_addr');
  return {
    found,
    name: value(['node'], 'node_name') ?? hostname,
    // The servers' addresses are available without a token.
    server:
      isSet('server') ||
      serves ||
      peers.some((peer) => known !== undefined && sameAddress(addressOf(peer), known)),
    datacenter: (value(['datacenter', 'dc'], 'datacenter') ?? DEFAULT_DATACENTER).toLowerCase(),
    expect: isSet('bootstrap') ? 1 : Number(value(['bootstrap-expect'], 'bootstrap_expect') ?? 0),
    ...(known === undefined ? {} : { advertise: known }),
    ...(wan !== undefined && isIpAddress(wan) ? { advertiseWan: wan } : {}),
    exposed: client === undefined ? imageFamily(container.image).listensEverywhere : isUnspecified(client),
    ...keptIn(found, usualDataDir(container.info)),
  };
}

/** Returns an agent's description for the document. */
export const describe = (found: Found): Described =>
  answers(found.agent) ? fromAgent(found, found.agent) : fromContainer(found, found.agent);
