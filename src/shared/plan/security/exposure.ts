/**
 * The replacement of all secrets in a plan. Privileged tokens are revoked first, then the other tokens are replaced, and only then the gossip
 * key and the CA: the old tokens could read those.
 */
import { currentOverlappingToken, withOverlappingTokens } from '../../desired/acl.js';
import { formerToken, MANAGEMENT_TOKEN, REPLICATION_TOKEN } from '../../desired/index.js';
import { groupBy } from '../../group-by.js';
import { type Message, msg, nameList, suggest } from '../../text/index.js';
import { canonicalAddress } from '../../values/index.js';
import { lastSteps, type PlanBuilder } from '../builder.js';
import { agentsOf } from '../cluster/migration.js';
import { type Draft, nodeWorkOf, type Phase } from '../draft.js';
import type { Facts } from '../facts.js';
import type { IssueCode } from '../issue-codes.js';
import {
  CONTINUE_REPLACEMENT,
  type ExposedAccess,
  notReplaced,
  type OtherToken,
  otherTokensText,
  revocableTokens,
  SSH_KEYS_FIRST,
  UNFINISHED,
} from './exposed-access.js';
import { isStored, type PlanSecrets } from './secrets.js';
import { aclSeen, type Seen, tokensSeen } from './seen.js';

const accessSeen = (facts: Facts): ExposedAccess | undefined => aclSeen(facts)?.exposed;

const isChosen = ({ accessor, revived }: OtherToken, revoke: readonly string[]): boolean =>
  revived === true || revoke.includes(accessor);

/** Returns whether an application's present token stays valid until its handover is finished. A privileged one does not. */
export function isHandedOver(name: string, facts: Facts, secrets: PlanSecrets | undefined): boolean {
  if (secrets?.exposure === undefined || currentOverlappingToken(name) === undefined) return false;
  const current = currentOverlappingToken(name) ?? name;
  if (secrets.exposure.stage !== 'prepared') return isStored(secrets, formerToken(current));
  const { privileged = [] } = accessSeen(facts) ?? {};
  return (
    tokensSeen(facts)?.tokens[current]?.stored === true &&
    ![current, formerToken(current)].some((one) => privileged.includes(one))
  );
}

/** Adds the step that deletes tokens on a server, if there are any. @param own Raftyard's tokens; `tokens` has all names that they may go by */
function addRevocation(
  builder: PlanBuilder,
  { host, node }: Pick<Seen, 'host' | 'node'>,
  own: readonly string[],
  chosen: readonly OtherToken[],
  tokens: readonly string[],
): readonly string[] {
  if (own.length + chosen.length === 0) return [];
  const accessors = chosen.map(({ accessor }) => accessor);
  const local = chosen.some(({ datacenter }) => datacenter !== undefined);
  const both =
    chosen.length === 0
      ? msg`Revoke the privileged tokens`
      : msg`Revoke the privileged tokens, and those that you chose`;
  const id = builder.add(
    host,
    { kind: 'acl-token-remove', tokens, accessors, ...(local && { local }) },
    {
      node,
      title: own.length === 0 ? msg`Revoke the tokens that you chose` : both,
      before: msg`still valid: ${[...own, ...(chosen.length === 0 ? [] : [otherTokensText(chosen)])]}`,
      after: msg`revoked`,
      risk: 'medium',
      commands: [
        ...own.map((name) => `consul acl token delete -id …   # ${name}`),
        ...accessors.map((accessor) => `consul acl token delete -id ${accessor}`),
      ],
      needs: builder.before('revoking'),
    },
  );
  builder.last.set(host, id);
  return [id];
}

