export const PID_FILE = '/var/run/docker.pid';

/** Shell code that sets `pid` to the running Docker Engine, `words` to its arguments, one on each line, and `config` to its daemon.json. */
export const FIND_ENGINE_CONFIG = `pid=$(cat ${PID_FILE} 2>/dev/null || pidof dockerd 2>/dev/null)
pid=\${pid%% *}
words=$(tr '\\000' '\\n' 2>/dev/null <"/proc/\${pid:-0}/cmdline")
config=$(printf '%s\\n' "$words" | sed -n 's/^--config-file=//p; /^--config-file$/{n;p}' | tail -n 1)
case $config in /*) ;; '') config=/etc/docker/daemon.json ;; *) config=/$config ;; esac`;
