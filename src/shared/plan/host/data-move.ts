/** Carries an agent's data over to its new container: on the same volume, or on a copy if `data` has changed. */
import { COPIED_FROM_LABEL } from '../../desired/labels.js';
import type { DesiredContainer, DesiredNode } from '../../desired/types.js';
import { sha256Hex } from '../../digest.js';
import { commandLine } from '../../shell/quote.js';
import { type Message, msg, offering } from '../../text/index.js';
import type { ContainerFacts, ReachableFacts } from '../facts.js';
import { dataVolumeOf, isAnonymousVolume } from '../server-data.js';
import type { PlanIssue } from '../types.js';
import { hasEarlierScript } from './earlier-script.js';
import { digestAt } from './files.js';
import type { Need } from './work.js';

/** Start of the name of the directory in which a volume keeps what it contained before data was copied to it. */
export const REPLACED_DATA = 'raftyard-replaced-';

/** Returns the anonymous volume that gets a copy of a named one. The name is derived, so that an interrupted copy is found again. */
export const anonymousCopyOf = (volume: string): string => sha256Hex(`anonymous ${volume}`);

/** Returns the volume on which a new container continues with the data in the volume `from`. */
export function nextVolume(from: string, { mounts }: Pick<DesiredContainer, 'mounts'>): string {
  const named = mounts.find(({ type }) => type === 'volume')?.source;
  return named ?? (isAnonymousVolume(from) ? from : anonymousCopyOf(from));
}

/** Returns the volume whose data has to be copied for a container that replaces this one; undefined if there is none. */
export function volumeToCopy(node: DesiredNode, existing: ContainerFacts | undefined): string | undefined {
  const from = existing && dataVolumeOf(existing);
  return from === undefined || nextVolume(from, node.container) === from ? undefined : from;
}

/**
 * Returns whether a container has to be recreated because it still has a named volume. Earlier releases applied `data: anonymous` to the
 * start script only; such a container keeps its volume until something else changes.
 */
export function leavesNamedVolume(
  node: DesiredNode,
  facts: ReachableFacts,
  existing: ContainerFacts | undefined,
): boolean {
  if (node.volume !== undefined || volumeToCopy(node, existing) === undefined) return false;
  const [script] = node.files;
  const isCurrent = script !== undefined && digestAt(facts, script.path) === sha256Hex(script.content);
  return facts.workdir.state?.movesData === true || !(isCurrent || hasEarlierScript(node, facts, existing));
}

/** Returns the blocker for a new server that would ignore the data in its named volume. */
export function unusedVolumeBlocker(node: DesiredNode, { volume }: ReachableFacts): PlanIssue[] {
  if (node.role !== 'server' || node.volume !== undefined || volume === undefined) return [];
  return [
    {
      severity: 'blocker',
      code: 'data-unused',
      host: node.host,
      message: msg`${node.node} would start without its data, which is in the volume ${volume.name}`,
      hint: offering(
        msg`Set data: volume and apply; you can change it afterwards. If the data is not needed, remove it: ${commandLine(['docker', 'volume', 'rm', volume.name])}.`,
        'data',
      ),
    },
  ];
}

/** Returns what a recreation, or the end of an interrupted one, does to an agent's data. */
export function dataMoveIssues(
  node: DesiredNode,
  facts: ReachableFacts,
  { existing, aside }: Record<'existing' | 'aside', ContainerFacts | undefined>,
  need: Need,
): PlanIssue[] {
  if (existing === undefined) return [];
  const issue = (severity: PlanIssue['severity'], code: PlanIssue['code'], message: Message) => [
    { severity, code, host: node.host, message },
  ];
  if (need !== 'replace') {
    const left = aside && dataVolumeOf(aside);
    return left !== undefined && existing.labels[COPIED_FROM_LABEL] === left
      ? issue(
          'note',
          'data-moves',
          msg`${left} has an earlier copy of the data of ${node.node}, and is deleted when the agent is healthy`,
        )
      : [];
  }
  if (dataVolumeOf(existing) === undefined)
    return [
      {
        severity: 'confirm',
        code: 'data-loss',
        host: node.host,
        scope: [],
        message: msg`The data of ${node.node} is not on a volume: its new container starts without it, and gets a new node ID`,
      },
    ];
  const from = volumeToCopy(node, existing);
  if (from === undefined) return [];
  const to = node.volume?.name;
  return [
    ...issue(
      'note',
      'data-moves',
      to === undefined
        ? msg`The data of ${node.node} is copied to an anonymous volume while its agent is stopped; ${from} is deleted when the agent is healthy again`
        : msg`The data of ${node.node} is copied to ${to} while its agent is stopped; the previous volume is deleted when the agent is healthy again`,
    ),
    ...(to === undefined || facts.volume === undefined
      ? []
      : issue(
          'warning',
          'data-unused',
          msg`${to} already exists. Any earlier data in it is not used, and is kept there in a directory named ${`${REPLACED_DATA}*`}`,
        )),
  ];
}
