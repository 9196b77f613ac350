/** Comparison of an existing container with the desired one. */

import { bootstrapOnlyDifference } from '../../consul/index.js';
import { settingsPath } from '../../desired/agent-config/settings.js';
import { entrypointPaths } from '../../desired/entrypoint.js';
import { CLUSTER_LABEL, FILES_LABEL, NODE_LABEL } from '../../desired/labels.js';
import { nodeNamePath, secretGuardPath } from '../../desired/paths.js';
import { RUNTIME_LABEL } from '../../desired/runtime.js';
import { DOCKER_SOCKET } from '../../desired/services.js';
import type { DesiredContainer, DesiredNode } from '../../desired/types.js';
import { sha256Hex } from '../../digest.js';
import { type Message, msg } from '../../text/index.js';
import { parseImage, runReference } from '../../values/index.js';
import type { ContainerFacts, ReachableFacts } from '../facts.js';
import { fileAt } from './files.js';

/** Returns whether Raftyard created a container for this node of this cluster, according to its labels. */
export function isOurs(container: ContainerFacts, node: Pick<DesiredNode, 'clusterId' | 'node'>): boolean {
  return container.labels[CLUSTER_LABEL] === node.clusterId && container.labels[NODE_LABEL] === node.node;
}

/** Returns this node's container on the host: ours under any name, else any with its name; undefined if there is none. */
export function existingContainer(node: DesiredNode, facts: ReachableFacts): ContainerFacts | undefined {
  return (
    facts.containers.find((container) => isOurs(container, node) && container.name === node.container.name) ??
    facts.containers.find((container) => isOurs(container, node)) ??
    facts.containers.find((container) => container.name === node.container.name)
  );
}

/**
 * Returns whether two references name the same image, with Docker's defaults (`:latest`, `library/`). {@link notPinned} compares digests.
 */
export function sameImage(a: string, b: string): boolean {
  const full = (reference: string): string => {
    const { registry, path, tag = 'latest' } = parseImage(runReference(reference));
    return `${registry}/${path}:${tag}`;
  };
  return full(a) === full(b);
}

function mountsDiffer(existing: ContainerFacts, desired: DesiredContainer): boolean {
  const hasSocket = (mounts: readonly { readonly source: string }[]): boolean =>
    mounts.some(({ source }) => source === DOCKER_SOCKET);
  // The Docker socket gives access to the host: it is removed if no check needs it.
  if (hasSocket(existing.mounts) && !hasSocket(desired.mounts)) return true;
  return desired.mounts.some(
    (mount) =>
      !existing.mounts.some(
        (have) =>
          have.type === mount.type &&
          have.source === mount.source &&
          have.target === mount.target &&
          have.readOnly === mount.readOnly,
      ),
  );
}

export interface Difference {
  /** Differences that require recreation now, as text. */
  readonly now: readonly Message[];
  /** Whether the agent options differ in bootstrap flags only. */
  readonly bootstrapOnly: boolean;
}

/** Returns the differences, field by field; null if the container is as desired. */
export function containerDifference(
  existing: ContainerFacts,
  desired: DesiredContainer,
  staleConfiguration: boolean,
): Difference | null {
  const now: Message[] = [];
  if (existing.name !== desired.name) now.push(msg`name ${existing.name} → ${desired.name}`);
  if (!sameImage(existing.image, desired.image)) now.push(msg`image ${existing.image} → ${desired.image}`);
  if (existing.hostname !== desired.hostname)
    now.push(msg`host name ${existing.hostname} → ${desired.hostname}`);
  if (existing.networkMode !== desired.networkMode) now.push(msg`network ${existing.networkMode} → host`);
  if (existing.restart !== desired.restart) now.push(msg`restart policy ${existing.restart} → always`);
  if (desired.env.some((entry) => !existing.env.includes(entry))) now.push(msg`environment`);
  if (mountsDiffer(existing, desired)) now.push(msg`mounts`);
  if (existing.labels[RUNTIME_LABEL] !== desired.labels[RUNTIME_LABEL]) now.push(msg`runtime settings`);
  if (staleConfiguration) now.push(msg`configuration file`);
  const sameCommand =
    existing.command.length === desired.command.length &&
    existing.command.every((argument, index) => argument === desired.command[index]);
  const bootstrapOnly = !sameCommand && bootstrapOnlyDifference(existing.command, desired.command);
  if (!sameCommand && !bootstrapOnly) now.push(msg`agent options`);
  return now.length === 0 && !bootstrapOnly ? null : { now, bootstrapOnly };
}

/**
 * Returns whether the agent runs with other configuration files (not the start script) than desired: the files on the host differ, or an
 * interrupted run updated them and did not recreate the container.
 */
export function staleConfiguration(
  node: DesiredNode,
  facts: ReachableFacts,
  existing: ContainerFacts,
): boolean {
  // The container could not restart without its entrypoint. A stopped one gets it back when it is started.
  const lacks = (path: string): boolean => path === existing.secretCheck && fileAt(facts, path) === undefined;
  if (existing.running && entrypointPaths(node.workdir).some(lacks)) return true;
  const made = existing.labels[FILES_LABEL];
  if (made !== undefined && made !== node.container.labels[FILES_LABEL]) return true;
  return node.files.slice(1).some((file) => {
    // A running agent can reload these files.
    if (file === node.services?.file || file.path === settingsPath(node.workdir)) return false;
    // These have no effect on an agent that has started.
    if (file.path === secretGuardPath(node.workdir) || file.path === nodeNamePath(node.workdir)) return false;
    const have = fileAt(facts, file.path);
    return have !== undefined && have.sha256 !== sha256Hex(file.content);
  });
}
