/**
 * Replacement of the CA in a plan: every agent trusts both CAs, gets a certificate from the new one, and then drops the old one. The first
 * two rounds are reloads. The last restarts every agent: connections that were opened with an old certificate outlive a reload, and an
 * auto-encrypt client keeps the CAs that a server gave it at its start. Source: tlsutil/config.go of Consul 1.16.
 */
import { primaryDatacenter } from '../../desired/index.js';
import { fromNextCa, isFromNextCa, TRUSTED } from '../../desired/next-ca.js';
import { commandLine } from '../../shell/quote.js';
import { type Message, msg } from '../../text/index.js';
import { lastSteps, type PlanBuilder } from '../builder.js';
import { atOnceBy, batchNote, restartBatches } from '../cluster/rolling.js';
import { type Draft, nodeWorkOf } from '../draft.js';
import { type NodeWork, responds } from '../host/work.js';
import { blockCaReplacement, reportCaConsequences, reportCaKept, reportCaWaits } from './ca-issues.js';
import { caFileOf, ownFilesOf } from './ca-progress.js';
import { restartDueOf } from './restart-due.js';
import { addSecretFile, resetsOnlyTokens } from './secrets.js';

type Needs = readonly string[];

const ONLY_OLD = msg`trusts the old CA only`;
const BOTH = msg`trusts the old and the new CA`;
const ONLY_NEW = msg`trusts the new CA only`;

const isServer = ({ node }: NodeWork): boolean => node.role === 'server';
const trusts = ({ node }: NodeWork, template: string): boolean => caFileOf(node)?.template === template;

function addReload(
  builder: PlanBuilder,
  work: NodeWork,
  words: {
    readonly title: Message;
    readonly before: Message;
    readonly after: Message;
    readonly needs: Needs;
  },
): string {
  const { node } = work;
  const certificate = isServer(work) ? ownFilesOf(node)[0]?.path : undefined;
  return builder
    .lane(node)
    .add(
      { kind: 'agent-reload', ...(certificate === undefined ? {} : { certificate }) },
      { ...words, commands: [commandLine(['docker', 'exec', node.container.name, 'consul', 'reload'])] },
    );
}

/** Adds round 1. A host does not show whether its agent has read the file, so the reload is repeated when the round is resumed. */
function addTrust(builder: PlanBuilder, works: readonly NodeWork[], needs: Needs): Needs {
  return works.map((work) => {
    const { node } = work;
    const path = caFileOf(node)?.path;
    if (node.secret !== undefined && path !== undefined && trusts(work, TRUSTED.old))
      addSecretFile(
        builder.lane(node),
        node.secret,
        { path, template: TRUSTED.both },
        { after: BOTH, needs },
      );
    const title = msg`Make ${node.node} trust both CAs (round 1 of 3)`;
    return addReload(builder, work, { title, before: ONLY_OLD, after: BOTH, needs });
  });
}

/** Adds round 2, for one agent at a time, so that a certificate that does not load affects only one. */
function addReissue(builder: PlanBuilder, works: readonly NodeWork[], needs: Needs): Needs {
  let gate = needs;
  for (const work of works) {
    const { node } = work;
    const files = ownFilesOf(node);
    if (node.secret === undefined || files.length === 0) continue;
    for (const { path, template } of files.filter((file) => !isFromNextCa(file)))
      addSecretFile(
        builder.lane(node),
        node.secret,
        { path, template: fromNextCa(template) },
        { needs: gate },
      );
    const reloaded = addReload(builder, work, {
      title: msg`Give ${node.node} a certificate of the new CA (round 2 of 3)`,
      before: msg`the previous certificate is still in use`,
      after: msg`new connections use the new certificate; nothing is restarted`,
      needs: gate,
    });
    gate = [reloaded];
  }
  return gate;
}

/** Adds round 3. All servers come before any client, which would otherwise get the old CA from them again. */
function addDrop(builder: PlanBuilder, { topology }: Draft, works: readonly NodeWork[], needs: Needs): Needs {
  const late = works.filter(
    (work) =>
      !trusts(work, TRUSTED.new) || (restartDueOf(work.facts) !== undefined && work.need !== 'replace'),
  );
  let gate = needs;
  for (const group of restartBatches(late, atOnceBy(topology))) {
    const before = gate;
    gate = group.map((work) => {
      const { node } = work;
      const { secret } = node;
      const lane = builder.lane(node);
      const path = caFileOf(node)?.path;
      // The marker that `inForce` leaves tells the next plan whether the restart is still due.
      if (secret !== undefined && path !== undefined && !trusts(work, TRUSTED.new))
        lane.turn(before, () =>
          addSecretFile(lane, secret, { path, template: TRUSTED.new }, { after: ONLY_NEW, inForce: {} }),
        );
      return lane.add(
        { kind: 'container-restart', name: node.container.name },
        {
          title: msg`Restart ${node.role} ${node.node} without the old CA (round 3 of 3)`,
          before: BOTH,
          after: ONLY_NEW,
          risk: 'medium',
          note: batchNote(group),
          commands: [commandLine(['docker', 'restart', '-t', '20', node.container.name])],
          needs: before,
        },
      );
    });
  }
  return gate;
}

