/** Plan issues of the replacement of a cluster's CA. */

import { TRUSTED } from '../../desired/next-ca.js';
import { type Message, msg, nameList, offering, suggest } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import type { PlanBuilder } from '../builder.js';
import type { Draft } from '../draft.js';
import { caFileOf } from './ca-progress.js';
import { isReplacingAll } from './secrets.js';

/** Returns why Raftyard cannot replace the CA of a document whose hosts get certificates from another program; else undefined. */
export function externalCertificates({
  hosts,
}: Topology): { readonly message: Message; readonly hint: Message } | undefined {
  const names = hosts.flatMap(({ name, runtime }) => (runtime?.tls === undefined ? [] : name));
  if (names.length === 0) return undefined;
  return {
    message: msg`the CA cannot be replaced while another program renews the certificates on ${nameList(names)}`,
    hint: msg`Replace the CA with that program. Or remove runtime.tls from the document, and apply it first.`,
  };
}

/** Adds the blockers of a replacement. @returns whether there are any */
export function blockCaReplacement(builder: PlanBuilder, draft: Draft, led: boolean): boolean {
  const { topology, options, rollOut, ca } = draft;
  const { secrets } = options;
  const before = builder.issues.length;
  const external = externalCertificates(topology);
  if (external !== undefined) builder.issue({ severity: 'blocker', code: 'ca-external', ...external });
  if (secrets?.replaceCa !== true) return builder.issues.length > before;
  if (ca?.fresh === true || rollOut.change === 'roll-out')
    builder.issue({
      severity: 'blocker',
      code: 'roll-out-first',
      message: msg`the CA cannot be replaced until the agents use all of the document’s security settings`,
      hint: msg`Apply the document first, then replace the CA.`,
    });
  else if (!led && ca?.direct !== true)
    builder.issue({
      severity: 'blocker',
      code: 'server-needed',
      message: msg`the CA can be replaced only while every datacenter has a leader`,
      hint: msg`Restore the servers, then plan again.`,
    });
  if (secrets.certificates?.ownCa === true && secrets.digest(TRUSTED.new) === undefined)
    builder.issue({
      severity: 'blocker',
      code: 'ca-own',
      message: msg`Raftyard did not create this cluster’s CA, so you must provide its replacement`,
      hint: isReplacingAll(secrets)
        ? msg`Create a new CA, import it${suggest('import-ca')}, and continue the replacement of all secrets${suggest('rotate-all')}.`
        : msg`Create a new CA, import it${suggest('import-ca')}, and plan again.`,
    });
  return builder.issues.length > before;
}

/** Reports rounds that the plan leaves out. @param away nodes that cannot take part; none if the cluster as a whole is not ready */
export function reportCaWaits(builder: PlanBuilder, { options }: Draft, away: readonly string[]): void {
  const again = options.secrets?.exposure === undefined ? 'apply' : 'rotate-all';
  builder.issue({
    severity: 'warning',
    code: 'ca-waits',
    message:
      away.length === 0
        ? msg`The replacement of the CA is unfinished, and continues once the other changes are applied and every datacenter has a leader`
        : msg`The replacement of the CA waits for ${nameList(away)}: an agent that misses a round is cut off by the next. The old CA is still trusted`,
    hint:
      away.length === 0
        ? msg`Apply again afterwards${suggest(again)}.`
        : msg`Restore those agents, or remove them from the document; then apply again, without a limit${suggest(again)}.`,
  });
}

/** Reports that a reset of the tokens leaves a pending CA alone: its rounds would restart every agent. */
export function reportCaKept(builder: PlanBuilder): void {
  builder.issue({
    severity: 'warning',
    code: 'ca-pending',
    message: msg`The replacement of the CA is unfinished. Each host keeps the certificates that it has`,
    hint: msg`Apply again afterwards${suggest('apply')}.`,
  });
}

/** Reports what the user must do besides the plan, and what the plan cannot achieve. */
export function reportCaConsequences(builder: PlanBuilder, { topology, nodes, options }: Draft): void {
  const path = nodes.map(caFileOf)[0]?.path ?? '';
  builder.issue({
    severity: 'warning',
    code: 'ca-clients',
    message: msg`Programs that verify the servers’ HTTPS certificates need the new CA from round 2 on. Raftyard, its snapshot timers and registrars, and programs that use HTTP are not affected`,
    hint:
      topology.prometheus !== true
        ? msg`Give them ${path} from any host. It has the new CA from round 1 on.`
        : msg`Give them ${path} from any host. It has the new CA from round 1 on. Write the files for Prometheus again${suggest('prometheus-credentials')}.`,
  });
  if (nodes.some(({ secret }) => secret?.kept?.verifyIncomingHttps || secret?.kept?.verifyIncomingGrpc))
    builder.issue({
      severity: 'confirm',
      code: 'ca-clients',
      message: msg`HTTPS or gRPC requires client certificates in this cluster. From round 3 on, only those of the new CA are accepted`,
    });
  const open = nodes.filter(
    ({ role, secret }) => role === 'server' && secret?.kept?.verifyIncoming === false,
  );
  if (open.length > 0)
    builder.issue({
      severity: 'warning',
      code: 'ca-unverified',
      message: msg`RPC needs no certificate on ${nameList(open.map(({ node }) => node))}, so a new CA keeps nobody out`,
      hint: offering(msg`Remove verifyIncoming from keptSecurity, and apply the document.`, 'kept-security'),
    });
  if (
    options.secrets?.replaceCa === true &&
    options.secrets.exposure === undefined &&
    options.secrets.digest(TRUSTED.new) !== undefined
  )
    builder.issue({
      severity: 'warning',
      code: 'ca-pending',
      message: msg`The new CA is the one that was created or imported earlier`,
      hint: msg`If its key may be exposed too, replace the CA again afterwards.`,
    });
  if (!builder.issues.some(({ code }) => code === 'kits-outdated'))
    builder.issue({
      severity: 'note',
      code: 'kits-outdated',
      message: msg`Existing recovery kits become outdated when the CA is replaced`,
      hint: msg`Create a new one afterwards, and delete the others.`,
    });
}
