/** Plans the revocation of application permissions. Services are deregistered first, because the agent needs the token to do so. */

import { groupBy } from '../../../group-by.js';
import type { TokenFacts } from '../../../plan/acl-facts.js';
import type { PlanBuilder } from '../../../plan/builder.js';
import type { Registration, Registrations } from '../../../plan/capability-data/applications.js';
import type { Draft } from '../../../plan/draft.js';
import { isStored } from '../../../plan/security/secrets.js';
import type { QueriedServer } from '../../../plan/security/seen.js';
import { commandLine } from '../../../shell/quote.js';
import { asName, type Message, msg, suggest } from '../../../text/index.js';
import type { Topology } from '../../../topology/types.js';
import {
  applicationOfPolicy,
  applicationOfToken,
  applicationPolicy,
  applicationToken,
  isAmong,
  mayRegister,
  servicesInRules,
} from '../desired/acl.js';
import { addRotationStart, overlapTokens, previousToken, rotationObstacle } from './rotation.js';

/** Returns, by application, the services that its policy in Consul allows and the document no longer does. */
export function withdrawnServices(
  { applications = [] }: Topology,
  rules: TokenFacts['rules'],
): ReadonlyMap<string, readonly string[]> {
  return new Map(
    Object.entries(rules).flatMap(([policy, text]) => {
      const application = applicationOfPolicy(policy);
      const kept = applications.find(({ name }) => name === application);
      const gone = servicesInRules(text).filter(
        (service) => kept === undefined || !mayRegister(kept, service),
      );
      return application === undefined || gone.length === 0 ? [] : [[application, gone] as const];
    }),
  );
}

/** Formats instances as a list for messages. */
const instanceTexts = (instances: readonly Registration[]): readonly Message[] =>
  instances.map(({ id, node }) => msg`${asName(id)} on ${node}`);

/** Reports an overlap that is open after this plan, or that this plan ends, with the instances that depend on the previous token. */
function reportOverlap(
  builder: PlanBuilder,
  application: string,
  ends: boolean,
  registrations: Registrations | undefined,
): void {
  const instances = (registrations?.instances ?? []).filter(
    (one) => one.application === application && one.token === 'former',
  );
  const users = instanceTexts(instances);
  if (ends)
    builder.issue({
      severity: 'confirm',
      code: 'token-rotation',
      scope: [application, ...instances.map(({ id, node }) => `${application} ${id} ${node}`)],
      message:
        users.length === 0
          ? msg`Containers of ${application} that still have the previous token lose their access`
          : msg`Containers of ${application} that still have the previous token lose their access. These instances are registered with it, and their health would no longer be updated: ${users}`,
      hint: msg`Recreate the containers first: docker restart does not read the env file again.`,
    });
  else
    builder.issue({
      severity: 'warning',
      code: 'token-overlap',
      message:
        users.length === 0
          ? msg`The previous token of ${application} stays valid`
          : msg`The previous token of ${application} stays valid; these instances are registered with it: ${users}`,
      hint: msg`Recreate its containers with the new env file, then finish the rotation${suggest('app-finish', application)}.`,
    });
}

/** Adds a step for each application whose services must be deregistered. Their hosts wait for it, so that no agent is stopped meanwhile. */
export function addDeregistrations(
  builder: PlanBuilder,
  { topology, nodes }: Draft,
  asked: QueriedServer,
): void {
  const { host, node, container, found, registrations } = asked;
  const withdrawn = withdrawnServices(topology, found.rules);
  const going = (registrations?.instances ?? []).filter(
    ({ application, service, token }) =>
      isAmong(withdrawn.get(application) ?? [], service) &&
      // With an unknown token, it may belong to another application that has the same service.
      !(topology.applications ?? []).some(
        (one) => (one.name === application || token === 'invalid') && mayRegister(one, service),
      ),
  );
  for (const [application, instances] of groupBy(going, (one) => one.application)) {
    const id = builder.add(
      host,
      {
        kind: 'application-deregister',
        container,
        application,
        instances: instances.map((one) => ({ node: one.node, id: one.id })),
      },
      {
        node,
        title: msg`Deregister the services of ${application}`,
        before: msg`registered: ${instanceTexts(instances)}`,
        after: msg`removed from their agents and the catalog; their containers keep running`,
        risk: 'medium',
        commands: instances.map(
          (one) => `${commandLine(['consul', 'services', 'deregister', `-id=${one.id}`])}   # on ${one.node}`,
        ),
        needs: builder.before('revoking'),
      },
    );
    const involved = nodes.filter((other) => instances.some((one) => one.node === other.node));
    for (const waiting of [host, ...involved.map((other) => other.host)]) builder.last.set(waiting, id);
  }
  const unread = registrations?.unread ?? [];
  if (unread.length === 0) return;
  for (const [application, services] of withdrawn)
    builder.issue({
      severity: 'warning',
      code: 'application-services-left',
      message: msg`Cannot reach the agents on ${unread}: instances of ${asName(services)} that ${asName(application)} registered there stay registered`,
      hint: msg`Restore these agents first so that the instances can be deregistered.`,
    });
}

