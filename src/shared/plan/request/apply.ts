/**
 * What an apply is for. Edits since the cluster's latest revision explain most steps. The others repair drift or continue an interrupted
 * run, and are described by what they do.
 */
import { hooks } from '../../capabilities/contract/index.js';
import { type Message, msg, namesOr } from '../../text/index.js';
import { type PendingChange, pendingChanges } from '../../topology/pending-changes.js';
import type { Topology } from '../../topology/types.js';
import { PLAN_PARTS } from '../capabilities.js';
import { groupsOf } from '../groups.js';
import { changesHost, followsOutage, traitsOf } from '../step-kinds.js';
import type { Step } from '../types.js';
import { publicPortsText, servicePurposes, settingText } from './edits.js';
import { membershipOf } from './membership.js';
import { closingPurpose } from './private-ports.js';
import { aboutAgents, hostsNamed, nodesOf, ofKind } from './steps.js';
import type { Planned, PlanRequest, Purpose } from './types.js';

const SECURE_PARTS = { tls: 'TLS', gossip: msg`gossip encryption`, acl: msg`ACLs` } as const;

/** Returns the changes of settings. An upgrade and new security also show in the steps. */
function settingPurposes({ topology, applied, plan }: Planned, edits: readonly PendingChange[]): Purpose[] {
  const texts = new Map<keyof Topology, Message>();
  const version = ofKind(plan.steps, 'container-replace')[0]?.action.version;
  if (version !== undefined && plan.issues.some(({ code }) => code === 'upgrade'))
    texts.set('image', msg`Upgrade Consul to ${version}`);
  const due = ofKind(plan.steps, 'secret-file').flatMap(({ action }) =>
    Object.keys(action.due?.inForce ?? {}),
  );
  const parts = Object.entries(SECURE_PARTS).flatMap(([part, name]) => (due.includes(part) ? [name] : []));
  if (parts.length > 0) texts.set('secure', msg`Enable ${namesOr(parts, msg`${parts}`)}`);
  for (const { target, subject } of edits)
    if (target.type === 'setting' && applied !== undefined && !texts.has(target.key))
      texts.set(
        target.key,
        target.key === 'publicPorts'
          ? publicPortsText(applied, topology, plan)
          : settingText(target.key, subject, applied, topology),
      );
  return [...texts].map(
    ([key, text]) => (key === 'privatePorts' ? closingPurpose(plan) : undefined) ?? { text },
  );
}

const isRestart = (step: Step): boolean =>
  ['container-replace', 'container-restart'].includes(step.action.kind) && !followsOutage(step);

const isRenewal = ({ action }: Step): boolean =>
  action.kind === 'agent-reload' && action.certificate !== undefined;

const isOfCaRounds = ({ action: { kind } }: Step): boolean =>
  kind === 'agent-reload' || kind === 'container-restart' || kind === 'connect-ca';

/** Other changes often imply these steps. On their own, they are the update of a program that runs on the host. */
const updatesProgram = ({ action: { kind } }: Step): boolean =>
  kind === 'api-guard' || kind === 'snapshot-timer';

/** Describes steps that nothing explains. Minor ones are named only if the plan has no other purpose. */
function repairs(steps: readonly Step[], alone: boolean): Purpose[] {
  const titles = (some: readonly Step[]): Purpose[] =>
    groupsOf(some).map(({ title }) => ({ text: typeof title === 'string' ? msg`${title}` : title }));
  const isMain = (step: Step): boolean => (traitsOf(step).historyRank ?? 5) <= 3;
  const main = steps.filter(isMain);
  if (!alone) return titles(main);
  if (main.length > 0) return titles(steps.filter((step) => isMain(step) || updatesProgram(step)));
  const rules = [...ofKind(steps, 'firewall-open'), ...ofKind(steps, 'firewall-close')];
  const files = [...ofKind(steps, 'file'), ...ofKind(steps, 'secret-file'), ...ofKind(steps, 'file-remove')];
  const named = new Set<Step>([...rules, ...files]);
  return [
    ...titles(steps.filter((step) => !named.has(step))),
    ...(rules.length > 0 ? [{ text: msg`Update the firewall rules on ${hostsNamed(rules)}` }] : []),
    ...(files.length > 0 ? [{ text: msg`Update Raftyard’s files on ${hostsNamed(files)}` }] : []),
  ];
}

export function describeApply(
  planned: Planned,
): Pick<PlanRequest, 'nodes'> & { readonly purposes: readonly Purpose[] } {
  const { topology, applied, plan } = planned;
  const steps = plan.steps.filter(changesHost);
  const touched = new Set(nodesOf(steps));
  // A limit or an unreachable host leaves edits out.
  const edits = (applied === undefined ? [] : pendingChanges(applied, topology)).filter(
    ({ target }) => !('node' in target) || touched.has(target.node),
  );
  const { purposes: members, described, picture } = membershipOf(planned);
  const settings = settingPurposes(planned, edits);
  const ofCapabilities = hooks(PLAN_PARTS, 'purposes').flatMap((purposes) => purposes(planned));
  const isEdited = ({ application }: Purpose): boolean =>
    edits.some(({ target }) => target.type === 'application' && target.name === application?.name);

  const edited = new Set(edits.flatMap(({ target }) => ('node' in target ? target.node : [])));
  const explained = new Set(ofCapabilities.flatMap((purpose) => purpose.steps ?? []));
  // Adding or removing an agent implies the other steps on its host. A setting can cause any step.
  const covered = new Set(
    [...ofKind(steps, 'container-run'), ...ofKind(steps, 'container-remove')].map(({ host }) => host),
  );
  const isImplied = ({ host, node = '', action: { kind } }: Step): boolean =>
    settings.length > 0 ||
    edited.has(node) ||
    described.has(node) ||
    (members.length > 0 &&
      (covered.has(host) || ['leave', 'container-start', 'autopilot', 'acl-bootstrap'].includes(kind)));
  const replacesCa = plan.issues.some(({ code }) => code === 'ca-clients') && steps.some(isOfCaRounds);
  const left = steps.filter(
    (step) => !explained.has(step) && !isImplied(step) && !(replacesCa && isOfCaRounds(step)),
  );
  const renewed = nodesOf(left.filter(isRenewal));
  const reconfigured = [
    ...edits.flatMap(({ kind, target }) =>
      kind === 'changed' && target.type === 'node' && !described.has(target.node) ? target.node : [],
    ),
    ...nodesOf(renewed.length > 0 ? ofKind(left, 'container-replace') : left.filter(isRestart)),
  ];
  const main = [
    ...members,
    ...(settings.length > 0 ? ofCapabilities.filter(isEdited) : ofCapabilities),
    ...servicePurposes(edits),
    ...settings,
    ...(replacesCa ? [{ text: msg`Replace the CA` }] : []),
    ...aboutAgents(reconfigured, (which) => msg`Reconfigure ${which}`),
    ...aboutAgents(renewed, (which) => msg`Renew the certificates of ${which}`, 1),
  ];
  const others = left.filter((step) => !isRestart(step) && !isRenewal(step));
  const alone = main.length === 0;
  return { purposes: [...main, ...repairs(alone ? steps : others, alone)], ...picture };
}
