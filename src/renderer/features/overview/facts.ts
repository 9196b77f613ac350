/** The texts of the Overview's tiles. Pure. */
import type { Outline } from '../../../shared/live/outline.js';
import {
  dateTimeText,
  type Language,
  type Message,
  msg,
  plural,
  suggest,
  type Text,
} from '../../../shared/text/index.js';
import { type Connection, isPlainHttp } from '../../../shared/topology/connection.js';
import { reaches } from '../../../shared/values/index.js';
import { isOutOfSupport, oldReleasesNote, RECOMMENDED } from '../../../shared/versions/index.js';
import type { Tone } from '../../ui/parts.js';
import type { Kit } from './kit.js';

export interface Fact {
  readonly value: Text;
  readonly note: Text;
  /** The value is not understood without the note. */
  readonly isNoteShown?: true;
  /** Absent unless it needs attention. */
  readonly tone?: Extract<Tone, 'warn' | 'bad'>;
}

const UNKNOWN = msg`Unknown`;

/** One or two hosts cannot have redundancy, so its lack is no fault. */
const isSmall = ({ servers, clients }: Outline): boolean => servers + clients <= 2;

/** Says which loss a cluster of one or two hosts does not survive. */
function fatalLoss({ servers, clients, nodes }: Outline, hostOf: (node: string) => string): Message {
  const [server] = nodes.filter(({ role }) => role === 'server');
  if (servers > 1 || server === undefined)
    return msg`If either host fails, Consul stops, and names are no longer updated.`;
  const host = hostOf(server.name);
  return clients === 0
    ? msg`If ${host} fails, everything stops.`
    : msg`If ${host} fails, Consul stops, and names are no longer updated.`;
}

/** Returns how many servers can fail before writes stop. */
export function toleranceFact(state: Outline, hostOf: (node: string) => string): Fact {
  const { weakest, datacenters } = state;
  if (weakest === null) return { value: UNKNOWN, note: msg`The servers have not reported their voters.` };
  const { name, voters, alive, needed, tolerates } = weakest;
  const counts = msg`${alive} of ${voters} voters alive; writes need ${needed}.`;
  const note = datacenters > 1 ? msg`${name}: ${counts}` : counts;
  if (alive < needed) return { value: msg`Quorum lost`, note, tone: 'bad' };
  if (tolerates > 0)
    return { value: plural(tolerates, msg`1 server can fail`, msg`${tolerates} servers can fail`), note };
  const value = msg`No redundancy`;
  if (!isSmall(state) || datacenters > 1) return { value, note, tone: 'warn' };
  const loss = fatalLoss(state, hostOf);
  return { value, note: msg`${loss} With three hosts, Consul survives the loss of one.`, isNoteShown: true };
}

/** Returns the running versions, and whether an upgrade is due. */
export function versionFact({ versions }: Outline, now: number): Fact {
  const [oldest] = versions;
  if (oldest === undefined) return { value: UNKNOWN, note: msg`No agent has reported its version.` };
  if (versions.length > 1)
    return {
      value: `${oldest} – ${versions.at(-1)}`,
      note: msg`Agents run different versions.`,
      tone: 'warn',
    };
  if (isOutOfSupport(oldest) === true)
    return { value: oldest, note: msg`Community support has ended.`, tone: 'warn' };
  return {
    value: oldest,
    note:
      oldReleasesNote(now) ??
      (reaches(oldest, RECOMMENDED) === false
        ? msg`The newest release is ${RECOMMENDED}.`
        : msg`All agents run this version.`),
  };
}

/** Returns when the first server certificate expires. @param date formats a timestamp */
export function certificateFact({ certificate }: Outline, tls: boolean, date: (at: string) => string): Fact {
  if (certificate === null)
    return tls
      ? { value: UNKNOWN, note: msg`No server has reported its certificate.` }
      : { value: msg`TLS is off`, note: msg`Requests between agents are not encrypted.` };
  const ends = date(certificate.ends);
  if (certificate.state === 'valid')
    return { value: msg`Valid until ${ends}`, note: msg`An apply renews them when they near expiry.` };
  const note = msg`Apply the document to renew them${suggest('apply')}.`;
  return certificate.state === 'expired'
    ? { value: msg`Expired on ${ends}`, note, tone: 'bad' }
    : { value: msg`Expire on ${ends}`, note, tone: 'warn' };
}

/** Returns the state of the recovery kit. @param current whether the cluster is being watched */
export function kitFact(kit: Kit, current: boolean, language: Language): Fact {
  const { exportedAt, changedAt, reasons = [] } = kit;
  const facts: Record<Kit['state'], Fact> = {
    needless: { value: msg`Not needed`, note: msg`This cluster has no secrets.` },
    unknown: {
      value: UNKNOWN,
      note: current ? msg`The vault is locked or missing.` : msg`Connect to check.`,
    },
    missing: {
      value: msg`Not exported`,
      note: msg`A kit keeps the cluster’s secrets if this computer is lost.`,
      tone: 'warn',
    },
    current: {
      value: msg`Up to date{#kit}`,
      note:
        exportedAt === undefined
          ? msg`It has the current secrets.`
          : msg`Exported on ${dateTimeText(exportedAt, language)}.`,
    },
    outdated: {
      value: msg`Outdated{#kit}`,
      note:
        changedAt === undefined
          ? msg`Since the export, ${reasons}.`
          : msg`Since the export, ${reasons} (${dateTimeText(changedAt, language)}).`,
      tone: 'warn',
    },
    shared: {
      value: msg`Secrets file`,
      note: msg`The file beside the document serves as a kit, once it is committed.`,
    },
    unmerged: { value: msg`Merge needed`, note: msg`The secrets file has diverged.`, tone: 'warn' },
  };
  return facts[kit.state];
}

/** Returns who can use the cluster. */
export function accessFact(acl: boolean, applications: number): Fact {
  if (!acl) return { value: msg`ACLs are off`, note: msg`Requests need no token.` };
  const value: Message =
    applications === 0
      ? msg`No API tokens yet`
      : plural(applications, msg`1 application`, msg`${applications} applications`);
  return { value, note: msg`Only applications that call Consul’s API need one.` };
}

/** Returns how an address is reached. */
export function connectionFact({ address: note, certFile }: Connection): Fact {
  if (isPlainHttp(note)) return { value: msg`Not encrypted`, note, tone: 'warn' };
  if (/^http:/i.test(note)) return { value: msg`HTTP on this computer`, note };
  return { value: certFile === undefined ? 'HTTPS' : msg`HTTPS with a client certificate`, note };
}

/** Returns how much a connection can do. @param limits number of unavailable features; null while that is unknown */
export function tokenFact({ token }: Connection, limits: number | null): Fact {
  const source =
    token === 'prompt' ? msg`With the token that you entered.` : msg`With the token from ${token ?? ''}.`;
  const unlimited = token === undefined ? msg`Readable without a token` : msg`Readable with your token`;
  return {
    value: limits === null ? UNKNOWN : limits === 0 ? unlimited : msg`Limited`,
    note: token === undefined ? msg`Without a token.` : source,
  };
}
