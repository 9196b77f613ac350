/** Rotation of an application's token. During the overlap, the secret store and Consul also have the previous one. */
import { type AclToken, formerToken, REPLACED } from '../../../desired/index.js';
import type { TokenFacts } from '../../../plan/acl-facts.js';
import type { PlanBuilder } from '../../../plan/builder.js';
import type { Rotation } from '../../../plan/capability-data/applications.js';
import type { Facts } from '../../../plan/facts.js';
import { isHandedOver } from '../../../plan/security/exposure.js';
import type { PlanSecrets } from '../../../plan/security/secrets.js';
import { isStored } from '../../../plan/security/secrets.js';
import { type AclServer, tokensSeen } from '../../../plan/security/seen.js';
import { type Message, msg, suggest } from '../../../text/index.js';
import type { Topology } from '../../../topology/types.js';
import { applicationAcls, applicationToken } from '../desired/acl.js';

/** Returns the name of an application's previous token in the secret store. */
export const previousToken = (application: string): string => formerToken(applicationToken(application));

const asPrevious = (token: AclToken): AclToken => ({
  ...token,
  secret: formerToken(token.secret),
  description: `${token.description}${REPLACED}`,
});

/** If the store has a previous token that Consul lacks, the store predates the end of that overlap. Do not recreate the token. */
const isOpen = (name: string, secrets: PlanSecrets | undefined, found: TokenFacts | undefined): boolean =>
  isStored(secrets, name) && (found === undefined || found.storeAhead || found.tokens[name] !== undefined);

/** Returns the previous tokens that stay valid through this plan. */
export function overlapTokens(
  topology: Topology,
  secrets: PlanSecrets | undefined,
  facts: Facts,
): readonly AclToken[] {
  const previous = applicationAcls(topology).tokens.map(asPrevious);
  if (secrets?.asked === 'reset-acl')
    return previous.filter(({ secret }) => isHandedOver(secret, facts, secrets));
  const ending = secrets?.rotation?.step === 'finish' ? previousToken(secrets.rotation.application) : '';
  return previous.filter(({ secret }) => secret !== ending && isOpen(secret, secrets, tokensSeen(facts)));
}

/** Returns why a rotation is not possible now; null if it is. */
export function rotationObstacle(
  { application, step }: Rotation,
  secrets: PlanSecrets,
  found: TokenFacts | undefined,
): { readonly message: Message; readonly hint: Message } | null {
  if (found === undefined)
    return {
      message: msg`this requires the leader of the primary datacenter, and none is reachable`,
      hint: msg`Restore the servers, then plan again.`,
    };
  if (found.storeAhead || found.tokens[applicationToken(application)]?.stored !== true)
    return {
      message: msg`Consul does not have the current token of ${application} yet`,
      hint: msg`Apply the document first.`,
    };
  const open = isOpen(previousToken(application), secrets, found);
  if (step === 'begin' && open)
    return {
      message: msg`the previous token of ${application} is still valid`,
      hint: msg`Finish that rotation first${suggest('app-finish', application)}.`,
    };
  if (step === 'finish' && !open)
    return {
      message: msg`${application} has no previous token to revoke`,
      hint: msg`Start a rotation first${suggest('app-rotate', application)}.`,
    };
  return null;
}

/** Adds the step that gives an application a new token and keeps the previous one valid. Returns its ID. */
export function addRotationStart(
  builder: PlanBuilder,
  topology: Topology,
  application: string,
  { host, node, container }: AclServer,
): string {
  const { policies, tokens } = applicationAcls({
    applications: (topology.applications ?? []).filter(({ name }) => name === application),
  });
  return builder.add(
    host,
    { kind: 'acl-tokens', container, policies, tokens: [...tokens.map(asPrevious), ...tokens] },
    {
      node,
      title: msg`Create a new token for ${application}`,
      before: msg`${application} has one token`,
      after: msg`the new token and the previous one are both valid`,
      note: msg`The new token also gets the policies, roles and identities that were added to the previous one.`,
      commands: [`consul acl token create …   # ${applicationToken(application)}`],
      needs: builder.before('revoking'),
    },
  );
}
