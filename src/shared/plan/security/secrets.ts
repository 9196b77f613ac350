/** Plans secrets: the non-secret information that a plan uses, its blockers, and the files that contain secrets. */

import {
  type DesiredNode,
  freshTemplateOf,
  GOSSIP_KEY,
  GOSSIP_KEY_NEXT,
  READ_TOKEN,
  type SecretFile,
  secretPlaceholder,
  templateOf,
} from '../../desired/index.js';
import { TRUSTED } from '../../desired/next-ca.js';
import { FORMER_CA } from '../../desired/tls.js';
import { sha256Hex } from '../../digest.js';
import { commandLine } from '../../shell/quote.js';
import { shownWrite } from '../../shell/write-file.js';
import { type Message, msg, offering, suggest } from '../../text/index.js';
import { isSecured, SECURE_PARTS, type SecurePart } from '../../topology/index.js';
import type { Topology } from '../../topology/types.js';
import type { Lane, PlanBuilder } from '../builder.js';
import type { Rotation } from '../capability-data/applications.js';
import type { Facts, InForce } from '../facts.js';
import { fileAt } from '../host/files.js';
import { type HostInput, securedParts } from '../host/steps.js';
import type { IssueCode } from '../issue-codes.js';
import { isSkipped } from '../skipped.js';
import { omissionIssue } from './by-omission.js';
import { caFileOf, replacesCa } from './ca-progress.js';
import { type CertificateDates, caIssue } from './certificate-dates.js';
import type { PlannedExposure } from './exposed-access.js';
import { keptSecurityIssues } from './kept.js';
import type { LegacyTokens } from './legacy-tokens.js';
import { KIT_OR_HOSTS } from './lost.js';
import { restartDueOf, restartDuePath } from './restart-due.js';
import { type RollOut, stagesAt } from './stages.js';

/** Information about the cluster's secrets for a plan. Contains no secret values. */
export interface PlanSecrets {
  /**
   * Returns the SHA-256 of a template with its secrets filled in, in hexadecimal; undefined if one of them does not exist yet, or will be
   * replaced.
   */
  readonly digest: (template: string) => string | undefined;
  /** Rotate the gossip key; also set if an earlier rotation was interrupted. */
  readonly rotate: boolean;
  /**
   * The requested change: a new gossip key, or a new management token to replace a lost one. A plan that cannot make it reports an issue.
   */
  readonly asked?: 'rotate' | 'reset-acl';
  /** Set while all secrets are being replaced. Its reset of the tokens hands over those of applications. */
  readonly exposure?: PlannedExposure;
  /** Set instead of `exposure` if its tokens are next and could not be read. The plan then continues no part of the replacement. */
  readonly heldForTokens?: true;
  /** Set instead of `exposure` if a replacement is recorded, and this plan is no part of it. */
  readonly leavesExposure?: true;
  /** The next CA waits for that replacement: the exposed tokens could read the new key of the Connect CA. */
  readonly holdsCa?: true;
  /** A new CA is requested. Without this, a plan still continues a replacement that has begun. */
  readonly replaceCa?: boolean;
  /** The requested rotation of an application's token. */
  readonly rotation?: Rotation;
  /** Undefined if the cluster cannot have legacy tokens, or is not being upgraded to a version without them. */
  readonly legacy?: LegacyTokens;
  /** Hosts that would receive the secrets of an existing cluster for the first time. */
  readonly newcomers?: readonly NewHolder[];
  readonly certificates?: CertificateDates;
  /** Digests of the other keys in an adopted keyring. */
  readonly secondaryKeys?: readonly string[];
}

/** Returns whether the request is a token reset that is no part of replacing all secrets. */
export const resetsOnlyTokens = (secrets: PlanSecrets | undefined): boolean =>
  secrets?.asked === 'reset-acl' && secrets.exposure === undefined;

/** Returns whether a replacement of all secrets is unfinished, or begins with this plan. */
export const isReplacingAll = (secrets: PlanSecrets | undefined): boolean =>
  (secrets?.exposure ?? secrets?.heldForTokens ?? secrets?.leavesExposure) !== undefined;

/** A host, with the details that distinguish it from another host of the same name. */
export interface NewHolder {
  readonly host: string;
  readonly address: string;
  /** `SHA256:…` */
  readonly hostKey: string;
}

/** Issue code: a host would receive a cluster's secrets for the first time. A general confirmation does not cover it. */
export const NEW_HOLDER = 'new-to-secrets';