const CHECKS = {
  1: (node: string) => msg`Check that ${node} accepts the new CA`,
  2: (node: string) => msg`Check that ${node} presents its new certificate`,
  3: (node: string) => msg`Check that ${node} refuses the old CA`,
} as const;

function addChecks(builder: PlanBuilder, works: readonly NodeWork[], round: 1 | 2 | 3, needs: Needs): Needs {
  return works.filter(isServer).map(({ node }) =>
    builder.lane(node).add(
      { kind: 'ca-check', round },
      {
        title: CHECKS[round](node.node),
        before: msg`not verified`,
        after: msg`observed on its RPC port`,
        risk: 'none',
        needs,
      },
    ),
  );
}

/** Adds the rotation of the Connect CA, the primary datacenter first. It comes last, so that no old certificate can read the new key. */
function addConnectCa(builder: PlanBuilder, { topology, datacenters }: Draft, needs: Needs): Needs {
  const primary = primaryDatacenter(topology);
  let gate = needs;
  for (const { name: datacenter, works } of datacenters) {
    const node = works.find(isServer)?.node;
    if (node === undefined) continue;
    const id = builder.lane(node).add(
      { kind: 'connect-ca', datacenter, primary },
      {
        title: msg`Rotate the Connect CA of ${datacenter}`,
        before: msg`its key is in earlier snapshots`,
        after: msg`a new key and root, if Consul’s built-in provider is used`,
        note: msg`Servers accept its certificates for RPC. Consul trusts the old root for twice the lifetime of those certificates, by default six days; the run reports the date.`,
        commands: [
          `docker exec ${node.container.name} consul connect ca set-config …   # the key is sent over SSH, not as an argument`,
        ],
        needs: gate,
      },
    );
    gate = [id];
  }
  return gate;
}

/** Returns whether an agent takes part: it responds, or an earlier step starts or repairs it. */
const takesPart = (work: NodeWork): boolean =>
  work.held === undefined &&
  (responds(work) || work.certificates !== undefined || (work.need !== 'none' && work.need !== 'later'));

/**
 * Adds the remaining rounds after all steps so far, such as those that replace tokens. While an agent is away, only the first round runs.
 * @param led every datacenter has a leader
 */
export function addCaReplacement(builder: PlanBuilder, draft: Draft, led: boolean): void {
  const { ca, nodes, rollOut } = draft;
  // No token can be read through expired certificates, so a direct replacement cannot wait for that.
  const { secrets } = draft.options;
  if (ca?.direct !== true && (secrets?.heldForTokens === true || secrets?.holdsCa === true)) return;
  if (ca?.direct === false && resetsOnlyTokens(secrets)) {
    reportCaKept(builder);
    return;
  }
  if (ca === undefined || blockCaReplacement(builder, draft, led)) return;
  if (!ca.fresh) reportCaConsequences(builder, draft);
  if (!ca.direct && (!led || rollOut.change === 'roll-out')) {
    reportCaWaits(builder, draft, []);
    return;
  }
  const works = nodeWorkOf(draft).filter(takesPart);
  const present = new Set(works.map(({ node }) => node.node));
  const away = nodes.flatMap(({ node }) => (present.has(node) ? [] : node));
  let gate = lastSteps(builder);
  if (away.length > 0) {
    const lacking = works.filter((work) => trusts(work, TRUSTED.old));
    if (draft.options.limit === undefined) addTrust(builder, lacking, gate);
    reportCaWaits(builder, draft, away);
    return;
  }
  if (ca.round === 1) gate = addChecks(builder, works, 1, addTrust(builder, works, gate));
  if (ca.round <= 2) gate = addChecks(builder, works, 2, addReissue(builder, works, gate));
  gate = addChecks(builder, works, 3, addDrop(builder, draft, works, gate));
  if (!ca.fresh) gate = addConnectCa(builder, draft, gate);
  const first = works.find(isServer)?.node;
  if (first === undefined) return;
  builder.lane(first).add(
    { kind: 'ca-promote' },
    {
      title: msg`Store only the new CA`,
      before: msg`two CAs in your secret store`,
      after: msg`one`,
      risk: 'none',
      needs: gate,
    },
  );
}
