/** Diagnoses from an agent's log why it fails to start or join. Pure. */
import { asNode, ifManaged, type Message, msg, suggest } from '../text/index.js';
import { suggest as closest } from '../topology/text.js';

/** The cause of a failure, and what to do about it. */
export interface LogCause {
  readonly message: Message;
  readonly hint: Message;
}

interface Row {
  /** Consul's log text, which is the same in all recorded versions (tests/fixtures/consul-answers/logs.json). */
  readonly pattern: RegExp;
  /** @param found the values of the pattern's groups */
  readonly cause: (name: string, ...found: readonly string[]) => LogCause;
}

export type StartFailure =
  | 'bind-address'
  | 'certificate-unreadable'
  | 'config-invalid'
  | 'data-corrupt'
  | 'disk-full'
  | 'disk-read-only'
  | 'offline-too-long'
  | 'permission-denied'
  | 'port-in-use';

/** The keys that most configurations have. */
const COMMON_KEYS =
  `acl addresses advertise_addr advertise_addr_wan auto_encrypt bind_addr bootstrap bootstrap_expect client_addr connect
  data_dir datacenter encrypt log_file log_level node_name ports primary_datacenter recursors retry_join retry_join_wan server service services
  telemetry tls ui_config verify_incoming verify_outgoing verify_server_hostname`.split(/\s+/);

function keyHint(key: string): Message {
  const meant = COMMON_KEYS.includes(key) ? undefined : closest(key, COMMON_KEYS);
  return meant === undefined
    ? msg`Remove the key from the agent's configuration files, or use a version that has it.`
    : msg`Did you mean ${meant}? Correct the key in the agent's configuration files.`;
}

const FILE_HINT = ifManaged(
  msg`Correct or remove the file on the host. The next apply restores files that Raftyard manages${suggest('apply')}.`,
  msg`Correct or remove the file on the host, then restart the agent.`,
);
const OPTION_HINT = ifManaged(
  msg`Change the node's agent options in the document, and apply again${suggest('apply')}.`,
  msg`Correct the agent's options on its host, then restart it.`,
);
const SECRET_HINT = ifManaged(
  msg`Apply again to give every agent the cluster's gossip key${suggest('apply')}.`,
  msg`Set the cluster's gossip key in encrypt, delete serf/*.keyring from the data directory of the agent with the wrong key, and restart it.`,
);
const ADDRESS_HINT = ifManaged(
  msg`Set the host's own address in the document.`,
  msg`Set bind_addr and advertise_addr to the host's own address, then restart the agent.`,
);