/** Adds the first steps, and returns their IDs. The replication token is needed until the other datacenters have the new one. */
export function addPrivilegedRevocation(
  builder: PlanBuilder,
  { topology, nodes, facts, options: { secrets } }: Draft,
  seen: Seen,
): readonly string[] {
  const { exposed } = seen;
  const exposure = secrets?.exposure;
  if (exposure === undefined || exposed === undefined) return [];
  const needed = [MANAGEMENT_TOKEN, REPLICATION_TOKEN, formerToken(REPLICATION_TOKEN)];
  const own = exposed.privileged.filter(
    (name) => exposure.stage !== 'rest' && !needed.includes(name) && !isHandedOver(name, facts, secrets),
  );
  const chosen = groupBy(
    revocableTokens(exposed).filter((token) => isChosen(token, exposure.revoke)),
    ({ datacenter }) => datacenter,
  );
  const ids = [addRevocation(builder, seen, own, chosen.get(undefined) ?? [], withOverlappingTokens(own))];
  for (const { name } of topology.datacenters) {
    const server = nodes.find(
      ({ datacenter, role, host }) => datacenter === name && role === 'server' && facts[host]?.reachable,
    );
    if (server !== undefined) ids.push(addRevocation(builder, server, [], chosen.get(name) ?? [], []));
  }
  return ids.flat();
}

/** Reports members that the document does not have: the new gossip key is sent to every member. */
function confirmStrangers(builder: PlanBuilder, { nodes, facts, rollOut, membership }: Draft): void {
  if (rollOut.change !== 'rotation') return;
  const known = new Set([
    ...nodes.map(({ node, advertise }) => `${node} ${canonicalAddress(advertise)}`),
    ...membership.leaving.map(({ name, address }) => `${name} ${canonicalAddress(address)}`),
  ]);
  const strangers = agentsOf(facts)
    .flatMap(({ members = [] }) => members)
    .filter(({ alive, name, address }) => alive && !known.has(`${name} ${canonicalAddress(address)}`))
    .map(({ name, address }) => `${name} (${address})`);
  if (strangers.length > 0)
    builder.issue({
      severity: 'confirm',
      code: 'unknown-members',
      scope: [...new Set(strangers)],
      message: msg`These members are not in the document, and would receive the new gossip key: ${[...new Set(strangers)]}`,
      hint: msg`If one is not yours, block its address in your firewall and wait until it has failed.`,
    });
}

function refuseTokens(builder: PlanBuilder, { facts, topology, options }: Draft): void {
  const block = (code: IssueCode, message: Message, hint: Message): void =>
    builder.issue({ severity: 'blocker', code, message, hint });
  const [seen, access] = [aclSeen(facts), accessSeen(facts)];
  if (access === undefined) {
    if (typeof seen?.found === 'string')
      block(
        'other-tokens',
        msg`this computer has no valid management token, so it cannot check which other tokens exist`,
        msg`Reset the tokens first${suggest('acl-reset')}, then replace all secrets${suggest('rotate-all')}.`,
      );
    else
      block(
        'server-needed',
        msg`the tokens of every datacenter must be read before all secrets are replaced`,
        msg`Restore the servers, then replace all secrets${suggest('rotate-all')}.`,
      );
    return;
  }
  if (access.anonymous.privileged)
    block(
      'exposed-access',
      msg`requests without a token are privileged, and could read the new secrets: ${access.anonymous.links}`,
      msg`Remove that access from the anonymous token with consul acl token update.`,
    );
  if (options.secrets?.exposure?.stage !== 'prepared') return;
  for (const { name } of topology.applications ?? []) {
    const open = Object.keys(tokensSeen(facts)?.tokens ?? {}).some(
      (token) =>
        token.split('/')[1] === name &&
        token === formerToken(currentOverlappingToken(token) ?? '') &&
        isHandedOver(token, facts, options.secrets),
    );
    if (open)
      block(
        'token-rotation',
        msg`the previous token of ${name} is still valid`,
        msg`Finish that rotation first${suggest('app-finish', name)}, then replace all secrets${suggest('rotate-all')}.`,
      );
  }
}

