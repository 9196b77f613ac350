/** Selects the settings that rules compare, from an agent's own report or from its files and flags. */
import { API_PORT, configuredIdentity, imageFamily } from '../../../shared/consul/index.js';
import type { AgentSettings } from '../../../shared/live/inspection.js';
import { list, text } from '../../../shared/topology/lenient.js';
import {
  isIpAddress,
  isLoopback,
  isUnspecified,
  RPC_PORT,
  sameAddress,
} from '../../../shared/values/index.js';
import type { ReportedConfig } from '../../consul/reported-config.js';
import { settingOf } from './agent-config.js';
import type { RunningAgent } from './discovery.js';

/** A cloud provider's entry contains credentials. */
const withoutCredentials = (entry: string): string => /\bprovider=\w+/.exec(entry)?.[0] ?? entry;

/** Returns whether Docker publishes a container's API beyond loopback. */
function publishesApi({ container }: RunningAgent): boolean {
  type Bindings = Record<string, readonly { readonly HostIp?: string }[] | null>;
  const bindings = container?.info.HostConfig.PortBindings as Bindings | undefined;
  return bindings?.['8500/tcp']?.some(({ HostIp = '' }) => !isLoopback(HostIp)) ?? false;
}

export function settingsOf(found: RunningAgent | undefined, reported: ReportedConfig = {}): AgentSettings {
  /** The first key is the one that an agent reports. */
  const value = (key: string, ...preferred: string[]): unknown =>
    reported[key] ?? (found && settingOf(found, ...preferred, key));
  const is = (key: string, ...preferred: string[]): boolean => Boolean(value(key, ...preferred));
  const ofRpc = (key: string): [string, ...string[]] => [
    key,
    `tls.internal_rpc.${key}`,
    `tls.defaults.${key}`,
  ];
  const joins = (...keys: string[]): string[] => [
    ...new Set(
      keys
        .flatMap((key) => list([value(key)].flat()).flatMap((one) => text(one) ?? []))
        .map(withoutCredentials),
    ),
  ];
  const advertise =
    [text(value('advertise_addr')), text(value('bind_addr')), found?.container?.address].find(
      (address) => address !== undefined && isIpAddress(address) && !isUnspecified(address),
    ) ?? '';
  const wan = text(value('advertise_addr_wan')) ?? '';
  const everywhere = found?.container !== undefined && imageFamily(found.container.image).listensEverywhere;
  const listenersOf = (name: 'http' | 'dns', usualPort: number) => {
    const written = text(value(`addresses.${name}`) ?? value('client_addr'));
    const port = Number(value(`ports.${name}`) ?? usualPort);
    const addresses = (written ?? (everywhere ? '0.0.0.0' : '127.0.0.1')).split(' ').filter(Boolean);
    return { addresses: port > 0 ? addresses : [], port };
  };
  const http = listenersOf('http', API_PORT);
  const listensOutward = http.addresses.some(
    (one) => isIpAddress(one) && !isLoopback(one) && (isUnspecified(one) || sameAddress(one, advertise)),
  );
  const { nodeName, datacenter, server } = configuredIdentity(
    { node_name: value('node_name'), datacenter: value('datacenter'), server: value('server') },
    found?.nodeName ?? '',
  );
  const expect = Number(value('bootstrap_expect') ?? 0);
  const recursors = list(value('recursors')).flatMap((one) => text(one) ?? []);
  const enabled = is('acl.enabled');
  return {
    nodeName,
    datacenter,
    primaryDatacenter: (text(value('primary_datacenter') ?? value('acl_datacenter')) ?? '').toLowerCase(),
    server,
    // Consul treats an expectation of one server as bootstrap mode.
    bootstrap: is('bootstrap') || expect === 1,
    expect: expect > 1 ? expect : 0,
    advertise,
    advertiseWan: isIpAddress(wan) ? wan : advertise,
    ports: {
      rpc: Number(value('ports.server') ?? RPC_PORT),
      lan: Number(value('ports.serf_lan') ?? 8301),
      wan: Number(value('ports.serf_wan') ?? 8302),
    },
    join: joins('retry_join', 'start_join'),
    joinWan: joins('retry_join_wan', 'start_join_wan'),
    apiOutward: listensOutward && (found?.container?.address === undefined || publishesApi(found)),
    http,
    dns: {
      ...listenersOf('dns', 8600),
      onlyPassing: is('dns_config.only_passing'),
      hasRecursors: recursors.length > 0,
      ...(recursors.length > 0 && { recursors }),
    },
    encrypted: is('encrypt'),
    requiresEncryption: is('encrypt') && value('encrypt_verify_incoming') !== false,
    tls: {
      caFile: text(value(...ofRpc('ca_file'))) || (text(value(...ofRpc('ca_path'))) ?? ''),
      certFile: text(value(...ofRpc('cert_file'))) ?? '',
      verifyIncoming: is(...ofRpc('verify_incoming')) || is('verify_incoming_rpc'),
      verifyOutgoing: is(...ofRpc('verify_outgoing')) || is(...ofRpc('verify_server_hostname')),
      verifyServerHostname: is(...ofRpc('verify_server_hostname')),
      autoEncrypt: is(server ? 'auto_encrypt.allow_tls' : 'auto_encrypt.tls') || is('auto_config.enabled'),
    },
    acl: {
      enabled,
      deny: enabled && (value('acl.default_policy') ?? value('acl_default_policy')) === 'deny',
    },
    domain: (text(value('domain')) ?? 'consul').replace(/\.$/, ''),
    remoteScriptChecks: is('enable_script_checks'),
  };
}
