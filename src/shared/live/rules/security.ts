/** Rules on tokens, certificates, gossip keys, and the identity of the cluster at an address. */

import { MANAGEMENT_TOKEN } from '../../desired/acl.js';
import { groupBy } from '../../group-by.js';
import { MAY_BE_LOST_HINT } from '../../plan/lost-data/text.js';
import { hasOnlyKey } from '../../plan/security/keyring-types.js';
import { RENEW_MS } from '../../probes/certificate.js';
import { partial, unavailable, visibleIn } from '../../reading.js';
import { asNode, firstOf, type Message, msg, suggest } from '../../text/index.js';
import { CLOSE_AGENT_HINT } from '../../text/open-agent.js';
import { reaches } from '../../values/index.js';
import { AGENT_DOWN, type Evidence, failureOf } from '../evidence.js';
import { OTHER_CLUSTER_HINT, otherClusterText, unknownClusterText } from '../identity.js';
import { problem } from '../problems.js';
import { lacks } from '../sight.js';
import { unreadFolders } from './lost-data.js';
import { type Cluster, eachDatacenter, eachHost, rule, wholeCluster } from './rule.js';

/** Consul marks filtered lists from this version on, and only for requests with a token. */
const MARKS_FILTERED = '1.11.0';

const YEAR_MS = 365 * 86_400_000;

/** Returns when the CA on a managed cluster's hosts expires, if it is time to replace it. */
function endingCa(cluster: Cluster): string | undefined {
  const { offers, longCertificates } = cluster.evidence;
  if (!offers.agents) return undefined;
  return eachHost(cluster)
    .flatMap(({ certificates }) => {
      const ends = (certificates && visibleIn(certificates)?.ca) ?? '';
      const left = Date.parse(ends) - (certificates?.at ?? 0);
      return left > 0 && left < (longCertificates ? YEAR_MS : RENEW_MS) ? ends : [];
    })
    .sort()[0];
}

/** The archives in such a folder could prove that servers which reject a token have lost their data. */
const hasFolderForRoot = (evidence: Evidence, datacenter: string): boolean =>
  evidence.datacenters.some(
    (seen) => seen.name === datacenter && unreadFolders(evidence, seen).needRoot.length > 0,
  );

