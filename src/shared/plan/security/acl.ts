/** ACLs in a plan: the management token, the other tokens, and the token of each agent. */

import { versionOfImage } from '../../consul/index.js';
import {
  MANAGEMENT_DESCRIPTION,
  primaryDatacenter,
  REPLICATION_TOKEN,
  readsOperator,
  templateOf,
  withNextKey,
} from '../../desired/index.js';
import { joinReasons, type Message, msg, nameList, plural } from '../../text/index.js';
import type { PlanBuilder } from '../builder.js';
import type { TokenFacts } from '../facts.js';
import { fileAt } from '../host/files.js';
import type { NodeWork } from '../host/work.js';
import type { StepAction } from '../types.js';
import { addClientRestarts } from './certificates.js';
import { isHandedOver } from './exposure.js';
import { addSecretFile, type PlanSecrets } from './secrets.js';
import { tokensUnread } from './seen.js';
import { type Wanted, wantedAcls } from './token-state.js';

/** A server of the primary datacenter. */
interface Server {
  readonly host: string;
  readonly node: string;
  readonly container: string;
}

type Writes = Omit<Extract<StepAction, { kind: 'acl-tokens' }>, 'kind' | 'container'>;

function addBootstrap(
  builder: PlanBuilder,
  { host, node, container }: Server,
  reset: boolean,
  needs: readonly string[],
  unread: boolean,
): string {
  return builder.add(
    host,
    { kind: 'acl-bootstrap', reset, container },
    {
      node,
      title: reset ? msg`Create a new management token` : msg`Create the management token`,
      before: reset ? msg`the management token is lost or exposed` : msg`ACLs without a management token`,
      ...(unread && !reset
        ? { title: msg`Check the management token`, before: msg`unknown; it is created if there is none` }
        : {}),
      after: msg`the management token is stored in your secret store only`,
      note: reset
        ? msg`Management tokens that Raftyard created earlier are revoked; tokens created by users are kept.`
        : msg`If Consul’s response is lost, the token can be created once more.`,
      risk: reset ? 'medium' : 'low',
      commands: [
        ...(reset
          ? [
              `docker exec ${container} sh -c 'echo N > DATA/acl-bootstrap-reset'   # on the leader; N is the reset index that Consul reports`,
            ]
          : []),
        `docker exec ${container} consul acl bootstrap   # the token is received over SSH and is not displayed`,
        ...(reset
          ? [
              `consul acl token delete -id …   # every other token with the description “${MANAGEMENT_DESCRIPTION}”`,
            ]
          : []),
      ],
      needs,
    },
  );
}

/** Returns the differences between Consul's ACLs and those that a step writes. */
function differences({ policies, tokens, renew = [] }: Writes, found: TokenFacts): readonly Message[] {
  const kept = tokens.map(({ secret }) => secret).filter((name) => !renew.includes(name));
  const absent = kept.filter((name) => found.tokens[name] === undefined);
  const rejected = kept.filter((name) => found.tokens[name]?.stored === false);
  const unlinked = kept.filter((name) => found.tokens[name]?.stored === true);
  const names = policies.map(({ name }) => name);
  const missing = names.filter((name) => found.rules[name] === undefined);
  const changed = names.filter((name) => !missing.includes(name));
  return [
    ...(absent.length === 0 ? [] : [msg`tokens that do not exist: ${nameList(absent)}`]),
    ...(rejected.length === 0 ? [] : [msg`tokens that Consul rejects: ${rejected}`]),
    ...(renew.length === 0 ? [] : [msg`tokens still held by a replaced machine: ${renew}`]),
    ...(unlinked.length === 0 ? [] : [msg`tokens without their policy: ${unlinked}`]),
    ...(missing.length === 0 ? [] : [msg`policies that do not exist: ${nameList(missing)}`]),
    ...(changed.length === 0 ? [] : [msg`policies with different rules: ${changed}`]),
    ...(found.dns ? [] : [msg`the anonymous token lacks the DNS policy`]),
  ];
}

function titleOf({ policies, tokens, reset }: Writes, found: TokenFacts | undefined): Message {
  if (reset === true) return msg`Replace all tokens that Raftyard created`;
  if (found === undefined) return msg`Create ${policies.length} policies and ${tokens.length} tokens`;
  const secrets = tokens.map(({ secret }) => secret);
  if (secrets.length > 0)
    return plural(secrets.length, msg`Write the ACL token ${secrets}`, msg`Write the ACL tokens ${secrets}`);
  const names = policies.map(({ name }) => name);
  return names.length > 0
    ? plural(names.length, msg`Write the ACL policy ${names}`, msg`Write the ACL policies ${names}`)
    : msg`Attach the DNS policy to the anonymous token`;
}

