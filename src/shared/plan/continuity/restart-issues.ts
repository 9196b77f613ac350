/** What interrupting agents does to services and locks. */
import { groupBy } from '../../group-by.js';
import { gapOf, type Reading, visibleIn } from '../../reading.js';
import { asName, firstOf, type Message, type MessageValue, msg } from '../../text/index.js';
import { durationMs } from '../../values/index.js';
import type { PlanIssue } from '../types.js';
import type { Interrupted } from './interruptions.js';
import { notChecked } from './not-checked.js';
import { type HeldSession, lockText } from './sessions.js';

/** A service that is healthy on only one of the nodes that stay, or only on nodes that leave. */
export interface SingleInstance {
  readonly service: string;
  readonly node: string;
  /** The resolvers give its last address while the agent restarts. */
  readonly keepsName?: true;
}

export interface SessionAtRestart extends HeldSession {
  /** Its checks that a new agent reports as critical until their first run: all but `serfHealth` and TTL checks. */
  readonly resetChecks: readonly string[];
}

/** A restart on a busy host can outlast a shorter TTL. */
const SAFE_TTL_MS = 30_000;

export function singleInstanceIssues(
  datacenter: string,
  interrupted: Interrupted,
  reading: Reading<readonly SingleInstance[]>,
): PlanIssue[] {
  const groups = groupBy(visibleIn(reading) ?? [], ({ node, keepsName }) =>
    keepsName ? 'kept' : (interrupted.get(node) ?? 'restarts'),
  );
  return [
    ...[...groups].map(([how, all]): PlanIssue => {
      const names = firstOf(all.map(({ service, node }) => msg`${asName(service)} on ${node}`));
      return {
        severity: how === 'kept' ? 'note' : 'warning',
        code: 'single-instance',
        message: {
          kept: msg`These services keep their last address in DNS while their agent restarts, but programs that ask Consul directly can miss them: ${names}`,
          leaves: msg`These names stop answering until an instance is registered again, because their nodes leave ${datacenter}: ${names}`,
          rejoins: msg`These services depend on nodes of ${datacenter} that change their address, and drop out of discovery until they are registered again: ${names}`,
          registers: msg`These services depend on one node of ${datacenter}, and drop out of discovery until that node has registered again: ${names}`,
          restarts: msg`These services depend on one node of ${datacenter}, and can drop out of discovery from its restart until their checks pass again: ${names}`,
        }[how],
      };
    }),
    ...notChecked(msg`services with only one healthy instance in ${datacenter}`, gapOf(reading)),
  ];
}

const OUTCOMES = {
  leaves: (locks) => ({
    severity: 'warning',
    code: 'locks-lost',
    message: msg`These locks will be lost, because their nodes leave the cluster: ${locks}`,
    hint: msg`Fail over the applications that hold them first.`,
  }),
  rejoins: (locks) => ({
    severity: 'warning',
    code: 'locks-lost',
    message: msg`Expect to lose these locks, because their nodes rejoin at another address: ${locks}`,
    hint: msg`Fail over the applications that hold them first.`,
  }),
  registers: (locks) => ({
    severity: 'warning',
    code: 'locks-lost',
    message: msg`These locks will be lost, because Consul ends the sessions of a node that is registered again: ${locks}`,
    hint: msg`Fail over the applications that hold them first.`,
  }),
  checks: (locks) => ({
    severity: 'warning',
    code: 'locks-lost',
    message: msg`Expect to lose these locks, because their sessions depend on checks that are critical after a restart: ${locks}`,
    hint: msg`Fail over the applications that hold them first.`,
  }),
  ttl: (locks) => ({
    severity: 'warning',
    code: 'locks-at-risk',
    message: msg`These locks can be lost if a restart outlasts their short TTL, or if gossip declares their agent failed: ${locks}`,
  }),
  restarts: (locks) => ({
    severity: 'note',
    code: 'locks-held',
    message: msg`These locks are kept if their agents are back before gossip declares them failed: ${locks}`,
  }),
} as const satisfies Record<string, (locks: MessageValue) => PlanIssue>;

function outcomeOf(session: SessionAtRestart, interrupted: Interrupted): [keyof typeof OUTCOMES, Message] {
  const { node, ttl, resetChecks } = session;
  const how = interrupted.get(node) ?? 'restarts';
  const lock = lockText(session);
  if (how === 'restarts' && resetChecks.length > 0)
    return ['checks', msg`${lock} with check ${firstOf(resetChecks, 3)}`];
  // A TTL of 0s is none.
  const isShort = (durationMs(ttl) || SAFE_TTL_MS) < SAFE_TTL_MS;
  return how === 'restarts' && isShort ? ['ttl', msg`${lock} with TTL ${ttl}`] : [how, lock];
}

export function lockIssues(
  datacenter: string,
  interrupted: Interrupted,
  reading: Reading<readonly SessionAtRestart[]>,
): PlanIssue[] {
  const outcomes = (visibleIn(reading) ?? [])
    .filter(({ node }) => interrupted.has(node))
    .toSorted((a, b) => b.keys.length - a.keys.length || a.name.localeCompare(b.name, 'en'))
    .map((session) => outcomeOf(session, interrupted));
  return [
    ...[...groupBy(outcomes, ([outcome]) => outcome).values()].map((all) =>
      OUTCOMES[all[0][0]](firstOf(all.map(([, text]) => text))),
    ),
    ...notChecked(msg`sessions and locks in ${datacenter}`, gapOf(reading)),
  ];
}
