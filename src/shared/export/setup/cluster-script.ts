/** consul-cluster.sh: what an apply does once for the whole cluster, which is ACLs and autopilot. */
import { autopilotChanges, imageFamily } from '../../consul/index.js';
import {
  aclObjects,
  DNS_POLICY,
  formerToken,
  MANAGEMENT_DESCRIPTION,
  MANAGEMENT_TOKEN,
} from '../../desired/acl.js';
import { CLUSTER_LABEL } from '../../desired/labels.js';
import { secretPlaceholder, secretRoot } from '../../desired/paths.js';
import { ANONYMOUS, accessorOf } from '../../desired/token-identity.js';
import type { AclToken, DesiredNode } from '../../desired/types.js';
import { commandLine, quote } from '../../shell/quote.js';
import type { Topology } from '../../topology/types.js';
import { has } from '../../versions/index.js';
import { CLUSTER_FOLDER } from '../secret-names.js';
import { CLUSTER_SCRIPT } from './scope.js';
import { secretFunctions, tokenWord, withSecrets } from './secret-reader.js';
import { scriptHead } from './shell.js';

/** Returns the names of the tokens that the script needs. */
export const clusterTokens = (topology: Topology): string[] => [
  MANAGEMENT_TOKEN,
  ...aclObjects(topology).tokens.map(({ secret }) => secret),
];

const tokenBody = ({ secret, description, policies }: AclToken, accessor?: string): string =>
  withSecrets(
    JSON.stringify({
      AccessorID: accessor,
      SecretID: secretPlaceholder(secret),
      Description: description,
      Policies: policies.map((Name) => ({ Name })),
    }),
  );

const MANAGEMENT = tokenBody({
  secret: MANAGEMENT_TOKEN,
  description: MANAGEMENT_DESCRIPTION,
  policies: ['global-management'],
});

/** Source: https://developer.hashicorp.com/consul/api-docs/acl#bootstrap-acls */
const BOOTSTRAP = `field() {
  printf '%s\\n' "$body" | sed -n "s/.*\\"$1\\":\\"\\([^\\"]*\\)\\".*/\\1/p"
}
if ! is_current ${MANAGEMENT_TOKEN}; then
  request '' PUT /v1/acl/bootstrap "{\\"BootstrapSecret\\":\\"$management\\"}"
  if [ "$status" = 200 ]; then
    # Consul before 1.15 chooses the secret itself. That token stays on the disk until ours exists, in case this script is interrupted.
    [ "$(field SecretID)" = "$management" ] || put "$first" 600 field SecretID >/dev/null
  elif [ ! -s "$first" ]; then
    refuse 'These secrets are outdated, or from another vault: the cluster has another management token.'
  fi
  is_current ${MANAGEMENT_TOKEN} || must "$(cat "$first")" PUT /v1/acl/token ${MANAGEMENT}
  say 'changed: the management token'
fi
if [ -s "$first" ]; then
  request "$(cat "$first")" GET /v1/acl/token/self
  [ "$status" != 200 ] || must "$management" DELETE "/v1/acl/token/$(field AccessorID)"
  rm "$first"
fi
must "$management" GET /v1/acl/token/self
if body_has 'Bootstrap Token'; then must "$management" PUT "/v1/acl/token/$(field AccessorID)" ${MANAGEMENT}; fi
`;

const COMPARE_TOKENS = `# Consul forgets a deleted token, so the digests of those that it has had are kept beside its data.
created=$(docker exec -u 0 "$container" sh -c '[ ! -e "$1" ] || cat "$1"' sh "$ledger")
must "$management" GET /v1/acl/tokens
present=$body
missing=' '
# compare_token NAME ACCESSOR ACCESSOR_AFTER_ROTATION
compare_token() {
  case $present in
    *"$2"* | *"$3"*) is_current "$1" || refuse "These secrets are outdated: the token $1 was replaced." ;;
    *)
      case $created in *"$(digest_of "$1")"*)
        fail "The token $1 was deleted, and is not created again. Nothing was changed. Remove what uses it from the document, or replace the tokens with 'raftyard acl-reset'." ;;
      esac
      missing="$missing$1 "
      ;;
  esac
}`;

const PUT_POLICY = `must "$management" GET /v1/acl/policies
policies=$body
# put_policy NAME BODY
put_policy() {
  id=$(printf '%s\\n' "$policies" | sed -n "s/.*\\"ID\\":\\"\\([^\\"]*\\)\\",\\"Name\\":\\"$1\\".*/\\1/p")
  must "$management" PUT "/v1/acl/policy\${id:+/$id}" "$2"
  case $policies in *"$(field Hash)"*) ;; *) say "changed: the policy $1" ;; esac
}`;

