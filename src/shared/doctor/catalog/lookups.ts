/** Services that are registered, but that lookups do not return. */
import { groupBy } from '../../group-by.js';
import { isResolvableLabel } from '../../live/lookup-name.js';
import { isMaintenanceCheck, maintenanceOf } from '../../live/maintenance.js';
import { isAccepted, knownVerdicts, warningFactsOf } from '../../live/names/index.js';
import { serviceKey } from '../../live/names/key.js';
import { warningsFail } from '../../live/names/warnings.js';
import { visibleIn } from '../../reading.js';
import { because, firstOf, msg } from '../../text/index.js';
import { type Case, type Cause, type CauseRule, observed, running, SLACK_MS } from '../rules/case.js';
import { isMissed } from './callers.js';
import {
  type Catalog,
  catalogsOf,
  type Flaw,
  findingsOf,
  hostOf,
  type Instance,
  isCritical,
  ownServicesOf,
} from './view.js';

/** A maintenance that lasts longer is not that of a deployment. */
const DEPLOYMENT_MINUTES = 15;

/** Returns whether an agent's log shows that its maintenance has outlasted a restart, or the time of a deployment. */
function isLeftOn(c: Case, node: string): boolean {
  const { seen, runtime } = c.agents.find((one) => one.node === node) ?? {};
  const log = (seen && visibleIn(seen.log))?.filter(({ text }) => text.includes('[INFO]')) ?? [];
  const since = c.at - DEPLOYMENT_MINUTES * 60_000;
  const restartedAt = runtime?.startedAt ?? 0;
  const began = log.findLast(({ text }) => text.includes('entered maintenance mode'))?.at;
  if (began !== undefined && began < restartedAt - SLACK_MS) return true;
  // A log without that line shows that the maintenance is older than its first line.
  return (began ?? log[0]?.at ?? c.at) < since;
}

const isPaused = ({ checks }: Instance): boolean =>
  maintenanceOf(checks) !== undefined &&
  checks.every(({ id, status }) => status !== 'critical' || isMaintenanceCheck(id));

/** Without a verdict, nothing shows that the warnings are harmless. */
function failsByWarnings({ evidence }: Case, datacenter: string, service: string): boolean {
  const seen = evidence.datacenters.find(({ name }) => name === datacenter);
  const verdict = knownVerdicts(evidence).get(serviceKey({ datacenter, service }));
  if (seen === undefined || verdict === undefined) return true;
  const hasApiCallers = evidence.catalog?.hosts.some(
    ({ apiClients }) => apiClients && visibleIn(apiClients)?.length,
  );
  return warningsFail(verdict, { ...warningFactsOf(seen, service), hasApiCallers });
}

function withheld(
  c: Case,
  datacenter: string,
  instance: Instance,
  siblings: readonly Instance[],
): Flaw | undefined {
  const { id, node, checks } = instance;
  const warningOf = (one: Instance) => one.checks.find(({ status }) => status === 'warning');
  if (!siblings.every((one) => isCritical(one) || warningOf(one))) return undefined;
  if (isPaused(instance) && siblings.every(isCritical)) {
    const isOfNode = checks.some((check) => isMaintenanceCheck(check.id) && check.serviceId === '');
    const hasCaller = isMissed(c, [instance.service]);
    return {
      code: hasCaller || isLeftOn(c, node) ? 'service-unavailable' : 'service-withheld',
      // Whoever puts a service itself into maintenance means to withhold it.
      mayBeIntended: !hasCaller && !isOfNode,
      message: (service, nodes) =>
        msg`lookups find no instance of ${service}: maintenance mode is on at ${nodes}`,
      evidence: because(
        isOfNode ? msg`${node} is in maintenance` : msg`${id} on ${node} is in maintenance`,
        maintenanceOf(checks) ?? '',
      ),
      next: msg`If the maintenance is over, end it on that host with consul maint -disable, and add -service=ID for a single instance.`,
    };
  }
  const warning = warningOf(instance);
  if (warning === undefined || isCritical(instance)) return undefined;
  if (isAccepted(c.evidence, datacenter, { ...instance, serviceId: id })) return undefined;
  const isStrict = running(c).some(({ settings }) => settings.dns?.onlyPassing);
  return {
    code:
      isStrict || failsByWarnings(c, datacenter, instance.service)
        ? 'service-unavailable'
        : 'service-withheld',
    message: (service, nodes) =>
      isStrict
        ? msg`DNS finds no instance of ${service}: the check “${warning.name}” warns on ${nodes}, and dns_config.only_passing is on`
        : msg`lookups with ?passing find no instance of ${service}: the check “${warning.name}” warns on ${nodes}`,
    evidence: `${warning.name}: ${warning.output.split('\n')[0]}`,
    next: msg`Correct what the check warns of. An HTTP check warns at the status 429, and a script at the exit code 1.`,
  };
}

