/** The first service that a user is shown: a container that registers itself, and a request to it by name. */

/** The host's port. An A record carries no port, so the request has to name it. */
export const EXAMPLE_PORT = 8080;

export const EXAMPLE_NAME = 'hello';

export interface ContainerExample {
  /** The labels that register a container with an HTTP check, as `KEY=VALUE`. */
  readonly labels: readonly string[];
  /** A command that starts a web server with these labels and a published port. */
  readonly run: string;
  /** The URL of that server in a container on any host of the cluster. It requires DNS for containers. */
  readonly url: string;
  /** A command that requests {@link url} from a new container. */
  readonly request: string;
}

/**
 * Returns the example.
 * @param name a valid service name, which needs no quoting. The default is unlikely to be in use: the example must not receive the requests
 *   of a real service.
 * @param resolver the address that the requesting container has to name
 */
export function containerExample(
  name = EXAMPLE_NAME,
  resolver?: string,
  port = EXAMPLE_PORT,
): ContainerExample {
  const labels = [`SERVICE_NAME=${name}`, 'SERVICE_CHECK_HTTP=/'];
  const url = `http://${name}.service.consul:${port}`;
  return {
    labels,
    run: `docker run -d -p ${port}:80 ${labels.map((label) => `-l ${label}`).join(' ')} nginx:alpine`,
    url,
    request: `docker run --rm ${resolver === undefined ? '' : `--dns ${resolver} `}alpine wget -qO- ${url}`,
  };
}