/** Message and hint for a secret store that is older than the gossip key in a host's file. */
export const OTHER_KEY = {
  message: msg`this host has a different gossip key than this computer: the local secret store, or the recovery kit it was restored from, is outdated`,
  hint: msg`Get the latest secrets file from your team, or restore a newer recovery kit${suggest('replace-kit')}. If there is none, take the secrets from the hosts${suggest('reclaim')}.`,
} as const;

type Block = (code: IssueCode, message: Message, hint: Message, host?: string) => void;

const OFF: Readonly<
  Record<SecurePart, { readonly code: IssueCode; readonly message: Message; readonly hint: Message }>
> = {
  gossip: {
    code: 'gossip-off',
    message: msg`gossip is encrypted in this cluster, but the document turns encryption off: agents store the key with their data, and could not communicate with agents that have none`,
    hint: offering(
      msg`Set secure.gossip to true again. To run without encryption, destroy the cluster and create it again.`,
      'secure-gossip',
    ),
  },
  tls: {
    code: 'tls-off',
    message: msg`the agents of this cluster use TLS, and the document turns it off: those that are restarted first could not communicate with the others`,
    hint: offering(
      msg`Set secure.tls to true again. To run without TLS, destroy the cluster and create it again.`,
      'secure-tls',
    ),
  },
  acl: {
    code: 'acl-off',
    message: msg`this cluster requires ACL tokens, and the document turns ACLs off: anyone who can reach it would then have full access`,
    hint: offering(
      msg`Set secure.acl to true again. To run without ACLs, destroy the cluster and create it again.`,
      'secure-acl',
    ),
  },
};

/** Blocks parts that are enabled on the hosts and disabled in the document. */
function turnedOff(topology: Topology, nodes: readonly DesiredNode[], facts: Facts, block: Block): void {
  for (const { host } of nodes) {
    const found = facts[host];
    if (found?.reachable !== true) continue;
    for (const part of securedParts(found.workdir.state)) {
      if (topology.secure[part]) continue;
      const { code, message, hint } = OFF[part];
      block(code, message, hint, host);
    }
  }
}

/** Blocks if a host has secrets that are missing from the store, or differ from it. */
function missingSecrets(node: DesiredNode, facts: Facts, secrets: PlanSecrets, block: Block): void {
  const found = facts[node.host];
  const { secret } = node;
  if (secret === undefined || found?.reachable !== true) return;
  const there = (path: string) => fileAt(found, path);
  const parts = there(secret.path) === undefined ? [] : securedParts(found.workdir.state);
  const lost = (part: SecurePart, name: string): boolean =>
    parts.includes(part) &&
    secret.parts.some((entry) => entry.part === part) &&
    secrets.digest(secretPlaceholder(name)) === undefined;
  if (lost('acl', READ_TOKEN) && secrets.asked !== 'reset-acl')
    block(
      'secrets-missing',
      msg`this host has a cluster token, and this computer has none`,
      msg`Restore the recovery kit of this cluster${suggest('restore-kit')}, or create new tokens${suggest('acl-reset')}.`,
      node.host,
    );
  const key = there(secret.path)?.gossipKey;
  // A reset leaves this key in the file: see keepGossipKeys.
  const needsKey = !resetsOnlyTokens(secrets) || key === undefined;
  // A host that an export has set up may have a key and no state.
  const isUnknown = key !== undefined && !isStored(secrets, GOSSIP_KEY);
  if (needsKey && (isUnknown || lost('gossip', GOSSIP_KEY)))
    block(
      'secrets-missing',
      msg`this host has the cluster’s gossip key, and this computer does not`,
      KIT_OR_HOSTS,
      node.host,
    );
  const known = [GOSSIP_KEY, GOSSIP_KEY_NEXT].map((name) => secrets.digest(secretPlaceholder(name)));
  // An outdated store would restore a key that was replaced, perhaps because it had leaked.
  if (needsKey && key !== undefined && known[0] !== undefined && !known.includes(key))
    block('other-key', OTHER_KEY.message, OTHER_KEY.hint, node.host);
  const ca = caFileOf(node);
  const have = ca === undefined ? undefined : there(ca.path)?.sha256;
  if (ca === undefined || have === undefined) return;
  const stored = [...Object.values(TRUSTED), secretPlaceholder(FORMER_CA)].map((one) => secrets.digest(one));
  if (secrets.digest(TRUSTED.old) === undefined)
    block(
      'secrets-missing',
      msg`this host has a certificate from the cluster’s CA, and this computer does not have that CA`,
      KIT_OR_HOSTS,
      node.host,
    );
  // An empty file is damaged, and names no other CA.
  else if (![...stored, sha256Hex('')].includes(have))
    block(
      'other-ca',
      msg`the agent on this host trusts a different CA than the one stored for this cluster; certificates from the stored CA would disconnect it`,
      OTHER_KEY.hint,
      node.host,
    );
}

