/** Names the machines in problems and events by their hosts. Pure. */
import type { ProblemRow } from '../../shared/doctor/overview.js';
import type { LiveEvent } from '../../shared/live/index.js';
import type { Marked } from '../../shared/text/kinds.js';
import {
  copyOf,
  isList,
  isMessage,
  type Message,
  type MessageValue,
  msg,
  type Text,
} from '../../shared/text/message.js';

/** The host of each node. */
export type Hosts = ReadonlyMap<string, string>;

function namesIn(value: MessageValue): string[] {
  if (typeof value !== 'object') return typeof value === 'string' ? [value] : [];
  return (isList(value) ? value : value.values).flatMap(namesIn);
}

/** Replaces the values of a message that are marked as nodes or agents. */
export function byHost<T extends Text>(text: T, hosts: Hosts): T | Message {
  const hostOf = (node: string): string => hosts.get(node) ?? node;
  const inMessage = (message: Marked, isNode: boolean): Message => {
    const { kind, values } = message;
    const renamed = values.map((one) => inValue(one, isNode || kind === 'node' || kind === 'agent'));
    const agents = kind === 'agent' ? namesIn(values) : [];
    if (agents.every((node) => hostOf(node) === node)) return copyOf(message, { values: renamed });
    return agents.length > 1 ? msg`the agents on ${renamed}` : msg`the agent on ${renamed}`;
  };
  const inValue = (value: MessageValue, isNode: boolean): MessageValue => {
    if (isList(value)) return value.map((one) => inValue(one, isNode));
    if (isMessage(value)) return inMessage(value, isNode);
    return isNode && typeof value === 'string' ? hostOf(value) : value;
  };
  return isMessage(text) ? inMessage(text, false) : text;
}

/** Hints stay as they are, because their commands and keys of the document take the names of nodes. */
export function rowsByHost(rows: readonly ProblemRow[], hosts: Hosts): ProblemRow[] {
  return rows.map((row) => {
    const summary = byHost(row.summary, hosts);
    // The list omits a detail that is the same object as the summary.
    const problems = row.problems.map((one) => ({
      ...one,
      message: one.message === row.summary ? summary : byHost(one.message, hosts),
    }));
    return { ...row, summary, problems };
  });
}

export function eventByHost(event: LiveEvent, hosts: Hosts): LiveEvent {
  const { kind, node, from, to } = event;
  // In other events, `to` is a datacenter.
  const isOfLeader = kind.startsWith('leader-');
  return {
    ...event,
    ...(node && { node: hosts.get(node) ?? node }),
    ...(isOfLeader && from && { from: hosts.get(from) ?? from }),
    ...(isOfLeader && to && { to: hosts.get(to) ?? to }),
  };
}
