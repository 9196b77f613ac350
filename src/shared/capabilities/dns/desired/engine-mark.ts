/**
 * Records that the running Docker Engine has DNS settings of ours that its file no longer shows.
 * Docker's API does not show the settings in effect.
 *
 * On a busy host whose Docker already has the resolver, a change or an undo writes only the file, and leaves this mark.
 */

/** It contains the engine's process ID, so it loses its meaning when the engine restarts. */
export const ENGINE_MARK = '/run/raftyard-docker-dns';

const ENGINE_PID = '$(cat /var/run/docker.pid 2>/dev/null || pidof dockerd)';

export const MARK_ENGINE = `(umask 022 && echo "pid ${ENGINE_PID}" >${ENGINE_MARK})`;

/** A shell condition. */
export const ENGINE_IS_MARKED = `[ -e ${ENGINE_MARK} ] && [ "$(cat ${ENGINE_MARK})" = "pid ${ENGINE_PID}" ]`;
