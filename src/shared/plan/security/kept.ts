/** Plan issues of a cluster that kept its security settings when it was adopted. */
import type { DesiredNode } from '../../desired/index.js';
import { keptTokensOf, WAIVERS } from '../../desired/kept-security.js';
import { isFromNextCa } from '../../desired/next-ca.js';
import { msg, offering, suggest } from '../../text/index.js';
import type { PlanBuilder } from '../builder.js';
import type { AgentFacts, Facts } from '../facts.js';
import type { CertificateDates } from './certificate-dates.js';

const ENFORCES: Readonly<Record<(typeof WAIVERS)[number], (agent: AgentFacts) => boolean | undefined>> = {
  encryptVerifyIncoming: ({ gossip }) => gossip?.encrypted && gossip.verifyIncoming,
  encryptVerifyOutgoing: ({ gossip }) => gossip?.encrypted && gossip.verifyOutgoing,
  verifyIncoming: ({ tls, server }) => server && tls?.verifyIncoming,
  verifyOutgoing: ({ tls }) => tls?.verifyOutgoing,
  verifyServerHostname: ({ tls }) => tls?.verifyServerHostname,
  defaultPolicy: ({ acl }) => acl?.deny,
};

/** Blocks settings that would weaken a running agent, and secrets that Raftyard cannot create. */
export function keptSecurityIssues(
  builder: PlanBuilder,
  nodes: readonly DesiredNode[],
  facts: Facts,
  isStored: (name: string) => boolean,
  dates: CertificateDates | undefined,
): void {
  for (const { node, host, role, secret } of nodes) {
    const found = facts[host];
    const agent = found?.reachable === true ? found.agent : undefined;
    const weakened = WAIVERS.filter(
      (key) =>
        secret?.kept?.[key] !== undefined && agent?.server === (role === 'server') && ENFORCES[key](agent),
    );
    if (weakened.length > 0)
      builder.issue({
        severity: 'blocker',
        code: 'adoption-security',
        host,
        message: msg`keptSecurity would turn off checks that ${node} enforces: ${weakened}`,
        hint: offering(msg`Remove these keys from the document.`, 'kept-security'),
      });
    const lost = keptTokensOf(secret?.kept).flatMap(([, name]) => (isStored(name) ? [] : name));
    if (lost.length > 0)
      builder.issue({
        severity: 'blocker',
        code: 'secrets-missing',
        host,
        message: msg`${node} uses tokens from before its adoption, and this computer does not have them: ${lost}`,
        hint: offering(
          msg`Restore the recovery kit of this cluster${suggest('restore-kit')}, take the tokens from the hosts${suggest('reclaim')}, or remove them from keptSecurity.`,
          'kept-security',
        ),
      });
    const own = secret?.files.find(({ path }) => path.endsWith('/agent.pem'));
    if (!dates?.cannotIssue || own === undefined || isFromNextCa(own)) continue;
    const supplied = dates.supplied?.get(node);
    // No step needs the certificate of a host that the plan leaves out.
    if (supplied === undefined && found?.reachable !== true) continue;
    const isOnHost =
      supplied === undefined &&
      found?.reachable === true &&
      found.workdir.files.some(({ path }) => path.endsWith('/agent.pem'));
    const issue = msg`Have your CA issue a certificate, import it${suggest('supply-certificate', node)}, and apply. Or import the CA with its key${suggest('import-ca')}. If that key is lost, replace the CA${suggest('rotate-ca')}.`;
    if (supplied?.due !== false)
      builder.issue({
        severity: supplied === undefined ? 'blocker' : 'warning',
        code: 'adoption-certificates',
        host,
        message:
          supplied === undefined
            ? msg`${node} needs a certificate, and Raftyard cannot issue one without the CA’s key`
            : msg`the certificate of ${node} is valid until ${dates.nodes.get(node) ?? ''}, and Raftyard cannot renew it without the CA’s key`,
        hint: isOnHost
          ? msg`If the certificate on its host is still right, take it from there${suggest('reclaim')}. ${issue}`
          : issue,
      });
  }
}
