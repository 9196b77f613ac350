/** The traits of every kind of step. A new kind does not compile until each of them is declared here. */
import type { StepAction, StepKind } from './types.js';

/** The resource that a step changes. `none`: it only checks, waits or keeps records, and does not count as a change. */
type Changes = 'none' | 'host' | 'engine' | 'image' | 'container';

/** A step's effect on the agent on its host. `engine`: it may restart Docker, which stops the agent unless live-restore is on. */
type AgentEffect = 'none' | 'create' | 'start' | 'recreate' | 'restart' | 'stop' | 'engine';

/**
 * Later work that waits for a step: removing former nodes (`leaving`), changing autopilot's settings (`autopilot`), removing containers
 * left by an interrupted run (`cleanup`), closing firewall rules (`closing`), and taking permissions from tokens (`revoking`).
 */
export type LaterWork = 'leaving' | 'autopilot' | 'cleanup' | 'closing' | 'revoking';

type Row = readonly [
  changes: Changes,
  agent: AgentEffect,
  /** `deletes`: it can delete or overwrite an agent's data. Removing a container deletes its anonymous volumes. */
  data: 'keeps' | 'deletes',
  /** `confirm`: it can stop an agent, open a port or delete data, so a production cluster's name must be typed. */
  production: 'no' | 'confirm',
  /** How well its title describes a run in the history, 1 being best; null: not listed there. */
  historyRank: 1 | 2 | 3 | 4 | null,
  precedes: readonly LaterWork[],
];

// biome-ignore format: aligned as a table
const TABLE: { readonly [Kind in StepKind]: Row } = {
  //                    changes      agent       data       production rank  precedes
  record:              ['none',      'none',     'keeps',   'no',      null, []],
  directory:           ['host',      'none',     'keeps',   'no',      null, []],
  file:                ['host',      'none',     'keeps',   'no',      null, []],
  'file-remove':       ['host',      'none',     'keeps',   'no',      null, []],
  'workdir-copy':      ['host',      'none',     'keeps',   'no',      2,    []],
  'workdir-remove':    ['host',      'none',     'keeps',   'no',      null, []],
  adopt:               ['host',      'none',     'keeps',   'no',      1,    []],
  'firewall-open':     ['host',      'none',     'keeps',   'confirm', 4,    []],
  'firewall-close':    ['host',      'none',     'keeps',   'no',      4,    []],
  'firewall-disable':  ['host',      'none',     'keeps',   'confirm', 4,    []],
  'firewall-enable':   ['host',      'none',     'keeps',   'no',      4,    []],
  'api-guard':         ['host',      'none',     'keeps',   'no',      4,    []],
  'api-check':         ['none',      'none',     'keeps',   'no',      null, []],
  'private-trial':     ['none',      'none',     'keeps',   'no',      null, []],
  'tunnel-install':    ['host',      'none',     'keeps',   'confirm', 4,    []],
  'tunnel-key':        ['host',      'none',     'keeps',   'no',      null, []],
  'tunnel-up':         ['host',      'none',     'keeps',   'no',      3,    []],
  'tunnel-check':      ['none',      'none',     'keeps',   'no',      null, []],
  'tunnel-rotate':     ['host',      'none',     'keeps',   'confirm', 3,    []],
  'tunnel-remove':     ['host',      'none',     'keeps',   'confirm', 3,    []],
  'docker-install':    ['engine',    'none',     'keeps',   'confirm', 1,    []],
  'docker-chains':     ['host',      'engine',   'keeps',   'confirm', null, []],
  'image-pull':        ['image',     'none',     'keeps',   'no',      4,    []],
  'image-load':        ['image',     'none',     'keeps',   'no',      4,    []],
  'volume-create':     ['host',      'none',     'keeps',   'no',      null, []],
  'volume-remove':     ['host',      'none',     'deletes', 'confirm', null, []],
  'container-run':     ['container', 'create',   'keeps',   'confirm', 2,    []],
  'container-start':   ['container', 'start',    'keeps',   'no',      2,    []],
  'container-replace': ['container', 'recreate', 'keeps',   'confirm', 2,    ['leaving']],
  'container-restart': ['container', 'restart',  'keeps',   'confirm', 2,    []],
  'container-stop':    ['container', 'stop',     'keeps',   'confirm', null, []],
  'container-remove':  ['container', 'stop',     'deletes', 'confirm', 2,    []],
  'agent-adopt':       ['container', 'recreate', 'keeps',   'confirm', 1,    []],
  'agent-return':      ['container', 'restart',  'keeps',   'confirm', 1,    []],
  'agent-restart':     ['container', 'restart',  'keeps',   'confirm', 2,    []],
  'restart-marks-remove': ['none',   'none',     'keeps',   'no',      null, []],
  'agent-reload':      ['host',      'none',     'keeps',   'no',      3,    []],
  'secret-file':       ['host',      'none',     'keeps',   'no',      null, []],
  'secret-promote':    ['none',      'none',     'keeps',   'no',      null, []],
  'ca-check':          ['none',      'none',     'keeps',   'no',      null, []],
  'ca-promote':        ['none',      'none',     'keeps',   'no',      null, []],
  'connect-ca':        ['host',      'none',     'keeps',   'confirm', 3,    []],
  keyring:             ['host',      'none',     'keeps',   'no',      1,    []],
  'keyring-repair':    ['host',      'none',     'keeps',   'confirm', 1,    []],
  'keyring-reset':     ['container', 'restart',  'keeps',   'confirm', 1,    []],
  'acl-bootstrap':     ['host',      'none',     'keeps',   'no',      1,    ['cleanup', 'autopilot']],
  'acl-tokens':        ['host',      'none',     'keeps',   'no',      4,    ['cleanup', 'autopilot']],
  'acl-token-remove':  ['host',      'none',     'keeps',   'no',      null, []],
  'acl-revoke-again':  ['host',      'none',     'keeps',   'no',      null, []],
  'exposure-check':    ['host',      'none',     'keeps',   'no',      null, []],
  'application-env':   ['host',      'none',     'keeps',   'no',      4,    []],
  'application-deregister': ['host', 'none',     'keeps',   'confirm', 3,    ['revoking']],
  'application-revoke': ['host',     'none',     'keeps',   'confirm', 3,    []],
  'agent-token':       ['host',      'none',     'keeps',   'no',      null, ['autopilot']],
  'node-register':     ['host',      'none',     'keeps',   'no',      3,    []],
  leave:               ['host',      'stop',     'keeps',   'confirm', 1,    ['closing', 'autopilot']],
  'server-rename':     ['container', 'restart',  'keeps',   'confirm', 1,    []],
  'data-copy':         ['container', 'stop',     'deletes', 'confirm', null, []],
  rejoin:              ['host',      'none',     'keeps',   'confirm', null, []],
  'restart-policy':    ['host',      'none',     'keeps',   'no',      null, []],
  'raft-copy':         ['host',      'none',     'keeps',   'no',      null, []],
  'raft-peers-remove': ['host',      'none',     'keeps',   'confirm', 1,    []],
  'raft-peers':        ['host',      'none',     'deletes', 'confirm', 1,    []],
  'lost-marks-remove': ['host',      'none',     'keeps',   'confirm', 1,    []],
  autopilot:           ['host',      'none',     'keeps',   'no',      3,    []],
  'engine-resume':     ['host',      'none',     'keeps',   'no',      3,    []],
  'engine-dns':        ['host',      'engine',   'keeps',   'confirm', 3,    []],
  'engine-dns-undo':   ['host',      'engine',   'keeps',   'confirm', 3,    []],
  'engine-dns-write':  ['host',      'none',     'keeps',   'no',      3,    []],
  'resolver-run':      ['host',      'none',     'keeps',   'no',      3,    []],
  'resolver-watchdog': ['host',      'none',     'keeps',   'no',      3,    []],
  'resolver-remove':   ['host',      'none',     'keeps',   'confirm', 3,    []],
  'host-resolver':     ['host',      'none',     'keeps',   'no',      3,    []],
  snapshot:            ['none',      'none',     'keeps',   'no',      null, []],
  'data-backup':       ['none',      'none',     'keeps',   'no',      null, []],
  'snapshot-timer':    ['host',      'none',     'keeps',   'no',      null, []],
  'snapshot-spare':    ['host',      'none',     'keeps',   'no',      null, []],
  'registrar-run':     ['host',      'none',     'keeps',   'confirm', 3,    ['revoking']],
  'registrar-remove':  ['host',      'none',     'keeps',   'confirm', 3,    ['revoking']],
  join:                ['none',      'none',     'keeps',   'no',      null, []],
  quorum:              ['none',      'none',     'keeps',   'no',      null, ['closing', 'leaving']],
  members:             ['none',      'none',     'keeps',   'no',      null, ['closing']],
  federation:          ['none',      'none',     'keeps',   'no',      null, ['closing', 'autopilot']],
  services:            ['none',      'none',     'keeps',   'no',      null, []],
  'config-validate':   ['none',      'none',     'keeps',   'no',      null, []],
  'raft-index':        ['none',      'none',     'keeps',   'no',      null, []],
  'network-check':     ['none',      'none',     'keeps',   'no',      null, []],
  'address-check':     ['none',      'none',     'keeps',   'no',      null, []],
  'baseline-record':   ['none',      'none',     'keeps',   'no',      null, []],
  'baseline-check':    ['none',      'none',     'keeps',   'no',      null, []],
  'dns-proof':         ['none',      'none',     'keeps',   'no',      null, []],
  'dns-check':         ['none',      'none',     'keeps',   'no',      null, []],
};

