/** Finds the addresses at which a host's containers expect Consul's API. */
import type Docker from 'dockerode';
import { API_PORT } from '../../../../shared/consul/index.js';
import type { ApiClient } from '../../../../shared/doctor/catalog/evidence.js';
import { nameOf } from '../../../host/docker/name.js';
import type { Machine } from '../inspect/machine.js';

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

/** Leaves out the containers that share the network of the host, an agent or another container. */
export function apiClientsIn(
  containers: readonly Docker.ContainerInspectInfo[],
  { agents }: Machine,
): ApiClient[] {
  const ofAgents = agents.flatMap(({ container }) =>
    container ? [container.id, container.info.HostConfig.NetworkMode?.replace(/^container:/, '')] : [],
  );
  return containers.flatMap((info) => {
    const { Id, HostConfig, Config, Args } = info;
    const isShared =
      /^(host$|none$|container:)/.test(HostConfig.NetworkMode ?? '') ||
      [Id, nameOf(info)].some((one) => ofAgents.includes(one));
    const setting = isShared ? undefined : apiSettingIn(Config.Env ?? [], Args);
    return setting ? { container: nameOf(info), ...setting } : [];
  });
}
