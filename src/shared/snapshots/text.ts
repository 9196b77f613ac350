/** Messages about restores and restore drills. */

import type { Gap } from '../reading.js';
import { pendingLines } from '../settled/pending.js';
import { ago, dateTimeText, type Language, type Message, msg } from '../text/index.js';
import { type CredentialsNote, credentialsText } from './credentials-text.js';
import { keyCountOf, keyCountText, reasonText, STALE_NOTE } from './label.js';
import type { DrillReport, PlannedRestore, Restored } from './types.js';

/** The parts of a topology that a restore is described with. */
interface Target {
  readonly id: string;
  readonly name: string;
  readonly connection?: { readonly address: string };
  readonly secure: { readonly acl: boolean; readonly tls: boolean };
  readonly datacenters: readonly {
    readonly name: string;
    readonly nodes: readonly { readonly role: string }[];
  }[];
}

/** Describes the data that a restore replaces and the snapshot that replaces it. @param cluster the target of the restore */
export function restoreText(
  cluster: Target,
  {
    datacenter,
    consul,
    content,
    record,
    to,
    mayLoseToken,
    otherCluster,
    oldCredentials,
    finishes,
  }: PlannedRestore,
  now: number,
  language: Language,
): {
  readonly lines: readonly Message[];
  readonly notes: readonly Message[];
  readonly credentials: readonly CredentialsNote[];
} {
  const of = record?.cluster;
  const keys = keyCountOf(content);
  const reason = record === null ? undefined : reasonText(record);
  const clients = cluster.datacenters.some(
    ({ name, nodes }) => name === datacenter && nodes.some(({ role }) => role === 'client'),
  );
  return {
    credentials: credentialsText(oldCredentials, cluster.secure.tls),
    lines: [
      record === null
        ? msg`Snapshot with index ${content.index}.`
        : msg`Snapshot of ${record.cluster.name}, ${record.datacenter}, taken ${ago(record.takenAt, now, language)} (${dateTimeText(record.takenAt, language)}), index ${content.index}, Consul ${record.consul || '?'}.`,
      ...(keys === undefined
        ? []
        : [
            reason === undefined
              ? msg`It contains ${keyCountText(keys, language)}.`
              : msg`It contains ${keyCountText(keys, language)}. Reason: ${reason}.`,
          ]),
      msg`It replaces all keys, services, sessions, ACLs and settings in ${datacenter} of ${cluster.name}. The current state is saved first.`,
      ...(cluster.secure.acl
        ? [
            msg`Tokens that Raftyard manages stay valid, except temporary ones. Other tokens revert to those in the snapshot.`,
          ]
        : []),
      ...(cluster.secure.tls && clients
        ? [
            msg`If the snapshot has a different Connect CA, the client agents are restarted to get new certificates.`,
          ]
        : []),
      ...(cluster.connection === undefined
        ? []
        : [
            msg`The snapshot, with all its keys, is sent to ${cluster.connection.address}. All ACL tokens revert to those in the snapshot, also those of agents and applications.`,
          ]),
      ...(to === null
        ? []
        : [
            msg`The snapshot, with all its keys, is sent to ${to.host} (${to.address}, host key ${to.hostKey === '' ? '?' : to.hostKey}).`,
            ...(mayLoseToken === undefined
              ? []
              : [
                  msg`All ACL tokens revert to those in the snapshot, also those of agents and applications.`,
                ]),
          ]),
    ],
    notes: [
      ...(finishes === undefined
        ? []
        : [
            msg`This finishes an interrupted restore. Whatever was written since the interruption is saved in a snapshot, and then replaced too.`,
          ]),
      ...(finishes === 'other' ? [msg`The interrupted restore used a different snapshot.`] : []),
      ...(consul === ''
        ? [msg`Could not read the servers’ Consul version, so it was not compared with the snapshot’s.`]
        : []),
      ...(record === null
        ? [
            msg`This archive has no Raftyard .json file next to it, so its Consul version and datacenter are unknown.`,
          ]
        : []),
      ...(record?.stale === true ? [STALE_NOTE] : []),
      ...(record?.reason === 'before-restore'
        ? [
            msg`This snapshot has the state that an earlier restore replaced. Restoring it undoes that restore.`,
          ]
        : []),
      ...(mayLoseToken === true
        ? [
            msg`The snapshot may not contain your token. Continue only if you have a management token from its time: without one, you cannot undo the restore.`,
          ]
        : []),
      ...((otherCluster ?? (of !== undefined && of.id !== cluster.id))
        ? [msg`It is a snapshot of another cluster.`]
        : []),
    ],
  };
}

const placeText = ({ path, who }: { readonly path: string; readonly who: string }): string =>
  `${path} (${who})`;

/** Says where the writes are that a repeated restore has replaced; nothing after a first attempt. */
export const writtenSinceText = ({ before, savedEarlier }: Restored): readonly Message[] =>
  savedEarlier === undefined
    ? []
    : [
        msg`Whatever was written after the interruption is no longer in Consul. It is saved in ${[...savedEarlier.slice(1).map(placeText), before.path]}`,
      ];

/** Describes Consul's data after a restore. */
export function restoredText({ content }: PlannedRestore, restored: Restored): readonly Message[] {
  const { before, savedEarlier: [first] = [], found, notes, pending } = restored;
  const keys = keyCountOf(content) ?? '?';
  return [
    msg`Restored. The previous state is saved in ${first === undefined ? before.path : placeText(first)}`,
    ...writtenSinceText(restored),
    ...(found === null
      ? []
      : [msg`Keys in Consul: ${found.keys}; in the snapshot: ${keys}.`, msg`Services: ${found.services}`]),
    ...notes,
    ...pendingLines(pending),
  ];
}

export const unlistedText = ({ reason, hint }: Gap): Message =>
  msg`Could not list all snapshots: ${reason}. ${hint ?? ''}`;

/** Returns the result of a drill in one sentence. */
export function drillVerdict({ good, returned }: DrillReport): Message {
  if (good) return msg`All compared data was restored.`;
  return returned.length === 0
    ? msg`Raftyard cannot read all of this snapshot, so the restored data was not compared.`
    : msg`Some data was not restored.`;
}
