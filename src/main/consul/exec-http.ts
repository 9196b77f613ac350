/** Runs programs inside the agent's container, and sends HTTP requests from there for hosts whose sshd refuses TCP forwarding. */
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { outputOf } from '../host/docker/stream.js';
import { parseHttp } from '../host/parse-http.js';
import type { HostConnection, HttpRequest, HttpResponse } from '../host/types.js';

/** Limits for both streams in bytes, and for silence in milliseconds; these programs exit within 30 s. */
const BOUNDS = { maxBytes: 16 * 1024 * 1024, silenceMs: 60_000 };

/** Returns the output of a program run in a container. @throws Docker's errors; RaftyardError timeout, cancelled, docker-failed */
export async function runInContainer(
  connection: HostConnection,
  container: string,
  argv: readonly string[],
  signal?: AbortSignal,
  maxBytes = BOUNDS.maxBytes,
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const docker = await connection.docker();
  const abortable = signal === undefined ? {} : { abortSignal: signal };
  const exec = await docker
    .getContainer(container)
    .exec({ Cmd: [...argv], AttachStdout: true, AttachStderr: true, ...abortable });
  const stream = await exec.start({ Tty: false, ...abortable });
  return await outputOf(stream, { ...BOUNDS, maxBytes, host: connection.host.name, signal });
}

/**
 * $1 method, $2 port, $3 path, $4 body. curl and nc print the whole HTTP response; busybox's wget supports only GET and prints the status
 * line of an error to stderr. No `set -e`: the response decides, not the exit code.
 */
const SCRIPT = `url="http://127.0.0.1:$2$3"
if command -v curl >/dev/null 2>&1; then
  exec curl -s -i -g -m 30 -X "$1" --data-binary "$4" "$url"
elif command -v nc >/dev/null 2>&1; then
  printf '%s %s HTTP/1.0\\r\\nHost: 127.0.0.1:%s\\r\\nContent-Length: %s\\r\\nConnection: close\\r\\n\\r\\n%s' \\
    "$1" "$3" "$2" "$5" "$4" | nc -w 30 127.0.0.1 "$2"
elif [ "$1" = GET ] && command -v wget >/dev/null 2>&1; then
  wget -q -O /tmp/.raftyard.$$ "$url" 2>/tmp/.raftyard.$$.e
  if [ $? -eq 0 ]; then printf 'HTTP/1.0 200 OK\\r\\n\\r\\n'; cat /tmp/.raftyard.$$
  else grep -o 'HTTP/1.*' /tmp/.raftyard.$$.e || cat /tmp/.raftyard.$$.e >&2; fi
  rm -f /tmp/.raftyard.$$ /tmp/.raftyard.$$.e
else
  echo 'no curl, nc or wget in this image' >&2; exit 127
fi`;

/**
 * Sends one HTTP request to the agent's loopback from a program inside the container. Request headers are dropped: every user on the host
 * can read argument lists, so tokens must not be sent this way.
 * @throws RaftyardError consul-api if the image has no suitable program or the agent does not answer
 */
export async function execHttp(
  connection: HostConnection,
  container: string,
  request: HttpRequest,
): Promise<HttpResponse> {
  const host = connection.host.name;
  const body = request.body ?? '';
  const argv = ['sh', '-c', SCRIPT, 'sh', request.method, String(request.port), request.path, body];
  argv.push(String(Buffer.byteLength(body)));
  let output: { stdout: string; stderr: string };
  try {
    output = await runInContainer(connection, container, argv, request.signal, request.maxBytes);
  } catch (error) {
    if (error instanceof RaftyardError) throw error;
    throw new RaftyardError('consul-api', msg`cannot reach Consul's HTTP API in the container ${container}`, {
      host,
      cause: error,
      retryable: true,
    });
  }
  const answer = parseHttp(output.stdout);
  if (answer !== null) return answer;
  const reason = output.stderr.trim().slice(0, 200) || msg`no response`;
  throw new RaftyardError(
    'consul-api',
    msg`cannot reach Consul's HTTP API in the container ${container}: ${reason}`,
    {
      host,
      hint: msg`Allow TCP forwarding for this user in sshd_config (AllowTcpForwarding yes).`,
      retryable: true,
    },
  );
}
