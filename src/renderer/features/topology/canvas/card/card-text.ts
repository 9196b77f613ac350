/** Texts on cards and datacenters, and their screen reader labels. Pure. */

import { isFailure } from '../../../../../shared/capabilities/registrar/live/workloads.js';
import type { LiveNode, Presence } from '../../../../../shared/live/index.js';
import type { StepKind } from '../../../../../shared/plan/types.js';
import { type Message, msg, plural, serversIn } from '../../../../../shared/text/index.js';
import { quorumOf } from '../../../../../shared/values/index.js';
import type { Say } from '../../../../i18n/index.js';
import { STATE_WORDS } from '../../../../ui/node-states.js';
import type { Tone } from '../../../../ui/parts.js';
import type { Names } from '../flow.js';
import type { AreaData, CardData } from '../graph.js';
import { causeText } from './causes.js';
import type { AreaServices } from './node-workloads.js';
import { rowState } from './row-text.js';

interface StatusLine {
  readonly tone: Tone;
  readonly text: Message;
  /** Set if Consul has reported nothing about the node. */
  readonly key?: keyof typeof NO_STATUS;
}

const STEP_PROGRESS: Record<StepKind, Message> = {
  'docker-install': msg`installing Docker…`,
  directory: msg`creating its directory…`,
  file: msg`writing files…`,
  'firewall-open': msg`opening ports…`,
  'firewall-disable': msg`stopping the firewall…`,
  'firewall-enable': msg`starting the firewall…`,
  'firewall-close': msg`closing ports…`,
  'docker-chains': msg`repairing Docker’s firewall chains…`,
  'image-pull': msg`pulling the image…`,
  'image-load': msg`loading the image…`,
  'volume-create': msg`creating the data volume…`,
  'volume-remove': msg`removing the data volume…`,
  'server-rename': msg`restarting under another name…`,
  'data-copy': msg`copying its data…`,
  'secret-file': msg`writing its secrets…`,
  'acl-bootstrap': msg`creating the management token…`,
  'acl-tokens': msg`creating tokens…`,
  'exposure-check': msg`checking the new secrets…`,
  'acl-token-remove': msg`deleting tokens…`,
  'application-env': msg`writing an application’s env file…`,
  'application-deregister': msg`deregistering an application’s services…`,
  'application-revoke': msg`revoking an application’s token…`,
  leave: msg`leaving the cluster…`,
  'agent-token': msg`setting its token…`,
  'node-register': msg`repairing the catalog…`,
  'config-validate': msg`validating its configuration…`,
  'registrar-run': msg`starting its registrar…`,
  'registrar-remove': msg`removing its registrar…`,
  rejoin: msg`allowing it to start after a long downtime…`,
  autopilot: msg`setting autopilot…`,
  'agent-reload': msg`reloading its configuration…`,
  services: msg`registering its services…`,
  'container-restart': msg`restarting container…`,
  'keyring-repair': msg`repairing the gossip keyring…`,
  'keyring-reset': msg`repairing the gossip keyring…`,
  keyring: msg`rotating the gossip key…`,
  'secret-promote': msg`storing the new gossip key…`,
  'ca-check': msg`checking its certificates…`,
  'ca-promote': msg`storing the new CA…`,
  'connect-ca': msg`rotating the Connect CA…`,
  'container-run': msg`starting container…`,
  'container-start': msg`starting container…`,
  'container-stop': msg`stopping container…`,
  'restart-policy': msg`restoring its restart policy…`,
  'raft-copy': msg`copying its Raft data…`,
  'raft-peers-remove': msg`removing its unread peer list…`,
  'lost-marks-remove': msg`taking the returned servers back…`,
  'raft-peers': msg`writing its new peer list…`,
  'acl-revoke-again': msg`checking revoked tokens…`,
  'raft-index': msg`checking its data…`,
  'container-replace': msg`recreating container…`,
  'container-remove': msg`removing container…`,
  join: msg`joining the cluster…`,
  quorum: msg`waiting for quorum…`,
  members: msg`waiting for agents…`,
  federation: msg`joining the other datacenters…`,
  'network-check': msg`testing ports to other nodes…`,
  'address-check': msg`testing ports to other nodes…`,
  'engine-resume': msg`restarting Docker…`,
  'engine-dns': msg`restarting Docker…`,
  'engine-dns-write': msg`changing Docker’s settings…`,
  'engine-dns-undo': msg`restarting Docker…`,
  'host-resolver': msg`changing its DNS settings…`,
  'data-backup': msg`copying its data…`,
  snapshot: msg`saving a snapshot…`,
  'snapshot-timer': msg`changing its daily snapshots…`,
  'snapshot-spare': msg`changing its daily snapshots…`,
  'api-guard': msg`changing who reaches its ports…`,
  'tunnel-install': msg`installing WireGuard…`,
  'tunnel-key': msg`changing its tunnel…`,
  'tunnel-up': msg`changing its tunnel…`,
  'tunnel-rotate': msg`changing its tunnel…`,
  'tunnel-remove': msg`changing its tunnel…`,
  'tunnel-check': msg`testing the tunnel…`,
  'private-trial': msg`trying its private ports…`,
  'api-check': msg`checking its API for containers…`,
  'baseline-record': msg`recording the current state…`,
  'baseline-check': msg`verifying its applications…`,
  'resolver-run': msg`starting its resolver…`,
  'resolver-watchdog': msg`configuring its resolver…`,
  'resolver-remove': msg`removing its resolver…`,
  'dns-proof': msg`resolving a name from a container…`,
  'dns-check': msg`querying Consul’s DNS…`,
  'agent-adopt': msg`adopting its agent…`,
  'agent-restart': msg`restarting…`,
  'restart-marks-remove': msg`recording the current state…`,
  'agent-return': msg`going back to its old agent…`,
  adopt: msg`adopting its container…`,
  record: msg`recording the current state…`,
  'file-remove': msg`removing files…`,
  'workdir-copy': msg`writing files…`,
  'workdir-remove': msg`removing files…`,
};

