/** Moves a host's working directory: its content is copied before any other step there, and the original is removed after the last one. */
import { commandLine } from '../../shell/quote.js';
import { type Message, msg, offering } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { PlanBuilder, stepWith } from '../builder.js';
import type { Draft, Phase } from '../draft.js';
import type { Facts } from '../facts.js';
import type { IssueCode } from '../issue-codes.js';
import type { PlanIssue } from '../types.js';
import type { WorkdirMove } from '../workdir-facts.js';
import { changeableWorkdir } from './issues.js';

interface Move extends WorkdirMove {
  readonly host: string;
  readonly from: string;
  readonly to: string;
  readonly makes: boolean;
}

const movesOf = ({ workdir: to }: Topology, facts: Facts): Move[] =>
  Object.values(facts).flatMap((found) => {
    if (!found.reachable) return [];
    const { previous: from, move, state } = found.workdir;
    if (from === undefined || move === undefined) return [];
    return [{ ...move, host: found.host, from, to, makes: state?.madeWorkdir === true }];
  });

/** Returns whether a path is in one of the directories that Raftyard manages in a working directory. */
const isManagedBy = (workdir: string, path: string): boolean =>
  ['.raftyard', '.secret', 'config', 'snapshots', 'applications'].some((name) =>
    `${path}/`.startsWith(`${workdir}/${name}/`),
  );

function obstaclesOf(move: Move, leaderless: boolean): PlanIssue[] {
  const { host, from, to, changeable, unfinished } = move;
  const block = (code: IssueCode, message: Message, hint: Message): PlanIssue[] => [
    { severity: 'blocker', code, host, message, hint },
  ];
  if (changeable !== undefined) {
    const { message, hint } = changeableWorkdir(from, changeable);
    return block('workdir-changeable', message, hint);
  }
  if (unfinished !== undefined)
    return block(
      'workdir-moves',
      msg`The move between ${from} and ${unfinished} is not finished`,
      offering(msg`Set workdir to ${from} and apply, then change it again.`, 'workdir'),
    );
  if (isManagedBy(from, to) || isManagedBy(to, from))
    return block(
      'workdir-moves',
      msg`${from} cannot move to ${to}: one is inside a directory that Raftyard manages in the other`,
      offering(msg`Choose another working directory in the document.`, 'workdir'),
    );
  if (leaderless && !move.copied)
    return block(
      'workdir-moves',
      msg`${from} cannot move to ${to} while a datacenter has no leader`,
      offering(msg`Set workdir to ${from} until the cluster is healthy.`, 'workdir'),
    );
  return move.taken.map((path) => ({
    severity: 'conflict',
    code: 'foreign-file',
    host,
    message: msg`${`${to}/${path}`} already exists and was not created by Raftyard`,
    hint: offering(msg`Move it elsewhere, or choose another working directory in the document.`, 'workdir'),
  }));
}

function addCopy(builder: PlanBuilder, { host, from, to, files, makes }: Move): string {
  return builder.add(
    host,
    { kind: 'workdir-copy', from, to, files, makes },
    {
      title: msg`Copy Raftyard’s files from ${from} to ${to}`,
      before: msg`the working directory is ${from}`,
      after: msg`${to} has the state, the configuration, the secrets, the env files and the daily snapshots`,
      note: msg`Files that Raftyard did not create stay in ${from}; those in its config directory are also copied.`,
      needsRoot: true,
      commands: [
        ...['.raftyard', ...files].map((path) =>
          commandLine(['cp', '-a', `${from}/${path}`, `${to}/${path}`]),
        ),
        `mv ${commandLine([`${from}/snapshots/`])}*.snap ${commandLine([`${to}/snapshots`])}`,
      ],
      undo: msg`set workdir to ${from} again`,
    },
  );
}

function addRemoval(builder: PlanBuilder, move: Move): void {
  const { host, from, to, edited, applications } = move;
  const files = move.files.filter((path) => !edited.includes(path));
  builder.add(
    host,
    { kind: 'workdir-remove', from, to, files, directory: move.made },
    {
      title: msg`Remove Raftyard’s files from ${from}`,
      before: msg`the previous working directory`,
      after: msg`the files are only in ${to}`,
      needsRoot: true,
      commands: [
        ...files.map((path) => commandLine(['rm', '-f', `${from}/${path}`])),
        commandLine(['rm', '-rf', `${from}/.raftyard`]),
      ],
      needs: builder.stepsOn(host).map(({ id }) => id),
    },
  );
  for (const path of edited)
    builder.issue({
      severity: 'note',
      code: 'edited-file',
      host,
      message: msg`${`${from}/${path}`} was edited manually after Raftyard wrote it, and is kept`,
    });
  if (applications.length > 0)
    builder.issue({
      severity: 'warning',
      code: 'workdir-moves',
      host,
      message: msg`The env files of ${applications} move from ${`${from}/applications`} to ${`${to}/applications`}`,
      hint: msg`These applications must use the new path before they are next started or recreated. Their tokens stay the same.`,
    });
}

/** Returns whether the plan leaves containers or timers as they are, because it may stop no agent. */
const isLeaderless = ({ datacenters, options, topology }: Draft): boolean =>
  options.withoutLeader !== topology.name &&
  datacenters.some(({ leadership }) => leadership === 'leaderless');

/** Adds the steps that move working directories, around the other steps of their hosts. */
export const moveWorkdirs: Phase = (draft) => {
  const worked = new Set(draft.datacenters.flatMap(({ works }) => works.map(({ node }) => node.host)));
  // A host without a node moves only to be cleaned up.
  const moves = movesOf(draft.topology, draft.facts).filter(
    ({ host }) => worked.has(host) || draft.steps.some((step) => step.host === host),
  );
  if (moves.length === 0) return draft;
  const leaderless = isLeaderless(draft);
  const first = new PlanBuilder();
  const copies = new Map(moves.flatMap((move) => (move.copied ? [] : [[move.host, addCopy(first, move)]])));
  const later = draft.steps.map((step) => {
    const copy = copies.get(step.host);
    return copy === undefined ? step : stepWith(step, { needs: [...step.needs, copy] });
  });
  const builder = new PlanBuilder({ ...draft, steps: [...first.steps, ...later] });
  for (const move of moves) {
    for (const issue of obstaclesOf(move, leaderless)) builder.issue(issue);
    if (!leaderless) addRemoval(builder, move);
    else if (move.copied)
      builder.issue({
        severity: 'warning',
        code: 'workdir-moves',
        host: move.host,
        message: msg`Raftyard’s files stay in ${move.from} for now`,
        hint: msg`Apply again when the cluster has a leader.`,
      });
  }
  return { ...draft, steps: builder.steps, issues: builder.issues };
};

/** Returns the blockers for destroying a cluster that has files in another directory than the document's. */
export const otherWorkdirBlockers = (topology: Topology, facts: Facts): PlanIssue[] =>
  movesOf(topology, facts).map(({ host, from, to, copied }) => ({
    severity: 'blocker',
    code: 'workdir-moves',
    host,
    message: msg`This host has files of the cluster in ${from}, but the document’s working directory is ${to}`,
    hint: copied
      ? msg`Apply the document to finish the move, then destroy the cluster.`
      : offering(msg`Set workdir to ${from}, then destroy the cluster.`, 'workdir'),
  }));
