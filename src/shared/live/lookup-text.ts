/** Messages of a lookup result, for the window and the command line. Pure. */

import {
  actionsOf,
  asName,
  asNode,
  english,
  firstOf,
  type Message,
  msg,
  plural,
  suggest,
  type Text,
} from '../text/index.js';
import { firstWith } from '../versions/index.js';
import { DENIED } from './access.js';
import { REGISTER_HOST_ADDRESS } from './confined-address.js';
import { dnsOptions } from './container-dns.js';
import type { ExplainedInstance, LookupNote, Reason } from './lookup.js';
import type { NameProblem } from './lookup-name.js';

const MAX = 240;

/** Returns the first line of a check's output or of a maintenance reason, shortened to 240 characters. */
function firstLine(output: string): string {
  const line = output.trim().split('\n')[0]?.trim() ?? '';
  return line.length > MAX ? `${line.slice(0, MAX)}…` : line;
}

/** Returns the message with the check's output or the maintenance reason, if there is one. */
function explained(output: string, bare: Message, full: (output: string) => Message): Message {
  const detail = firstLine(output);
  return detail === '' ? bare : full(detail);
}

/** Returns why an instance is missing from an answer. */
export function reasonText(reason: Reason): Message {
  switch (reason.code) {
    case 'other-tag':
      return reason.has === ''
        ? msg`it has no tags, and the query is for ${reason.tag}`
        : msg`its tags do not include ${reason.tag}: ${reason.has}`;
    case 'node-failing':
      return explained(
        reason.output,
        msg`its node is not alive in gossip (serfHealth is critical)`,
        (output) => msg`its node is not alive in gossip (serfHealth is critical): ${output}`,
      );
    case 'node-maintenance':
      return explained(
        reason.reason,
        msg`its node is in maintenance`,
        (output) => msg`its node is in maintenance: ${output}`,
      );
    case 'service-maintenance':
      return explained(
        reason.reason,
        msg`it is in maintenance`,
        (output) => msg`it is in maintenance: ${output}`,
      );
    case 'node-check-critical':
      return explained(
        reason.output,
        msg`a check of its node is critical (${reason.check})`,
        (output) => msg`a check of its node is critical (${reason.check}): ${output}`,
      );
    case 'check-critical':
      return explained(
        reason.output,
        msg`a check is critical (${reason.check})`,
        (output) => msg`a check is critical (${reason.check}): ${output}`,
      );
    case 'check-warning':
      return explained(
        reason.output,
        msg`a check has a warning (${reason.check}), which ${reason.by} excludes`,
        (output) => msg`a check has a warning (${reason.check}), which ${reason.by} excludes: ${output}`,
      );
    case 'cut':
      return msg`the answer is limited to ${reason.limit} records (a_record_limit); each query may omit others`;
    case 'dns-denied':
      return msg`the agent’s DNS token has no permission to read it (acl.tokens.dns in Consul ${firstWith('key', 'acl.tokens.dns')} and later, otherwise the default token or the anonymous token)`;
    case 'dns-rejected':
      return msg`Consul rejects the token that the agent uses for DNS`;
    case 'not-asked':
      return msg`DNS could not be queried`;
    case 'fault':
      return msg`Consul ${reason.version} has a known issue: ${reason.fault}`;
    case 'changed':
      return msg`its checks are passing: it has just changed, or the responding server has not received the change yet`;
  }
}

/** Returns why an instance is left out: each reason once, with the answers (DNS, HTTP or both) it applies to. */
export function reasonsOf({
  inHttp,
  whyNotDns,
  whyNotHttp,
}: Pick<ExplainedInstance, 'inHttp' | 'whyNotDns' | 'whyNotHttp'>): readonly {
  readonly text: Message;
  readonly of: 'both' | 'dns' | 'http';
}[] {
  const byWords = (reasons: readonly Reason[]): Map<string, Message> =>
    new Map(reasons.map(reasonText).map((text) => [english(text), text]));
  const dns = byWords(whyNotDns);
  const http = byWords(whyNotHttp);
  return [...new Map([...dns, ...http])].map(([message, text]) => {
    if (!dns.has(message)) return { text, of: 'http' };
    return { text, of: http.has(message) || inHttp === null ? 'both' : 'dns' };
  });
}

/** A mute repairs nothing, so a lookup shows this hint last. */
export const offersMute = (hint: Text): boolean => actionsOf(hint).includes('mute');

type NoteOf<Code> = Extract<LookupNote, { code: Code }>;

