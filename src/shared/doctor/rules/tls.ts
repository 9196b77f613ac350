/** Certificates and TLS settings that keep agents from calling the servers. */
import type { InspectedCertificate } from '../../live/inspection.js';
import { visibleIn } from '../../reading.js';
import { msg } from '../../text/index.js';
import {
  type Agent,
  atAgent,
  blameLinks,
  type Case,
  type Cause,
  type CauseRule,
  type Configured,
  complained,
  eachPool,
  isBlamed,
  isTroubled,
  ofCallers,
  quoted,
  running,
  saw,
} from './case.js';

const dateOf = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z');
const TLS_ERROR = /x509:|tls:|Non-TLS connection/;

export const certificatesOf = ({ seen }: Agent) => visibleIn(seen.certificates);

/** Returns the certificates that must be valid for an agent: its own, and the newest CA, since a bundle may keep a former one. */
export function neededBy(agent: Agent): (InspectedCertificate & { readonly isCa: boolean })[] {
  const { own, authorities: [ca] = [] } = certificatesOf(agent) ?? {};
  return [...(ca ? [{ ...ca, isCa: true }] : []), ...(own ? [{ ...own, isCa: false }] : [])];
}

/** Returns a cause that also explains the problems of the agents that can no longer call this one. */
function atHolder(
  c: Case,
  agent: Configured,
  cause: Pick<Cause, 'code' | 'message' | 'evidence' | 'targets' | 'next'>,
): Cause {
  const ofAgent = ofCallers(c, agent);
  const [logged] = [agent, ...running(c)].flatMap((one) => complained(one, TLS_ERROR));
  return atAgent(c, agent, {
    ...cause,
    evidence: [...cause.evidence, ...(logged ? [logged] : [])],
    explains: (problem) =>
      ofAgent(problem) || (problem.code === 'certificate-expired' && problem.node === agent.node),
  });
}

function validity(c: Case, agent: Configured): Cause | undefined {
  const { node, host, machine, seen } = agent;
  const now = seen.certificates.at;
  const isValidAt = (at: number) => (one: InspectedCertificate) => one.validFrom <= at && at < one.validTo;
  const needed = neededBy(agent);
  const offset = machine?.clockOffsetMs ?? 0;
  const period = ({ subject, validFrom, validTo }: InspectedCertificate) =>
    saw(agent, msg`${subject} is valid from ${dateOf(validFrom)} to ${dateOf(validTo)}`);
  const invalid = needed.find((one) => !isValidAt(now)(one) && !isValidAt(now + offset)(one));
  if (invalid !== undefined) {
    const isOver = invalid.validTo <= now;
    const [end, start] = [dateOf(invalid.validTo), dateOf(invalid.validFrom)];
    return atHolder(c, agent, {
      code: isOver ? 'certificate-expired' : 'certificate-not-yet-valid',
      message: !isOver
        ? msg`a certificate of ${node} is not valid before ${start}`
        : invalid.isCa
          ? msg`the CA certificate of ${node} expired at ${end}`
          : msg`the certificate of ${node} expired at ${end}`,
      evidence: [period(invalid)],
    });
  }
  const misjudged = needed.find((one) => !isValidAt(now + offset)(one));
  return (
    misjudged &&
    atHolder(c, agent, {
      code: 'clock-wrong',
      message: msg`the clock of ${host} is wrong, so ${node} takes valid certificates for invalid`,
      evidence: [saw(agent, msg`its clock shows ${dateOf(now + offset)}`), period(misjudged)],
    })
  );
}

/** Only servers accept RPC connections, and they check a caller's certificate only with `verify_incoming`. */
const verifies = (verifier: Configured, holder: Configured): boolean =>
  holder.isServer || (verifier.isServer && verifier.settings.tls.verifyIncoming);

function trust(c: Case, pool: readonly Configured[]): Cause[] {
  const links = pool.flatMap((holder) =>
    pool.flatMap((verifier) =>
      verifier !== holder &&
      verifies(verifier, holder) &&
      certificatesOf(holder)?.own?.distrustedBy.includes(verifier.node)
        ? // A client is blamed before a server, and a certificate before a CA file.
          holder.isServer && !verifier.isServer
          ? { from: holder.node, to: verifier.node, holder, verifier }
          : { from: verifier.node, to: holder.node, holder, verifier }
        : [],
    ),
  );
  return blameLinks(links).flatMap(({ node, links: [link] }) => {
    if (link === undefined) return [];
    const { holder, verifier } = link;
    const [own, cas] = [certificatesOf(holder)?.own, certificatesOf(verifier)?.authorities ?? []];
    return atHolder(c, holder.node === node ? holder : verifier, {
      code: 'certificate-untrusted',
      message:
        holder.node === node
          ? msg`the certificate of ${node} is not from the CA that ${verifier.node} trusts`
          : msg`${node} does not trust the CA that issued the certificate of ${holder.node}`,
      evidence: [
        saw(holder, msg`its certificate was issued by ${own?.issuer ?? ''}`),
        saw(verifier, msg`its CA file has only ${cas.map(({ subject }) => subject)}`),
      ],
    });
  });
}

const matches = (pattern: string, name: string): boolean =>
  [name, name.replace(/^[^.]+/, '*')].includes(pattern.toLowerCase());

