/** Why the containers of a host cannot use its resolver, and what ends that. `status`, `lookup` and the plan all judge and word it here. Pure. */
import { DEFAULT_BRIDGE_ADDRESS } from '../desired/discovered.js';
import { commandLine } from '../shell/quote.js';
import { withRestartWarning } from '../text/docker-restart.js';
import { firstOf, type Message, msg, offering, suggest } from '../text/index.js';
import { insideOf } from '../values/index.js';

/** A bridge as Docker has set it up, whatever the host has now. */
export interface DockerBridge {
  readonly interface: string;
  /** The host's IPv4 address on it. */
  readonly address: string;
  readonly subnet: string;
}

export type DnsOutage =
  | { readonly cause: 'address-lost'; readonly bridge: DockerBridge }
  /** The resolver, or Docker's file, still has the address `from`. */
  | {
      readonly cause: 'bridge-moved';
      readonly from: string;
      readonly to: string;
      readonly isDefault: boolean;
    }
  | { readonly cause: 'file-replaced'; readonly path: string; readonly address: string }
  /** Docker's file is right again. `from` is present if the bridge has moved. */
  | { readonly cause: 'restart-due'; readonly path: string; readonly from?: string }
  /** These containers name the address `from` themselves. */
  | {
      readonly cause: 'former-address';
      readonly from: string;
      readonly to: string;
      readonly containers: readonly string[];
    }
  | {
      readonly cause: 'firewall';
      readonly address: string;
      readonly networks: readonly string[];
      /** The active firewall, if an apply adds the rules that it lacks. */
      readonly managed?: string;
    };

/** What lies between the containers of a host and its resolver, except for the firewall. */
export interface DnsPath {
  /** The address at which the resolver is set to listen. */
  readonly address: string;
  /** Its addresses before Docker's bridge moved. */
  readonly formerAddresses: readonly string[];
  readonly bridge: DockerBridge | undefined;
  readonly hostAddresses: readonly string[];
  /** The host's own name servers. */
  readonly upstream: readonly string[];
  /** Present if Raftyard has made the resolver Docker's default. */
  readonly engine?:
    | {
        readonly path: string;
        readonly inFile: readonly string[];
        /** The name servers that the running Docker gives to containers; undefined if nothing shows them. */
        readonly given: readonly string[] | undefined;
      }
    | undefined;
  /** The running containers that have name servers of their own. */
  readonly optedIn: readonly { readonly name: string; readonly servers: readonly string[] }[];
}

function bridgeOutage({ address, bridge, hostAddresses, engine, optedIn }: DnsPath): DnsOutage | undefined {
  const isUsed = engine !== undefined || optedIn.some(({ servers }) => servers.includes(address));
  if (!isUsed || bridge === undefined || hostAddresses.includes(address)) return undefined;
  const hasOther = hostAddresses.includes(bridge.address);
  if (!hasOther && insideOf([bridge.subnet])(address))
    return { cause: 'address-lost', bridge: { ...bridge, address } };
  return { cause: 'bridge-moved', from: address, to: bridge.address, isDefault: engine !== undefined };
}

function engineOutage({ address, formerAddresses, engine }: DnsPath): DnsOutage | undefined {
  if (engine?.given === undefined || engine.given.includes(address)) return undefined;
  const { path, inFile, given } = engine;
  const from = formerAddresses.find((one) => given.includes(one));
  if (inFile.includes(address)) return { cause: 'restart-due', path, ...(from && { from }) };
  return from === undefined
    ? { cause: 'file-replaced', path, address }
    : { cause: 'bridge-moved', from, to: address, isDefault: true };
}

/** Returns the bridge addresses that containers may name in vain. Compose files name Docker's usual one, which not every host has. */
export function missingBridgeAddresses({
  formerAddresses,
  hostAddresses,
  upstream,
}: Pick<DnsPath, 'formerAddresses' | 'hostAddresses' | 'upstream'>): readonly string[] {
  const isUsualKnown = [...hostAddresses, ...upstream].includes(DEFAULT_BRIDGE_ADDRESS);
  return isUsualKnown ? formerAddresses : [...formerAddresses, DEFAULT_BRIDGE_ADDRESS];
}