const NO_STATUS = {
  unseen: msg`not connected yet`,
  absent: STATE_WORDS['not-deployed'].text,
  silent: msg`no response yet`,
  stopped: STATE_WORDS.stopped.text,
};

/** Returns the status of a node that Consul has not reported on; `unseen` only if it was never queried. */
export function unknownStatusLine(
  presence: Presence,
  live: Pick<LiveNode, 'container'> | null,
): Required<StatusLine> {
  const line = (tone: Tone, key: keyof typeof NO_STATUS) => ({ tone, key, text: NO_STATUS[key] });
  if (presence === 'absent') return line('muted', 'absent');
  if (live === null) return line('muted', 'unseen');
  return live.container === 'exited' ? line('bad', 'stopped') : line('muted', 'silent');
}

export const OPERATION_PROGRESS = {
  start: msg`starting…`,
  stop: msg`stopping…`,
  restart: msg`restarting…`,
  transfer: msg`transferring leadership…`,
};

const FAILING = {
  resolver: msg`Resolver failed`,
  registrar: msg`Registrar failed`,
  both: msg`Resolver, registrar failed`,
};

/** Returns the node's status. */
export function statusLine(data: CardData): StatusLine {
  const { live, doing, operation, ghost, presence, checkFailed } = data;
  const line = (tone: Tone, text: Message): StatusLine => ({ tone, text });
  if (doing?.state === 'running')
    return doing.kind === 'image-pull' && doing.percent !== null
      ? line('accent', msg`pulling the image… ${doing.percent}%`)
      : line('accent', STEP_PROGRESS[doing.kind]);
  if (operation !== undefined) return line('accent', OPERATION_PROGRESS[operation]);
  const gone = live === null || live.status !== 'alive';
  if (doing?.state === 'failed' && gone) return line('bad', msg`a step failed, see the plan`);
  if (checkFailed === true && (live === null || live.status === 'none'))
    return line('bad', msg`host check failed`);
  if (presence === 'absent' || live === null || live.status === 'none')
    return unknownStatusLine(presence, live);
  const { state, critical, maintenance, version } = live;
  const { tone, text } = STATE_WORDS[state];
  if (ghost && !gone) return line('warn', msg`not in this topology`);
  if (data.failing !== undefined && tone !== 'bad') return line('bad', FAILING[data.failing]);
  // The rows of a full card say what is wrong with its services.
  const isListed = !data.compact && data.list?.rows.some(({ state }) => isFailure(state)) === true;
  if (data.namesDown !== undefined && tone !== 'bad' && !isListed)
    return line('bad', msg`Down: ${data.namesDown}`);
  if (state === 'maintenance' && maintenance) return line(tone, msg`${text}: ${maintenance}`);
  if (tone !== 'good' || data.criticalAccepted) return line(tone, text);
  if (critical > 0 && !isListed)
    return line(
      'warn',
      msg`${text} · ${plural(critical, msg`1 check critical`, msg`${critical} checks critical`)}`,
    );
  return line(tone, version === '' ? text : msg`${text} · ${version}`);
}

/** Returns the summary of a datacenter: `3 servers`, `1 client`, `tolerates 1 failure`. */
export function areaSummary(data: AreaData, say: Say): string[] {
  const { servers, clients, observed, quorum } = data;
  return [
    ...(servers > 0 ? [say(serversIn(servers))] : observed ? [] : [say(msg`no server yet`)]),
    ...(clients > 0 ? [say(plural(clients, msg`1 client`, msg`${clients} clients`))] : []),
    ...(servers > 0 && !(observed && quorum === null) ? [outlook(data, say)] : []),
  ];
}

