/** Plans the env files of applications, and reports their access. */

import { sha256Hex } from '../../../digest.js';
import { oncePer } from '../../../memo.js';
import type { Lane, PlanBuilder } from '../../../plan/builder.js';
import type { EnvFileFacts } from '../../../plan/capability-data/applications.js';
import { type Draft, nodeWorkOf } from '../../../plan/draft.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { isHandedOver } from '../../../plan/security/exposure.js';
import { tokensSeen } from '../../../plan/security/seen.js';
import { makeParent, shownWrite } from '../../../shell/write-file.js';
import { type Message, msg, offering, suggest } from '../../../text/index.js';
import { type AclRule, formatRule, parseRules } from '../../../topology/acl-rules.js';
import type { Application } from '../../../topology/applications.js';
import { servesContainers } from '../../port-guard/desired/api-endpoint.js';
import {
  applicationPolicy,
  applicationRules,
  applicationToken,
  describeGrant,
  grantsOf,
} from '../desired/acl.js';
import { agentAddress, envDirectory, envPath, envTemplate } from '../desired/env.js';
import { addEnvRemoval } from './removal.js';
import { tokenSteps } from './tokens.js';

/** Returns how a file differs from the wanted one; null if it does not. */
function differenceOf(
  have: EnvFileFacts | undefined,
  sha256: string | undefined,
  gid: number | undefined,
): Message | null {
  if (have === undefined) return msg`absent`;
  if (have.sha256 !== sha256) return msg`different token or address, or edited manually`;
  const isProtected =
    have.uid === 0 && (gid === undefined ? have.mode === 0o600 : have.mode === 0o640 && have.gid === gid);
  return isProtected ? null : msg`different owner, group or mode`;
}

/** Reports blockers for writing an env file. Returns whether there are any. */
function isRefused(
  { builder, node: { host, workdir } }: Lane,
  { applications: found }: ReachableFacts,
  { name, group }: Application,
): boolean {
  const before = builder.issues.length;
  if (found?.files?.some(({ application, ours }) => application === name && !ours) === true)
    builder.issue({
      severity: 'conflict',
      code: 'foreign-file',
      host,
      message: msg`${envPath(workdir, name)} already exists and was not created by Raftyard`,
      hint: offering(msg`Move it elsewhere, or choose another working directory in the document.`, 'workdir'),
    });
  if (group !== undefined && !Object.hasOwn(found?.groups ?? {}, group))
    builder.issue({
      severity: 'blocker',
      code: 'application-group',
      host,
      message: msg`${host} has no group ${group}, which is set to read the env file of ${name}`,
      hint: offering(msg`Create the group on the host, or change group in the document.`, 'applications'),
    });
  return builder.issues.length > before;
}

/** No step that writes tokens is added between the env files. */
const tokenWrites = oncePer(tokenSteps);

/** Adds the step that writes an env file, if it differs. */
function addEnvFile(lane: Lane, draft: Draft, facts: ReachableFacts, application: Application): void {
  const { topology, options } = draft;
  const { name, group } = application;
  const token = applicationToken(name);
  const writes = tokenWrites(lane.builder).filter(({ tokens }) =>
    tokens.some(({ secret }) => secret === token),
  );
  // Without a leader, the stored token cannot be verified.
  if (topology.secure.acl && writes.length === 0 && tokensSeen(draft.facts)?.tokens[token]?.stored !== true)
    return;
  const template = envTemplate(topology, name, facts.host, agentAddress(topology, facts));
  const sha256 = topology.secure.acl ? options.secrets?.digest(template) : sha256Hex(template);
  const gid = group === undefined ? undefined : facts.applications?.groups[group];
  const have = facts.applications?.files?.find((file) => file.application === name);
  const before = differenceOf(have, sha256, gid);
  if (before === null) return;
  const path = envPath(topology.workdir, name);
  const readers =
    group === undefined ? msg`only root can read it` : msg`root and the group ${group} can read it`;
  const write = shownWrite(path, group === undefined ? 0o600 : 0o640, group);
  lane.add(
    { kind: 'application-env', path, template, ...(gid === undefined ? {} : { gid }) },
    {
      title: msg`Write ${path}`,
      before,
      after: topology.secure.acl
        ? msg`the agent’s address and the token of ${name}; ${readers}`
        : msg`the agent’s address; ${readers}`,
      ...(have === undefined || have.sha256 === sha256
        ? {}
        : { note: msg`Containers read it only when they are created.` }),
      needsRoot: true,
      commands: [makeParent(path), `${write}   # sent over SSH, not as an argument`],
      undo: msg`destroy removes it`,
      needs: writes.map(({ id }) => id),
    },
  );
}