/** Adds the step that writes policies and tokens, and returns its ID. @param found undefined if all of them are written */
export function addTokenWrites(
  builder: PlanBuilder,
  { topology }: Pick<Wanted, 'topology'>,
  { host, node, container }: Server,
  writes: Writes,
  found: TokenFacts | undefined,
  needs: readonly string[] = [],
): string {
  const { policies, tokens, reset } = writes;
  const anonymous = topology.keptSecurity?.anonymousAccess
    ? msg`Anonymous access does not change.`
    : msg`Anonymous requests can read only nodes and services, which DNS requires.`;
  const all = reset === true ? msg`the previous tokens are valid` : msg`absent, or different`;
  return builder.add(
    host,
    { kind: 'acl-tokens', ...writes, container },
    {
      node,
      title: titleOf(writes, found),
      before: found === undefined ? all : msg`${joinReasons(differences(writes, found))}`,
      after:
        found === undefined
          ? msg`${policies.map(({ name }) => name).join('\n')}`
          : msg`matching the document and your secret store`,
      note:
        reset === true
          ? msg`For a few seconds, until it has its new token, an agent cannot update the catalog.`
          : anonymous,
      risk: reset === true ? 'medium' : 'low',
      commands: [
        ...policies.map(
          ({ name }) =>
            `consul acl policy ${found?.rules[name] === undefined ? 'create' : 'update'} -name ${name} …`,
        ),
        ...tokens.map(({ secret }) => `consul acl token create …   # ${secret}`),
      ],
      needs,
    },
  );
}

/** Adds the steps that create the management token, then all policies and tokens; at a reset, with new secrets. Returns the last ID. */
export function addAllTokens(
  builder: PlanBuilder,
  inputs: Wanted,
  server: Server,
  needs: readonly string[],
  reset: boolean,
): string {
  const wanted = wantedAcls(inputs);
  const renew = wanted.tokens.flatMap(({ secret }) =>
    isHandedOver(secret, inputs.facts, inputs.options.secrets) ? [] : secret,
  );
  // Other datacenters receive the new tokens by replication, which must keep working until their servers have the new replication token.
  const keepFormer = renew.filter((name) => name === REPLICATION_TOKEN);
  const writes = reset ? { ...wanted, renew, keepFormer, reset } : wanted;
  return addTokenWrites(builder, inputs, server, writes, undefined, [
    addBootstrap(builder, server, reset, needs, tokensUnread(inputs.facts)),
  ]);
}

/**
 * Returns the IDs of the steps that any use of a token must wait for. If Consul's tokens could not be queried, as in a new cluster, adds
 * the steps that create them on a server of the primary datacenter.
 */
export function addTokens(
  builder: PlanBuilder,
  wanted: Wanted,
  works: readonly NodeWork[],
  needs: readonly string[],
): readonly string[] {
  const reset = wanted.options.secrets?.asked === 'reset-acl';
  const written = builder.steps.flatMap(({ id, action }) => (action.kind === 'acl-tokens' ? [id] : []));
  const compared = works.some(({ facts }) => typeof facts.acl?.found === 'object');
  if (written.length > 0 || (!reset && compared)) return [...new Set([...needs, ...written])];
  const primary = primaryDatacenter(wanted.topology);
  const server = works.find(({ node }) => node.role === 'server' && node.datacenter === primary)?.node;
  if (server === undefined) return needs;
  const inputs = { ...wanted, nodes: works.map(({ node }) => node) };
  return [addAllTokens(builder, inputs, { ...server, container: server.container.name }, needs, reset)];
}

/** Returns the agents of a cluster with ACLs whose file does not have its final content: they have no token yet. */
export function withoutToken(
  works: readonly NodeWork[],
  secrets: PlanSecrets | undefined,
): readonly NodeWork[] {
  return works.filter(({ node: { secret }, facts }) => {
    if (secret?.parts.some(({ part }) => part === 'acl') !== true) return false;
    const have = fileAt(facts, secret.path);
    // An interrupted rotation may have written the next gossip key already.
    const templates = [templateOf(secret), withNextKey(templateOf(secret))];
    return have === undefined || templates.every((template) => have.sha256 !== secrets?.digest(template));
  });
}

/**
 * Returns whether a client is recreated with a version that needs more permissions than its policy grants: policies are written before it
 * starts.
 */
export const needsMoreRights = (works: readonly NodeWork[]): boolean =>
  works.some(
    ({ node, need, facts, existing }) =>
      need === 'replace' &&
      readsOperator(node.role, node.version) &&
      !readsOperator(
        node.role,
        facts.agent?.version ?? (existing === undefined ? undefined : versionOfImage(existing)),
      ),
  );

/**
 * Adds the steps that give each of these agents its token: immediately, and in its file for the next start. Plans compare the file, so it is
 * written last, except for a client that has to restart: without a valid token, it would get no certificate and not start.
 */
export function addAgentTokens(
  builder: PlanBuilder,
  works: readonly NodeWork[],
  needs: readonly string[],
): readonly string[] {
  return works.flatMap((work) => {
    const { node } = work;
    const { secret } = node;
    if (secret === undefined) return [];
    const lane = builder.lane(node);
    const template = templateOf(secret);
    const after = msg`contains the agent’s token for its next start`;
    const addFile = (): string =>
      addSecretFile(lane, secret, { path: secret.path, template }, { after, needs });
    const written = work.certificates?.restart === undefined ? undefined : addFile();
    addClientRestarts(builder, [work], needs);
    const given = lane.add(
      { kind: 'agent-token', replication: template.includes('"replication"') },
      {
        title: msg`Set the agent token of ${node.node}`,
        before: msg`the agent does not have its current token`,
        after: msg`it registers itself in the catalog; nothing is restarted`,
        commands: [
          `docker exec ${node.container.name} consul acl set-agent-token agent …   # sent over SSH, not as an argument`,
        ],
        needs,
      },
    );
    return [given, written ?? addFile()];
  });
}
