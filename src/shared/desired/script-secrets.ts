/** The part of consul-start.sh that handles secrets: the script receives them once, and never contains them. */
import { flushFile } from '../shell/flush.js';
import { quote } from '../shell/quote.js';
import type { SecurePart } from '../topology/secure-parts.js';
import { baseName, parent } from './paths.js';
import { freshTemplateOf, GOSSIP_KEY, secretPlaceholder } from './secrets.js';
import type { DesiredNode, SecretFile } from './types.js';

const octal = (mode: number): string => mode.toString(8);

/** Returns shell code that creates the root-only directory and the subdirectory that the container mounts. */
function makeDirectory({ root, path }: SecretFile): string {
  const directory = quote(parent(path));
  return `mkdir -p ${quote(root)} && chmod 700 ${quote(root)} && mkdir -p ${directory} && chmod 755 ${directory}`;
}

const cannotWrite = (path: string): string => `Cannot write ${path}; run this script as root.`;

/** Lengths of the keys from `consul keygen`, as a shell pattern: Base64 of 32 bytes, in older versions of 16. Consul also accepts 24. */
export const KEY_LENGTHS = '24 | 32 | 44';

/** The same as a regular expression. */
export const KEY_PATTERN = '([A-Za-z0-9+/]{22}==|[A-Za-z0-9+/]{32}|[A-Za-z0-9+/]{43}=)';

/** Lines that the secret file contains if a part is secured, at every stage. */
const MARKS: Readonly<Record<SecurePart, string>> = {
  gossip: `^  "encrypt": "${KEY_PATTERN}",?$`,
  tls: '^ +"verify_outgoing": (true|false),?$',
  acl: '^    "enabled": true,?$',
};

/**
 * Returns a command that succeeds if the secret file is complete and has everything the document requires. Existence is not enough: with an
 * empty file, Consul starts unencrypted and allows every request.
 */
export function testSecret({ path, parts }: Pick<SecretFile, 'path' | 'parts'>): string {
  // The last line: the file is not truncated.
  return ['^}$', ...parts.map(({ part }) => MARKS[part])]
    .map((mark) => `grep -Eqs ${quote(mark)} ${quote(path)}`)
    .join(' && ');
}

/** Returns a command that writes the secret file and the certificates to the disk; otherwise a power failure can leave them empty. */
export const flushSecrets = ({ path }: SecretFile): string =>
  `for file in ${quote(parent(path))}/*; do ${flushFile('"$file"')}; done`;

/** Pattern of the last line of a certificate or key. */
export const PEM_END = '^-----END ';

/**
 * Returns shell code that takes the key from the environment or a file, and stores it where only root can read it. printf is a shell
 * builtin, so that the key is in no process list either.
 */
function writeKey(secret: SecretFile, tokens: boolean): string[] {
  const [before = '', after = ''] = freshTemplateOf(secret).trimEnd().split(secretPlaceholder(GOSSIP_KEY));
  const missing = `This cluster's gossip is encrypted, and its key is not on this host yet. Give it once: set CONSUL_GOSSIP_KEY, or CONSUL_GOSSIP_KEY_FILE to a file that only you can read (mode 600). All hosts have the same key; consul keygen makes one.`;
  return [
    '',
    '# The gossip key is stored in a root-only directory, never in this script.',
    `key=\${CONSUL_GOSSIP_KEY:-}`,
    `key_file=\${CONSUL_GOSSIP_KEY_FILE:-}`,
    'unset CONSUL_GOSSIP_KEY CONSUL_GOSSIP_KEY_FILE',
    'if [ -z "$key" ] && [ -n "$key_file" ]; then',
    '  [ -f "$key_file" ] || fail "$key_file is no file."',
    '  [ -z "$(find "$key_file" -prune -perm /077)" ] || fail "Others can read $key_file: chmod 600 it first."',
    '  key=$(cat "$key_file")',
    '  [ -n "$key" ] || fail "$key_file is empty."',
    'fi',
    'if [ -n "$key" ]; then',
    '  case $key in',
    "    *[!A-Za-z0-9+/=]*) fail 'The gossip key is not one that consul keygen makes.' ;;",
    '  esac',
    `  case \${#key} in`,
    `    ${KEY_LENGTHS}) ;;`,
    "    *) fail 'The gossip key is not as long as one that consul keygen makes.' ;;",
    '  esac',
    'fi',
    // Keep an existing file: it may contain tokens that this script cannot restore.
    tokens ? 'if [ -n "$key" ] && ! has_secrets; then' : 'if [ -n "$key" ]; then',
    `  if ! { ${makeDirectory(secret)} &&`,
    `    put ${quote(secret.path)} ${octal(secret.mode)} ${quote(before)}"$key"${quote(after)}; }; then`,
    `    fail ${quote(cannotWrite(secret.path))}`,
    '  fi',
    'fi',
    `has_secrets || fail ${quote(missing)}`,
  ];
}