function addEnvFiles(lane: Lane, draft: Draft, facts: ReachableFacts): void {
  const { host, workdir } = lane.node;
  const wanted = (draft.topology.applications ?? []).filter(({ hosts }) => hosts.includes(host));
  const changeable = facts.applications?.changeable;
  if (changeable !== undefined && wanted.length > 0) {
    lane.builder.issue({
      severity: 'blocker',
      code: 'workdir-changeable',
      host,
      message: msg`Another user can change ${changeable}, and could get the tokens in ${envDirectory(workdir)}`,
      hint: msg`Correct the owner and mode of ${changeable}, check the files, then try again.`,
    });
    return;
  }
  for (const application of wanted)
    if (!isRefused(lane, facts, application)) addEnvFile(lane, draft, facts, application);
  addEnvRemoval(
    lane,
    facts,
    wanted.map(({ name }) => name),
  );
}

/** Returns what a rule allows if it gives control over the cluster. */
function privilegeOf({ resource, policy }: AclRule): Message | undefined {
  if (resource === 'keyring' && policy !== 'deny') return msg`it can read the gossip keys`;
  if (policy !== 'write') return undefined;
  if (resource === 'acl') return msg`it can read every token and give itself any permission`;
  return resource === 'operator' ? msg`it can remove servers from the Raft configuration` : undefined;
}

/** Asks to confirm each privileged rule that the application's policy does not have yet. */
function confirmPrivileges(builder: PlanBuilder, { name, rules }: Application, present = ''): void {
  for (const rule of parseRules(rules).rules) {
    const privilege = privilegeOf(rule);
    if (privilege !== undefined && !present.split('\n').includes(formatRule(rule)))
      builder.issue({
        severity: 'confirm',
        code: 'application-privileged',
        message: msg`The token of ${name} gets ${formatRule(rule)}: ${privilege}`,
        hint: msg`Anyone who can read its env file or inspect its containers gets this access.`,
      });
  }
}

/** Reports each application's permissions if this plan sets them, since the step names only the policy. */
function reportAccess(builder: PlanBuilder, { topology, facts }: Draft): void {
  const written = new Set(tokenSteps(builder).flatMap(({ policies }) => policies.map(({ name }) => name)));
  for (const application of topology.applications ?? []) {
    const policy = applicationPolicy(application.name);
    if (written.has(policy)) confirmPrivileges(builder, application, tokensSeen(facts)?.rules[policy]);
    if (written.has(policy) && tokensSeen(facts)?.rules[policy] !== applicationRules(application))
      builder.issue({
        severity: 'note',
        code: 'application-access',
        message: msg`The token of ${application.name} can: ${grantsOf(application).map(describeGrant)}`,
      });
  }
}

/** Reports the follow-up that new tokens require for applications and recovery kits. */
function reportNewTokens(builder: PlanBuilder, { topology, facts, options, rollOut }: Draft): void {
  const written = new Set(tokenSteps(builder).flatMap(({ tokens }) => tokens.map(({ secret }) => secret)));
  const affected = (topology.applications ?? []).filter(({ name }) => written.has(applicationToken(name)));
  if (affected.length === 0) return;
  const names = affected.map(({ name }) => name);
  const reset = options.secrets?.asked === 'reset-acl';
  const cutOff = affected.filter(({ name }) => !isHandedOver(applicationToken(name), facts, options.secrets));
  if (cutOff.length > 0 && (reset || (rollOut.change === 'roll-out' && rollOut.active.has('acl'))))
    builder.issue({
      severity: 'warning',
      code: 'application-restart',
      message: msg`These applications lose their access until they have their new token: ${cutOff.map(({ name, hosts }) => (hosts.length === 0 ? name : msg`${name} (${hosts})`))}`,
      hint: msg`Their env files are rewritten: recreate their containers. Wherever else the token is used, copy the new one${suggest('app-env')}.`,
    });
  if (!reset && tokensSeen(facts) !== undefined)
    builder.issue({
      severity: 'warning',
      code: 'kits-outdated',
      message: msg`Other computers and existing recovery kits do not have the new tokens of ${names}`,
      hint: msg`Create a new recovery kit afterwards, and restore it on the other computers.`,
    });
}

/** Writes and removes env files once their tokens exist, and reports the plan's effects on applications. */
export function addApplications(builder: PlanBuilder, draft: Draft): void {
  for (const { node, facts } of nodeWorkOf(draft)) addEnvFiles(builder.lane(node), draft, facts);
  reportAccess(builder, draft);
  reportNewTokens(builder, draft);
  if (
    !servesContainers(draft.topology) &&
    builder.steps.some(({ action }) => action.kind === 'application-env')
  )
    builder.issue({
      severity: 'warning',
      code: 'application-host-network',
      message: msg`The env files have an address that containers on a bridge network cannot reach`,
      hint: offering(
        msg`Set api: containers, or run the applications on the host network.`,
        'api-containers',
      ),
    });
}