/** Adds the issues of a cluster with secrets, or of one whose document disables them. */
export function secretIssues(
  topology: Topology,
  nodes: readonly DesiredNode[],
  facts: Facts,
  rollOut: RollOut,
  secrets: PlanSecrets | undefined,
  builder: PlanBuilder,
): void {
  const block: Block = (code, message, hint, host) =>
    builder.issue({ severity: 'blocker', code, message, hint, ...(host === undefined ? {} : { host }) });
  turnedOff(topology, nodes, facts, block);
  if (!isSecured(topology.secure)) return;
  const unstated = omissionIssue(topology, facts);
  if (unstated !== null) builder.issue(unstated);
  if (secrets === undefined) {
    block(
      'secrets-needed',
      msg`the document requires a secured cluster, and no secret store is selected for its secrets`,
      msg`Choose a vault file with a passphrase, or use the app on a computer with a keyring.`,
    );
    return;
  }
  const placed = new Set(nodes.map(({ host }) => host));
  const usesStoredCa = topology.hosts.some(
    ({ name, runtime }) => placed.has(name) && runtime?.tls === undefined,
  );
  if (topology.secure.tls && usesStoredCa && !replacesCa(secrets)) caIssue(builder, secrets.certificates);
  for (const node of nodes) missingSecrets(node, facts, secrets, block);
  keptSecurityIssues(builder, nodes, facts, (name) => isStored(secrets, name), secrets.certificates);
  for (const { host, address, hostKey } of secrets.newcomers ?? [])
    if (placed.has(host))
      builder.issue({
        severity: 'confirm',
        code: NEW_HOLDER,
        host,
        message: msg`${host} (${address}, host key ${hostKey}) receives the secrets of this cluster for the first time`,
        hint: msg`Confirm only if the host is yours: with these secrets it can join the cluster and read its data.`,
      });
  if (rollOut.change === 'none') return;
  if (rollOut.change === 'rotation')
    builder.issue({
      severity: 'note',
      code: 'kits-outdated',
      message: msg`Existing recovery kits become outdated when the gossip key is rotated`,
      hint: msg`Create a new one afterwards, and delete the others.`,
    });
  const rolling = rollOut.change === 'roll-out';
  if (rolling)
    for (const { node, host } of nodes) {
      const found = facts[host];
      if (found?.reachable === true && restartDueOf(found) !== undefined)
        builder.issue({
          severity: 'note',
          code: 'restart-due',
          host,
          message: msg`${node} has not restarted since its file was written: the interrupted round is repeated`,
        });
    }
  for (const node of nodes) {
    if (facts[node.host]?.reachable === true && rollOut.now.has(node.node)) continue;
    // The limit itself is refused.
    if (isSkipped(facts, node.host)) continue;
    block(
      'everyone-needed',
      rolling
        ? msg`all agents must be running when encryption is turned on, and ${node.node} does not respond`
        : msg`all agents must be running when the gossip key is rotated, and ${node.node} does not respond`,
      msg`Get the agent running again, or remove its node from the document; then plan again. \`raftyard doctor\` shows why an agent is down.`,
      node.host,
    );
  }
}

/** A secret file that has to be written. */
export interface SecretNeed {
  readonly path: string;
  readonly template: string;
}

/**
 * Returns the secret files that a node lacks, or has with other content; those that the configuration names come first.
 * @param agent whether its agent keeps running, is recreated while it runs, or does not run
 */
