/** The records of changes that have begun and not ended, and how each operation treats those of others. Pure. */

import type { Operation } from '../operation.js';
import type { Step, StepKind } from '../types.js';
import { type OpenWork, WORK_STATES, type WorkDetails, type WorkKind } from './record.js';

export type { OpenWork, WorkDetails };

type Kind = OpenWork['operation'];

/** The part of a record that `status` reports. */
export type WorkSummary = Omit<OpenWork, 'hosts' | 'values'>;

/** An operation finishes its own earlier runs, and tolerates the records that it does not list. */
interface Stance {
  readonly finishes?: readonly Kind[] | 'all';
  readonly refuses?: readonly Kind[];
  /** It applies the whole document, whatever its scope. */
  readonly appliesAll?: true;
}

/** These make a single request, so nothing is left to finish. Only a kill leaves their records open, and any later success closes them. */
export const SINGLE_REQUESTS: readonly Kind[] = ['start', 'stop', 'leadership', 'deregister'];

const ADOPTIONS: readonly Kind[] = ['adoption', 'adoption-undo'];
/** No plan of the document runs until the hosts show that an adoption has ended. */
const DOCUMENT: readonly Kind[] = ['apply', 'upgrade', 'images', 'docker-install', 'destroy', ...ADOPTIONS];
/** Until these end, Consul's tokens or voters are not the ones that will stay. */
const REWRITES: readonly Kind[] = ['restore', 'recovery'];

const APPLIES: Stance = { finishes: DOCUMENT, refuses: REWRITES };
const ROTATES: Stance = { ...APPLIES, appliesAll: true };
const TOLERATES: Stance = {};

/** The refusals must form no cycle, or open records could block each other. */
const STANCES: Readonly<Record<WorkKind, Stance>> = {
  apply: APPLIES,
  upgrade: APPLIES,
  'key-rotation': APPLIES,
  'ca-replacement': APPLIES,
  'token-rotation': { ...ROTATES, finishes: [...DOCUMENT, 'token-revocation'] },
  'token-revocation': { ...ROTATES, finishes: [...DOCUMENT, 'token-rotation'] },
  'secret-replacement': { ...APPLIES, finishes: [...DOCUMENT, 'token-reset'] },
  // It is the repair for lost tokens, which a restore needs.
  'token-reset': { finishes: DOCUMENT },
  adoption: { finishes: ADOPTIONS, refuses: ['recovery'] },
  'adoption-undo': { finishes: DOCUMENT, refuses: ['recovery'] },
  restore: { refuses: ['recovery', ...ADOPTIONS] },
  destroy: { finishes: 'all' },
  recovery: TOLERATES,
  abandon: TOLERATES,
  images: TOLERATES,
  'docker-install': TOLERATES,
  restart: TOLERATES,
  start: TOLERATES,
  stop: TOLERATES,
  leadership: TOLERATES,
  deregister: TOLERATES,
  maintenance: TOLERATES,
  token: TOLERATES,
  consul: TOLERATES,
  keys: TOLERATES,
};

const COMPLETED_BY: Partial<Record<StepKind, Operation>> = {
  'secret-promote': 'key-rotation',
  'ca-promote': 'ca-replacement',
  'exposure-check': 'secret-replacement',
};

/** Returns the operation of which only an apply is left after a step, whichever command runs that step. */
export const completedBy = ({ action }: Pick<Step, 'action'>): Operation | undefined =>
  action.kind === 'acl-tokens' && action.reset === true ? 'token-reset' : COMPLETED_BY[action.kind];

/** Returns whether a cluster is unhealthy while this operation is unfinished, because its data or its secrets are at risk. */
export const isCritical = (operation: Kind): boolean =>
  [...REWRITES, 'token-reset', 'secret-replacement', 'destroy'].includes(operation);

/** A change that is about to run. */
export interface Intent extends Pick<WorkDetails, 'scope'> {
  readonly operation: WorkKind;
}

/** Returns whether two runs make the same change. */
export const isSameWork = (a: WorkSummary, b: WorkSummary): boolean =>
  a.operation === b.operation && a.scope === b.scope;

/** Returns whether the success of a change closes a record. */
export function finishes({ operation, scope }: Intent, record: WorkSummary): boolean {
  if (operation === 'abandon') return scope === record.operation;
  const { finishes: others = [], appliesAll } = STANCES[operation];
  if (others === 'all' || SINGLE_REQUESTS.includes(record.operation)) return true;
  const left = record.onlyApplyLeft ? 'apply' : record.operation;
  if (scope !== undefined && scope !== record.scope) return appliesAll === true && DOCUMENT.includes(left);
  return operation === record.operation || others.includes(left);
}

/** Returns the first record that forbids a change. */
export const refusedBy = (intent: Intent, open: readonly WorkSummary[]): WorkSummary | undefined =>
  open.find(({ operation }) => STANCES[intent.operation].refuses?.includes(operation));

const progressOf = ({ state, onlyApplyLeft }: WorkSummary): number =>
  2 * WORK_STATES.indexOf(state) + Number(onlyApplyLeft === true);

/** Merges the hosts' copies into the open records, newest first. A record that one host has closed is closed. */
export function openAmong<T extends WorkSummary>(copies: readonly T[]): T[] {
  const byRun = new Map(
    copies.toSorted((a, b) => progressOf(a) - progressOf(b)).map((one) => [one.run, one]),
  );
  return [...byRun.values()]
    .filter(({ state }) => state !== 'closed')
    .sort((a, b) => b.at.localeCompare(a.at));
}

/** Returns the records to tell the user about: the last attempt at each change, unless this computer is running it. */
export const toReport = <T extends WorkSummary>(open: readonly T[]): T[] =>
  open.filter((one) => one.state !== 'running' && open.find((other) => isSameWork(other, one)) === one);
