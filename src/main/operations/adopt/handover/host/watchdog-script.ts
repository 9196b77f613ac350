/** The program that leaves a host with one running agent if the run of its handover is gone. It follows the stages as `handBack` does. */
import { CLUSTER_LABEL } from '../../../../../shared/desired/labels.js';
import { retiredName } from '../../../../../shared/operations/adopt/steps.js';
import { functionsText, type ProgramValues, programText } from '../../../../../shared/shell/program.js';
import { type Site, WATCHED } from '../../../../engine/state/adoption-record.js';
import DISMISS from './dismiss.sh?raw';
import { STEP_FUNCTIONS, stepValues } from './steps.js';
import WATCHDOG from './watchdog.sh?raw';

/** How long a run may be silent. */
const LEASE_SECONDS = 15;

/** How the removed container was created. */
export const SAVED_CONTAINER = 'container.json';

const watchValues = (cluster: string): ProgramValues => ({
  watched: WATCHED,
  // A reboot removes it.
  lease: `/run/consul-handover-${cluster.slice(0, 8)}`,
  service: `raftyard-handover-${cluster.slice(0, 8)}.service`,
});

/** Sets `$watched`, `$lease` and `$service`, and defines `dismiss`. */
export const watchdogNames = (cluster: string): string => functionsText(watchValues(cluster), DISMISS);

function oldAgentValues({ record }: Site): ProgramValues {
  const { origin, dataDir } = record.agent;
  const old = origin.form === 'container' ? origin : undefined;
  const { Name = '', MaximumRetryCount = 0 } = old?.restart ?? {};
  return {
    data: dataDir,
    form: origin.form,
    old_pid: origin.form === 'process' ? origin.pid : '',
    old_id: old?.id ?? '',
    old_name: old?.name ?? '',
    retired_name: old === undefined ? '' : retiredName(old.name),
    old_policy: MaximumRetryCount > 0 ? `${Name}:${MaximumRetryCount}` : Name,
  };
}

export function watchdogScript(site: Site, container: string, volume: string): string {
  const values = {
    ...watchValues(site.cluster),
    lease_seconds: LEASE_SECONDS,
    cluster_label: CLUSTER_LABEL,
    container,
    volume_name: volume,
    saved_container: SAVED_CONTAINER,
    ...oldAgentValues(site),
    ...stepValues(site),
  };
  return programText(WATCHDOG, values, [...STEP_FUNCTIONS, DISMISS]);
}