export function secretNeeds(
  { node, facts, adopted }: Pick<HostInput, 'node' | 'facts' | 'adopted'>,
  rollOut: RollOut,
  secrets: PlanSecrets | undefined,
  agent: 'stays' | 'recreated' | 'stopped',
): SecretNeed[] {
  const { secret } = node;
  if (secret === undefined || secrets === undefined || adopted) return [];
  const lacks = ({ path, template }: SecretNeed): boolean => {
    const have = fileAt(facts, path);
    return have?.sha256 !== secrets.digest(template) || (have?.mode ?? 0) % 0o1000 !== secret.mode;
  };
  const have = facts.workdir.files.some((file) => file.path === secret.path);
  const { path } = secret;
  const right = { path, template: templateOf(secret, stagesAt(rollOut, node.node, 1)) };
  const certificates = secret.files.filter(lacks);
  if (rollOut.change === 'roll-out') return lacks(right) ? [...certificates, right] : certificates;
  // During a key rotation, its own steps write the file.
  if (!lacks(right) || (have && rollOut.change === 'rotation')) return certificates;
  if (!secret.parts.some(({ part }) => part === 'acl')) return [...certificates, right];
  // A running agent gets its token when that is created: see addAgentTokens. A client starts after that, a server before.
  if (agent === 'stays') return certificates;
  if (node.role === 'client') return [...certificates, right];
  const fresh = { path, template: freshTemplateOf(secret) };
  // A new container must start with the settings of its role and version, and keeps the token that its agent already has.
  const hasToken = agent === 'recreated' && secrets.digest(right.template) !== undefined;
  if (hasToken && lacks(fresh)) return [...certificates, right];
  return lacks(fresh) ? [...certificates, fresh] : certificates;
}

/** Returns whether an agent with TLS has the file that consul-start.sh writes, which has no token. A client then gets no certificate. */
export function startedWithoutToken(
  { node: { secret }, facts }: Pick<HostInput, 'node' | 'facts'>,
  secrets: PlanSecrets | undefined,
): boolean {
  if (secret === undefined || secret.files.length === 0 || !secret.parts.some(({ fresh }) => fresh))
    return false;
  const have = fileAt(facts, secret.path);
  return have !== undefined && have.sha256 === secrets?.digest(freshTemplateOf(secret));
}

/** Returns the description of a secret file. */
function secretFileDescription(
  secret: SecretFile,
  { path }: SecretNeed,
  parts: readonly SecurePart[],
): Message {
  if (path !== secret.path)
    return path.endsWith('-key.pem')
      ? msg`${path}: the certificate’s private key, readable by root only`
      : msg`${path}: a certificate`;
  return parts.includes('gossip')
    ? msg`${path}, which contains the gossip key and is readable by root only`
    : msg`${path}, which contains the paths of the certificates`;
}

/** Adds the step that writes a secret file, and returns its ID. */
export function addSecretFile(
  lane: Lane,
  secret: SecretFile,
  need: SecretNeed,
  more: {
    readonly after?: Message;
    readonly needs?: readonly string[];
    /** Settings in force in the running container, which reads the file at its next restart. */
    readonly inForce?: InForce | undefined;
  } = {},
): string {
  const { path, template } = need;
  const directory = path.slice(0, path.lastIndexOf('/'));
  const parts = SECURE_PARTS.filter((part) => secret.parts.some((entry) => entry.part === part));
  return lane.add(
    {
      kind: 'secret-file',
      path,
      mode: secret.mode,
      root: secret.root,
      template,
      ...(more.inForce === undefined
        ? {}
        : {
            due: {
              container: lane.node.container.name,
              path: restartDuePath(lane.node.workdir),
              inForce: more.inForce,
            },
          }),
    },
    {
      title: msg`Write ${path}`,
      before: msg`absent, or with different content`,
      after: more.after ?? secretFileDescription(secret, need, parts),
      needsRoot: true,
      commands: [
        commandLine(['install', '-d', '-m', '700', secret.root]),
        commandLine(['install', '-d', '-m', '755', directory]),
        `${shownWrite(path, secret.mode)}   # contains secrets for ${lane.node.clusterName}`,
      ],
      undo: msg`destroy removes it`,
      ...(more.needs === undefined ? {} : { needs: more.needs }),
    },
  );
}

/** Adds the steps that write a node's secret files. */
export function addSecretFiles(
  lane: Lane,
  needs: readonly SecretNeed[],
  /** Settings in force until the next restart, if the container keeps running and reads the file only then. */
  inForce?: InForce,
): void {
  const { secret } = lane.node;
  if (secret === undefined) return;
  for (const need of needs) addSecretFile(lane, secret, need, need.path === secret.path ? { inForce } : {});
}

/** Returns whether the secret store has a token. */
export const isStored = (secrets: PlanSecrets | undefined, name: string): boolean =>
  secrets?.digest(secretPlaceholder(name)) !== undefined;
