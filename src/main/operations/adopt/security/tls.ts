/**
 * Reads the certificates and TLS settings of a cluster that is being adopted.
 * Source: https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/tls
 */
import { CA_CERTIFICATE, CA_KEY, certificateNames } from '../../../../shared/desired/index.js';
import { suppliedCertificate } from '../../../../shared/desired/kept-security.js';
import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import type { PlanIssue } from '../../../../shared/plan/types.js';
import { msg } from '../../../../shared/text/index.js';
import type { KeptSettings } from '../../../../shared/topology/kept-security.js';
import { has } from '../../../../shared/versions/index.js';
import { expiryOf } from '../../../consul/certificates.js';
import { readSupplied, suppliedValues } from '../../../engine/secrets/supplied.js';
import { certificatesIn } from '../../../probes/certificates/pem.js';
import { cannotKeep, type Inherited, NOT_USED, type Source } from './source.js';

type Protocol = 'internal_rpc' | 'https' | 'grpc';

/** Returns the keys that set something for a protocol, by precedence. */
const keysOf = (protocol: Protocol, key: string): string[] => [
  `tls.${protocol}.${key}`,
  `tls.defaults.${key}`,
  key,
];

export const filesOf = ({ config }: Pick<Source, 'config'>, protocol: Protocol) => ({
  ca: config.text(...keysOf(protocol, 'ca_file'), ...keysOf(protocol, 'ca_path')),
  certificate: config.text(...keysOf(protocol, 'cert_file')),
  key: config.text(...keysOf(protocol, 'key_file')),
});

function verifiesIncoming({ config, version }: Source, protocol: Protocol, older: string): boolean {
  // Without the tls block, the protocol's own key cannot turn the general one off.
  if (!has(version, 'key', 'tls'))
    return [older, 'verify_incoming'].map((key) => config.flag(key)).includes(true);
  return config.flag(...keysOf(protocol, 'verify_incoming').toSpliced(1, 0, older)) === true;
}

function settingsOf(agent: Source): KeptSettings {
  const { config, role } = agent;
  const server = role === 'server';
  const hostname = config.flag(...keysOf('internal_rpc', 'verify_server_hostname'));
  const outgoing = config.flag(...keysOf('internal_rpc', 'verify_outgoing')) || hostname;
  const [issues, asks] = [config.flag('auto_encrypt.allow_tls'), config.flag('auto_encrypt.tls')];
  const serverName = config.text('server_name');
  const list = (key: string): string[] => [config.get(key) ?? []].flat().map(String);
  const [dnsSan, ipSan] = [list('auto_encrypt.dns_san'), list('auto_encrypt.ip_san')];
  const grpc = config.flag('tls.grpc.verify_incoming', 'tls.defaults.verify_incoming');
  return {
    ...(!verifiesIncoming(agent, 'internal_rpc', 'verify_incoming_rpc') &&
      server && { verifyIncoming: false }),
    ...(!outgoing && { verifyOutgoing: false }),
    ...(!hostname && { verifyServerHostname: false }),
    ...(verifiesIncoming(agent, 'https', 'verify_incoming_https') && { verifyIncomingHttps: true }),
    ...(grpc && { verifyIncomingGrpc: true }),
    ...(config.flag('tls.grpc.use_auto_cert') && { grpcAutoCert: true }),
    ...(serverName !== undefined && { serverName }),
    ...(!(server ? issues : asks) && { autoEncrypt: false }),
    ...(!server &&
      !asks &&
      filesOf(agent, 'internal_rpc').certificate === undefined && { certificate: false }),
    ...(dnsSan.length > 0 && { dnsSan }),
    ...(ipSan.length > 0 && { ipSan }),
  };
}

