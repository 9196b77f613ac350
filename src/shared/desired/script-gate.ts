/** The part of consul-start.sh that ensures servers are replaced one at a time when the script is run manually. */
import { quote } from '../shell/quote.js';
import type { DesiredNode } from './types.js';

type GatedNode = Pick<DesiredNode, 'role' | 'container' | 'secret'>;

/** Seconds to wait for a replaced server to rejoin. Agents retry a failed join after 30 seconds. */
const SECONDS = 90;

/** Returns the path of the file with the agent's token; undefined without ACLs. */
const tokenFile = ({ secret }: GatedNode): string | undefined =>
  secret?.parts.some(({ part }) => part === 'acl') === true ? quote(secret.path) : undefined;

/** Returns shell code that runs `consul members` in a container, with the agent's token where ACLs are on. */
function askMembers(node: GatedNode): string[] {
  const ask = 'consul members 2>/dev/null | grep -E " ($1) +server " || true';
  const file = tokenFile(node);
  if (file === undefined) return [`  docker exec "$2" ${ask}`];
  return [
    `  CONSUL_HTTP_TOKEN=$(sed -n 's/^ *"agent": "\\(.*\\)".*/\\1/p' ${file} 2>/dev/null || true)`,
    '  export CONSUL_HTTP_TOKEN',
    `  docker exec --env CONSUL_HTTP_TOKEN "$2" ${ask}`,
  ];
}

/**
 * Returns shell code that ends the script if another server is down; a first start has nobody to ask. A server that has left does not
 * count: it has no vote any more, and is listed for three more days.
 */
export function askOthers(node: GatedNode): string[] {
  if (node.role !== 'server') return [];
  return [
    '',
    '# Check the other servers first: if one is down, stopping this one could lose quorum.',
    'servers() { # STATES CONTAINER',
    ...askMembers(node),
    '}',
    'alive=0',
    'if [ -n "$existing" ] && [ "$replace" = no ]; then',
    `  down=$(servers 'failed|leaving' "$existing" | cut -d ' ' -f 1 | xargs)`,
    '  [ -z "$down" ] ||',
    '    fail "Other servers are down: $down. Bring them back first, or remove them: consul force-leave -prune NAME. To go on anyway, give --replace."',
    '  alive=$(servers alive "$existing" | wc -l)',
    'fi',
  ];
}

/** Returns shell code that waits until a replaced server sees as many others as before. */
export function awaitOthers(node: GatedNode): string[] {
  if (node.role !== 'server') return [];
  const { name } = node.container;
  const file = tokenFile(node);
  return [
    '',
    '# Wait until this server has rejoined, so that the next one can be replaced safely.',
    ...(file === undefined
      ? []
      : [
          '# Just after ACLs are enabled, the agent has no token and lists no members.',
          `grep -qs '"agent": "' ${file} || alive=0`,
        ]),
    `tries=${SECONDS}`,
    `while [ "$alive" -gt 0 ] && [ "$(servers alive ${quote(name)} | wc -l)" -lt "$alive" ]; do`,
    '  tries=$((tries - 1))',
    '  [ "$tries" -gt 0 ] ||',
    `    fail ${quote(`${name} does not see the other servers. Replace none of them before it does.`)}`,
    '  sleep 1',
    'done',
  ];
}
