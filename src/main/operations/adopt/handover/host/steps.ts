/** The steps of a handover that are shell functions. A run and the host's watchdog use the same ones. */
import { STACK_LINE } from '../../../../../shared/consul/stack-trace.js';
import { CLUSTER_LABEL } from '../../../../../shared/desired/labels.js';
import { LOG_FILES } from '../../../../../shared/desired/log-store.js';
import { DROP_IN_NAME } from '../../../../../shared/operations/adopt/steps.js';
import { REPLACED_DATA } from '../../../../../shared/plan/host/data-move.js';
import {
  assignments,
  LIBRARY,
  type ProgramValues,
  programText,
} from '../../../../../shared/shell/program.js';
import { SYSTEMD_LIST } from '../../../../../shared/shell/systemd.js';
import type { Message } from '../../../../../shared/text/index.js';
import { STOP_SECONDS } from '../../../../engine/apply/steps/halt.js';
import { directoryOf, runOn, type Site } from '../../../../engine/state/adoption-record.js';
import DATA from './data.sh?raw';
import EXIT_REASON from './exit-reason.sh?raw';
import PROCESS from './process.sh?raw';
import STAND_IN from './stand-in.sh?raw';
import UNIT from './unit.sh?raw';

/**
 * What Consul keeps in its data directory, which may also hold programs and configuration. Without `acl-tokens.json`: each of the two agents
 * has its own tokens.
 */
export const DATA_ENTRIES = 'raft serf services checks node-id server_metadata.json checkpoint-signature';

/** How long dependent units wait for a leader: the other servers may be down. */
const LEADER_SECONDS = 60;

export const STEP_FUNCTIONS: readonly string[] = [DATA, EXIT_REASON, PROCESS, SYSTEMD_LIST, UNIT];

export type UnitStep = 'retire_unit' | 'activate_stand_in' | 'release_unit';

type Step =
  | readonly ['copy_data', from: string, to: string, owner: string]
  | readonly ['keep_copy', volume: string, directory: string]
  | readonly ['identify_log' | 'block_bolt' | 'unblock_bolt', directory: string]
  | readonly ['save_process', pid: string]
  | readonly ['stop_process', pid: string, signal: string]
  | readonly ['stop_unit', signal: string]
  | readonly [UnitStep | 'start_unit' | 'unit_runs' | 'start_process' | 'process_runs'];

/** Returns the values that {@link STEP_FUNCTIONS} need. */
export function stepValues({ cluster, record }: Pick<Site, 'cluster' | 'record'>): ProgramValues {
  const { nodeId, origin } = record.agent;
  const unit = origin.form === 'unit' ? origin : undefined;
  const standIn = programText(STAND_IN, { cluster_label: CLUSTER_LABEL, leader_seconds: LEADER_SECONDS });
  return {
    home: directoryOf(cluster),
    cluster,
    node_id: nodeId,
    data_entries: DATA_ENTRIES,
    aside_prefix: REPLACED_DATA,
    bolt_log: LOG_FILES.boltdb,
    wal_log: LOG_FILES.wal,
    stack_line: STACK_LINE.source,
    stop_seconds: STOP_SECONDS,
    leader_seconds: LEADER_SECONDS,
    unit: unit?.unit ?? '',
    was_enabled: String(unit?.enabled ?? ''),
    drop_in: DROP_IN_NAME,
    stand_in_program: unit === undefined ? '' : standIn,
  };
}

/** Runs a step as root, and returns its output. @throws RaftyardError command-failed */
export function runStep(site: Site, step: Step, failure: Message): Promise<string> {
  const script = [assignments(stepValues(site)), LIBRARY, ...STEP_FUNCTIONS, '"$@"\n'].join('\n');
  return runOn(site, script, step, failure);
}
