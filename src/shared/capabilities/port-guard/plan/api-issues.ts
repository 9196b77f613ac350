/** Issues of `api: containers`: blockers on a host, and cases where access from other machines cannot be blocked. Pure. */
import { API_PORT } from '../../../consul/index.js';
import type { Bridge } from '../../../desired/discovered.js';
import type { PlanIssue } from '../../../plan/types.js';
import { outageHint } from '../../../probes/dns-outage.js';
import { msg, offering } from '../../../text/index.js';
import { isLoopback, isUnspecified, sameAddress } from '../../../values/index.js';
import { firstWith, has } from '../../../versions/index.js';
import type { OnHost, PlannedHost } from '../../contract/plan.js';
import { guardLayout, WATCH_SECONDS } from '../desired/guard.js';
import { CONTAINER_API } from '../document/index.js';
import { containerApiRules } from './need.js';

type Finding = Omit<PlanIssue, 'host'>;

/** Returns a conflict for each other program on the API's port: it would keep the agent from listening, or be cut off by the guard. */
const portConflicts = ({ facts }: OnHost): Finding[] =>
  facts.listeners
    .filter(({ port, protocol }) => port === API_PORT && protocol === 'tcp')
    // Listeners on loopback or on every address are conflicts with any `api`; the guard leaves IPv6 alone.
    .filter(({ address }) => !isLoopback(address) && !isUnspecified(address) && !/[*:]/.test(address))
    .filter(({ process }) => process !== undefined && process !== 'consul')
    .map(({ address, process = '' }) => ({
      severity: 'conflict',
      code: 'port-taken',
      message: msg`${process} listens on ${address}:${API_PORT}, and api: containers reserves that port for the agent`,
      hint: offering(msg`Move it to another port, or use api: loopback.`, 'api-loopback'),
    }));

/** Returns why other machines may reach the API; undefined if the guard keeps them out. */
function unguarded({ node, facts }: OnHost, bridge: Bridge): Finding | undefined {
  const issue = { severity: 'confirm', code: 'api-unguarded' } as const;
  const sharesBridge = facts.addresses.some(
    (entry) => entry.interface === bridge.interface && sameAddress(entry.address, node.advertise),
  );
  if (sharesBridge)
    return {
      ...issue,
      message: msg`Docker’s default bridge ${bridge.interface} is also the host’s network: other machines on it can reach the API`,
      hint: offering(msg`Give Docker a bridge of its own, or use api: loopback.`, 'api-loopback'),
    };
  if (facts.containerApi?.guard === 'impossible')
    return {
      ...issue,
      message: msg`Cannot set a drop rule because neither nft nor iptables works on this host: a machine that routes ${bridge.address} to this host can reach the API`,
      hint: offering(msg`Install nftables or iptables, or use api: loopback.`, 'api-loopback'),
    };
  if (facts.systemd) return undefined;
  return {
    ...issue,
    message: msg`Without systemd, the drop rule is lost at a reboot: a machine that routes ${bridge.address} to this host can then reach the API`,
    hint: msg`Run ${guardLayout(node.clusterId, node.workdir).script} at boot, before Docker starts.`,
  };
}

/** Returns a note if a reload of the host's firewall removes the guard's rules until its service sets them again. */
function lostAtReload({ facts }: OnHost): Finding | undefined {
  if (!facts.systemd || facts.containerApi?.atReload !== 'lost') return undefined;
  return {
    severity: 'note',
    code: 'api-reload-gap',
    message: msg`A reload of the firewall can remove the API’s drop rule for up to ${WATCH_SECONDS} seconds`,
    hint: msg`A rule that survives needs Linux 5.12, nftables 0.9.9, and an nftables.conf that is not a saved ruleset. Until then, keep port ${API_PORT} closed in the firewall.`,
  };
}

/** Returns a note if the document keeps Raftyard from adding rules that containers need. */
function firewallLeft(input: OnHost): Finding | undefined {
  const { node, facts } = input;
  const rules = containerApiRules(input).filter((rule) => !facts.firewall.runtime.includes(rule));
  if (node.firewall.mode !== 'leave' || !facts.firewall.active || rules.length === 0) return undefined;
  return {
    severity: 'note',
    code: 'api-firewall-left',
    message: msg`With firewall: leave, containers reach the API only if ${facts.firewall.kind} accepts port ${API_PORT} from Docker’s bridges`,
    hint: msg`Add these rules: ${rules}`,
  };
}

/** Returns a warning for an agent that started before the bridge had its present address. */
function notListening({ node, facts }: OnHost, { address }: Bridge): Finding | undefined {
  const api = facts.listeners.filter(({ port, protocol }) => port === API_PORT && protocol === 'tcp');
  if (api.length === 0 || api.some((listener) => listener.address === address)) return undefined;
  return {
    severity: 'warning',
    code: 'api-not-listening',
    message: msg`${node.node} does not listen on ${address}:${API_PORT}: containers cannot reach it`,
    hint: msg`The agent reads the bridge’s address when it starts. Restart it.`,
  };
}

function noBridgeHint({ facts }: PlannedHost): NonNullable<Finding['hint']> {
  const bridge = facts.dns?.surroundings?.bareBridge;
  return bridge === undefined
    ? offering(msg`Remove \`"bridge": "none"\` from daemon.json, or use api: loopback.`, 'api-loopback')
    : outageHint({ cause: 'address-lost', bridge });
}

function findings(input: PlannedHost, stays: boolean): readonly (Finding | undefined)[] {
  const { node, facts, adopted } = input;
  if (adopted)
    return [
      {
        severity: 'warning',
        code: 'api-adopted',
        message: msg`${node.node} runs in an adopted container, which is not changed: api: containers does not set its listen address or block other machines`,
      },
    ];
  if (!has(node.version, 'feature', CONTAINER_API))
    return [
      {
        severity: 'blocker',
        code: 'api-version',
        message: msg`api: containers needs Consul ${firstWith('feature', CONTAINER_API)} or later, which can listen on two addresses; use a later image, or api: loopback`,
      },
    ];
  const bridge = facts.containerApi?.bridge;
  if (bridge === undefined)
    return [
      {
        severity: 'blocker',
        code: 'api-no-bridge',
        message: msg`Docker has no default bridge with an IPv4 address for containers to reach Consul on`,
        hint: noBridgeHint(input),
      },
    ];
  return [
    ...portConflicts(input),
    unguarded(input, bridge) ?? lostAtReload(input),
    firewallLeft(input),
    stays ? notListening(input, bridge) : undefined,
  ];
}

/**
 * Returns the issues of `api: containers` on a host; none without it, or if Docker cannot be used there.
 * @param stays the agent is running and is not recreated
 */
export function containerApiIssues(input: PlannedHost, stays: boolean): PlanIssue[] {
  const { node, facts } = input;
  if (node.containerApi === undefined || facts.docker === undefined) return [];
  return findings(input, stays).flatMap((found) =>
    found === undefined ? [] : [{ ...found, host: node.host }],
  );
}