const DNS_LINK = JSON.stringify({ Name: DNS_POLICY.name });

const ALLOW_DNS = `# DNS uses the anonymous token. This precedes the other tokens, so a server that knows one of those also has this change.
must "$management" GET /v1/acl/token/${ANONYMOUS}
if ! body_has '"${DNS_POLICY.name}"'; then
  must "$management" PUT /v1/acl/token/${ANONYMOUS} "$(printf '%s\\n' "$body" |
    sed -e 's/"Policies":\\[{/"Policies":[${DNS_LINK},{/' -e t -e 's/}$/,"Policies":[${DNS_LINK}]}/')"
  say 'changed: the anonymous token'
fi
`;

const PUT_TOKEN = `# put_token NAME BODY
put_token() {
  case $missing in *" $1 "*)
    must "$management" PUT /v1/acl/token "$2"
    say "changed: the token $1"
    ;;
  esac
  case $created in
    *"$(digest_of "$1")"*) ;;
    *) digest_of "$1" | docker exec -i -u 0 "$container" sh -c 'cat >>"$1"' sh "$ledger" ;;
  esac
}`;

/** Returns the command that makes the host's server take a Raft snapshot; see engine/apply/anonymous-token.ts. @param token a shell word */
export const raftSnapshot = (
  token: string,
): string => `# Without a Raft snapshot, the anonymous token can lose its policy after a power failure, which ends DNS.
within 60 consul_as ${token} ${quote('f=$(mktemp) && trap "rm -f $f" EXIT && consul snapshot save -stale "$f"')} >/dev/null ||
  fail "$container cannot take a Raft snapshot."`;

function aclLines(topology: Topology, { workdir, container }: DesiredNode): string[] {
  const { policies, tokens } = aclObjects(topology);
  const accessor = (name: string): string => accessorOf(topology.id, name);
  return [
    `first=${quote(`${secretRoot(workdir)}/bootstrap-token`)}`,
    `ledger=${quote(`${imageFamily(container.image).dataDir}/raftyard-tokens`)}`,
    BOOTSTRAP,
    COMPARE_TOKENS,
    ...tokens.map(({ secret }) =>
      commandLine(['compare_token', secret, accessor(secret), accessor(formerToken(secret))]),
    ),
    '',
    PUT_POLICY,
    ...policies.map(({ name: Name, description: Description, rules: Rules }) =>
      commandLine(['put_policy', Name, JSON.stringify({ Name, Description, Rules })]),
    ),
    '',
    ALLOW_DNS,
    PUT_TOKEN,
    ...tokens.map((token) => `put_token ${quote(token.secret)} ${tokenBody(token, accessor(token.secret))}`),
    '',
    raftSnapshot('"$management"'),
  ];
}

const autopilotLines = ({ datacenters, autopilot }: Topology): string[] =>
  datacenters.map(({ name, nodes }) => {
    const minQuorum = nodes.filter(({ role }) => role === 'server').length;
    const command = commandLine([
      ...['consul', 'operator', 'autopilot', 'set-config', `-datacenter=${name}`],
      ...autopilotChanges({ ...autopilot, minQuorum }).map(({ option, value }) => `${option}=${value}`),
    ]);
    return `within 60 consul_as "$management" ${quote(command)} >/dev/null || fail 'Autopilot cannot be configured.'`;
  });

/** Returns the script for the server that runs it. */
export function clusterScript(topology: Topology, server: DesiredNode): string {
  const { acl } = topology.secure;
  return [
    ...scriptHead(CLUSTER_SCRIPT, server, [
      'Configures the cluster as a whole. Run it on this server only, once all servers have started. Written by Raftyard.',
      ...(acl
        ? [
            '',
            `  ${CLUSTER_SCRIPT} SECRETS   SECRETS is the directory ${CLUSTER_FOLDER} from "raftyard secrets hosts"`,
          ]
        : []),
    ]),
    ...(acl
      ? [
          secretFunctions(topology.id, CLUSTER_FOLDER, clusterTokens(topology)),
          `secrets=\${1-}`,
          'read_secrets',
        ]
      : []),
    `management=${acl ? tokenWord(MANAGEMENT_TOKEN) : "''"}`,
    `[ "$(label_of "$container" ${CLUSTER_LABEL})" = "$cluster" ] ||`,
    `  fail "This host has no agent $container. Run the step 'start' on every server first. Nothing was changed."`,
    'need_leader',
    '',
    ...(acl ? aclLines(topology, server) : []),
    ...(has(server.version, 'key', 'autopilot.min_quorum') ? autopilotLines(topology) : []),
    `say "The cluster is configured. Next, run the step 'join' on every host."`,
    '',
  ].join('\n');
}
