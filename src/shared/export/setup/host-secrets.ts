/** The parts of consul-setup.sh that check and install the secrets of a host's agent. */
import { agentToken } from '../../desired/acl.js';
import { KEY_PATTERN, PEM_END, testSecret } from '../../desired/script-secrets.js';
import { baseName, freshTemplateOf, parent, templateOf } from '../../desired/secrets.js';
import { tlsPaths } from '../../desired/tls.js';
import type { DesiredNode, SecretFile } from '../../desired/types.js';
import { commandLine, quote } from '../../shell/quote.js';
import { setupParts } from '../capabilities.js';
import type { ExportInput } from '../nodes.js';
import { KEY_FILE, TLS_FOLDER } from '../secret-names.js';
import { CLUSTER_SCRIPT } from './scope.js';
import { tokenWord, withSecrets } from './secret-reader.js';
import { putWord } from './shell.js';

/** Returns the names of the tokens that a host gets. */
export const hostTokens = (input: ExportInput, node: DesiredNode): string[] =>
  input.topology.secure.acl
    ? [agentToken(node.node), ...setupParts(input, node).flatMap(({ tokens = [] }) => tokens)]
    : [];

const given = (path: string): string => `"$secrets/${TLS_FOLDER}/${baseName(path)}"`;

const putTemplate = ({ path, mode }: SecretFile, template: string): string =>
  putWord(path, mode, withSecrets(template));

const isNewerThan = (path: string): string => `[ "$written" -ge "$(date -r ${quote(path)} +%s)" ]`;

/** Returns a command that succeeds if the agent's file has its token. */
export const hasAgentToken = ({ path }: SecretFile): string => `grep -q '"agent": "' ${quote(path)}`;

const otherSecret = (what: string): string =>
  `refuse "This host has another ${what}. If your vault lacks it, run 'raftyard secrets reclaim'."`;

/** Returns the commands that end the script if a secret is missing, or would replace a newer one. */
export function checkSecrets({ topology }: ExportInput, { secret }: DesiredNode): string[] {
  if (secret === undefined) return [];
  const key = `"$secrets/${KEY_FILE}"`;
  const file = quote(secret.path);
  return [
    'read_secrets',
    ...(topology.secure.gossip
      ? [
          `tr '\\n' ' ' <${key} | grep -Eqx ${quote(`${KEY_PATTERN} ?`)} || refuse "$secrets lacks the gossip key."`,
          `if grep -qs '"encrypt": ".*"' ${file} && ! grep -qFf ${key} ${file}; then`,
          `  ${otherSecret('gossip key')}`,
          'fi',
        ]
      : []),
    ...secret.files.flatMap(({ path }) => [
      `grep -qs -e ${quote(PEM_END)} ${given(path)} || refuse "$secrets lacks ${baseName(path)}."`,
      `if grep -qs -e ${quote(PEM_END)} ${quote(path)} && [ "$(cat ${given(path)})" != "$(cat ${quote(path)})" ]; then`,
      path === tlsPaths(parent(path)).ca
        ? `  ${otherSecret('CA')}`
        : `  ${isNewerThan(path)} || refuse 'These secrets are outdated: this host has a newer certificate.'`,
      'fi',
    ]),
  ];
}

/** Returns the commands that write what an agent needs to start. As in an apply, only a client has its token by then. */
export function installSecrets({ topology }: ExportInput, { secret, role }: DesiredNode): string[] {
  if (secret === undefined) return [];
  const isServer = role === 'server';
  const write = putTemplate(secret, isServer ? freshTemplateOf(secret) : templateOf(secret));
  // A client whose token is invalid never starts, so nothing can verify a new one.
  const clientKeeps = `${hasAgentToken(secret)} && { agent_listens 2>/dev/null || ! ${isNewerThan(secret.path)}; }`;
  const isInUse = `${testSecret(secret)}${isServer ? '' : ` && ${clientKeeps}`}`;
  return [
    commandLine(['install', '-d', '-m', '700', secret.root]),
    ...secret.files.map(({ path }) => `put ${quote(path)} ${secret.mode.toString(8)} cat ${given(path)}`),
    ...(topology.secure.acl
      ? [
          '# A token in use is replaced only once Consul has accepted the new one.',
          `if ! { ${isInUse}; }; then`,
          write,
          'fi',
        ]
      : [write]),
  ];
}

const NO_TOKENS = `Either ${CLUSTER_SCRIPT} has not run yet, or these secrets are outdated.`;

/** Returns the commands that wait for the agent, and give it its token and its services once Consul has accepted all of the host's tokens. */
export function installTokens(input: ExportInput, node: DesiredNode): string[] {
  const { secret, role, services } = node;
  if (secret === undefined || !input.topology.secure.acl) return ['need_leader', "agent=''"];
  return [
    ...(role === 'client'
      ? [
          '# A client that started before its token existed may wait minutes before it asks for its certificate again.',
          'within 5 agent_listens || docker restart -t 1 "$container" >/dev/null',
          `within 60 agent_listens || fail "The servers do not accept this agent. ${NO_TOKENS} See: docker logs $container"`,
        ]
      : []),
    'need_leader',
    `need_current() { is_current "$1" || fail "Consul does not accept the token $1. ${NO_TOKENS} Nothing was changed."; }`,
    ...hostTokens(input, node).map((name) => commandLine(['need_current', name])),
    `agent=${tokenWord(agentToken(node.node))}`,
    '# An agent remembers for 30 seconds that a token was unknown.',
    'set_token() { ask "$agent" PUT /v1/agent/token/agent "{\\"Token\\":\\"$agent\\"}" && [ "$status" = 200 ]; }',
    "within 60 set_token || request_failed 'PUT /v1/agent/token/agent'",
    putTemplate(secret, templateOf(secret)),
    ...(services === undefined
      ? []
      : [
          services.secret === undefined
            ? commandLine(['rm', '-f', services.path])
            : putTemplate({ ...secret, path: services.path }, services.secret.template),
        ]),
  ];
}
