/** Which fields of `DebugConfig` a configuration key sets. Source: Consul's agent/config/builder.go */
import { folded } from '../../../../shared/topology/agent-config/values.js';

/** Keys whose fields have other words in their names, or whose words also occur in unrelated fields. */
const IRREGULAR: readonly (readonly [key: RegExp, field: RegExp])[] = [
  [/^(ui|ui_config\.enabled)$/, /^(EnableUI|UIConfig\.Enabled)$/],
  [/^ui_config\.metrics_provider$/, /^UIConfig\.Metrics(Provider|Proxy\.PathAllowlist)$/],
  [/^(addresses|ports)\.http$/, /^HTTPAddrs$/],
  [/^(addresses|ports)\.https$/, /^HTTPSAddrs$/],
  [/^(addresses|ports)\.dns$/, /^DNSAddrs$/],
  [/^(addresses|ports)\.grpc$/, /^GRPCAddrs$/],
  [/^(addresses|ports)\.grpc_tls$/, /^GRPCTLSAddrs$/],
  [/^ports\.serf_wan$/, /^Serf(Port|\w+Addr)WAN$/],
  [/^serf_[lw]an$/, /^SerfBindAddr/],
  [/^advertise_addr_wan/, /AdvertiseAddrWAN$|^TaggedAddresses\.wan/],
  [/^advertise_addr_ip/, /^TaggedAddresses\./],
  [/^retry_join$/, /^RetryJoinLAN$/],
  [/^domain$/, /^(DNS|TLS\.)Domain$/],
  [/^protocol$/, /^RPCProtocol$/],
  [/^recursors?$/, /^DNSRecursors$/],
  [/^reconnect_timeout$/, /^ReconnectTimeoutLAN$/],
  [/^connect\.enabled$/, /^ConnectEnabled$/],
  [/^leave_on_terminate$/, /^LeaveOnTerm$/],
  [/^skip_leave_on_interrupt$/, /^SkipLeaveOnInt$/],
  [/^(read_replica|non_voting_server)$/, /^(ReadReplica|NonVotingServer)$/],
  [/^performance\.raft_multiplier$/, /^ConsulRaft/],
  [/^telemetry\.prometheus_retention_time$/, /^Telemetry\.Prometheus(RetentionTime|Opts\.Expiration)$/],
  [/^telemetry\.(prefix_filter|enable_deprecated_names)$/, /^Telemetry\.\w+Prefixes$/],
  [/^telemetry\.metrics_prefix$/, /^Telemetry\.(MetricsPrefix|\w+Prefixes|PrometheusOpts\.Name)$/],
  [/^telemetry\.disable_compat/, /^Telemetry\.DisableCompat/],
  [/^telemetry\.retry_failed/, /^Telemetry\.RetryFailed/],
  [/^dns_config\.enable_additional_node_meta_txt$/, /^DNSNodeMetaTXT$/],
  [/^config_entries/, /^ConfigEntryBootstrap$/],
  [/^connect\.ca_config/, /^ConnectCAConfig/],
  [/^xds/, /^XDS/],
  [/^acl_ttl$/, /ACLTokenTTL$/],
  [/^acl\.enable_token_replication$/, /^ACLTokenReplication$/],
  [/^server_name$/, /^(TLS\.)?ServerName$/],
  [/^locality$/, /^Locality\b/],
  [/^node_meta$/, /^NodeMeta\./],
];

/** Blocks and suffixes that no field is named after. */
const UNNAMED = /^(limits|performance|ports|tls\.defaults)\.|_(config|address|mb)\b/g;

/** Returns whether a dotted key sets a field. Most fields have all words of their key, in some order. */
export function setsField(key: string, field: string): boolean {
  const irregular = IRREGULAR.find(([pattern]) => pattern.test(key));
  if (irregular !== undefined) return irregular[1].test(field);
  const name = folded(field);
  return key
    .replace(UNNAMED, '')
    .split(/[._]/)
    .every((word) => name.includes(folded(word)));
}
