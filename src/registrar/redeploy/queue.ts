/**
 * Orders the hosts that redeploy a service. Each run has one ticket for all of its services: the catalog's index of its last claim. All
 * hosts therefore agree on one order, and no two lists of services can wait for each other.
 */
import { CONTAINER_META, labelCheckId } from '../../shared/capabilities/registrar/labels/ownership.js';
import type { ServiceDefinition } from '../../shared/capabilities/registrar/labels/types.js';
import { type ClaimPhase, isClaimId } from '../../shared/values/claims.js';
import { claimCheckName, type TurnReport, turnReportIn } from '../../shared/values/turn-report.js';
import type { HeldTurn } from '../../shared/values/turn-words.js';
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
  /** Set during the turn. */
  report?: TurnReport | undefined;
}

export const secondsSince = (then: number, now: number): number => Math.floor((now - then) / 1000);

/**
 * Returns a claim as the agent gets it.
 * @param at where a client that ignores health is sent: to an instance, if there is one
 */
export function claimService(
  id: string,
  name: string,
  at: Pick<ServiceDefinition, 'Address' | 'Port'>,
  { phase, ticket, beat, moves, report }: ClaimState,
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
        Name: claimCheckName(report),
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
  readonly service: string;
  readonly phase: string;
  readonly report?: TurnReport | undefined;
  /** The lowest that this can be: its run may not have told its ticket yet, or have taken a later one. */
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
      service: Service.Service,
      phase: own.Notes ?? '',
      report: turnReportIn(own.Name ?? ''),
      ticket: Number(Service.Meta?.[TICKET_META] ?? Service.CreateIndex),
      moves: Service.Meta?.[MOVES_META] ?? '',
      modifyIndex: Service.ModifyIndex,
    };
  });

/** A run's place among the others. */
export interface Place {
  /** The nodes that go first. */
  readonly ahead: readonly string[];
  /** The turn of the first of them, if it has begun. */
  readonly turn: HeldTurn | undefined;
  /** The ticket of the run that waits right behind this one. */
  readonly nextTicket: number | undefined;
  /** The node whose turn has failed since this run joined. */
  readonly failed: string | undefined;
  /** Whether the queue has moved since the last call. */
  readonly hasMoved: boolean;
}

/** When this run first saw a claim in its present phase, and in its present version. */
interface Seen {
  readonly claim: Claim;
  readonly phaseAt: number;
  readonly writtenAt: number;
}

/** Adds the time since the report was written. For a host that reports nothing, only the time that this run has waited is known. */
function heldTurn({ claim: { node, service, report }, phaseAt, writtenAt }: Seen, now: number): HeldTurn {
  const unreported = secondsSince(report === undefined ? phaseAt : writtenAt, now);
  const turnSeconds = (report?.turnSeconds ?? 0) + unreported;
  const stageSeconds = (report?.stageSeconds ?? 0) + unreported;
  return { node, service, report: { ...report, turnSeconds, stageSeconds } };
}

const hasTurn = ({ phase }: Claim): boolean => phase === 'turn';

/** One run's view of the others. It measures time only by its own clock. */
export class Queue {
  #seen = new Map<string, Seen>();
  #ahead = '';

  /** @param firstTicket the one with which the run joined */
  constructor(private readonly firstTicket: number) {}

  /** @param others the claims of other runs, on all services of this one */
  read(others: readonly Claim[], ticket: number, now: number): Place {
    this.#seen = new Map(others.map((claim) => [claim.id, this.#see(claim, now)]));
    const active = [...this.#seen.values()]
      .filter(({ claim, writtenAt }) => claim.phase !== 'failed' && now - writtenAt < VOID_MS)
      .sort(({ claim: a }, { claim: b }) => Number(hasTurn(b)) - Number(hasTurn(a)) || a.ticket - b.ticket);
    const ahead = active.filter(({ claim }) => hasTurn(claim) || claim.ticket < ticket);
    const holder = ahead.find(({ claim }) => hasTurn(claim));
    const before = this.#ahead;
    this.#ahead = ahead.map(({ claim: { id, phase, moves } }) => `${id} ${phase} ${moves}`).join();
    // A failed claim is not written again, so its index is the moment of the failure.
    const failed = others.find(
      ({ phase, modifyIndex }) => phase === 'failed' && modifyIndex > this.firstTicket,
    );
    return {
      ahead: [...new Set(ahead.map(({ claim }) => claim.node))],
      turn: holder === undefined ? undefined : heldTurn(holder, now),
      nextTicket: active.find((seen) => !ahead.includes(seen))?.claim.ticket,
      failed: failed?.node,
      hasMoved: before !== this.#ahead,
    };
  }

  #see(claim: Claim, now: number): Seen {
    const last = this.#seen.get(claim.id);
    return {
      claim,
      phaseAt: last?.claim.phase === claim.phase ? last.phaseAt : now,
      writtenAt: last?.claim.modifyIndex === claim.modifyIndex ? last.writtenAt : now,
    };
  }
}