export const SECURITY_RULES = [
  rule({
    subject: msg`the cluster’s identity`,
    codes: ['other-cluster', 'identity-unknown'],
    over: wholeCluster,
    needs: (_, { evidence: { address } }) => address && { agent: address.agent },
    check: (_, { place }, { evidence }) => {
      const { url = '', identity } = evidence.address ?? {};
      return [
        identity?.match === 'other' &&
          problem('other-cluster', place, otherClusterText(url), OTHER_CLUSTER_HINT),
        identity?.match === 'unknown' &&
          problem(
            'identity-unknown',
            place,
            unknownClusterText(url),
            msg`The token needs operator = "read", or read access to the servers’ nodes.`,
          ),
      ];
    },
  }),
  rule({
    subject: msg`deny rules`,
    codes: [],
    over: eachDatacenter,
    needs: ({ seen, live }, { evidence: { token } }) => {
      const isOld = live.nodes.some(
        ({ role, version }) => role === 'server' && reaches(version, MARKS_FILTERED) === false,
      );
      const isUnmarked = token === 'none' || (token === 'given' && isOld);
      if (!isUnmarked || lacks(seen, 'node:read') || !lacks(seen, 'acl:write')) return undefined;
      const reason = msg`a deny rule could hide single nodes or services, which Consul reports only from 1.11 on, and only to a token`;
      return { marks: partial(null, { cause: 'unsupported', reason }, 0) };
    },
    check: () => [],
  }),
  rule({
    subject: msg`ACL tokens`,
    codes: ['token-rejected'],
    over: wholeCluster,
    needs: (_, { evidence }) => ({ rejected: evidence.survey.rejectedTokens }),
    check: ({ rejected }, _, { evidence }) =>
      rejected.map(({ token, tokenless, ...place }) =>
        token === MANAGEMENT_TOKEN
          ? problem(
              'token-rejected',
              place,
              msg`Consul rejects this computer's management token`,
              tokenless || hasFolderForRoot(evidence, place.datacenter)
                ? MAY_BE_LOST_HINT
                : msg`Reset the ACL tokens${suggest('acl-reset')}. If someone else has reset them, get their secrets file or restore their recovery kit instead${suggest('restore-kit')}.`,
            )
          : problem(
              'token-rejected',
              place,
              place.node === undefined
                ? msg`Consul rejects Raftyard's token ${token}`
                : msg`${asNode(place.node)} cannot update its services and checks: Consul rejects its agent token`,
              msg`Apply the document to create the missing tokens${suggest('apply')}.`,
            ),
      ),
  }),
  rule({
    subject: msg`revoked tokens`,
    codes: ['token-revived'],
    over: wholeCluster,
    needs: (_, { evidence: { survey } }) => survey.revivedTokens && { revived: survey.revivedTokens },
    acceptsPartial: true,
    check: ({ revived }) =>
      [...groupBy(revived, ({ datacenter }) => datacenter)].map(([datacenter, tokens]) =>
        problem(
          'token-revived',
          { datacenter },
          msg`revoked tokens are valid again: ${firstOf(tokens.map(({ accessor }) => accessor))}`,
          msg`Whoever has one may have read the current secrets. Replace all secrets, which revokes these tokens again${suggest('rotate-all')}.`,
        ),
      ),
  }),
  rule({
    subject: msg`server settings`,
    codes: ['certificate-ends', 'returned'],
    over: (cluster) =>
      eachDatacenter(cluster).flatMap(({ seen, place }) =>
        seen.planned === null
          ? []
          : seen.servers.map((view) => ({ view, place: { ...place, node: view.node } })),
      ),
    needs: ({ view: { leader, self } }) => ({
      self:
        failureOf(leader)?.cause === 'failed'
          ? AGENT_DOWN
          : leader.state === 'unavailable'
            ? unavailable(leader.gap, leader.at)
            : self,
    }),
    check: ({ self: { security } }, { place }, cluster) => {
      const { evidence } = cluster;
      if (eachHost(cluster).some(({ ofNode, renewed }) => renewed && ofNode.node === place.node)) return [];
      const { endsSoon, expired, certificateEnds = '' } = security ?? {};
      // No apply can extend a certificate that ends with its CA.
      if (endingCa(cluster) === certificateEnds) return [];
      const message = msg`the certificate of ${asNode(place.node)} expires at ${certificateEnds}`;
      const hint = evidence.offers.agents
        ? msg`Apply the document to renew it${suggest('apply')}.`
        : undefined;
      return [endsSoon && !expired && problem('certificate-ends', place, message, hint)];
    },
  }),
  rule({
    subject: msg`certificates`,
    codes: ['certificate-ends'],
    over: wholeCluster,
    // The next rule reports the hosts that could not be read.
    needs: () => ({}),
    check: (_, { place }, cluster) => {
      const ends = endingCa(cluster);
      return [
        ends !== undefined &&
          problem(
            'certificate-ends',
            place,
            msg`the CA of this cluster expires at ${ends}, along with all its certificates`,
            msg`Replace the CA${suggest('rotate-ca')}. If it is your own, import a new one instead${suggest('import-ca')}.`,
          ),
      ];
    },
  }),
  rule({
    subject: msg`certificates`,
    codes: ['certificate-expired'],
    over: eachHost,
    needs: ({ certificates }) => certificates && { ends: certificates },
    acceptsPartial: true,
    check: ({ ends: { ca, stored, served } }, { ofNode, certificates }, { evidence }) => {
      const isPast = (end: string | undefined): end is string =>
        end !== undefined && Date.parse(end) <= (certificates?.at ?? 0);
      const found = (
        message: Message,
        hint = msg`Apply the document to install a valid certificate${suggest('apply')}.`,
      ) => [
        problem(
          'certificate-expired',
          ofNode,
          message,
          evidence.offers.agents ? hint : msg`Install a valid certificate, and reload or restart the agent.`,
        ),
      ];
      const { node } = ofNode;
      if (isPast(ca))
        return found(
          msg`the CA certificate on ${asNode(node)} expired at ${ca}: the agents reject each other's TLS connections`,
          msg`Plan the document to see how to replace the CA${suggest('plan')}.`,
        );
      if (isPast(served))
        return found(
          msg`${asNode(node)} serves a certificate that expired at ${served}: other agents reject its TLS connections`,
        );
      return isPast(stored)
        ? found(
            msg`the certificate file of ${asNode(node)} expired at ${stored}: other agents reject it once the agent has loaded it`,
          )
        : [];
    },
  }),
  rule({
    subject: msg`the ports of unsecured agents`,
    codes: ['agent-public'],
    over: eachHost,
    needs: ({ isAgentOpen }) => isAgentOpen && { isAgentOpen },
    check: ({ isAgentOpen }, { host, ofNode }) => [
      isAgentOpen &&
        problem(
          'agent-public',
          { ...ofNode, host },
          msg`the ports of ${asNode(ofNode.node)} are open on a public address, and the cluster is not fully secured: anyone can take control of it`,
          msg`${CLOSE_AGENT_HINT} Then apply the document${suggest('apply')}.`,
        ),
    ],
  }),
  rule({
    subject: msg`gossip keys`,
    codes: ['keyring-differs'],
    over: eachHost,
    needs: ({ keyring }) => keyring && { keyring },
    check: ({ keyring }, { ofNode }) => [
      !hasOnlyKey(keyring, keyring.configured) &&
        problem(
          'keyring-differs',
          ofNode,
          keyring.primary.every((key) => key === keyring.configured)
            ? msg`${asNode(ofNode.node)} accepts a gossip key that is not in its configuration`
            : msg`${asNode(ofNode.node)} encrypts gossip with a key that is not in its configuration: new nodes cannot join`,
          msg`The keyring was changed with consul keyring, or a rotation is unfinished. Apply the document to repair it${suggest('apply')}.`,
        ),
    ],
  }),
];