export interface StepTraits {
  readonly changes: Changes;
  readonly changesHost: boolean;
  readonly agent: AgentEffect;
  /** It creates an agent's container, which then starts to listen. */
  readonly createsAgent: boolean;
  /** The agent may not be running if the step fails or is cancelled. */
  readonly startsAgent: boolean;
  readonly deletesData: boolean;
  readonly confirmInProduction: boolean;
  readonly historyRank: number | null;
  readonly precedes: readonly LaterWork[];
}

function traitsFrom([changes, agent, data, production, historyRank, precedes]: Row): StepTraits {
  const createsAgent = agent === 'create' || agent === 'recreate';
  return {
    changes,
    changesHost: changes !== 'none',
    agent,
    createsAgent,
    startsAgent: createsAgent || agent === 'start',
    deletesData: data === 'deletes',
    confirmInProduction: production === 'confirm',
    historyRank,
    precedes,
  };
}

/** Traits by kind of step. */
export const STEP_KINDS = Object.fromEntries(
  Object.entries(TABLE).map(([kind, row]) => [kind, traitsFrom(row)]),
) as Readonly<Record<StepKind, StepTraits>>;

/** Returns the traits of a step's kind. */
export const traitsOf = ({ action }: { readonly action: Pick<StepAction, 'kind'> }): StepTraits =>
  STEP_KINDS[action.kind];

/** Returns whether a step restarts a client only if that does not find its returning servers. */
export const followsOutage = ({ action }: { readonly action: StepAction }): boolean =>
  action.kind === 'container-restart' && action.unlessBack === true;

/** Returns whether a step changes a host; checks, waits and records do not. */
export const changesHost = (step: { readonly action: Pick<StepAction, 'kind'> }): boolean =>
  traitsOf(step).changesHost;
