/** What each kind of step does, in the few words that a host's line has for it. Pure. */
import { startsServer } from '../../../shared/plan/outline.js';
import { isRisky } from '../../../shared/plan/sections.js';
import { traitsOf } from '../../../shared/plan/step-kinds.js';
import type { Step, StepAction, StepKind } from '../../../shared/plan/types.js';
import { type Message, msg } from '../../../shared/text/index.js';

/** What the other steps and the issues of a plan say about a host. */
export interface HostContext {
  /** How often its agent restarts. */
  readonly restarts: number;
  /** It has a new container for its agent afterwards. */
  readonly createsAgent: boolean;
  /** The plan upgrades Consul. */
  readonly upgrades: boolean;
  /** Its containers outlast a restart of Docker. */
  readonly hasLiveRestore: boolean;
  /** The ports whose firewall rules are added or removed. */
  readonly firewallPorts: readonly string[];
}

/**
 * When a line names a step. `part`: unless the host's agent is added or removed, which implies it. `minor`: only if the line has nothing
 * else to say.
 */
export type Weight = 'always' | 'part' | 'minor';

type ActionOf<Kind extends StepKind> = Extract<StepAction, { kind: Kind }>;
type Words<Action> = Message | ((action: Action, host: HostContext, step: Step) => Message);

const FILES = msg`Raftyard’s files are updated`;
const IMAGE = msg`an image is fetched`;
const TOKENS = msg`ACL tokens are updated`;
const REVOKED = msg`ACL tokens are revoked`;
const KEYRING = msg`the gossip keyring is updated`;

const agentRestart = (_action: unknown, { restarts }: HostContext): Message =>
  restarts > 1 ? msg`its agent restarts ${restarts} times` : msg`its agent restarts`;

const firewallChange = (_action: unknown, { firewallPorts }: HostContext): Message =>
  firewallPorts.length === 0
    ? msg`its firewall rules change`
    : msg`its firewall rules for ${firewallPorts} change`;

function dockerRestart(_action: unknown, { hasLiveRestore }: HostContext, step: Step): Message {
  if (!isRisky(step)) return msg`its idle Docker restarts`;
  return hasLiveRestore
    ? msg`Docker restarts, and its containers keep running`
    : msg`Docker restarts, with all its containers`;
}

function recreation(action: ActionOf<'container-replace'>, host: HostContext): Message {
  if (action.promoted) return msg`its agent restarts as a server`;
  return host.upgrades && host.restarts === 1 && action.version !== undefined
    ? msg`its agent restarts with Consul ${action.version}`
    : agentRestart(action, host);
}

function leaving({ container, member }: ActionOf<'leave'>, { createsAgent }: HostContext): Message {
  if (container === undefined) return msg`${member} is removed from the cluster`;
  return createsAgent ? msg`its agent leaves the cluster and joins again` : msg`its agent leaves the cluster`;
}

function timer({ on, folder }: ActionOf<'snapshot-timer'>): Message {
  if (on) return msg`daily snapshots are set up`;
  return folder === undefined ? msg`daily snapshots stop` : msg`its daily snapshots are deleted`;
}