/** Reports what must happen before all secrets are replaced, and what stays exposed. */
export function exposureIssues(builder: PlanBuilder, draft: Draft): void {
  if (draft.options.secrets?.heldForTokens === true)
    builder.issue({
      severity: 'warning',
      code: 'exposure-waits',
      message: msg`The replacement of all secrets waits, because the tokens could not be read. They must be replaced first: the exposed ones could read new keys`,
      hint: msg`Exposed secrets may still work. Continue the replacement when a server with a leader can list the tokens${suggest('rotate-all')}.`,
    });
  if (draft.options.secrets?.leavesExposure === true)
    builder.issue({
      severity: 'warning',
      code: 'exposure-unfinished',
      message: msg`${UNFINISHED} This plan does not finish the replacement`,
      hint: CONTINUE_REPLACEMENT,
    });
  const exposure = draft.options.secrets?.exposure;
  if (exposure === undefined) return;
  const { stage, revoke, exposedPending } = exposure;
  if (stage === 'prepared')
    builder.issue({ severity: 'warning', code: 'ssh-keys-first', message: SSH_KEYS_FIRST });
  else
    builder.issue({
      severity: 'note',
      code: 'exposure-unfinished',
      message: msg`This plan continues the replacement of all secrets`,
    });
  if (exposedPending)
    builder.issue({
      severity: 'blocker',
      code: 'exposed-pending',
      message: msg`an earlier rotation is unfinished, and its new secret is exposed too`,
      hint: msg`Apply the document to finish it${suggest('apply')}, then replace all secrets${suggest('rotate-all')}.`,
    });
  if (draft.topology.secure.acl && stage !== 'rest') refuseTokens(builder, draft);
  confirmStrangers(builder, draft);
  const access = accessSeen(draft.facts);
  const others = access?.others.filter((token) => token.usedByAgents || !isChosen(token, revoke));
  for (const left of notReplaced(access && others && { ...access, others }))
    builder.issue({ ...left, code: 'not-replaced' });
}

const waitsForTokens = ({ options, rollOut }: Draft): boolean =>
  options.secrets?.exposure !== undefined && rollOut.change !== 'roll-out';

/** Runs a phase that changes the agents' keys in its usual place, unless all secrets are being replaced. */
export const unlessExposed =
  (phase: Phase): Phase =>
  (draft) =>
    waitsForTokens(draft) ? draft : phase(draft);

/** Runs that phase after all steps so far, if all secrets are being replaced. */
export const afterExposedTokens =
  (phase: Phase): Phase =>
  (draft) =>
    waitsForTokens(draft)
      ? phase({ ...draft, ordered: { ...draft.ordered, ended: lastSteps(draft) } })
      : draft;

/** Adds the last step, which checks the result and ends the replacement. */
export function addExposureCheck(builder: PlanBuilder, draft: Draft): void {
  if (!waitsForTokens(draft)) return;
  const works = nodeWorkOf(draft);
  const away = draft.nodes.filter(({ node }) => !works.some((work) => work.node.node === node));
  const server = works.find(({ node }) => node.role === 'server')?.node;
  if (server === undefined || away.length > 0) {
    builder.issue({
      severity: draft.options.secrets?.exposure?.stage === 'prepared' ? 'blocker' : 'warning',
      code: 'exposure-waits',
      message: msg`not every secret can be replaced without ${nameList(away.map(({ node }) => node))}`,
      hint: draft.topology.secure.acl
        ? msg`Restore these nodes or remove them from the document, then replace all secrets${suggest('rotate-all')}. Exposed tokens can be replaced meanwhile${suggest('acl-reset')}.`
        : msg`Restore these nodes or remove them from the document, then replace all secrets${suggest('rotate-all')}.`,
    });
    return;
  }
  builder.add(
    server.host,
    { kind: 'exposure-check' },
    {
      node: server.node,
      title: msg`Check that the exposed secrets are replaced`,
      before: msg`the replacement of all secrets is unfinished`,
      after: msg`the summary names what is still valid`,
      risk: 'none',
      needs: lastSteps(builder),
    },
  );
}
