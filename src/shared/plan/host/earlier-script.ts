/** Recognises a start script that an earlier version of Raftyard wrote for the same document. A new version alone changes no host. */
import { CONFIG_LABEL } from '../../desired/labels.js';
import { exportedScript } from '../../desired/script.js';
import type { DesiredNode } from '../../desired/types.js';
import { sha256Hex } from '../../digest.js';
import type { ContainerFacts, Facts, ReachableFacts } from '../facts.js';
import { digestAt, fileAt } from './files.js';

/**
 * Matches the lines of consul-start.sh that carry the document's values, and have had the same form in every version: the container's name
 * and labels (one is the digest of its options), the image's source and the cluster's name. Valid for both `grep -E` and JavaScript.
 */
export const SCRIPT_VALUES =
  '^(  --(label|name|userns)[ =]|    (docker pull|pull|docker --config) |say .Starting )';

/** Returns whether the script on the host starts the same container from the same image as the desired script. */
function hasSameValues(
  node: DesiredNode,
  script: string,
  facts: ReachableFacts,
  existing: ContainerFacts | undefined,
): boolean {
  const { scriptValues, state } = facts.workdir;
  const remapsUsers = facts.docker?.usernsRemap === true;
  // Without the lines, the running container is the only evidence, and it says nothing about mirrors, logins and digests.
  if (scriptValues === undefined)
    return (
      existing?.labels[CONFIG_LABEL] === node.container.labels[CONFIG_LABEL] &&
      state?.clusterName === node.clusterName &&
      node.image.from === node.container.image &&
      node.image.user === undefined &&
      !remapsUsers
    );
  // The oldest scripts lack --userns, which only an engine that remaps users needs.
  const compared = (lines: readonly string[]): string =>
    lines.filter((line) => remapsUsers || !line.startsWith('  --userns')).join('\n');
  const pattern = new RegExp(SCRIPT_VALUES);
  return compared(scriptValues) === compared(script.split('\n').filter((line) => pattern.test(line)));
}

/**
 * Returns whether the host's start script differs from the desired one only because an earlier version wrote it. Configuration files and
 * secrets need no comparison: if they differ, the host changes, and any change rewrites the script.
 */
export function hasEarlierScript(
  node: DesiredNode,
  facts: ReachableFacts,
  existing: ContainerFacts | undefined,
): boolean {
  const [script] = node.files;
  const found = script && fileAt(facts, script.path);
  if (script === undefined || found === undefined || found.sha256 === sha256Hex(script.content)) return false;
  const recorded = facts.workdir.state?.files.find(({ path }) => path === script.path);
  return (
    found.sha256 === recorded?.sha256 &&
    (found.mode & 0o777) === script.mode &&
    hasSameValues(node, script.content, facts, existing)
  );
}

/** Returns a node with the start script that its host already has, if that is an export's: it adds no step. */
export function withExportedScript(node: DesiredNode, facts: Facts): DesiredNode {
  const found = facts[node.host];
  const [script, ...others] = node.files;
  if (found?.reachable !== true || script === undefined) return node;
  const digest = digestAt(found, script.path);
  // A start script is composed when its content is first read.
  if (digest === undefined || digest === sha256Hex(script.content)) return node;
  const content = [exportedScript(node), exportedScript(node, [])].find(
    (exported) => exported !== undefined && sha256Hex(exported) === digest,
  );
  return content === undefined ? node : { ...node, files: [{ ...script, content }, ...others] };
}
