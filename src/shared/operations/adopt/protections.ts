/** The protections of an agent that its old files, or the settings recorded from them, could turn off. */
import { type ConsulConfig, entriesOf } from '../../topology/agent-config/values.js';
import { keptSettingsOf } from '../../topology/kept-security.js';
import type { Node, Topology } from '../../topology/types.js';
import { isLoopback } from '../../values/index.js';

/** Whether each protection is on, by the Consul setting that controls it. Absent if unknown. */
type Protections = Readonly<Record<string, boolean>>;

export function protectionsIn(config: ConsulConfig): Protections {
  const values = new Map(
    [...entriesOf(config)].map(({ path, value }) => [
      path
        .filter((part) => typeof part === 'string')
        .join('.')
        .toLowerCase(),
      String(value),
    ]),
  );
  const text = (...keys: string[]): string => keys.map((key) => values.get(key)).find(Boolean) ?? '';
  const isOn = (...keys: string[]): boolean => /^(1|t|true)$/i.test(text(...keys));
  const isOff = (key: string): boolean => text(key) !== '' && !isOn(key);
  const tls = (protocol: string, key: string, ...older: string[]): boolean =>
    isOn(`tls.${protocol}.${key}`, ...older, `tls.defaults.${key}`, key);
  const acl = isOn('acl.enabled') || (!isOff('acl.enabled') && text('acl_datacenter') !== '');
  const hostname = tls('internal_rpc', 'verify_server_hostname');
  return {
    'acl.enabled': acl,
    'acl.default_policy': acl && text('acl.default_policy', 'acl_default_policy') === 'deny',
    'acl.down_policy': acl && text('acl.down_policy', 'acl_down_policy') !== 'allow',
    'acl.enable_key_list_policy': acl && isOn('acl.enable_key_list_policy', 'acl_enable_key_list_policy'),
    'acl.tokens.default': !acl || ['', 'anonymous'].includes(text('acl.tokens.default', 'acl_token')),
    encrypt_verify_incoming: text('encrypt') === '' || !isOff('encrypt_verify_incoming'),
    encrypt_verify_outgoing: text('encrypt') === '' || !isOff('encrypt_verify_outgoing'),
    verify_incoming: isOn('server') && tls('internal_rpc', 'verify_incoming', 'verify_incoming_rpc'),
    verify_outgoing: hostname || tls('internal_rpc', 'verify_outgoing'),
    verify_server_hostname: hostname,
    verify_incoming_https: tls('https', 'verify_incoming', 'verify_incoming_https'),
    'tls.grpc.verify_incoming': isOn('tls.grpc.verify_incoming', 'tls.defaults.verify_incoming'),
    'addresses.http':
      text('ports.http').startsWith('-') ||
      (text('addresses.http', 'client_addr') || '127.0.0.1')
        .split(/\s+/)
        .every((address) => address.startsWith('unix:') || isLoopback(address)),
  };
}

/** Returns the protections that `secure` and `keptSecurity` give a node. */
export function protectionsOf(topology: Topology, node: Node): Protections {
  const [{ acl, tls }, kept] = [topology.secure, keptSettingsOf(topology, node)];
  return {
    'acl.enabled': acl,
    'acl.default_policy': acl && kept.defaultPolicy !== 'allow',
    'acl.down_policy': acl && kept.downPolicy !== 'allow',
    'acl.enable_key_list_policy': acl && kept.keyListPolicy === true,
    'acl.tokens.default': kept.defaultTokenOf === undefined,
    encrypt_verify_incoming: kept.encryptVerifyIncoming !== false,
    encrypt_verify_outgoing: kept.encryptVerifyOutgoing !== false,
    verify_incoming: tls && node.role === 'server' && kept.verifyIncoming !== false,
    verify_outgoing: tls && kept.verifyOutgoing !== false,
    verify_server_hostname: tls && kept.verifyServerHostname !== false,
    verify_incoming_https: tls && kept.verifyIncomingHttps === true,
    'tls.grpc.verify_incoming': tls && kept.verifyIncomingGrpc === true,
  };
}

export const weakened = (now: Protections, next: Protections): string[] =>
  Object.keys(now).filter((key) => now[key] === true && next[key] === false);
