/**
 * Keeps a container without the entrypoint of desired/entrypoint.ts from starting with an empty or missing secret file. An entrypoint can
 * be added only by recreating the container, so it gets a public file instead, with one invalid setting. Consul reads the secret file
 * later, and validates only the merged result: the agent starts if that file overrides the setting, and otherwise refuses to.
 *
 * Each setting is in the secret file at every stage of a rollout. The running agent needs neither a reload nor a restart.
 * Source: https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file
 */
import { parent, secretGuardPath } from '../../desired/paths.js';
import type { DesiredFile, DesiredNode, SecretFile, SecretPart, Settings } from '../../desired/types.js';
import { sha256Hex } from '../../digest.js';
import type { ContainerFacts, Facts, ReachableFacts } from '../facts.js';
import { existingContainer, isOurs } from '../host/compare.js';
import { digestAt } from '../host/files.js';
import { securedParts } from '../host/steps.js';
import type { RollOut } from './stages.js';

/** Consul's error repeats the value, unless it is the gossip key. */
function invalidSetting({ part, stages: [settings] }: SecretPart, { path }: SecretFile): Settings {
  const value = `${path} is missing or incomplete`;
  if (part === 'acl') return { primary_datacenter: value };
  if (part === 'gossip') return { encrypt: value };
  return 'tls' in settings ? { tls: { defaults: { ca_file: value } } } : { ca_file: value };
}

const guardFile = (workdir: string, settings: Settings): DesiredFile => ({
  path: secretGuardPath(workdir),
  mode: 0o644,
  content: `${JSON.stringify(settings, null, 2)}\n`,
});

/** Returns whether a container refuses to start without its secret file, by its entrypoint or by the guard. */
export const needsSecretToStart = (
  { workdir }: DesiredNode,
  facts: ReachableFacts,
  { secretCheck }: ContainerFacts,
): boolean => secretCheck !== undefined || digestAt(facts, secretGuardPath(workdir)) !== undefined;

/** A container that does not mount the secret file yet is recreated, and would not start with the guard until then. */
function readsSecretUnchecked(node: DesiredNode, { path }: SecretFile, facts: ReachableFacts): boolean {
  const container = existingContainer(node, facts);
  if (container === undefined || !isOurs(container, node) || container.secretCheck !== undefined)
    return false;
  return container.mounts.some(({ source }) => source === parent(path));
}

/** Returns a node with the guard among its files, if it needs one. A guard stays after a recreation, until the node is removed. */
export function withSecretGuard(node: DesiredNode, all: Facts, { active, now }: RollOut): DesiredNode {
  const { secret, workdir } = node;
  const facts = all[node.host];
  if (secret === undefined || facts?.reachable !== true) return node;
  const installed = digestAt(facts, secretGuardPath(workdir));
  if (installed === undefined && !readsSecretUnchecked(node, secret, facts)) return node;
  // The secret file gets a new part only in the first round of its rollout.
  const isInSecretFile = ({ part }: SecretPart): boolean =>
    securedParts(facts.workdir.state).includes(part) &&
    (!active.has(part) || (now.get(node.node)?.get(part) ?? 0) > 0);
  const guardOf = (part: SecretPart): DesiredFile => guardFile(workdir, invalidSetting(part, secret));
  const kept = secret.parts.map(guardOf).find(({ content }) => sha256Hex(content) === installed);
  // The gossip key comes first among the parts, and has the least helpful error.
  const guard = kept ?? secret.parts.filter(isInSecretFile).map(guardOf).at(-1);
  return guard === undefined ? node : { ...node, files: [...node.files, guard] };
}
