/** How the set-up scripts read a folder from `raftyard secrets hosts`. */
import { REPLACED } from '../../desired/acl.js';
import { GOSSIP_KEY, splitTemplate } from '../../desired/secrets.js';
import { revokedPath } from '../../desired/token-identity.js';
import { commandLine, quote } from '../../shell/quote.js';
import { KEY_FILE, OWNER_FILE, TOKENS_FILE } from '../secret-names.js';

/** Returns a template as a shell word that reads its secrets from the folder. */
export const withSecrets = (template: string): string =>
  splitTemplate(template)
    .map((part, index) => {
      if (index % 2 === 0) return quote(part);
      return part === GOSSIP_KEY ? `"$(cat "$secrets/${KEY_FILE}")"` : tokenWord(part);
    })
    .join('');

export const tokenWord = (name: string): string => `"$(token ${quote(name)})"`;

/**
 * Defines the functions for the folder in `$secrets`. `read_secrets` checks it, and must come first.
 * @param owner the name under which it was written
 */
export const secretFunctions = (
  clusterId: string,
  owner: string,
  tokens: readonly string[],
): string => `refuse() {
  fail "$1 Nothing was changed. Write the current secrets with 'raftyard secrets hosts', and pass the directory ${owner} of them."
}
token() {
  awk -v name="$1" '$1 == name { print $2 }' "$secrets/${TOKENS_FILE}"
}
digest_of() {
  printf %s "$(token "$1")" | sha256sum | cut -c 1-64
}
need_token() {
  token "$1" | tr -d '\\n' | grep -Eqx '[0-9a-fA-F-]{36}' || refuse "$secrets lacks the token $1."
  revoked=${quote(revokedPath(clusterId))}
  if [ -e "$revoked" ]; then
    listed=$(cat "$revoked")
    case $listed in *"$(digest_of "$1")"*) refuse "These secrets are outdated: the token $1 was revoked." ;; esac
  fi
}
# Succeeds if Consul has this token, and no rotation has replaced it.
is_current() {
  request "$(token "$1")" GET /v1/acl/token/self
  [ "$status" = 200 ] && ! body_has ${quote(`${REPLACED}"`)}
}
read_secrets() {
  [ -n "$secrets" ] || refuse 'This step needs a directory with secrets.'
  [ -s "$secrets/${OWNER_FILE}" ] || refuse "There are no secrets in $secrets."
  ! grep -qs "$(printf '\\r')" "$secrets"/* || refuse "The line ends of the files in $secrets were converted."
  read -r of_cluster of_host written <"$secrets/${OWNER_FILE}" || refuse "$secrets/${OWNER_FILE} is incomplete."
  [ "$of_cluster" = "$cluster" ] || refuse "The secrets in $secrets belong to another cluster."
  [ "$of_host" = ${quote(owner)} ] || refuse "The secrets in $secrets are those of $of_host."
  case $written in '' | *[!0-9]*) refuse "$secrets/${OWNER_FILE} is damaged." ;; esac
  [ -z "$(find "$secrets/" -type f -perm /077)" ] || fail "Others can read the secrets. Run: chmod -R go= $secrets"
${tokens.map((name) => `  ${commandLine(['need_token', name])}\n`).join('')}}
`;