/** Returns the CAs that an agent trusts, and its own certificate; null without TLS. @throws RaftyardError usage with the reason */
async function certificatesOf(agent: Source, { autoEncrypt }: KeptSettings) {
  const files = filesOf(agent, 'internal_rpc');
  for (const protocol of ['https', 'grpc'] as const) {
    const own = filesOf(agent, protocol);
    if ((['ca', 'certificate', 'key'] as const).some((file) => (own[file] ?? files[file]) !== files[file]))
      throw new RaftyardError('usage', msg`tls.${protocol} has other certificates than tls.internal_rpc`);
  }
  const automatic = agent.role === 'client' && autoEncrypt !== false;
  if (files.ca === undefined && files.certificate === undefined && !automatic) return null;
  const read = async (path: string | undefined): Promise<string> =>
    path === undefined ? '' : await agent.read(path);
  const trusted = certificatesIn(await read(files.ca)).map(String);
  if (trusted.length === 0) throw new RaftyardError('usage', msg`ca_file names no readable CA certificate`);
  if (agent.role === 'client' && files.certificate === undefined) return { trusted };
  if (automatic) throw new RaftyardError('usage', msg`it has both cert_file and auto_encrypt.tls`);
  const text = `${await read(files.certificate)}\n${await read(files.key)}`;
  return { trusted, pair: readSupplied(text, trusted.join('')) };
}

const renewal = (hasKey: boolean, ends: string): PlanIssue =>
  hasKey
    ? {
        severity: 'note',
        code: 'adoption-certificates',
        message: msg`The agents keep their certificates until they are due. Raftyard stores the CA’s key, renews those that no other program renews, and issues those of new nodes`,
      }
    : {
        severity: 'confirm',
        code: 'adoption-certificates',
        message: msg`The agents keep their certificates; the first expires at ${ends}. Without the CA’s key, you must renew them and supply those of new nodes`,
        hint: msg`Plans ask for each certificate when it is needed. To let Raftyard issue them, adopt with the CA’s key.`,
      };

/** @param caKey PEM @throws RaftyardError usage if the agents do not trust that key's CA */
export async function inheritTls(agents: readonly Source[], caKey: string | undefined): Promise<Inherited> {
  const kept = new Map<string, KeptSettings>();
  const secrets: Record<string, string> = {};
  const issues: PlanIssue[] = [];
  const all = await Promise.all(
    agents.map(async (agent) => {
      const settings = settingsOf(agent);
      try {
        return { agent, settings, found: await certificatesOf(agent, settings) };
      } catch (error) {
        if (!(error instanceof RaftyardError) || error.code !== 'usage') throw error;
        return { agent, settings, reason: msg`${toEnvelope(error).message}` };
      }
    }),
  );
  const trusted = [...new Set(all.flatMap(({ found }) => found?.trusted ?? []))];
  for (const { agent, settings, found, reason } of all) {
    const { node, role, host } = agent;
    if (found === null) continue;
    kept.set(node, settings);
    if (reason !== undefined) issues.push(cannotKeep(agent, reason));
    else if (new Set(found.trusted).size < trusted.length)
      issues.push({
        severity: 'confirm',
        code: 'adoption-certificates',
        host,
        message: msg`${node} will also trust the CAs that only other agents trust now`,
      });
    const names = { ...certificateNames(node), supplied: suppliedCertificate(role, node) };
    if (found?.pair !== undefined) Object.assign(secrets, suppliedValues(names, found.pair));
  }
  if (kept.size === 0 && caKey !== undefined)
    throw new RaftyardError('usage', msg`a CA key was given, but the agents do not use TLS`);
  if (trusted.length === 0) return { ...NOT_USED, kept, issues };
  secrets[CA_CERTIFICATE] = trusted.join('');
  // Loaded on demand: the certificate library is large.
  if (caKey !== undefined)
    secrets[CA_KEY] = await (await import('../../../engine/secrets/ca.js')).readCaKey(
      caKey,
      trusted.join(''),
    );
  const [ends = ''] = all.flatMap(({ found }) => expiryOf(found?.pair?.certificate ?? '') ?? []).sort();
  return { kept, secrets, issues: [...issues, renewal(caKey !== undefined, ends)] };
}
