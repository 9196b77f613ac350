/** A temporary container with an application's environment, from which requests reach the agent as the application's would. */
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { runInContainer } from '../../consul/exec-http.js';
import { dockerError } from '../../host/docker/errors.js';
import { parseHttp } from '../../host/parse-http.js';
import type { HostConnection, HttpResponse } from '../../host/types.js';

/** The container removes itself after this time if Raftyard is killed. */
const LIFETIME_S = 600;

/** Arguments: method, path, body, its length in bytes, and `anonymous` to send no token. printf is built into the shell, so the token is in no argument list. */
export const REQUEST_SCRIPT = `[ "$5" != anonymous ] || CONSUL_HTTP_TOKEN=
if command -v curl >/dev/null 2>&1; then
  printf 'header = "X-Consul-Token: %s"\\n' "$CONSUL_HTTP_TOKEN" |
    curl -sS -i -g -m 10 --noproxy '*' -K - -X "$1" --data-binary "$3" "http://$CONSUL_HTTP_ADDR$2"
else
  host=\${CONSUL_HTTP_ADDR%:*}; host=\${host#[}
  printf '%s %s HTTP/1.0\\r\\nHost: %s\\r\\nX-Consul-Token: %s\\r\\nContent-Length: %s\\r\\n\\r\\n%s' \\
    "$1" "$2" "$CONSUL_HTTP_ADDR" "$CONSUL_HTTP_TOKEN" "$4" "$3" | nc -w 10 "\${host%]}" "\${CONSUL_HTTP_ADDR##*:}"
fi`;

/** The request that tests the connection. It is sent without the token. */
export const REACH_PATH = '/v1/status/leader';

/** Sends a request with the application's token. @throws RaftyardError consul-api if nothing answers; Docker's errors */
export type Probe = (method: 'GET' | 'PUT' | 'POST', path: string, body?: object) => Promise<HttpResponse>;

export interface ProbeSetting {
  /** An image that the host has, with a shell and curl or nc. */
  readonly image: string;
  /** Content of an env file. */
  readonly env: string;
  /** Name of a Docker network. */
  readonly network: string;
}

/**
 * Runs `use` with a probe, and removes its container afterwards. Requests cannot be cancelled, so that `use` can clean up.
 * @throws RaftyardError docker-failed; errors of `use`
 */
export async function withProbe<T>(
  connection: HostConnection,
  { image, env, network }: ProbeSetting,
  use: (probe: Probe) => Promise<T>,
): Promise<T> {
  const host = connection.host.name;
  const failed = (error: unknown): never => {
    throw dockerError(host, msg`cannot start a container for the check`, error);
  };
  const container = await (await connection.docker())
    .createContainer({
      Image: image,
      Entrypoint: ['sleep'],
      Cmd: [String(LIFETIME_S)],
      User: '65534:65534',
      Env: env.split('\n').filter((line) => /^CONSUL_HTTP_(ADDR|TOKEN)=/.test(line)),
      HostConfig: {
        NetworkMode: network,
        AutoRemove: true,
        ReadonlyRootfs: true,
        CapDrop: ['ALL'],
      },
    })
    .catch(failed);
  try {
    await container.start().catch(failed);
    return await use(async (method, path, value) => {
      const body = value === undefined ? '' : JSON.stringify(value);
      const argv = ['sh', '-c', REQUEST_SCRIPT, 'sh', method, path, body, String(Buffer.byteLength(body))];
      if (path === REACH_PATH) argv.push('anonymous');
      const { stdout, stderr } = await runInContainer(connection, container.id, argv);
      const response = parseHttp(stdout);
      if (response !== null) return response;
      throw new RaftyardError('consul-api', stderr.trim().slice(0, 200) || msg`no response`, { host });
    });
  } finally {
    await container.remove({ force: true, v: true }).catch(() => undefined);
  }
}
