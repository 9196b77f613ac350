/** Opens private keys in the formats of OpenSSH, OpenSSL and PuTTY, for ssh2, which reads only some of them. */
import { createPrivateKey, type KeyObject } from 'node:crypto';
import ssh2, { type ParsedKey } from 'ssh2';
import { type Message, msg } from '../../../shared/text/index.js';
import { decodeLeniently } from '../../../shared/user-files.js';
import { readPpk } from './ppk.js';
import { fieldsOf, joined } from './wire.js';

/** Why a key file cannot be used. */
export interface KeyFileProblem {
  readonly why: Message;
  /** A passphrase is missing. */
  readonly locked?: true;
}

const LOCKED: KeyFileProblem = { why: msg`it is encrypted`, locked: true };
const WRONG: KeyFileProblem = { why: msg`the passphrase is wrong` };
const UNSUPPORTED: KeyFileProblem = { why: msg`it is damaged or of an unsupported type` };
const OTHER_CIPHER: KeyFileProblem = {
  why: msg`its encryption is not supported; re-encrypt it with \`ssh-keygen -p -f\``,
};

const PEM = /-----BEGIN ((?:[A-Z0-9]+ )*)PRIVATE KEY-----[\s\S]+?-----END \1PRIVATE KEY-----/;
const MAGIC = Buffer.from('openssh-key-v1\0');

const parsedBySsh2 = (text: string | Buffer, passphrase?: string): ParsedKey | null => {
  try {
    // Some files make the library throw instead of returning an error.
    const key = ssh2.utils.parseKey(text, passphrase);
    return key instanceof Error ? null : key;
  } catch {
    return null;
  }
};

/** Returns an ed25519 key in OpenSSH's format, the only one that ssh2 reads it from. */
function ed25519File(key: KeyObject): string {
  const { x = '', d = '' } = key.export({ format: 'jwk' });
  const [half, seed] = [x, d].map((part) => Buffer.from(part, 'base64url'));
  const [publicHalf, secret] = [half ?? MAGIC, seed ?? MAGIC];
  const publicBlob = joined('ssh-ed25519', publicHalf);
  const checks = Buffer.alloc(8);
  const body = Buffer.concat([
    checks,
    joined('ssh-ed25519', publicHalf, Buffer.concat([secret, publicHalf]), ''),
  ]);
  const padding = Buffer.from(Array.from({ length: (8 - (body.length % 8)) % 8 }, (_, index) => index + 1));
  const count = Buffer.from([0, 0, 0, 1]);
  const file = Buffer.concat([
    MAGIC,
    joined('none', 'none', ''),
    count,
    joined(publicBlob, Buffer.concat([body, padding])),
  ]);
  return `-----BEGIN OPENSSH PRIVATE KEY-----\n${file.toString('base64')}\n-----END OPENSSH PRIVATE KEY-----\n`;
}

function forSsh2(key: KeyObject): ParsedKey | KeyFileProblem {
  const type = key.asymmetricKeyType;
  const text =
    type === 'rsa'
      ? key.export({ type: 'pkcs1', format: 'pem' })
      : type === 'ec'
        ? key.export({ type: 'sec1', format: 'pem' })
        : type === 'ed25519'
          ? ed25519File(key)
          : '';
  return parsedBySsh2(text) ?? UNSUPPORTED;
}

function openPem(pem: string, passphrase: string | undefined): ParsedKey | KeyFileProblem {
  const encrypted = /^-----BEGIN ENCRYPTED |^Proc-Type: 4,ENCRYPTED/m.test(pem);
  if (encrypted && passphrase === undefined) return LOCKED;
  try {
    return forSsh2(createPrivateKey({ key: pem, ...(passphrase === undefined ? {} : { passphrase }) }));
  } catch {
    return encrypted ? WRONG : UNSUPPORTED;
  }
}

function openOpenSsh(pem: string, passphrase: string | undefined): ParsedKey | KeyFileProblem {
  const data = Buffer.from(pem.replace(/-----[^-]+-----/g, ''), 'base64');
  const cipher = fieldsOf(data.subarray(MAGIC.length))[0]?.toString('latin1');
  const encrypted = cipher !== 'none';
  if (encrypted && passphrase === undefined) return LOCKED;
  const key = parsedBySsh2(pem, passphrase);
  if (key !== null) return key;
  return !encrypted ? UNSUPPORTED : cipher?.startsWith('aes') === true ? WRONG : OTHER_CIPHER;
}

/** Returns the key in a file: a private one, or a public one from a `.pub` file. */
export async function openKey(file: Buffer, passphrase?: string): Promise<ParsedKey | KeyFileProblem> {
  // As for ssh, a key's comment may be in any encoding.
  const text = decodeLeniently(file).replaceAll('\r\n', '\n');
  if (/^PuTTY-User-Key-File-/.test(text)) {
    const jwk = await readPpk(text, passphrase);
    if (typeof jwk === 'string') return { locked: LOCKED, wrong: WRONG, unsupported: UNSUPPORTED }[jwk];
    return forSsh2(createPrivateKey({ key: jwk, format: 'jwk' }));
  }
  const [pem, label] = PEM.exec(text) ?? [];
  if (pem === undefined) return parsedBySsh2(file) ?? { why: msg`it is not a private key` };
  return label === 'OPENSSH ' ? openOpenSsh(pem, passphrase) : openPem(pem, passphrase);
}
