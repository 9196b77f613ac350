/**
 * Consul translates deprecated keys in each file before it merges the files, so an older key overrides the newer one of an earlier file.
 * Source: Consul's agent/config/deprecated.go
 */
import type { ConsulConfig } from '../../../../shared/topology/agent-config/values.js';
import { reaches } from '../../../../shared/values/index.js';
import { Configuration } from './source.js';

/** Before it, the newer key wins wherever it is. */
const SINCE = '1.11.0';

const OLDER: Readonly<Record<string, readonly string[]>> = {
  primary_datacenter: ['acl_datacenter'],
  'acl.default_policy': ['acl_default_policy'],
  'acl.down_policy': ['acl_down_policy'],
  'acl.enable_key_list_policy': ['acl_enable_key_list_policy'],
  'acl.tokens.default': ['acl_token'],
  'acl.tokens.agent_recovery': ['acl.tokens.agent_master', 'acl_agent_master_token'],
  ...Object.fromEntries(
    ['ca_file', 'ca_path', 'cert_file', 'key_file', 'verify_incoming', 'verify_outgoing'].map((key) => [
      `tls.defaults.${key}`,
      [key],
    ]),
  ),
  'tls.https.verify_incoming': ['verify_incoming_https'],
  'tls.internal_rpc.verify_incoming': ['verify_incoming_rpc'],
  'tls.internal_rpc.verify_server_hostname': ['verify_server_hostname'],
};

/** Returns the values that result for the newer keys. @param files in the order in which the agent reads them */
export function translatedKeys(
  files: readonly ConsulConfig[],
  version: string | undefined,
): Map<string, unknown> {
  if (reaches(version, SINCE) !== true) return new Map();
  const entries = files.flatMap((whole): (readonly [string, unknown])[] => {
    const file = new Configuration(whole);
    const implied = (key: string, value: boolean) => (file.get(key) === undefined ? undefined : value);
    return [
      ...Object.entries(OLDER).map(([key, older]) => [key, file.get(key, ...older)] as const),
      ['acl.enabled', implied('acl_datacenter', true) ?? file.get('acl.enabled')],
      ['tls.grpc.verify_incoming', file.get('tls.grpc.verify_incoming') ?? implied('verify_incoming', false)],
    ];
  });
  return new Map(entries.filter(([, value]) => value !== undefined));
}