/** null: the step changes no host. A new kind does not compile until it has a row. */
const PHRASES: { readonly [Kind in StepKind]: readonly [Weight, Words<ActionOf<Kind>>] | null } = {
  'container-run': [
    'always',
    (_action, _host, step) => (startsServer(step) ? msg`a server starts` : msg`a client starts`),
  ],
  'container-start': ['always', msg`its agent starts`],
  'container-replace': ['always', recreation],
  'container-restart': ['always', agentRestart],
  'agent-restart': ['always', agentRestart],
  'keyring-reset': ['always', msg`its agent restarts with the stored gossip key`],
  'server-rename': ['always', msg`its server restarts under another name`],
  'container-stop': ['always', msg`its agent stops`],
  'data-copy': ['always', msg`its server stops while its data is copied`],
  'container-remove': [
    'always',
    ({ successor }, { createsAgent }) =>
      successor === undefined && !createsAgent
        ? msg`its agent is removed`
        : msg`its old container is removed`,
  ],
  'volume-remove': [
    'always',
    (_action, { createsAgent }) =>
      createsAgent ? msg`its old Consul data is deleted` : msg`its Consul data is deleted`,
  ],
  leave: ['always', leaving],
  adopt: ['always', msg`its container is adopted`],
  'agent-adopt': ['always', msg`its agent stops, and a container takes over`],
  'agent-return': ['always', msg`its container stops, and the old agent takes over`],
  'agent-reload': [
    'always',
    ({ certificate }) =>
      certificate === undefined
        ? msg`its agent reloads its settings`
        : msg`its agent reloads its certificate`,
  ],
  'restart-policy': ['part', msg`its agent’s restart policy is set`],
  rejoin: ['always', msg`its server may rejoin after a long stop`],
  'raft-copy': ['always', msg`its Raft data is backed up`],
  'raft-peers': ['always', msg`its Raft peer list is replaced`],
  'raft-peers-remove': ['always', msg`an unused peer list is removed`],
  'lost-marks-remove': ['always', msg`lost servers are taken back`],
  'node-register': ['always', msg`nodes are registered again`],
  autopilot: ['minor', msg`autopilot’s settings are updated`],

  'docker-install': ['always', msg`Docker is installed`],
  'docker-chains': [
    'always',
    ({ withoutRestart }) =>
      withoutRestart
        ? msg`Docker’s network rules are restored`
        : msg`Docker may restart, with all its containers`,
  ],
  'engine-dns': ['always', dockerRestart],
  'engine-dns-undo': ['always', dockerRestart],
  'engine-dns-write': ['part', msg`Docker’s DNS settings change at its next restart`],
  'engine-resume': ['always', msg`containers that were left stopped start again`],
  'resolver-run': [
    'part',
    ({ cause }) => (cause === 'missing' ? msg`a resolver starts` : msg`its resolver is updated`),
  ],
  'resolver-watchdog': ['minor', msg`its resolver’s watchdog is updated`],
  'resolver-remove': ['part', msg`its resolver is removed`],
  'host-resolver': ['part', msg`its own DNS settings change`],
  'registrar-run': [
    'part',
    ({ cause }) => (cause === 'missing' ? msg`a registrar starts` : msg`its registrar restarts`),
  ],
  'registrar-remove': ['always', msg`its containers’ names stop answering`],

  'firewall-open': ['part', firewallChange],
  'firewall-close': ['part', firewallChange],
  'firewall-disable': ['always', msg`its firewall is turned off`],
  'firewall-enable': ['always', msg`its firewall is turned on`],
  'api-guard': ['part', ({ on }) => (on ? msg`its port rules change` : msg`its port rules are removed`)],
  'tunnel-install': ['always', msg`WireGuard is installed`],
  'tunnel-key': ['minor', msg`its tunnel gets a new key`],
  'tunnel-up': ['part', ({ restart }) => (restart ? msg`its tunnel starts` : msg`its tunnel’s peers change`)],
  'tunnel-rotate': ['always', msg`its tunnel gets a new key`],
  'tunnel-remove': ['part', msg`its tunnel is removed`],
  'tunnel-check': null,

  keyring: ['part', KEYRING],
  'keyring-repair': ['always', KEYRING],
  'connect-ca': ['always', msg`the Connect CA is rotated`],
  'acl-bootstrap': ['part', msg`a management token is created`],
  'acl-tokens': ['minor', TOKENS],
  'agent-token': ['minor', TOKENS],
  'acl-token-remove': ['part', REVOKED],
  'acl-revoke-again': ['always', REVOKED],
  'exposure-check': ['minor', msg`the replacement of the secrets is verified`],
  'application-env': ['part', msg`an application’s env file is written`],
  'application-deregister': [
    'always',
    ({ application }) => msg`the services of ${application} stop answering`,
  ],
  'application-revoke': ['always', msg`tokens of applications are revoked`],

  'snapshot-timer': ['part', timer],
  'snapshot-spare': ['part', msg`its last snapshot is kept`],
  'workdir-copy': ['always', ({ to }) => msg`Raftyard’s files move to ${to}`],
  'workdir-remove': ['minor', FILES],
  directory: ['minor', FILES],
  file: ['minor', (_action, _host, step) => (isRisky(step) ? msg`a manual edit is overwritten` : FILES)],
  'secret-file': ['minor', FILES],
  'file-remove': ['minor', FILES],
  'image-pull': ['minor', IMAGE],
  'image-load': ['minor', IMAGE],
  'volume-create': ['minor', msg`a data volume is created`],

  record: null,
  'api-check': null,
  'private-trial': null,
  'restart-marks-remove': null,
  'secret-promote': null,
  'ca-check': null,
  'ca-promote': null,
  snapshot: null,
  'data-backup': null,
  join: null,
  quorum: null,
  members: null,
  federation: null,
  services: null,
  'config-validate': null,
  'raft-index': null,
  'network-check': null,
  'address-check': null,
  'baseline-record': null,
  'baseline-check': null,
  'dns-proof': null,
  'dns-check': null,
};

/** Returns whether a step is one of those that {@link HostContext.restarts} counts. */
export const restartsAgent = (step: Step): boolean => ['recreate', 'restart'].includes(traitsOf(step).agent);

/** Returns the words for a step; undefined if it changes no host. A risky step is always named. */
export function phraseOf(step: Step, host: HostContext) {
  const row = PHRASES[step.action.kind] as readonly [Weight, Words<StepAction>] | null;
  if (row === null) return undefined;
  const [weight, words] = row;
  // The risk of a registrar is its access to the host, which the user confirms separately.
  const isRisk = isRisky(step) && step.action.kind !== 'registrar-run';
  return {
    text: typeof words === 'function' ? words(step.action, host, step) : words,
    weight: isRisk ? 'always' : weight,
    risk: isRisk ? step.risk : 'low',
  } as const;
}
