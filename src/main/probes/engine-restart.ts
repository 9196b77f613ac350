/** Reads what has become of a restart of Docker whose command was interrupted. */
import type { Abortable } from 'node:events';
import { cleanField } from '../../shared/clean.js';
import { RESTART_HOME, RESTART_RECORD } from '../../shared/desired/engine-restart.js';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import type { Sections } from '../host/script-sections.js';
import type { HostConnection } from '../host/types.js';

const WAIT_SECONDS = 300;

/** Only root gets an answer. */
export const ENGINE_RESTART_SCRIPT = `if [ -r ${RESTART_HOME} ]; then
  if ! flock -ns 9 9<${RESTART_HOME}; then echo engine-restart=running
  elif [ -e ${RESTART_RECORD} ]; then awk '{ print "ran-before-restart=" $2 }' ${RESTART_RECORD}
  fi
fi`;

export const isRestarting = (all: Sections): boolean => all.has('engine-restart');

/** Returns the containers that ran before a restart which has not started all of them again; undefined if there was none. */
export const ranBeforeRestart = (all: Sections): string[] | undefined =>
  all.get('ran-before-restart')?.map((name) => cleanField(name, 255));

/** Waits until a restart has ended. @throws RaftyardError timeout */
export async function awaitRestart(connection: HostConnection, options: Abortable): Promise<void> {
  const script = `flock -s -w ${WAIT_SECONDS} 9 9<${RESTART_HOME} || [ ! -e ${RESTART_HOME} ]`;
  const timeoutMs = (WAIT_SECONDS + 30) * 1000;
  if ((await connection.script(script, [], { root: true, timeoutMs, ...options })).code === 0) return;
  throw new RaftyardError('timeout', msg`an earlier run is still restarting Docker and its containers`, {
    host: connection.host.name,
    hint: msg`A container may be slow to stop. Run this command again later.`,
    retryable: true,
  });
}
