/** Names the machines in a message by their hosts. Pure. */
import type { Marked } from './kinds.js';
import { copyOf, isList, isMessage, type Message, type MessageValue, msg, type Text } from './message.js';

/** The host of each node. */
export type Hosts = ReadonlyMap<string, string>;

function namesIn(value: MessageValue): string[] {
  if (typeof value !== 'object') return typeof value === 'string' ? [value] : [];
  return (isList(value) ? value : value.values).flatMap(namesIn);
}

function renamed<T extends Text>(text: T, hosts: Hosts, unmarked: (value: string) => string): T | Message {
  const hostOf = (node: string): string => hosts.get(node) ?? node;
  const inMessage = (message: Marked, isNode: boolean): Message => {
    const { kind, template, values } = message;
    if (kind === 'name') return message;
    const isMarked = isNode || kind === 'node' || kind === 'agent';
    // A name inside a command must stay as it is.
    const mayBeCode = (one: MessageValue): boolean => typeof one === 'string' && template.includes('`');
    const names = values.map((one) => (!isMarked && mayBeCode(one) ? one : inValue(one, isMarked)));
    const agents = kind === 'agent' ? namesIn(values) : [];
    if (agents.every((node) => hostOf(node) === node)) return copyOf(message, { values: names });
    return agents.length > 1 ? msg`the agents on ${names}` : msg`the agent on ${names}`;
  };
  const inValue = (value: MessageValue, isNode: boolean): MessageValue => {
    if (isList(value)) return value.map((one) => inValue(one, isNode));
    if (isMessage(value)) return inMessage(value, isNode);
    if (typeof value !== 'string') return value;
    return isNode ? hostOf(value) : unmarked(value);
  };
  return isMessage(text) ? inMessage(text, false) : text;
}

/** Replaces the values of a message that are marked as nodes or agents. */
export const byHost = <T extends Text>(text: T, hosts: Hosts): T | Message =>
  renamed(text, hosts, (value) => value);

/** Replaces marked nodes, and passes any other value that is a node's name to `unmarked`, unless the message names that host already. */
function withUnmarked<T extends Text>(
  text: T,
  hosts: Hosts,
  unmarked: (node: string, host: string) => string,
): T | Message {
  const named = new Set(namesIn(byHost(text, hosts)));
  return renamed(text, hosts, (value) => {
    const host = hosts.get(value);
    return host === undefined || named.has(host) ? value : unmarked(value, host);
  });
}

/**
 * Like {@link byHost}, and turns any other value that is a node's name into `docker01 (node1)`. The name stays, because it may be that of
 * something else.
 * @param service the service that the message is about, which may be named like a node
 */
export const withHosts = <T extends Text>(text: T, hosts: Hosts, service?: string): T | Message =>
  withUnmarked(text, hosts, (node, host) => (node === service ? node : `${host} (${node})`));

const GENERATED_NAME = /^node\d+$/;

/**
 * Like {@link byHost}, and also replaces the unmarked names that Raftyard gives to nodes. Only for the messages of plans and runs, which
 * mark users' own names with `asName`.
 */
export const nodesByHost = <T extends Text>(text: T, hosts: Hosts): T | Message =>
  withUnmarked(text, hosts, (node, host) => (GENERATED_NAME.test(node) ? host : node));

interface Statement {
  readonly message: Message;
  readonly service?: string | undefined;
}

/** Applies {@link withHosts} to the messages of problems or findings. */
export const allWithHosts = <T extends Statement>(all: readonly T[], hosts: Hosts): T[] =>
  all.map((one) => ({ ...one, message: withHosts(one.message, hosts, one.service) }));