function checkCertificateUse(c: Case, agent: Configured, pool: readonly Configured[]): Cause | undefined {
  const { node, isServer, settings } = agent;
  const own = certificatesOf(agent)?.own;
  if (own === undefined) return undefined;
  const name = `server.${settings.datacenter}.${settings.domain}`;
  const others = pool.filter((other) => other !== agent);
  if (
    isServer &&
    !own.names.some((one) => matches(one, name)) &&
    others.some((other) => other.settings.tls.verifyServerHostname)
  )
    return atHolder(c, agent, {
      code: 'certificate-name',
      message: msg`the certificate of ${node} lacks the name ${name}, which other agents require of a server`,
      targets: [name],
      evidence: [saw(agent, msg`its names are: ${own.names}`)],
    });
  const isRefused =
    own.unusableAs === 'server'
      ? isServer
      : own.unusableAs && others.some((other) => other.isServer && other.settings.tls.verifyIncoming);
  if (!isRefused) return undefined;
  return atHolder(c, agent, {
    code: 'certificate-name',
    message: msg`the certificate of ${node} may not be used as a TLS ${own.unusableAs ?? ''}`,
    evidence: [saw(agent, msg`its extended key usage excludes that`)],
  });
}

/** Returns whether an agent has the files for TLS, but does not use them for its own calls. */
export function callsInPlain({ settings }: Agent): boolean {
  const tls = settings?.tls;
  return (
    tls !== undefined && tls.caFile !== '' && tls.certFile !== '' && !tls.verifyOutgoing && !tls.autoEncrypt
  );
}

export const SET_VERIFY_OUTGOING = msg`Set verify_outgoing = true on that agent (in tls.defaults since Consul 1.12), then restart it.`;

function settingsGap(c: Case, pool: readonly Configured[]): Cause[] {
  const links = pool.flatMap((caller) =>
    pool.flatMap((server) => {
      const [own, theirs] = [caller.settings.tls, server.settings.tls];
      if (!server.isServer || server === caller) return [];
      if (
        theirs.verifyIncoming &&
        (own.caFile === '' || (own.certFile === '' && (caller.isServer || !own.autoEncrypt)))
      )
        return { from: server.node, to: caller.node, lacking: caller, other: server, key: 'verify_incoming' };
      if (theirs.verifyIncoming && callsInPlain(caller) && isTroubled(c, caller))
        return { from: server.node, to: caller.node, lacking: caller, other: server, key: 'verify_incoming' };
      return own.verifyOutgoing && theirs.certFile === ''
        ? { from: caller.node, to: server.node, lacking: server, other: caller, key: 'verify_outgoing' }
        : [];
    }),
  );
  return blameLinks(links).flatMap(({ node, links: [link] }) => {
    if (link === undefined) return [];
    const { lacking, other, key } = link;
    return atHolder(c, lacking.node === node ? lacking : other, {
      code: 'tls-mismatch',
      ...(callsInPlain(lacking) && key === 'verify_incoming'
        ? {
            message: msg`${lacking.node} has certificates, but calls the servers without TLS: it lacks verify_outgoing, and ${other.node} requires TLS`,
            next: SET_VERIFY_OUTGOING,
          }
        : {
            message: msg`${lacking.node} has no certificate or CA file for RPC, but ${other.node} requires TLS`,
          }),
      evidence: [saw(other, `${key} = true`)],
    });
  });
}

const usesTls = ({ settings: { tls } }: Configured): boolean => tls.verifyIncoming || tls.verifyOutgoing;

export const TLS_RULES: readonly CauseRule[] = [
  (c) => eachPool(c).flatMap((pool) => (pool.some(usesTls) ? pool.map((agent) => validity(c, agent)) : [])),
  // Files may have changed since the agents loaded them, so a difference is a cause only while something fails.
  (c) =>
    eachPool(c).flatMap((pool) =>
      pool.some((agent) => isTroubled(c, agent) || quoted(agent, TLS_ERROR).length > 0)
        ? [
            ...trust(c, pool),
            ...pool.map((agent) => checkCertificateUse(c, agent, pool)),
            ...settingsGap(c, pool),
          ].filter((cause, index, all) => all.findIndex((other) => other?.node === cause?.node) === index)
        : [],
    ),
  (c) =>
    running(c).map((agent) => {
      const { node, settings, responds } = agent;
      const evidence = quoted(agent, /AutoEncrypt(\.Sign RPC)? failed|auto-encrypt|AutoConfig.*failed/i);
      const servers = running(c).filter((other) => other.isServer && other.datacenter === agent.datacenter);
      const isWaiting = settings.tls.autoEncrypt && !agent.isServer && !responds && evidence.length > 0;
      if (
        !isWaiting ||
        isBlamed(c, node) ||
        (servers.length > 0 && servers.every((one) => isBlamed(c, one.node)))
      )
        return undefined;
      return atAgent(c, agent, {
        code: 'auto-encrypt-failed',
        message:
          servers.length > 0 && servers.every((one) => !one.settings.tls.autoEncrypt)
            ? msg`${node} waits for a certificate, but the servers lack auto_encrypt.allow_tls`
            : msg`${node} does not start, because the servers give it no certificate`,
        evidence,
      });
    }),
];
