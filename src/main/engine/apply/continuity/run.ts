/** What the application checks of one run share: what may be lost, whose turn it is, and the results for the summary. */
import { currentOverlappingToken } from '../../../../shared/desired/acl.js';
import { agentToken } from '../../../../shared/desired/index.js';
import { traitsOf } from '../../../../shared/plan/step-kinds.js';
import type { Affected, Plan, Step } from '../../../../shared/plan/types.js';
import type { ApplicationFinding, ApplySummary } from '../../../../shared/run/types.js';
import { english } from '../../../../shared/text/index.js';
import type { Difference } from './differences.js';
import type { Finding } from './regression.js';
import { Turns } from './turns.js';

/** The result of an agent's last check. A later restart in the same run replaces it. */
interface AgentResult {
  /** Absent if the agent could not be compared. */
  readonly verified?:
    | { readonly services: number; readonly checks: number; readonly dnsNames: number }
    | undefined;
  readonly unverified: readonly Finding[];
}

/** Returns whether an announcement covers a difference. */
export function covers(
  { services, checks, catalog, catalogOf, dns }: Affected,
  { kind, id, serviceId, check }: Pick<Difference, 'id' | 'serviceId' | 'check'> & { readonly kind: string },
): boolean {
  if (services?.includes(serviceId)) return true;
  if (kind === 'dns') return dns === true;
  if (kind !== 'unsynced' && kind !== 'denied') return checks?.includes(id) === true;
  return catalog === true && (catalogOf?.includes(serviceId || (check ?? '')) ?? true);
}

/** Returns whether a step revokes a token that an application may have. Those of a node are used only by Raftyard's own programs. */
function revokesAccess({ action }: Step): boolean {
  if (action.kind === 'acl-tokens') return action.reset === true;
  if (action.kind !== 'acl-token-remove') return action.kind === 'application-revoke';
  const { tokens, accessors = [] } = action;
  return accessors.length > 0 || tokens.some((name) => currentOverlappingToken(name) !== undefined);
}

/** Returns the node whose services a step takes out of the catalog. The registrar deregisters its containers before the agent leaves. */
function nodeWithdrawnBy({ action, node }: Step): string | undefined {
  if (action.kind === 'leave') return action.member;
  return action.kind === 'registrar-remove' || action.kind === 'container-remove' ? node : undefined;
}

export class ApplicationRun {
  readonly turns = new Turns();
  readonly agents = new Map<string, AgentResult>();
  readonly regressions: ApplicationFinding[] = [];
  readonly accepted: ApplicationFinding[] = [];
  /** What steps could not verify, beyond the results of `agents`. */
  readonly unverified: ApplicationFinding[] = [];
  readonly lostLocks: ApplicationFinding[] = [];
  leaderlessMs: number | undefined;
  /** A step has failed. */
  hasFailed = false;
  readonly #waits: (readonly [from: number, to: number])[] = [];
  readonly #announced: Plan['issues'];
  readonly #losses: Plan['issues'];
  readonly #withdrawn = new Set<string | undefined>();
  readonly #started: ReadonlySet<string | undefined>;
  readonly #edited: ReadonlySet<string | undefined>;
  readonly #renewedTokens: ReadonlySet<string>;
  #revokedAt: number | undefined;

