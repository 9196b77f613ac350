/** Declares each problem of a running cluster with its traits. Its rule is in `rules`, and its actions are in `remedies.ts`. */

/** `error`: the cluster is unhealthy; `warning`: healthy, but this can become a problem; `note`: intentional, or not checked. */
export type ProblemSeverity = 'error' | 'warning' | 'note';

type Trait =
  | 'verdict' // A name is down or degraded.
  | 'application' // It is an application's, and Consul itself is healthy.
  | 'leaderless' // A datacenter has no agreed leader.
  | 'outage' // Visitors or callers get no answer.
  | 'host-down' // A host or its Docker does not answer.
  | 'agent-down' // An agent does not run or answer.
  | 'unread' // This computer cannot read something, so health is unknown.
  | 'silence' // It shows only that this computer gets no answer.
  | 'symptom' // It says what fails, but not why, so `status` suggests a diagnosis.
  | 'cause' // It accounts for such symptoms.
  | 'beside-data' // Lost data does not cause it.
  | 'beside-consul' // It is no application's, but leaves Consul healthy too.
  | 'news'; // A watcher tells it even as a note.

/** The faults under which a diagnosis lists a problem as a symptom. */
type Fault =
  | 'agent' // Its agent is down or cut off.
  | 'servers' // A server of its datacenter is at fault.
  | 'leader' // Its datacenter has no leader.
  | 'sync' // Its agent cannot update the catalog.
  | 'tokens'; // A change of the tokens was interrupted.

interface Declaration {
  readonly severity: ProblemSeverity;
  readonly is?: readonly Trait[];
  readonly follows?: readonly Fault[];
}