/** Adds the start of a requested rotation, or the reason why it is refused. Returns the ID of its step, if any. */
export function addRequestedRotation(
  builder: PlanBuilder,
  { topology, options: { secrets } }: Draft,
  asked: QueriedServer | undefined,
): readonly string[] {
  if (secrets?.rotation === undefined) return [];
  const { rotation } = secrets;
  const obstacle = rotationObstacle(rotation, secrets, asked?.found);
  if (obstacle !== null) builder.issue({ severity: 'blocker', code: 'token-rotation', ...obstacle });
  if (obstacle !== null || asked === undefined) return [];
  reportOverlap(builder, rotation.application, rotation.step === 'finish', asked.registrations);
  return rotation.step === 'begin' ? [addRotationStart(builder, topology, rotation.application, asked)] : [];
}

/**
 * Adds the step that deletes the tokens and policies that no application needs any more, and reports the overlaps that stay open.
 * @returns the tokens that it deletes
 */
export function addRevocations(builder: PlanBuilder, draft: Draft, asked: QueriedServer): readonly string[] {
  const { host, node, container, found, registrations } = asked;
  const { topology, options } = draft;
  const { secrets } = options;
  const names = (topology.applications ?? []).map(({ name }) => name);
  const open = overlapTokens(topology, secrets, draft.facts).map(({ secret }) => secret);
  const rotated = secrets?.rotation?.application;
  for (const name of names)
    if (open.includes(previousToken(name)) && name !== rotated)
      reportOverlap(builder, name, false, registrations);
  const kept = new Set([...names.map(applicationToken), ...open]);
  if (secrets?.rotation?.step === 'begin') kept.add(previousToken(secrets.rotation.application));
  const known = [...Object.keys(found.tokens), ...Object.keys(found.rules)].flatMap(
    (name) => applicationOfToken(name) ?? applicationOfPolicy(name) ?? [],
  );
  const tokens = [...new Set([...names, ...known])]
    .sort()
    .flatMap((name) => [applicationToken(name), previousToken(name)])
    .filter((name) => !kept.has(name) && (found.tokens[name] !== undefined || isStored(secrets, name)));
  // A policy is the only record of the services, so keep it until every agent has been queried for them.
  const waiting =
    (registrations?.unread.length ?? 0) > 0 ? withdrawnServices(topology, found.rules) : new Map();
  const policies = [...new Set(known)]
    .sort()
    .filter((name) => !names.includes(name) && !waiting.has(name))
    .map(applicationPolicy)
    .filter((name) => found.rules[name] !== undefined);
  if (tokens.length + policies.length === 0) return [];
  const owners = new Set([...tokens.map(applicationOfToken), ...policies.map(applicationOfPolicy)]);
  const gone = [...owners].flatMap((name) => (name === undefined || names.includes(name) ? [] : [name]));
  const id = builder.add(
    host,
    { kind: 'application-revoke', container, tokens, policies },
    {
      node,
      title: gone.length === owners.size ? msg`Revoke access for ${gone}` : msg`Revoke the tokens ${tokens}`,
      before: msg`no longer needed: ${[...tokens, ...policies]}`,
      after: msg`these tokens no longer have any permissions`,
      note: msg`Keys written by the applications are kept.`,
      risk: 'medium',
      commands: [
        ...tokens.map((name) => `consul acl token delete -id …   # ${name}`),
        ...policies.map((name) => `consul acl policy delete -name ${name}`),
      ],
      needs: [...builder.before('revoking'), ...tokenSteps(builder).map((step) => step.id)],
    },
  );
  builder.last.set(host, id);
  return tokens;
}

/** Returns the steps so far that write tokens and policies. */
export const tokenSteps = ({ steps }: PlanBuilder) =>
  steps.flatMap(({ id, action }) => (action.kind === 'acl-tokens' ? [{ id, ...action }] : []));