/** Why an agent exits. Precise causes first: a log can contain several of these lines. */
const STARTING: readonly (Row & { readonly kind: StartFailure; readonly file?: string })[] = [
  {
    kind: 'offline-too-long',
    pattern: /refusing to rejoin cluster[^\n]{0,300}server_rejoin_age_max \(([0-9hms.]{1,20})\)/,
    cause: (name, after = '') => ({
      message: msg`${asNode(name)} cannot start: it was stopped for longer than server_rejoin_age_max (${after})`,
      hint: ifManaged(
        msg`Plan again to see how long it was stopped and what to do.`,
        msg`First run consul operator raft list-peers on another server. If it lists a leader, move this server’s data directory aside and start it again. Otherwise, raise server_rejoin_age_max.`,
      ),
    }),
  },
  {
    kind: 'config-invalid',
    pattern: /flag provided but not defined: (-[\w-]+)/,
    cause: (name, flag = '') => ({
      message: msg`${asNode(name)} cannot start: this version of Consul has no option ${flag}`,
      hint: OPTION_HINT,
    }),
  },
  {
    kind: 'config-invalid',
    pattern: /invalid config key (\S+)/,
    cause: (name, key = '') => ({
      message: msg`${asNode(name)} cannot start: this version of Consul has no configuration key ${key}`,
      hint: keyHint(key),
    }),
  },
  {
    kind: 'config-invalid',
    pattern: /config: (?:Open|Stat|Readdir) failed on (\S+)\. ([^\n]+)/,
    cause: (name, file = '', why = '') => ({
      message: msg`${asNode(name)} cannot start: it cannot read its configuration file ${file}: ${why}`,
      hint: OPTION_HINT,
    }),
  },
  {
    kind: 'config-invalid',
    pattern: /failed to parse (\S+): ([^\n]+)/,
    cause: (name, file = '', why = '') => ({
      message: msg`${asNode(name)} cannot start: its configuration file ${file} is not valid: ${why}`,
      hint: FILE_HINT,
    }),
  },
  {
    kind: 'config-invalid',
    pattern: /raft_protocol version (\d+) is not supported/,
    cause: (name, version = '') => ({
      message: msg`${asNode(name)} cannot start: this version of Consul does not support Raft protocol ${version}`,
      hint: msg`Remove -raft-protocol from the node's agent options.`,
    }),
  },
  {
    kind: 'config-invalid',
    pattern: /encrypt has invalid key/,
    cause: (name) => ({
      message: msg`${asNode(name)} cannot start: its gossip key is not valid`,
      hint: SECRET_HINT,
    }),
  },
  {
    kind: 'bind-address',
    pattern: /Advertise address cannot be 0\.0\.0\.0/,
    cause: (name) => ({
      message: msg`${asNode(name)} cannot start: it advertises an address that no other agent can reach (0.0.0.0 or ::)`,
      hint: ADDRESS_HINT,
    }),
  },
  {
    kind: 'bind-address',
    pattern: /(?:Multiple|No) \S+ \S+ address(?:es)? found/,
    cause: (name) => ({
      message: msg`${asNode(name)} cannot start: it cannot determine which of the host's addresses to use`,
      hint: ADDRESS_HINT,
    }),
  },
  {
    kind: 'bind-address',
    pattern: /listen \w+ (\S+): bind: cannot assign requested address/,
    cause: (name, address = '') => ({
      message: msg`${asNode(name)} cannot start: its host does not have the address of ${address}`,
      hint: ifManaged(
        msg`Compare the address in the document with \`ip address\` on the host.`,
        msg`Compare the addresses in the agent's configuration with those of the host.`,
      ),
    }),
  },
  {
    kind: 'port-in-use',
    pattern: /listen \w+ (\S+): bind: address already in use/,
    cause: (name, address = '') => ({
      message: msg`${asNode(name)} cannot start: another program listens on ${address}`,
      hint: msg`Run \`ss -lntup\` on the host to find the program. Stop it, or use another port for Consul.`,
    }),
  },
  {
    kind: 'permission-denied',
    pattern: /listen \w+ (\S+): bind: permission denied/,
    cause: (name, address = '') => ({
      message: msg`${asNode(name)} cannot start: it has no permission to listen on ${address}`,
      hint: msg`Ports below 1024 need CONSUL_ALLOW_PRIVILEGED_PORTS in the container's environment.`,
    }),
  },
  {
    kind: 'config-invalid',
    pattern: /'bootstrap_expect > 0' and 'bootstrap = true' are mutually exclusive/,
    cause: (name) => ({
      message: msg`${asNode(name)} cannot start: both -bootstrap and -bootstrap-expect are set`,
      hint: OPTION_HINT,
    }),
  },
  {
    kind: 'config-invalid',
    pattern: /'bootstrap(?:_expect > 0|\s*= true)' requires 'server = true'/,
    cause: (name) => ({
      message: msg`${asNode(name)} cannot start: only a server can have -bootstrap or -bootstrap-expect`,
      hint: OPTION_HINT,
    }),
  },
  {
    kind: 'config-invalid',
    pattern: /data_dir "([^"\n]+)" is not a directory/,
    cause: (name, path = '') => ({
      message: msg`${asNode(name)} cannot start: its data directory ${path} is a file`,
      hint: msg`Choose another data location, or remove the file from the host.`,
    }),
  },
  {
    kind: 'disk-full',
    pattern: /no space left on device/,
    cause: (name) => ({
      message: msg`${asNode(name)} cannot write its data: the host's disk is full`,
      hint: msg`Free up space on the host (check with \`df -h\` and \`docker system df\`). Start the agent only if it is still down afterwards.`,
    }),
  },
  {
    kind: 'certificate-unreadable',
    pattern: /Failed to load cert\/key pair: ([^\n]+)/,
    cause: (name, why = '') => ({
      message: msg`${asNode(name)} cannot start: it cannot read its certificate: ${why}`,
      hint: ifManaged(
        msg`Apply again to rewrite the certificates that Raftyard issues${suggest('apply')}.`,
        msg`Check cert_file and key_file in the agent's configuration.`,
      ),
    }),
  },
  {
    kind: 'permission-denied',
    pattern: /(?:open|mkdir|stat) ([^\s:]+): permission denied/,
    cause: (name, path = '') => ({
      message: msg`${asNode(name)} cannot start: it has no permission to read or write ${path}`,
      hint: msg`In Consul images the agent runs as user 100. Make it the owner of the files, for example with \`chown -R 100\`.`,
    }),
  },
  {
    kind: 'disk-read-only',
    pattern: /read-only file system/i,
    cause: (name) => ({
      message: msg`${asNode(name)} cannot start: its data directory is read-only`,
      hint: msg`Check the disk and its mount options, make it writable, then restart the agent.`,
    }),
  },
  {
    kind: 'certificate-unreadable',
    pattern:
      /(?:Error|failed) (?:loading|parsing|reading|to read) (?:from )?(?:CA|CAs|certificate)[^\n]*|Verify(?:Incoming|Outgoing) set[^\n]*|verify_(?:incoming|outgoing) is enabled[^\n]*/i,
    cause: (name) => ({
      message: msg`${asNode(name)} cannot start: a CA file or certificate that its TLS settings need is missing or not valid`,
      hint: msg`Check ca_file, cert_file and key_file in the agent's configuration.`,
    }),
  },
  ...(
    [
      [
        /Failed to start Raft: [^\n]*(?:invalid|corrupt|checksum|mismatch|too small|snapshot|log not found|EOF)/i,
        'raft',
      ],
      // https://github.com/hashicorp/raft-wal/issues/31 and https://github.com/hashicorp/consul/issues/2933
      [/^panic: (?:sealed segment has no index block|log not found)/m, 'raft'],
      [/Failed to setup node ID/i, 'node-id'],
      [/Failed to configure keyring/i, 'serf/local.keyring'],
      [/failed decoding (?:service|persisted service) file/i, 'services'],
      [/failed decoding check file/i, 'checks'],
      [/failed to decode tokens file/i, 'acl-tokens.json'],
      [/error (?:reading|opening) server metadata/i, 'server_metadata.json'],
    ] as const
  ).map(([pattern, file]) => ({
    kind: 'data-corrupt' as const,
    pattern,
    file,
    cause: (name: string) => ({
      message: msg`${asNode(name)} cannot start: ${file} in its data directory is damaged`,
      hint:
        file === 'raft' || file === 'node-id'
          ? msg`If it is a server, first run consul operator raft list-peers on another one, and continue only if that lists a leader. Move ${file} aside, then start the agent.`
          : msg`Move the file aside, then start the agent.`,
    }),
  })),
];

