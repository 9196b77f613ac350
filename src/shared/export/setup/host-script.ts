/** consul-setup.sh: what an apply does on one host, in the steps that a person or the playbook runs. */
import { CLUSTER_LABEL, CONFIG_LABEL } from '../../desired/labels.js';
import type { DesiredNode } from '../../desired/types.js';
import { type ManagedFirewall, openCommands } from '../../shell/firewall.js';
import { commandLine, quote } from '../../shell/quote.js';
import { setupParts } from '../capabilities.js';
import { type ExportInput, filesOf, onDemand } from '../nodes.js';
import { rulesFor } from '../readme.js';
import type { ExportedFile } from '../types.js';
import { clusterScript } from './cluster-script.js';
import { checkRecord, writeRecord } from './host-record.js';
import { checkSecrets, hasAgentToken, hostTokens, installSecrets, installTokens } from './host-secrets.js';
import { CLUSTER_SCRIPT, SETUP_SCRIPT } from './scope.js';
import { secretFunctions } from './secret-reader.js';
import { putFile, scriptHead, shellFunction } from './shell.js';

const agentFunctions = ({ container, node }: DesiredNode): string => `is_up_to_date() {
  [ "$(label_of "$container" ${CONFIG_LABEL})" = ${quote(container.labels[CONFIG_LABEL] ?? '')} ]
}
# need_own CONTAINER LABEL
need_own() {
  if owner=$(label_of "$1" "$2") && [ "$owner" != "$cluster" ]; then
    fail "A container named $1 exists, but does not belong to this cluster. Rename or remove it. Nothing was changed."
  fi
}
need_agent() {
  is_up_to_date || fail "This host does not have the agent of this export. Run the step 'start' first. Nothing was changed."
}
is_registered() {
  ask '' GET ${quote(`/v1/catalog/node/${encodeURIComponent(node)}`)} && body_has '"Node"'
}
servers_are_alive() {
  ask '' GET /v1/health/state/critical && [ "$status" = 200 ] &&
    ! printf '%s\\n' "$body" | grep -qF "$failed_servers"
}
need_servers() {
  within 60 servers_are_alive || fail 'A server is down. Bring it back before you go on, because this step can restart the agent.'
}
`;

/** Returns the patterns that find a failed server of a node's datacenter among the critical checks. */
const failedServers = ({ topology }: ExportInput, { datacenter }: DesiredNode): string =>
  (topology.datacenters.find(({ name }) => name === datacenter)?.nodes ?? [])
    .flatMap(({ name, role }) => (role === 'server' ? `"Node":"${name}","CheckID":"serfHealth"` : []))
    .join('\n');

function openFirewall(node: DesiredNode, ufw: readonly string[]): string[] {
  if (node.firewall.mode !== 'open') return [];
  const open = (kind: ManagedFirewall): string[] => openCommands(kind, rulesFor(node, kind)).map(commandLine);
  const ifActive = (test: string, commands: readonly string[]): string[] =>
    commands.length === 0 ? [] : [`if ${test}; then`, ...commands.map((one) => `  ${one}`), 'fi >/dev/null'];
  return [
    ...ifActive('systemctl -q is-active firewalld 2>/dev/null', open('firewalld')),
    ...ifActive("LC_ALL=C ufw status 2>/dev/null | grep -q '^Status: active'", [...open('ufw'), ...ufw]),
  ];
}

const composeFunction = ({ workdir }: DesiredNode): string => `compose='docker compose'
$compose version >/dev/null 2>&1 || compose=$(command -v docker-compose) || fail 'Docker Compose is not installed.'
compose_up() (cd ${quote(workdir)} && $compose up -d "$@")
`;

/** @param start the commands that create the agent; absent for the playbook, which has its own tasks for that */
function setupScript(input: ExportInput, node: DesiredNode, start: readonly string[] | undefined): string {
  const { secret, role } = node;
  const parts = setupParts(input, node);
  const of = (key: 'check' | 'pull' | 'ufw' | 'start' | 'join' | 'finish' | 'verify'): string[] =>
    parts.flatMap((part) => part[key] ?? []);
  const { configuration } = filesOf(node);
  const isCompose = input.format === 'compose';
  const guard = role === 'server' ? ['need_servers'] : [];
  const joined = [
    ...(secret && input.topology.secure.acl ? [hasAgentToken(secret)] : []),
    ...parts.flatMap(({ joined }) => joined ?? []),
    'agent_listens',
  ];
  const steps = {
    check: [
      ...checkSecrets(input, node),
      ...(start ? [`need_own "$container" ${CLUSTER_LABEL}`] : []),
      checkRecord(node),
      ...of('check'),
    ],
    prepare: [
      'step_check',
      ...of('pull'),
      ...writeRecord(node, isCompose ? configuration : node.files),
      ...installSecrets(input, node),
    ],
    ...(start && {
      start: [
        'step_prepare',
        ...openFirewall(node, of('ufw')),
        ...of('start'),
        ...start,
        `say "The agent has started. Once all have, run ${CLUSTER_SCRIPT} on ${input.nodes[0]?.host}."`,
      ],
    }),
    join: [
      'step_check',
      'need_agent',
      ...installTokens(input, node),
      ...configuration.map(putFile),
      `consul_as "$agent" 'consul reload' >/dev/null || fail "The agent cannot load its configuration. See: docker logs $container"`,
      'within 60 is_registered || fail "The agent is not in the catalog. See: docker logs $container"',
      ...of('join'),
      `say "This host has joined. Once all have, run the step 'finish' on one host at a time."`,
    ],
    verify: ['need_leader', ...of('verify'), "say 'This host is ready.'"],
    ...(start && {
      finish: [
        'need_agent',
        `if ! { ${joined.join(' && ')}; }; then`,
        `  fail "Run the step 'join' on this host first. Nothing was changed."`,
        'fi',
        ...guard,
        ...of('finish'),
        ...guard,
        'step_verify',
      ],
    }),
  };
  const names = Object.keys(steps).join(' | ');
  return [
    ...scriptHead(SETUP_SCRIPT, node, [
      'Sets this host up, in the steps that README.md describes. Each can be repeated. Written by Raftyard.',
    ]),
    'here=$(cd "$(dirname "$0")" && pwd)',
    `failed_servers=${quote(failedServers(input, node))}`,
    agentFunctions(node),
    ...(isCompose ? [composeFunction(node)] : []),
    ...(secret
      ? [`secrets=\${2-}`, secretFunctions(node.clusterId, node.host, hostTokens(input, node))]
      : []),
    ...Object.entries(steps).map(([name, lines]) => shellFunction(`step_${name}`, lines)),
    `case \${1-} in`,
    `  ${names}) "step_$1" ;;`,
    `  *) say 'usage: ${SETUP_SCRIPT} ${names}${secret ? ' [SECRETS]' : ''}' >&2; exit 64 ;;`,
    'esac',
    '',
  ].join('\n');
}

/** Returns the set-up scripts of a host and the files that they read; none if the export has no set-up. @param start see {@link setupScript} */
export function setupFiles(
  input: ExportInput,
  node: DesiredNode,
  start?: (node: DesiredNode) => readonly string[],
): ExportedFile[] {
  if (!input.setup) return [];
  return [
    onDemand(SETUP_SCRIPT, () => setupScript(input, node, start?.(node)), 0o755),
    ...(node === input.nodes[0]
      ? [onDemand(CLUSTER_SCRIPT, () => clusterScript(input.topology, node), 0o755)]
      : []),
    ...setupParts(input, node).flatMap(({ files = [] }) => files),
  ];
}
