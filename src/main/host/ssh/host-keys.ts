/** Verifies host keys before anything is sent to a host. */
import { RaftyardError } from '../../../shared/errors.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { Host } from '../../../shared/topology/types.js';
import { fingerprint, type KnownKey, readKnownHosts } from '../../store/known-hosts.js';
import type { HostKeyQuestion } from '../types.js';
import { fieldsOf } from './wire.js';

/** Files with known host keys. */
export interface KeyFiles {
  readonly trustStore: string;
  readonly knownHosts: readonly string[];
}

/** Asks about a host key that this computer does not know. */
export interface KeyConsents {
  toNewKey(question: HostKeyQuestion): Promise<boolean>;
  toPinnedKey(host: Host): Promise<boolean>;
}

/** The host key that a host presents. */
export interface PresentedKey {
  /** `ssh-ed25519`, as in known_hosts. */
  readonly type: string;
  /** `SHA256:…` */
  readonly fingerprint: string;
  /** Length of an RSA key. Absent for other types, and with OpenSSH, which has its own `RequiredRSASize`. */
  readonly rsaBits?: number | undefined;
}

const LEAST_RSA_BITS = 2048;

/** Known keys of one host, by source. */
export interface HostKeys {
  /** This computer: Raftyard's trust store, and the user's known_hosts. */
  readonly stored: readonly KnownKey[];
  /** Only the document. */
  readonly pinned: readonly KnownKey[];
  /** Never accepted, even if another source lists them. */
  readonly revoked: readonly KnownKey[];
}

/** Returns all known keys of a host. */
export function knownKeys({ address, ssh }: Host, files: KeyFiles): HostKeys {
  const all = readKnownHosts([files.trustStore, ...files.knownHosts], address, ssh.port);
  const revoked = all.filter((key) => key.revoked);
  const pinned = ssh.hostKeys.flatMap((entry): KnownKey[] => {
    const [type, key] = entry.trim().split(/\s+/);
    return type === undefined || key === undefined || revoked.some((one) => one.key === key)
      ? []
      : [{ type, key, revoked: false, from: msg`the document` }];
  });
  return { stored: all.filter((key) => !key.revoked), pinned, revoked };
}

/** Returns the fingerprint (`SHA256:…`) of a known key. */
export const printOf = ({ key }: KnownKey): string => fingerprint(Buffer.from(key, 'base64'));

/** Host key signatures that ssh2 can verify; it throws for others (certificates, security keys, ssh-dss). None with SHA-1. */
const ALGORITHMS: Readonly<Record<string, readonly string[]>> = {
  'ssh-ed25519': ['ssh-ed25519'],
  'ecdsa-sha2-nistp256': ['ecdsa-sha2-nistp256'],
  'ecdsa-sha2-nistp384': ['ecdsa-sha2-nistp384'],
  'ecdsa-sha2-nistp521': ['ecdsa-sha2-nistp521'],
  'ssh-rsa': ['rsa-sha2-512', 'rsa-sha2-256'],
};

/**
 * Returns the key algorithms to offer first, so that a host with several keys presents a known one; keys that all sources list come first.
 */
export function preferredAlgorithms({ stored, pinned }: HostKeys): string[] {
  const agreed = stored.filter(({ key }) => pinned.some((one) => one.key === key));
  const types = [...agreed, ...stored, ...pinned].map((key) => key.type);
  return [...new Set(types.flatMap((type) => ALGORITHMS[type] ?? []))];
}

/** Describes a key blob: its type, followed for RSA by the exponent and the modulus (RFC 4253, section 6.6). */
export function presentedKey(key: Buffer): PresentedKey {
  const [name, , modulus = Buffer.alloc(0)] = fieldsOf(key);
  const type = name === undefined || name.length > 64 ? 'unknown' : name.toString('latin1');
  // Whole bytes count, because some generators create 2047 bits when they are asked for 2048.
  const bytes = modulus.toString('hex').replace(/^(00)+/, '').length / 2;
  return { type, fingerprint: fingerprint(key), rsaBits: type === 'ssh-rsa' ? bytes * 8 : undefined };
}

