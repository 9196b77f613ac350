/** Reads the TLS files of a connection by address. */
import { readFile, stat } from 'node:fs/promises';
import type { AgentOptions } from 'node:https';
import { isIP } from 'node:net';
import tls from 'node:tls';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { fileError } from '../../store/file-error.js';
import { expandHome } from '../ssh/references.js';

/** A bundle of all public CAs has a quarter of this. */
const MAX_BYTES = 1024 * 1024;

/** Returns the text of a PEM file; undefined without a path. @throws RaftyardError io */
export async function readPem(written: string | undefined): Promise<string | undefined> {
  if (written === undefined) return undefined;
  const path = expandHome(written);
  const text = await stat(path)
    .then((found) => (found.isFile() && found.size <= MAX_BYTES ? readFile(path, 'utf8') : ''))
    .catch((error: unknown) => {
      throw fileError(msg`cannot read ${path}`, error);
    });
  if (text.includes('-----BEGIN ')) return text.replace(/^\uFEFF/, '');
  throw new RaftyardError('io', msg`${path} is not a PEM file`);
}

/** Returns Node's CAs with those of the system, which Node offers from 22.15 on; undefined selects Node's alone. */
function systemCas(): string[] | undefined {
  const { getCACertificates: list } = tls as { getCACertificates?: (type: 'default' | 'system') => string[] };
  return list && [...list('default'), ...list('system')];
}

/** Returns the options of an HTTPS agent. @throws RaftyardError io if the client certificate is unusable */
export function tlsOptions(
  { ca, cert, key }: Readonly<Record<'ca' | 'cert' | 'key', string | undefined>>,
  serverName: string | undefined,
): AgentOptions {
  try {
    const secureContext = tls.createSecureContext({ ca: ca ?? systemCas(), cert, key });
    if (serverName === undefined) return { secureContext };
    // Consul's CLI also ignores a port.
    const name = isIP(serverName) === 0 ? serverName.replace(/:\d+$/, '') : serverName;
    return {
      secureContext,
      servername: isIP(name) === 0 ? name : '',
      checkServerIdentity: (_host, certificate) => tls.checkServerIdentity(name, certificate),
    };
  } catch (cause) {
    throw new RaftyardError('io', msg`cannot use the client certificate: ${toEnvelope(cause).message}`, {
      hint: msg`The key must belong to the certificate, and must not be encrypted.`,
      cause,
    });
  }
}