/** Returns shell code that writes the file; without a gossip key it contains no secret. */
function writeSettings(secret: SecretFile, tokens: boolean): string[] {
  return [
    '',
    '# Write the TLS and ACL settings.',
    `if ${tokens ? '! has_secrets && ' : ''}! { ${makeDirectory(secret)} &&`,
    `  put ${quote(secret.path)} ${octal(secret.mode)} ${quote(freshTemplateOf(secret).trimEnd())}; }; then`,
    `  fail ${quote(cannotWrite(secret.path))}`,
    'fi',
  ];
}

/** Returns shell code that copies certificates from a folder: the cluster's CA, and the agent's own certificate and key, if it has them. */
function writeCertificates(secret: SecretFile): string[] {
  const names = secret.files.map(({ path }) => baseName(path));
  if (names.length === 0) return [];
  const directory = parent(secret.path);
  const missing = `The agents of this cluster talk TLS, and this one's certificates are not on this host yet. Give them once: set CONSUL_TLS_DIR to a folder with ${names.join(', ')}, a key among them readable by you only (mode 600). raftyard secrets certificates writes such folders.`;
  return [
    '',
    '# Copy the certificates into the root-only directory once.',
    `tls=\${CONSUL_TLS_DIR:-}`,
    'unset CONSUL_TLS_DIR',
    'certificate() {',
    '  if [ -n "$tls" ]; then',
    '    [ -f "$tls/$1" ] || fail "$tls/$1 is no file."',
    '    case $1 in',
    '      *-key.pem)',
    '        [ -z "$(find "$tls/$1" -prune -perm /077)" ] || fail "Others can read $tls/$1: chmod 600 it first."',
    '        ;;',
    '    esac',
    `    grep -qs -e ${quote(PEM_END)} "$tls/$1" || fail "$tls/$1 is not whole."`,
    `    if ! { ${makeDirectory(secret)} && put ${quote(directory)}/"$1" ${octal(secret.mode)} "$(cat "$tls/$1")"; }; then`,
    `      fail ${quote(cannotWrite(directory))}`,
    '    fi',
    `  elif ! grep -qs -e ${quote(PEM_END)} ${quote(directory)}/"$1"; then`,
    `    fail ${quote(missing)}`,
    '  fi',
    '}',
    ...names.map((name) => `certificate ${name}`),
  ];
}

/** Returns the part of consul-start.sh that handles the secrets of a node; empty if it has none. */
export function writeSecrets({ secret }: Pick<DesiredNode, 'secret'>): string[] {
  if (secret === undefined) return [];
  const keyed = secret.parts.some(({ part }) => part === 'gossip');
  const tokens = secret.parts.some(({ part }) => part === 'acl');
  return [
    ...(keyed || tokens
      ? [
          '',
          '# Checks that the secrets file is complete. With an empty file, Consul would start unsecured.',
          'has_secrets() {',
          `  ${testSecret(secret)}`,
          '}',
        ]
      : []),
    ...(keyed ? writeKey(secret, tokens) : writeSettings(secret, tokens)),
    ...writeCertificates(secret),
  ];
}