const DECLARED = {
  'data-lost': { severity: 'error', is: ['cause', 'beside-data'] },
  'not-restored': { severity: 'warning' },
  'work-unfinished': { severity: 'error', is: ['beside-data'] },
  'run-unfinished': { severity: 'warning' },
  stale: { severity: 'error', is: ['leaderless', 'unread', 'symptom'], follows: ['servers'] },
  'no-leader': { severity: 'error', is: ['leaderless', 'symptom'], follows: ['servers'] },
  'leader-disputed': { severity: 'error', is: ['leaderless', 'symptom'], follows: ['servers'] },
  'quorum-lost': { severity: 'error', is: ['leaderless', 'symptom'], follows: ['servers'] },
  'token-needed': { severity: 'error', is: ['unread'] },
  'access-limited': { severity: 'error', is: ['unread'] },
  'other-cluster': { severity: 'error', is: ['unread', 'cause'] },
  'identity-unknown': { severity: 'warning' },
  unreadable: { severity: 'error', is: ['unread', 'symptom'], follows: ['servers'] },
  returned: { severity: 'error', is: ['cause'] },
  'split-servers': { severity: 'error', is: ['symptom'] },
  'servers-disagree': { severity: 'error', is: ['cause'] },
  'host-unreachable': { severity: 'error', is: ['host-down', 'silence', 'cause', 'beside-data'] },
  'docker-unavailable': { severity: 'error', is: ['host-down', 'cause', 'beside-data'] },
  'tunnel-down': { severity: 'error', is: ['cause', 'beside-data'] },
  'tunnel-silent': { severity: 'error', is: ['cause', 'beside-data'] },
  'container-not-running': { severity: 'error', is: ['agent-down', 'symptom'], follows: ['agent'] },
  'node-failed': { severity: 'error', is: ['agent-down', 'symptom'], follows: ['agent'] },
  'node-left': { severity: 'error', is: ['agent-down', 'symptom'], follows: ['agent'] },
  'node-missing': { severity: 'error', is: ['agent-down', 'symptom'], follows: ['agent'] },
  'node-unreachable': { severity: 'error', is: ['agent-down', 'silence', 'symptom'], follows: ['agent'] },
  'not-joined': { severity: 'error', is: ['symptom'], follows: ['agent', 'leader'] },
  'not-a-voter': { severity: 'error', follows: ['agent', 'leader'] },
  'not-in-topology': { severity: 'error' },
  'check-critical': { severity: 'error', is: ['application', 'symptom'], follows: ['sync'] },
  'service-missing': { severity: 'error', follows: ['agent', 'leader', 'sync'] },
  'check-output-cut': { severity: 'error', is: ['beside-consul'] },
  'name-down': { severity: 'error', is: ['verdict', 'application', 'outage'] },
  'too-few-instances': { severity: 'error', is: ['verdict', 'application'] },
  'instance-blocked': { severity: 'error', is: ['application', 'cause'] },
  'site-down': { severity: 'error', is: ['outage'] },
  'site-certificate-ends': { severity: 'warning' },
  'expected-unknown': { severity: 'error', is: ['unread'] },
  'service-unavailable': { severity: 'error', is: ['verdict', 'application', 'symptom'] },
  // Its critical checks are errors of their own.
  'name-degraded': { severity: 'note', is: ['verdict', 'application', 'news'] },
  'name-waiting': { severity: 'note', is: ['news'] },
  'name-gone': { severity: 'note' },
  'services-running': { severity: 'note' },
  'node-muted': { severity: 'note' },
  // A warning would drown among lasting ones, and the entry would then hide the next failure.
  'mute-outdated': { severity: 'error', is: ['beside-consul'] },
  'mute-unused': { severity: 'note' },
  'service-crashed': { severity: 'error', is: ['application'] },
  'container-down': { severity: 'error', is: ['application', 'outage'] },
  // A warning if the crash is proven, and degrades a name.
  'container-crashed': { severity: 'note', is: ['application', 'news'] },
  'container-unregistered': { severity: 'note', is: ['news'] },
  // A watcher makes it a warning if it begins during the watch.
  'worker-failed': { severity: 'note' },
  'wan-cut': { severity: 'error', is: ['symptom'] },
  'node-id-differs': { severity: 'error', is: ['cause'], follows: ['agent'] },
  'node-differs': { severity: 'error', follows: ['agent'] },
  'token-rejected': { severity: 'error', is: ['cause'], follows: ['tokens'] },
  'token-revived': { severity: 'error' },
  'agent-public': { severity: 'error' },
  'certificate-expired': { severity: 'error', is: ['cause'] },
  'registrar-down': { severity: 'error', follows: ['agent'] },
  'registrar-lagging': { severity: 'error', follows: ['agent', 'sync', 'tokens'] },
  'resolver-down': { severity: 'error' },
  'resolver-silent': { severity: 'error' },
  'resolver-upstream': { severity: 'error' },
  'container-dns-broken': { severity: 'error' },
  'forwarding-blocked': { severity: 'error' },
  'network-overlap': { severity: 'error', is: ['cause', 'beside-data'] },
  'port-not-closed': { severity: 'error', is: ['beside-data'] },
  'client-failing': { severity: 'error', is: ['symptom'], follows: ['agent', 'leader'] },
  'checks-unsynced': { severity: 'error', is: ['symptom'], follows: ['agent', 'leader', 'sync', 'tokens'] },
  'dns-denied': { severity: 'warning' },
  'dns-token-rejected': { severity: 'error' },
  unchecked: { severity: 'note' },
  'quorum-at-risk': { severity: 'warning', follows: ['servers'] },
  'autopilot-unhealthy': { severity: 'warning', follows: ['servers'] },
  'certificate-ends': { severity: 'warning' },
  'version-unsupported': { severity: 'warning' },
  'clock-apart': { severity: 'warning', is: ['beside-data'] },
  'disk-filling': { severity: 'warning', is: ['beside-data'] },
  'metadata-empty': { severity: 'warning' },
  'port-open': { severity: 'warning', is: ['beside-data'] },
  'containers-blocked': { severity: 'warning' },
  'env-file-outdated': { severity: 'warning', follows: ['tokens'] },
  'keyring-differs': { severity: 'warning' },
  'old-file-changed': { severity: 'warning' },
  'adoption-unfinished': { severity: 'warning' },
  'certificate-not-loaded': { severity: 'warning' },
  'snapshot-old': { severity: 'warning' },
  'no-backups': { severity: 'note' },
  'service-shared': { severity: 'warning' },
  'service-public': { severity: 'note' },
  'port-closed': { severity: 'note' },
  'dns-musl': { severity: 'note' },
  'dns-short-names': { severity: 'note' },
  'resolver-unreachable': { severity: 'warning' },
  'node-maintenance': { severity: 'note' },
  'service-maintenance': { severity: 'note' },
  'service-withheld': { severity: 'warning', is: ['application'] },
  'service-redeploying': { severity: 'note' },
  'redeploy-stalled': { severity: 'warning' },
} as const satisfies Record<string, Declaration>;

export type LiveProblemCode = keyof typeof DECLARED;

export const PROBLEM_CODES: Readonly<Record<LiveProblemCode, Declaration>> = DECLARED;

type Coded = { readonly code: LiveProblemCode };

export const hasTrait = ({ code }: Coded, trait: Trait): boolean =>
  PROBLEM_CODES[code].is?.includes(trait) === true;

export const canFollowFrom = ({ code }: Coded, fault: Fault): boolean =>
  PROBLEM_CODES[code].follows?.includes(fault) === true;

/** Returns the codes that have a trait, in the order of their declaration. */
export const codesWith = (trait: Trait): LiveProblemCode[] =>
  (Object.keys(DECLARED) as LiveProblemCode[]).filter((code) => hasTrait({ code }, trait));