/** `status` warns of the same maintenance. */
const explainingWarning = (cause: Cause): Cause => ({
  ...cause,
  explains: (problem) => problem.code === 'service-withheld' && serviceKey(problem) === serviceKey(cause),
});

function misnamed({ id, service, tags }: Instance): Flaw | undefined {
  if (!isResolvableLabel(service))
    return {
      code: 'service-name-invalid',
      message: (_, nodes) => msg`DNS cannot look up ${service} on ${nodes}: its name is not a DNS label`,
      evidence: service.includes('.')
        ? msg`${id}: DNS takes the part before the last dot for a tag`
        : msg`${id}: a label has at most 63 letters, digits and hyphens`,
    };
  return tags.length === 0
    ? undefined
    : {
        code: 'service-tag-invalid',
        message: (_, nodes) =>
          msg`DNS cannot look up a tag of ${service} on ${nodes}, because it contains a comma or a space`,
        evidence: `${id}: ${tags.map((tag) => JSON.stringify(tag)).join(', ')}`,
      };
}

/** `dns-denied` already reports a datacenter in which no agent finds anything without a token. */
function hiddenWithoutToken(c: Case, { name: datacenter, instances, at }: Catalog): Cause | undefined {
  const services = [...new Set(instances.flatMap(({ service, direct }) => (direct ? service : [])))];
  const views = c.agents.flatMap((agent) => {
    const { tokenless } = ownServicesOf(c, agent) ?? {};
    if (agent.datacenter !== datacenter || tokenless?.state !== 'complete') return [];
    const found = new Set(tokenless.value);
    return { node: agent.node, seesAny: found.size > 0, hidden: services.filter((one) => !found.has(one)) };
  });
  const limited = views.filter(({ hidden }) => hidden.length > 0);
  const [first] = limited;
  if (first === undefined || !views.some(({ seesAny }) => seesAny)) return undefined;
  const nodes = limited.map(({ node }) => node);
  const hidden = [...new Set(limited.flatMap((one) => one.hidden))];
  return {
    code: 'services-hidden',
    datacenter,
    ...(nodes.length === 1 ? { node: first.node } : { nodes }),
    message: msg`ACLs hide ${firstOf(hidden)} from the requests without a token that ${firstOf(nodes)} answers`,
    targets: hidden,
    evidence: [
      observed(
        hostOf(c, first.node),
        at,
        msg`without a token, the list of services lacks ${firstOf(first.hidden)}`,
      ),
    ],
  };
}

function blindTokens(c: Case, { name: datacenter, blindTokens: read }: Catalog): Cause | undefined {
  const tokens = (read && visibleIn(read)) ?? [];
  const deniesByDefault = running(c).some(({ settings }) => settings.acl.deny);
  if (read === undefined || tokens.length === 0 || !deniesByDefault) return undefined;
  const policies = [...new Set(tokens.flatMap((one) => one.policies))];
  return {
    code: 'token-reads-no-node',
    datacenter,
    message: msg`lookups are empty for tokens that have only the policy ${firstOf(policies)}: they may read services, but no node`,
    targets: tokens.map(({ accessor }) => accessor),
    evidence: tokens
      .slice(0, 3)
      .map(({ accessor, text, policies: own }) =>
        observed(c.agents[0]?.host ?? '', read.at, msg`the token ${text || accessor} has the policy ${own}`),
      ),
  };
}

export const emptyLookups: CauseRule = (c) =>
  catalogsOf(c).flatMap((catalog) => {
    const byService = groupBy(catalog.instances, ({ service }) => service);
    const servesDns = running(c).some(({ settings }) => settings.dns?.addresses.length !== 0);
    return [
      ...findingsOf(c, catalog, (one) =>
        // Nobody connects to a service without a port.
        catalog.isWhole && one.direct && one.port > 0
          ? withheld(c, catalog.name, one, byService.get(one.service) ?? [])
          : undefined,
      ).map(explainingWarning),
      ...findingsOf(c, catalog, (one) => (servesDns && one.direct ? misnamed(one) : undefined)),
      hiddenWithoutToken(c, catalog),
      blindTokens(c, catalog),
    ];
  });