/**
 * Returns the known key that the host should have presented instead; undefined if none contradicts the presented one. This computer
 * outranks the document: a pinned key never replaces one in known_hosts.
 */
function contradicting(
  { type, fingerprint }: PresentedKey,
  { stored, pinned }: HostKeys,
): KnownKey | undefined {
  const other = (known: readonly KnownKey[]): KnownKey | undefined =>
    known.some((entry) => printOf(entry) === fingerprint)
      ? undefined
      : (known.find((entry) => entry.type === type) ?? known[0]);
  const here = other(stored);
  if (here !== undefined) return here;
  // A stored key of a type that the document does not pin is still valid.
  const ofType = stored.length === 0 ? pinned : pinned.filter((entry) => entry.type === type);
  return other(ofType);
}

/** Returns whether the key is known for the host's name alone, which ssh accepts for any port. */
const isKnownWithoutPort = ({ address, ssh }: Host, shown: string, files: KeyFiles): boolean =>
  ssh.port !== 22 &&
  readKnownHosts([files.trustStore, ...files.knownHosts], address, 22).some(
    (known) => !known.revoked && printOf(known) === shown,
  );

/** Returns why a presented key cannot be accepted; null if no known key contradicts it. */
export function keyConflict(host: Host, presented: PresentedKey, known: HostKeys): RaftyardError | null {
  const { type, fingerprint: shown } = presented;
  const { address } = host;
  const { port } = host.ssh;
  if (known.revoked.some((entry) => printOf(entry) === shown))
    return new RaftyardError(
      'host-key-revoked',
      msg`the host key ${shown} of ${address} port ${port} is revoked`,
      {
        host: host.name,
        hint: msg`Do not connect. Ask the host’s administrator for its new key.`,
      },
    );
  const expected = contradicting(presented, known);
  return expected === undefined
    ? null
    : new RaftyardError(
        'host-key-changed',
        msg`${address} port ${port} presented the ${type} host key ${shown}, but ${expected.from} has the ${expected.type} key ${printOf(expected)}`,
        {
          host: host.name,
          hint: msg`The host may have been reinstalled, or someone may be intercepting the connection. Verify the fingerprint on the host itself before you remove the old key.`,
        },
      );
}

/**
 * Returns null if the key is accepted, else the reason.
 * @param remember stores a key that the user has just accepted
 */
export async function verifyHostKey(
  host: Host,
  presented: PresentedKey,
  files: KeyFiles,
  consents: KeyConsents,
  remember: () => Promise<void>,
): Promise<RaftyardError | null> {
  const known = knownKeys(host, files);
  const { type, fingerprint: shown, rsaBits = LEAST_RSA_BITS } = presented;
  const { address } = host;
  const { port } = host.ssh;
  const conflict = keyConflict(host, presented, known);
  if (conflict !== null) return conflict;
  if (known.stored.length > 0) return null;
  if (isKnownWithoutPort(host, shown, files)) {
    await remember();
    return null;
  }
  if (known.pinned.length > 0) {
    if (await consents.toPinnedKey(host)) return null;
  } else if (rsaBits < LEAST_RSA_BITS) {
    return new RaftyardError(
      'host-key-unknown',
      msg`the RSA host key of ${address} port ${port} has only ${String(rsaBits)} bits, and a new key needs at least ${String(LEAST_RSA_BITS)}`,
      {
        host: host.name,
        hint: msg`Give the host an Ed25519 key: run \`ssh-keygen -A\` there, and restart sshd. To use the short key anyway, add it to ~/.ssh/known_hosts.`,
      },
    );
  } else if (await consents.toNewKey({ host: host.name, address, port, keyType: type, fingerprint: shown })) {
    await remember();
    return null;
  }
  return new RaftyardError(
    'host-key-unknown',
    msg`the ${type} host key ${shown} of ${address} port ${port} is unknown`,
    {
      host: host.name,
      hint: msg`Compare it with \`ssh-keygen -lf\` on the host, then accept it, or all new keys at once${suggest('accept-host-keys')}.`,
    },
  );
}