/** Describes the effect of the next failure, based on the voters that are alive or, if unknown, on the document. */
function outlook({ servers, quorum }: AreaData, say: Say): string {
  if (quorum === null || quorum.voters === 0 || quorum.alive === quorum.voters) {
    const tolerated = quorum === null || quorum.voters === 0 ? quorumOf(servers).tolerates : quorum.tolerates;
    return tolerated === 0
      ? say(msg`no redundancy`)
      : say(plural(tolerated, msg`tolerates 1 failure`, msg`tolerates ${tolerated} failures`));
  }
  const { alive, voters, needed, tolerates } = quorum;
  if (alive < needed) return say(msg`${alive} of ${voters} voters alive, writes have stopped`);
  return tolerates === 0
    ? say(msg`${alive} of ${voters} voters alive, losing one more stops writes`)
    : say(msg`${alive} of ${voters} voters alive`);
}

/** Returns the screen reader labels of cards and areas. */
export function spokenNames(say: Say): Names {
  return {
    card: (data) => cardName(data, say),
    area: (data) => say(msg`Datacenter ${data.name}: ${areaSummary(data, say).join(', ')}`),
  };
}

/** Returns the line below a card's title: its address or, if its host is named by that, its node's name. */
export function placeOf({ name, title, address }: CardData, say: Say): string {
  if (address === '') return say(msg`no address yet`);
  return title === address ? name : address;
}

export const titleOf = ({ title }: CardData, say: Say): string => (title === '' ? say(msg`no name`) : title);

/** Returns the name by which Consul knows a card's machine, unless the title says it. */
export const nodeNameOf = ({ name, title }: CardData, say: Say): string[] =>
  name === title || name === '' ? [] : [say(msg`node ${name}`)];

/** Returns the count on a compact card: `12`, or `1/30` if one fails. */
export const countText = ({ count }: CardData): string =>
  count === undefined ? '' : count.failing === 0 ? String(count.all) : `${count.failing}/${count.all}`;

/** Returns the color of a compact card, which stands for its workloads too. */
export function compactTone(data: CardData): Tone {
  if (data.stale) return 'muted';
  return (data.count?.failing ?? 0) > 0 ? 'bad' : statusLine(data).tone;
}

/** Returns what a card says about its workloads. Screen readers find the rows themselves in its list. */
export function workloadsText({ list, count }: CardData, say: Say): string[] {
  if (list !== undefined)
    return list.rows.map((row) => (row.state === 'passing' ? row.name : `${row.name} ${rowState(row, say)}`));
  if (count === undefined) return [];
  const { all, failing } = count;
  const instances = plural(all, msg`1 instance`, msg`${all} instances`);
  return [say(failing === 0 ? instances : msg`${instances}, ${failing} failing`)];
}

/** Returns the summary of a datacenter's services: `4 services`, and what is down. */
export function servicesSummary({ count, down }: AreaServices): [Message, Message?] {
  const all = plural(count, msg`1 service`, msg`${count} services`);
  if (down.length === 0) return [all];
  return [all, plural(down.length, msg`${down[0] ?? ''} is down`, msg`${down.length} services are down`)];
}

function cardName(data: CardData, say: Say): string {
  const { live, doing } = data;
  const line = statusLine(data);
  const parts = [
    titleOf(data, say),
    ...nodeNameOf(data, say),
    say(data.role === 'client' ? msg`client` : msg`server`),
    ...(data.flag ? [say(msg`bootstrap server`)] : []),
    ...(live?.leader === true && !data.stale && live.state !== 'leader' ? [say(msg`leader`)] : []),
    ...(doing !== null ? [say(line.text)] : []),
    ...(live === null || live.status === 'none' ? [] : [say(STATE_WORDS[live.state].text)]),
    ...(live?.maintenance ? [live.maintenance] : []),
    ...(data.failing === undefined ? [] : [say(FAILING[data.failing])]),
    ...(data.namesDown === undefined ? [] : [say(msg`Down: ${data.namesDown}`)]),
    ...(data.unmanaged ? [say(msg`Not adopted yet`)] : []),
    ...(data.ghost ? [say(msg`not in this topology`)] : []),
    ...workloadsText(data, say),
    ...(data.cause === undefined ? [] : [say(causeText(data.cause))]),
    ...(data.errors > 0 ? [say(msg`has problems`)] : []),
    data.address === '' ? say(msg`no address yet`) : data.address,
  ];
  return parts.join(', ');
}

/** Maximum number of characters kept at the end. */
const MAX_KEPT = 8;

interface SplitName {
  /** Truncated if there is not enough space. */
  readonly head: string;
  /** Always shown in full. */
  readonly tail: string;
}

/**
 * Splits a name for truncation in the middle, because names of similar nodes differ at their end. The split is before the last parts
 * (`client-worker` and `-01`), or before the last characters.
 */
export function splitName(name: string): SplitName {
  const characters = [...name];
  const least = Math.max(1, characters.length - MAX_KEPT);
  const part = characters.findIndex((character, at) => at >= least && /[-_.]/.test(character));
  // If the name ends with a separator, nothing distinctive follows it.
  const at = part === -1 || part === characters.length - 1 ? least : part;
  return { head: characters.slice(0, at).join(''), tail: characters.slice(at).join('') };
}
