/**
 * Orders the hosts that redeploy a service. Each run has one ticket for all of its services: the catalog's index of its last claim. All
 * hosts therefore agree on one order, and no two lists of services can wait for each other.
 */
import { CONTAINER_META, labelCheckId } from '../../shared/capabilities/registrar/labels/ownership.js';
import type { ServiceDefinition } from '../../shared/capabilities/registrar/labels/types.js';
import { type ClaimPhase, isClaimId } from '../../shared/values/claims.js';
import type { HealthEntry } from '../agent.js';
import { isCritical } from './instances.js';

/** A run registers its claims again this often. */
export const BEAT_MS = 10_000;
/** A claim that has not changed for this long has lost its registrar. */
const VOID_MS = 3 * BEAT_MS;

const TICKET_META = 'raftyard-ticket';
const BEAT_META = 'raftyard-beat';
const MOVES_META = 'raftyard-moves';

/** What a run tells the other hosts. */
export interface ClaimState {
  phase: ClaimPhase;
  /** Known once the catalog has all claims of the run. */
  ticket?: number;
  beat: number;
  /** Increases while the run makes progress, or the runs that it waits for do. */
  moves: number;
}

/**
 * Returns a claim as the agent gets it.
 * @param at where a client that ignores health is sent: to an instance, if there is one
 */
export function claimService(
  id: string,
  name: string,
  at: Pick<ServiceDefinition, 'Address' | 'Port'>,
  { phase, ticket, beat, moves }: ClaimState,
): ServiceDefinition {
  return {
    ID: id,
    Name: name,
    Address: at.Address,
    Port: at.Port,
    Tags: [],
    Meta: {
      // Whatever removes the registrar's services then also removes its claims.
      [CONTAINER_META]: 'none',
      ...(ticket === undefined ? {} : { [TICKET_META]: String(ticket) }),
      [BEAT_META]: String(beat),
      [MOVES_META]: String(moves),
    },
    Checks: [
      {
        CheckID: labelCheckId(id),
        Name: 'Redeploy in progress',
        Notes: phase,
        Status: 'critical',
        // The agent removes a claim whose registrar does not come back.
        TTL: `${VOID_MS}ms`,
        DeregisterCriticalServiceAfter: '1m',
      },
    ],
  };
}

export interface Claim {
  readonly id: string;
  readonly node: string;
  readonly phase: string;
  /** Until its run has told its ticket, the lowest that this can be. */
  readonly ticket: number;
  readonly moves: string;
  readonly modifyIndex: number;
}

/** Returns the claims among a service's entries. Those of a failed node are void. */
export const claimsIn = (entries: readonly HealthEntry[]): Claim[] =>
  entries.flatMap(({ Node, Service, Checks }) => {
    const own = Checks.find(({ ServiceID }) => ServiceID === Service.ID);
    const hasFailed = Checks.some((check) => check.CheckID === 'serfHealth' && isCritical(check));
    if (!isClaimId(Service.ID) || own === undefined || hasFailed) return [];
    return {
      id: Service.ID,
      node: Node.Node,
      phase: own.Notes ?? '',
      ticket: Number(Service.Meta?.[TICKET_META] ?? Service.CreateIndex),
      moves: Service.Meta?.[MOVES_META] ?? '',
      modifyIndex: Service.ModifyIndex,
    };
  });

/** One run's view of the others. It measures time only by its own clock. */
export class Queue {
  #seen = new Map<string, { readonly modifyIndex: number; readonly at: number }>();
  #ahead = '';

  /**
   * Returns who goes first, whose turn has failed since this run joined, and whether the queue has moved since the last call.
   * @param others the claims of other runs, on all services of this one
   */
  read(others: readonly Claim[], ticket: number, now: number) {
    this.#seen = new Map(
      others.map(({ id, modifyIndex }) => {
        const last = this.#seen.get(id);
        return [id, last?.modifyIndex === modifyIndex ? last : { modifyIndex, at: now }];
      }),
    );
    const ahead = others
      .filter(({ id }) => now - (this.#seen.get(id)?.at ?? now) < VOID_MS)
      .filter((one) => one.phase === 'turn' || (one.phase !== 'failed' && one.ticket < ticket))
      .sort((a, b) => Number(b.phase === 'turn') - Number(a.phase === 'turn') || a.ticket - b.ticket);
    const before = this.#ahead;
    this.#ahead = ahead.map(({ id, phase, moves }) => `${id} ${phase} ${moves}`).join();
    return {
      ahead: [...new Set(ahead.map(({ node }) => node))],
      // A failed claim is not written again, so its index is the moment of the failure.
      failed: others.find(({ phase, modifyIndex }) => phase === 'failed' && modifyIndex > ticket)?.node,
      hasMoved: before !== this.#ahead,
    };
  }
}
