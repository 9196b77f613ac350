/** Finds env files that no longer have the agent's address or the application's token. */
import { applicationToken } from '../../../shared/capabilities/applications/desired/acl.js';
import { agentAddress, envPath, envTemplate } from '../../../shared/capabilities/applications/desired/env.js';
import { sha256Hex } from '../../../shared/digest.js';
import { type LiveProblem, problem } from '../../../shared/live/index.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import type { NodeLocation } from '../../engine/agents/servers.js';
import { defaultBridge } from '../../engine/preflight/bridge.js';
import { sections } from '../../host/script-sections.js';
import type { HostConnection } from '../../host/types.js';
import { runUnprompted } from '../../probes/unprompted.js';

const TIMEOUT_MS = 10_000;

/** Arguments: Docker's bridge, and the env files. Prints the digest and the address of each file, never its token. */
const SCRIPT = `${SEARCH_PATH}
[ -z "$1" ] || ip -o -4 addr show dev "$1" 2>/dev/null | sed -n 's|.* inet \\([0-9.]*\\).*|bridge=\\1|p'
shift
for env do
  if [ -f "$env" ] && [ -r "$env" ]; then
    sum=$(sha256sum < "$env")
    echo "file=\${sum%% *} $(sed -n 's/^CONSUL_HTTP_ADDR=//p' "$env" | tail -n 1 | cut -c 1-80)"
  elif [ "$(id -u)" = 0 ]; then echo file=absent
  else echo file=unreadable
  fi
done
`;

async function bridgeOf({ api }: Topology, connection: HostConnection): Promise<string> {
  if (api !== 'containers') return '';
  const docker = await connection.docker();
  return defaultBridge(await docker.listNetworks({ abortSignal: AbortSignal.timeout(TIMEOUT_MS) })) ?? '';
}

/** Returns a problem for each outdated env file of a host. Without the cluster's secrets, only addresses are compared. */
export async function envFileProblems(
  topology: Topology,
  { name: node, datacenter, host }: NodeLocation,
  connection: HostConnection,
  access: Pick<ClusterAccess, 'secrets'>,
): Promise<readonly LiveProblem[]> {
  const { applications = [], workdir, secure, api } = topology;
  const names = applications.filter(({ hosts }) => hosts.includes(host)).map(({ name }) => name);
  if (names.length === 0) return [];
  const bridge = await bridgeOf(topology, connection);
  const args = [bridge, ...names.map((name) => envPath(workdir, name))];
  const found = sections(await runUnprompted(connection, SCRIPT, args));
  const [address] = found.get('bridge') ?? [];
  const containerApi = address === undefined ? {} : { bridge: { interface: bridge, address } };
  const agent =
    api === 'containers' && address === undefined
      ? undefined
      : agentAddress(topology, { host, containerApi });
  const secrets = secure.acl ? await access.secrets() : undefined;
  const place = { datacenter, node, host };
  const outdated = (message: Message): readonly LiveProblem[] => [
    problem(
      'env-file-outdated',
      place,
      message,
      msg`Apply the document${suggest('apply')}, then recreate the application’s containers.`,
    ),
  ];
  return names.flatMap((name, index) => {
    const path = envPath(workdir, name);
    const [digest, written = ''] = (found.get('file')?.[index] ?? 'unreadable').split(' ');
    if (digest === 'unreadable')
      return [
        problem(
          'unchecked',
          place,
          msg`${path} on ${host}: reading it needs root, or sudo without a password`,
        ),
      ];
    if (digest === 'absent') return outdated(msg`${path} is missing on ${host}`);
    if (agent !== undefined && written !== agent)
      return outdated(msg`${path} on ${host} has the address "${written}", but the agent is at ${agent}`);
    if (secure.acl && secrets?.has(applicationToken(name)) !== true) return [];
    const template = envTemplate(topology, name, host, written);
    return sha256Hex(secrets?.render(template) ?? template) === digest
      ? []
      : outdated(msg`${path} on ${host} was edited, or has a different token than this computer`);
  });
}