export function optInOutage(path: DnsPath): DnsOutage | undefined {
  const { address, optedIn } = path;
  for (const from of missingBridgeAddresses(path)) {
    const left = optedIn.filter(({ servers }) => servers.includes(from) && !servers.includes(address));
    if (left.length > 0)
      return { cause: 'former-address', from, to: address, containers: left.map(({ name }) => name) };
  }
  return undefined;
}

/** Returns the fault that has to be repaired first. */
export const outageOn = (path: DnsPath): DnsOutage | undefined =>
  bridgeOutage(path) ?? engineOutage(path) ?? optInOutage(path);

/** Returns whether an outage also keeps the resolver from starting, because it cannot listen at its address. */
export const stopsResolver = ({ cause }: DnsOutage): boolean =>
  cause === 'address-lost' || cause === 'bridge-moved';

export function outageMessage(host: string, outage: DnsOutage): Message {
  switch (outage.cause) {
    case 'address-lost':
      return msg`containers on ${host} cannot reach the resolver, because Docker’s bridge ${outage.bridge.interface} has lost its address ${outage.bridge.address}`;
    case 'bridge-moved':
      return msg`containers on ${host} cannot reach the resolver, because Docker’s bridge has moved from ${outage.from} to ${outage.to}`;
    case 'file-replaced':
      return msg`containers on ${host} cannot resolve Consul’s names, because ${outage.path} was replaced or edited, and no longer names the resolver at ${outage.address}`;
    case 'restart-due':
      return outage.from === undefined
        ? msg`containers on ${host} cannot resolve Consul’s names, because Docker has not been restarted since the resolver was put back into ${outage.path}`
        : msg`containers on ${host} cannot reach the resolver, because Docker still gives them ${outage.from}, the address that its bridge had before it moved`;
    case 'former-address':
      return msg`some containers on ${host} (${firstOf(outage.containers)}) cannot reach the resolver, because they ask ${outage.from}, but Docker’s bridge has the address ${outage.to}`;
    case 'firewall':
      return msg`containers on ${host} cannot reach the resolver, because a firewall rule blocks their queries to ${outage.address} from these networks: ${firstOf(outage.networks)}`;
  }
}

/** Raftyard restarts Docker on a busy host only if the document allows it. */
const restartAdvice = (apply: Message | '') =>
  offering(
    withRestartWarning(
      msg`Docker reads its DNS settings only when it starts. To let Raftyard restart it, set dns.restartDocker: true and apply the document${apply}. Or run \`systemctl restart docker\` on the host yourself, and then apply again.`,
    ),
    'dns-restart',
  );

export const RESTART_ADVICE = restartAdvice(suggest('apply'));

export const recreateAdvice = (address: string): Message =>
  msg`Recreate the containers that opted in with \`dns: [${address}]\` in Compose, or \`--dns ${address}\` for docker run.`;

export function outageHint(outage: DnsOutage): Message {
  switch (outage.cause) {
    case 'address-lost': {
      const { address, subnet, interface: device } = outage.bridge;
      const command = commandLine(['ip', 'addr', 'add', subnet.replace(/^[^/]*/, address), 'dev', device]);
      return msg`On the host, run \`${command}\`. Then keep NetworkManager or systemd-networkd from managing ${device}.`;
    }
    case 'bridge-moved':
      return msg`Apply the document to move the resolver${suggest('apply')}. ${outage.isDefault ? restartAdvice('') : recreateAdvice(outage.to)}`;
    case 'file-replaced':
      return msg`Apply the document to restore the setting, which keeps the rest of the file${suggest('apply')}. ${restartAdvice('')}`;
    case 'restart-due':
      return RESTART_ADVICE;
    case 'former-address':
      return recreateAdvice(outage.to);
    case 'firewall':
      return outage.managed !== undefined
        ? msg`Apply the document to add the resolver’s rules to ${outage.managed}${suggest('apply')}. If that changes nothing, remove the rule that blocks port 53 of ${outage.address}.`
        : msg`In the host’s firewall, allow UDP and TCP from Docker’s networks to port 53 of ${outage.address}.`;
  }
}