/** Why a running agent fails to join. Both sides log some of these lines. */
const JOINING: readonly Row[] = [
  {
    pattern:
      /No installed keys could decrypt the message|Encryption is configured but remote state is not encrypted|Remote state is encrypted and encryption is not configured/,
    cause: (name) => ({
      message: msg`another agent tries to join ${asNode(name)} with a different gossip key, or one of the two has none`,
      hint: SECRET_HINT,
    }),
  },
  {
    pattern: /Member '([^']+)' part of wrong datacenter '([^']+)'/,
    cause: (name, other = '', datacenter = '') => ({
      message: msg`${asNode(other)} tries to join ${asNode(name)}, but belongs to datacenter ${datacenter}`,
      hint: msg`Give both the same datacenter, or remove the address of one from the other's retry_join.`,
    }),
  },
  {
    pattern: /Member '([^']+)' has conflicting node ID/,
    cause: (name, other = '') => ({
      message: msg`${asNode(other)} cannot join ${asNode(name)}: both have the same node ID, as on cloned machines`,
      hint: msg`Delete the node-id file from the new agent's data directory, then restart it.`,
    }),
  },
  {
    pattern: /Node name conflicts with another node at (\S+?)\.? Names must be unique/,
    cause: (name, address = '') => ({
      message: msg`the agent at ${address} has the same node name as ${asNode(name)}`,
      hint: msg`Give each agent its own node name.`,
    }),
  },
  {
    pattern: /Member has a conflicting expect value/,
    cause: (name) => ({
      message: msg`${asNode(name)} expects a different number of servers than another server (-bootstrap-expect)`,
      hint: ifManaged(
        msg`Set the same -bootstrap-expect on all servers. The next apply does this${suggest('apply')}.`,
        msg`First run consul operator raft list-peers -stale on every server. If none has data, set the same -bootstrap-expect on all. Otherwise join the one that has.`,
      ),
    }),
  },
  {
    // The agent also logs this about the tokens of HTTP requests.
    pattern: /^(?!.*\bhttp:).*(?:ACL not found|lacks permission 'node:write')/m,
    cause: (name) => ({
      message: msg`the servers do not register ${asNode(name)}: it has no ACL token with node:write`,
      hint: ifManaged(
        msg`Apply again to give every agent its own token${suggest('apply')}.`,
        msg`Create a token with the node's identity, and set it with consul acl set-agent-token agent.`,
      ),
    }),
  },
];

function firstOf(rows: readonly Row[], log: string, name: string): LogCause | undefined {
  for (const { pattern, cause } of rows) {
    const found = pattern.exec(log);
    if (found !== null) return cause(name, ...found.slice(1));
  }
  return undefined;
}

/**
 * Returns why an agent does not start; undefined if its log has no known cause.
 * @param log its last lines, as `docker logs` prints them
 * @param name the node's name, for the message
 */
export const whyNotStarted = (log: string, name: string): LogCause | undefined =>
  firstOf(STARTING, log, name);

/** Like {@link whyNotStarted}, with the kind of failure and the file, address or setting that it concerns. */
export function startFailureIn(log: string, name: string) {
  const row = STARTING.find(({ pattern }) => pattern.test(log));
  const found = row?.pattern.exec(log)?.slice(1) ?? [];
  return row && { kind: row.kind, subject: row.file ?? found[0], ...row.cause(name, ...found) };
}

/** Returns why a running agent fails to join or register; parameters as for {@link whyNotStarted}. */
export const whyNotJoined = (log: string, name: string): LogCause | undefined => firstOf(JOINING, log, name);
