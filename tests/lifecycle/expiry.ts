/** Puts a cluster into the state in which it is after its certificates have expired, without waiting for that. */
// @peculiar/x509 needs reflect-metadata to be imported first.
import 'reflect-metadata';
import { createPrivateKey, webcrypto } from 'node:crypto';
import { X509Certificate, X509CertificateGenerator } from '@peculiar/x509';
import { CA_CERTIFICATE, CA_KEY } from '../../src/shared/desired/index.js';
import type { Node, Operator } from './operator.js';

const DAY_MS = 86_400_000;

/** Returns the same certificate, signed by the same CA, with an expiry date one day in the past. */
async function expired(pem: string, ca: string, caKey: string): Promise<string> {
  const old = new X509Certificate(pem);
  const notAfter = Date.now() - DAY_MS;
  const der = createPrivateKey(caKey).export({ type: 'pkcs8', format: 'der' });
  const curve = { name: 'ECDSA', namedCurve: 'P-256' };
  const made = await X509CertificateGenerator.create(
    {
      serialNumber: old.serialNumber,
      subject: old.subjectName,
      issuer: new X509Certificate(ca).subjectName,
      notBefore: new Date(notAfter - (old.notAfter.getTime() - old.notBefore.getTime())),
      notAfter: new Date(notAfter),
      signingKey: await webcrypto.subtle.importKey('pkcs8', der, curve, false, ['sign']),
      signingAlgorithm: { name: 'ECDSA', hash: 'SHA-256' },
      publicKey: old.publicKey,
      extensions: old.extensions,
    },
    webcrypto as never,
  );
  return `${made.toString('pem').trim()}\n`;
}

/** Replaces the certificate of a server with an expired one, in the vault and on its host. The agent reads it at its next start. */
export async function expireCertificate(
  operator: Pick<Operator, 'secret' | 'replaceSecret'>,
  { name, machine }: Pick<Node, 'name' | 'machine'>,
): Promise<void> {
  const secret = `tls-cert/${name}`;
  const certificate = await expired(
    await operator.secret(secret),
    await operator.secret(CA_CERTIFICATE),
    await operator.secret(CA_KEY),
  );
  await operator.replaceSecret(secret, certificate);
  await machine.run(`cat >/opt/consul/.secret/agent/agent.pem <<'END'\n${certificate}END`);
}