const UNREAD: Readonly<Record<NoteOf<'unread'>['of'], (reason: Text) => Message>> = {
  instances: (reason) => msg`the registered instances could not be read: ${reason}`,
  'dns-access': (reason) => msg`could not check what ACLs let DNS read: ${reason}`,
  'container-dns': (reason) => msg`could not check whether containers can resolve the name: ${reason}`,
  containers: (reason) => msg`some containers could not be checked: ${reason}`,
};

const followedBy = (sentence: Message, next: Text | undefined): Message =>
  next === undefined ? sentence : msg`${sentence} ${next}`;

const containerText = ({ host, container, registeredAs, reason }: NoteOf<'container-missing'>): Message =>
  followedBy(
    registeredAs.length === 0
      ? msg`the container ${container} on ${host} is not registered.`
      : msg`the container ${container} on ${host} is registered as ${registeredAs}.`,
    reason,
  );

/** Returns the message of a note on the whole answer. */
export function noteText(note: LookupNote): Message {
  switch (note.code) {
    case 'none-registered':
      return msg`no instance of ${note.service} is registered in ${note.datacenter}`;
    case 'no-such-node':
      return msg`no node ${asName(note.node)} is registered in ${note.datacenter}`;
    case 'node-any-health':
      return msg`DNS answers for node names regardless of health: ${note.node} may not be alive`;
    case 'access-limited':
      return msg`${DENIED[note.of].message}. ${note.hint}`;
    case 'unread':
      return UNREAD[note.of](note.reason);
    case 'dns-limited':
      return note.certain
        ? msg`ACLs keep instances out of this agent’s DNS answers. ${note.hint}`
        : msg`ACLs hide instances from requests without a token, so DNS omits them unless acl.tokens.dns can read them. ${note.hint}`;
    case 'data-first':
      return msg`${note.reason}. Resolve that first; the cluster’s status says how${suggest('status')}.`;
    case 'query-own-rules':
      return msg`a prepared query has its own rules and may fail over to other datacenters`;
    case 'address-confined':
      return note.likely
        ? msg`other hosts probably cannot reach ${note.id} on ${note.node}: ${note.reason}. ${REGISTER_HOST_ADDRESS}`
        : msg`other hosts cannot reach ${note.id} on ${note.node}: ${note.reason}. ${REGISTER_HOST_ADDRESS}`;
    case 'shared-endpoint':
      return msg`${note.ids.length} healthy instances share ${note.endpoint}, so they may be a single process: ${firstOf(note.ids)}`;
    case 'udp-limit':
      return msg`a UDP query without EDNS gets at most ${note.limit} of these ${note.records} records (udp_answer_limit); each query may get others`;
    case 'record-limit':
      return msg`a DNS answer has at most ${note.limit} addresses (a_record_limit)`;
    case 'not-dns-label':
      return msg`containers cannot resolve the service ${note.service}, because its name is not a DNS label. Use only the letters a to z, digits and dashes.`;
    case 'container-dns-off':
      return msg`containers cannot resolve ${note.name}, because DNS for containers is off. Set ${note.setting} in the document, and apply it${suggest('apply')}.`;
    case 'container-dns-opt-in':
      return msg`a container on ${note.host} uses the resolver only if it opts in, with ${dnsOptions([note.address])}`;
    case 'resolver-down':
      return note.hint === undefined ? msg`${note.reason}` : msg`${note.reason}. ${note.hint}`;
    case 'last-answer':
      return msg`callers on ${note.host} still get the last answer for ${note.service}: ${firstOf(note.addresses)}`;
    case 'full-name-needed':
      return msg`containers resolve only the full name, ${note.name}`;
    case 'port-differs':
      return msg`port ${String(note.port)} may not reach this service, whose instances are registered with ${note.registered.map(String)}`;
    case 'check-labels':
      return msg`${note.id} on ${asNode(note.node)} fails its check. ${note.hint}`;
    case 'container-missing':
      return containerText(note);
    case 'more-containers':
      return plural(
        note.count,
        msg`1 more container is not registered under this name`,
        msg`${note.count} more containers are not registered under this name`,
      );
  }
}

export const NAME_PROBLEMS: Readonly<Record<NameProblem, Message>> = {
  empty: msg`there is no name to look up`,
  'too-long': msg`a name has at most 253 characters`,
  'bad-form': msg`this is not a valid DNS name`,
  'no-kind': msg`this name does not specify a service, a node or a prepared query`,
  'other-kind': msg`only services, nodes and prepared queries can be looked up`,
};
