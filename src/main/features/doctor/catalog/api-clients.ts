/** Finds the addresses at which a host's containers expect Consul's API. */
import { API_PORT } from '../../../../shared/consul/index.js';
import type { ApiClient } from '../../../../shared/doctor/catalog/evidence.js';
import { complete, type Listed, partial } from '../../../../shared/reading.js';
import { msg } from '../../../../shared/text/index.js';
import { dockerStatus } from '../../../host/docker/errors.js';
import { nameOf } from '../../../host/docker/name.js';
import { eachContainer } from '../../../probes/container/each-container.js';
import type { Machine } from '../inspect/machine.js';

const MAX_CONTAINERS = 60;
const TIMEOUT_MS = 5000;
/** `CONSUL_HTTP_ADDR`, `SPRING_CLOUD_CONSUL_HOST`, `-consul-addr`, `--providers.consulcatalog.endpoint.address` and the like. */
const SETTING =
  /^-{0,2}([\w.-]*consul(?:catalog)?(?:[._-]+(?:http|agent|server|endpoint))?(?:[._-]*(?:addr|address|host|url|uri))?)=(.+)$/i;
const VALUE = /^(?:(?:https?|consul):\/\/)?(?:[^@/]*@)?([\w.-]+)(?::(\d{1,5}))?(?:\/.*)?$/;

/** Returns the first of a container's arguments and variables that names the API. */
export function apiSettingIn(
  env: readonly string[],
  args: readonly string[],
): Omit<ApiClient, 'container'> | undefined {
  const words = args.map((word, index) =>
    word.startsWith('consul://')
      ? `consul=${word}`
      : /^-[^=]+$/.test(word)
        ? `${word}=${args[index + 1]}`
        : word,
  );
  const portVariable = env
    .map((entry) => /^\w*CONSUL(?:_HTTP)?_+PORT=(\d{1,5})$/i.exec(entry)?.[1])
    .find(Boolean);
  for (const entry of [...words, ...env]) {
    const [, setting = '', value = ''] = SETTING.exec(entry) ?? [];
    const [, address = '', port = portVariable ?? API_PORT] = VALUE.exec(value) ?? [];
    // Any other value is not judged, and could be a secret.
    if (/^(localhost|host\.docker\.internal|\d+(\.\d+){3})$/.test(address))
      return { setting, address, port: Number(port), ...(value.startsWith('https:') && { usesTls: true }) };
  }
  return undefined;
}

/** Leaves out the containers that share the network of the host, an agent or another container. @throws errors of Docker */
export async function readApiClients({ connection, agents }: Machine): Promise<Listed<ApiClient[]>> {
  const docker = await connection.docker();
  const abortSignal = AbortSignal.timeout(TIMEOUT_MS);
  const ofAgents = agents.flatMap(({ container }) =>
    container ? [container.id, container.info.HostConfig.NetworkMode?.replace(/^container:/, '')] : [],
  );
  const all = (await docker.listContainers({ abortSignal })).filter(
    ({ Id, Names, HostConfig }) =>
      !/^(host$|none$|container:)/.test(HostConfig.NetworkMode) &&
      ![Id, ...Names.map((name) => name.slice(1))].some((one) => ofAgents.includes(one)),
  );
  const found = await eachContainer(all.slice(0, MAX_CONTAINERS), async ({ Id }) => {
    try {
      const info = await docker.getContainer(Id).inspect({ abortSignal });
      const setting = apiSettingIn(info.Config.Env ?? [], info.Args);
      return setting ? [{ container: nameOf(info), ...setting }] : [];
    } catch (error) {
      if (dockerStatus(error) === 404) return [];
      throw error;
    }
  });
  return all.length > MAX_CONTAINERS
    ? partial(found.flat(), {
        cause: 'sampled',
        reason: msg`at most ${MAX_CONTAINERS} containers of a host are read`,
      })
    : complete(found.flat());
}