  /**
   * @param plan with the issues that the user was shown
   * @param continuePast IDs of checks, IDs or names of services, `catalog` and `dns`
   */
  constructor(
    { issues, steps }: Pick<Plan, 'issues' | 'steps'> = { issues: [], steps: [] },
    readonly continuePast: readonly string[] = [],
  ) {
    this.#announced = issues.filter(({ affects }) => affects !== undefined);
    this.#losses = issues.filter(({ leaving }) => leaving !== undefined);
    this.#started = new Set(
      steps.filter((step) => ['create', 'start'].includes(traitsOf(step).agent)).map(({ node }) => node),
    );
    // An adoption writes these files only to keep what the old agent had.
    const isHandover = steps.some(
      ({ action }) => action.kind === 'agent-adopt' || action.kind === 'agent-return',
    );
    const edits = steps.filter(({ action }) =>
      action.kind === 'services'
        ? action.gone.length > 0
        : 'path' in action && action.path.endsWith('/services.json'),
    );
    this.#edited = new Set(isHandover ? [] : edits.map(({ node }) => node));
    this.#renewedTokens = new Set(
      steps.flatMap(({ action }) => (action.kind === 'acl-tokens' ? (action.renew ?? []) : [])),
    );
    // The run that left its check unfinished may have revoked a token a moment ago.
    if (issues.some(({ code }) => code === 'applications-unverified')) this.#revokedAt = performance.now();
  }

  stepDone(step: Step): void {
    this.#withdrawn.add(nodeWithdrawnBy(step));
    if (revokesAccess(step)) this.#revokedAt = performance.now();
  }

  get sinceRevocationMs(): number | undefined {
    return this.#revokedAt === undefined ? undefined : performance.now() - this.#revokedAt;
  }

  /** Returns whether a node's agent did not run before this run. */
  isNew(node: string): boolean {
    return this.#started.has(node);
  }

  /** Returns whether the plan changes the services and checks that the document gives a node. */
  editsDefinitions(node: string): boolean {
    return this.#edited.has(node);
  }

  /** Returns whether the plan revokes the token in a node's previous files, and gives its agent a new one. */
  replacesTokenOf(node: string): boolean {
    return this.#renewedTokens.has(agentToken(node));
  }

  /** @param isFinal leaves out the services that get their tokens by the end of the run */
  announcedOn(node: string, isFinal = false): Affected[] {
    return this.#announced.flatMap(({ node: where = node, affects = {} }) =>
      where === node && !(isFinal && affects.catalogOf !== undefined) ? affects : [],
    );
  }

  /** Returns whether the plan has announced a difference, or the user continues past it. @param service the name of its service */
  allows(node: string, difference: Difference, service = difference.serviceId, isFinal = false): boolean {
    const { id, serviceId } = difference;
    if ([id, serviceId, service].some((name) => name !== '' && this.continuePast.includes(name))) return true;
    return this.announcedOn(node, isFinal).some((affected) => covers(affected, difference));
  }

  /** Lists each finding once, although several checks of a run may find it. */
  accept(node: string, findings: readonly Finding[]): void {
    const known = new Set(this.accepted.flatMap((one) => (one.node === node ? english(one.message) : [])));
    this.accepted.push(...findingsOn(node, findings).filter(({ message }) => !known.has(english(message))));
  }

  /** Counts a wait that began at `from` and has just ended. */
  waited(from: number): void {
    this.#waits.push([from, performance.now()]);
  }

  #waitedMs(): number {
    let [total, end] = [0, 0];
    for (const [from, to] of this.#waits.toSorted(([a], [b]) => a - b)) {
      total += Math.max(0, to - Math.max(from, end));
      end = Math.max(end, to);
    }
    return Math.round(total);
  }

  summary(): Pick<ApplySummary, 'applications' | 'leaderlessMs' | 'lostServices'> {
    const { agents, regressions, accepted, lostLocks, leaderlessMs } = this;
    const lostServices = this.#losses
      .map(({ scope = [], leaving = [] }) => ({ services: scope, nodes: leaving }))
      .filter(({ nodes }) => nodes.every((node) => this.#withdrawn.has(node)));
    const ofCluster = {
      ...(leaderlessMs !== undefined && { leaderlessMs }),
      ...(lostServices.length > 0 && { lostServices }),
    };
    if (agents.size === 0 && [regressions, accepted, lostLocks, this.unverified].flat().length === 0)
      return ofCluster;
    const counts = [...agents.values()].flatMap(({ verified }) => verified ?? []);
    const sum = (key: keyof (typeof counts)[number]): number =>
      counts.reduce((total, one) => total + one[key], 0);
    return {
      applications: {
        agents: counts.length,
        services: sum('services'),
        checks: sum('checks'),
        dnsNames: sum('dnsNames'),
        waitedMs: this.#waitedMs(),
        regressions,
        accepted,
        unverified: [
          ...[...agents].flatMap(([node, { unverified }]) => findingsOn(node, unverified)),
          ...this.unverified,
        ],
        lostLocks,
      },
      ...ofCluster,
    };
  }
}

export const findingsOn = (node: string, findings: readonly Finding[]): ApplicationFinding[] =>
  findings.map(({ id, message }) => ({ node, id, message }));
