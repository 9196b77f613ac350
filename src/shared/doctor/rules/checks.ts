/** Why health checks fail. */

import { groupBy } from '../../group-by.js';
import { FULL_OUTPUT, hasResponse, labelHint, responseHint } from '../../live/check-response.js';
import { type ObservedCheck, type ObservedInstance, SERF } from '../../live/index.js';
import { isMaintenanceCheck } from '../../live/maintenance.js';
import { isAccepted, judgedInstance, verdictsOf } from '../../live/names/index.js';
import type { Standing } from '../../live/names/types.js';
import { visibleIn } from '../../reading.js';
import { firstOf, type Message, msg } from '../../text/index.js';
import { addressOf, endpoint, isLoopback, parseEndpoint, sameAddress } from '../../values/index.js';
import { instancesIn } from '../catalog/view.js';
import { CODES, type FindingCode } from '../codes.js';
import { listeningElsewhere } from '../paths/connect.js';
import { Network } from '../paths/network.js';
import { type Case, type Cause, type CauseRule, observed } from './case.js';
import { proxiedCheck } from './proxied-check.js';
import { seemsOnStandby } from './standby.js';

const SHOWN = 3;
/** A UUID, or another random part. */
const GENERATED_ID = /[0-9a-f]{8}/i;
const REFUSED = /dial tcp (\S+:\d+): connect: connection refused/;
/** The output of a check that nothing answers or updates. */
const UNANSWERED = /^$|^TTL expired|dial tcp|deadline exceeded/;

interface Verdict {
  readonly code: FindingCode;
  readonly likely?: true;
  readonly message: (what: string, nodes: readonly string[]) => Message;
  /** Replaces `message` for a check of the whole node, which has a name but no service. */
  readonly ofNode?: Verdict['message'];
  readonly next?: Message;
}

const REJECTED: Verdict = {
  code: 'check-rejected',
  message: (what, nodes) => msg`${what} on ${nodes} responds, but refuses the request of its check`,
};
const BY_OUTPUT: readonly (readonly [RegExp, Verdict])[] = [
  [
    /no such host|server misbehaving|lookup \S+( on \S+)?: /,
    {
      code: 'check-misdirected',
      message: (what, nodes) =>
        msg`the check of ${what} on ${nodes} asks a name that its agent cannot resolve`,
      ofNode: (name, nodes) => msg`the check “${name}” on ${nodes} asks a name that its agent cannot resolve`,
    },
  ],
  [
    /x509:|tls:|HTTP response to HTTPS client|malformed HTTP response|HTTP request to an HTTPS server/,
    {
      code: 'check-certificate',
      message: (what, nodes) => msg`the check of ${what} on ${nodes} fails its TLS handshake`,
      ofNode: (name, nodes) => msg`the check “${name}” on ${nodes} fails its TLS handshake`,
    },
  ],
  [/^HTTP \S+ \S+ (400|401|403|404|405)\b|unknown service grpc/, REJECTED],
  [
    /executable file not found|fork\/exec|: (command )?not found/,
    {
      code: 'check-script',
      message: (what, nodes) => msg`the program that checks ${what} on ${nodes} cannot be run`,
    },
  ],
  [
    /^Vault Sealed/i,
    {
      code: 'service-down',
      message: (what, nodes) => msg`${what} on ${nodes} reports that it is sealed`,
      next: msg`Unseal it with vault operator unseal.`,
    },
  ],
  [
    /^TTL expired/,
    {
      code: 'check-ttl-expired',
      message: (what, nodes) => msg`${what} on ${nodes} has stopped sending heartbeats`,
    },
  ],
  [
    /connection refused/,
    {
      code: 'service-down',
      message: (what, nodes) => msg`nothing listens where the check of ${what} on ${nodes} connects`,
      ofNode: (name, nodes) => msg`nothing listens where the check “${name}” on ${nodes} connects`,
    },
  ],
  [
    /timeout|deadline exceeded|no route to host|unreachable/i,
    { code: 'service-down', message: (what, nodes) => msg`${what} on ${nodes} does not answer its check` },
  ],
  [
    /^$/,
    {
      code: 'service-down',
      likely: true,
      message: (what, nodes) =>
        msg`the check of ${what} on ${nodes} is critical, and its output is not known yet`,
      ofNode: (name, nodes) =>
        msg`the check “${name}” on ${nodes} is critical, and its output is not known yet`,
      next: msg`A new check is critical until it has run, and the catalog gets its output up to five minutes later. Diagnose the host or the address of its own agent, or try again then.`,
    },
  ],
];
const UNHEALTHY: Verdict = {
  code: 'service-down',
  message: (what, nodes) => msg`${what} on ${nodes} reports that it is unhealthy`,
  next: msg`Repair what the output of the check or the application’s log names, such as a failed dependency.`,
};
const ZOMBIE: Verdict = {
  code: 'zombie-instance',
  message: (what, nodes) =>
    msg`old registrations of ${what} remain on ${nodes}, beside a healthy one with the same address`,
};
const RECREATED: Verdict = {
  code: 'zombie-instance',
  likely: true,
  message: (what, nodes) =>
    msg`old registrations of ${what} remain on ${nodes}, with addresses that no longer answer`,
};
const NOT_RUN: Verdict = {
  code: 'check-not-run',
  likely: true,
  message: (what, nodes) =>
    msg`the check of ${what} on ${nodes} stays critical, because that node has no agent to run it`,
  ofNode: (name, nodes) =>
    msg`the check “${name}” on ${nodes} stays critical, because that node has no agent to run it`,
};
const AT_LOOPBACK: Verdict = {
  code: 'check-misdirected',
  message: (what, nodes) =>
    msg`the check of ${what} on ${nodes} asks the agent’s own loopback address, not the service’s`,
  ofNode: (name, nodes) =>
    msg`the check “${name}” on ${nodes} asks the agent’s own loopback address, not the service’s`,
};

const STANDBY: Verdict = {
  code: 'instance-idle',
  message: (what, nodes) =>
    msg`${what} on ${nodes} seems to be on standby: it fails the check of a role that it does not have now`,
};
const EXCUSED: Readonly<Partial<Record<Standing, Verdict>>> = {
  maintenance: {
    code: 'instance-idle',
    message: (what, nodes) => msg`${what} on ${nodes} fails its check during a maintenance`,
  },
  redeploying: {
    code: 'instance-idle',
    message: (what, nodes) => msg`${what} on ${nodes} is being redeployed, and does not pass its check yet`,
  },
  waiting: {
    code: 'instance-idle',
    message: (what, nodes) =>
      msg`the check of ${what} on ${nodes} has no result yet, as for a job that has not run`,
  },
};

const OF_WHOLE_NODE = msg`If the check is meant for one service, add service_id to its definition, so that it no longer hides the node’s other services. Then repair what it tests.`;

function verdictByOutput(check: ObservedCheck): Verdict {
  // After a redirect, the output blames the certificate or the name of its target.
  const next = labelHint(check);
  if (next !== undefined) return { ...REJECTED, next };
  return BY_OUTPUT.find(([pattern]) => pattern.test(check.output))?.[1] ?? UNHEALTHY;
}

/** Returns the next step for a failing check, with where to read the response. */
function nextFor({ code, next }: Pick<Verdict, 'code' | 'next'>, check: ObservedCheck): Message | undefined {
  if (code !== 'service-down' && code !== 'check-rejected') return next;
  const step = code === 'service-down' && check.service === '' ? OF_WHOLE_NODE : next;
  return hasResponse(check) ? msg`${step ?? CODES[code].next} ${responseHint(check) ?? FULL_OUTPUT}` : step;
}

/** Returns whether a check connects to loopback, while its service is somewhere else. */
function asksLoopback(
  c: Case,
  { node, output }: ObservedCheck,
  instance: ObservedInstance | undefined,
): boolean {
  const target = REFUSED.exec(output)?.[1] ?? '';
  if (!isLoopback(addressOf(target))) return false;
  const { runtime, machine } = c.agents.find((agent) => agent.node === node) ?? {};
  const ofNode = c.datacenters.flatMap(({ nodes }) => nodes).find(({ name }) => name === node)?.address ?? '';
  return (
    runtime?.containerAddress !== undefined ||
    machine?.listeners.some(({ port }) => String(port) === parseEndpoint(target)?.port) ||
    (instance !== undefined &&
      !isLoopback(instance.address) &&
      instance.address !== 'localhost' &&
      !sameAddress(instance.address, ofNode))
  );
}

/** Returns where the application of a refused check listens instead. */
function whyRefused({ evidence: { paths } }: Case, { node, output }: ObservedCheck): Message | undefined {
  const to = parseEndpoint(REFUSED.exec(output)?.[1] ?? '');
  return paths && to?.port
    ? listeningElsewhere(new Network(paths), node, { address: to.address, port: Number(to.port) })
    : undefined;
}

function withLatestOutput({ agents }: Case, datacenter: string, check: ObservedCheck): ObservedCheck {
  const { failing } =
    agents.find((one) => one.datacenter === datacenter && one.node === check.node)?.seen ?? {};
  const output = failing && visibleIn(failing)?.find(({ id }) => id === check.id)?.output;
  return output ? { ...check, output } : check;
}

function servicesOn(c: Case, datacenter: string, nodes: readonly string[]): string[] {
  const instances = instancesIn(c, datacenter);
  return [...new Set(instances.flatMap(({ node, service }) => (nodes.includes(node) ? service : [])))];
}

/**
 * Returns which of the healthy instances at its address may have replaced a failing one. One program can also register an instance for each
 * of its roles, such as primary and replica. Those have different tags, answer their checks, or are defined in the agent's files.
 */
function successorsOf(
  c: Case,
  { output }: ObservedCheck,
  old: ObservedInstance,
  healthy: readonly ObservedInstance[],
): ObservedInstance[] {
  const { definitions } = c.evidence.catalog?.agents.find(({ node }) => node === old.node) ?? {};
  const isDefined = definitions && visibleIn(definitions)?.defined.some(({ id }) => id === old.id);
  if (isDefined || !UNANSWERED.test(output)) return [];
  const roleOf = ({ tags }: ObservedInstance): string => JSON.stringify(tags.toSorted());
  return healthy.filter((one) => roleOf(one) === roleOf(old));
}

function causesIn(c: Case, datacenter: string, checks: readonly ObservedCheck[], at: number): Cause[] {
  const read = c.evidence.datacenters.find(({ name }) => name === datacenter)?.troubled;
  const instances = groupBy((read && visibleIn(read)) ?? [], ({ service }) => service);
  const critical = checks.filter(({ status }) => status === 'critical');
  const failing = new Set(critical.map(({ node, serviceId }) => `${node} ${serviceId}`));
  const isHealthy = ({ node, id }: ObservedInstance): boolean =>
    !failing.has(`${node} ${id}`) && !failing.has(`${node} `);
  const down = new Set(critical.flatMap(({ id, node }) => (id === SERF ? node : [])));
  const withAgent = new Set(checks.flatMap(({ id, node }) => (id === SERF ? node : [])));
  const healthy = [...instances.values()].flat().filter(isHealthy);
  const judgedOf = (check: ObservedCheck) =>
    judgedInstance(c.evidence, { ...check, datacenter, id: check.serviceId });
  const isDegraded = (check: ObservedCheck): boolean => judgedOf(check)?.reported === 'degraded';
  const paused = new Set(
    critical.flatMap(({ id, node, serviceId }) => (isMaintenanceCheck(id) && serviceId === '' ? node : [])),
  );
  const excuseOf = (check: ObservedCheck) =>
    EXCUSED[paused.has(check.node) ? 'maintenance' : (judgedOf(check)?.standing ?? 'failing')];
  const judged = critical
    .filter(({ id, node }) => !down.has(node) && !isMaintenanceCheck(id))
    .filter((check) => excuseOf(check) !== undefined || !isAccepted(c.evidence, datacenter, check))
    .map((check) => withLatestOutput(c, datacenter, check))
    .map((check) => {
      const all = instances.get(check.service) ?? [];
      const instance = all.find(({ node, id }) => node === check.node && id === check.serviceId);
      const excuse = excuseOf(check);
      if (excuse) return { check, instance, verdict: excuse };
      const twins = instance
        ? successorsOf(
            c,
            check,
            instance,
            all.filter((one) => one.address === instance.address && isHealthy(one)),
          )
        : [];
      // A recreated container has a new name or address, but registers with the same agent.
      const isRecreated =
        instance !== undefined &&
        twins.length === 0 &&
        GENERATED_ID.test(instance.id) &&
        /no such host|no route to host/.test(check.output) &&
        successorsOf(
          c,
          check,
          instance,
          all.filter((one) => one.node === check.node && isHealthy(one)),
        ).length > 0;
      if (isRecreated) return { check, instance, verdict: RECREATED };
      if (check.output === '' && !withAgent.has(check.node)) return { check, instance, verdict: NOT_RUN };
      const isReplaced = twins.some(({ port }) => port === instance?.port);
      const proxied = proxiedCheck(c, check);
      const verdict: Verdict = isReplaced
        ? ZOMBIE
        : proxied === undefined && asksLoopback(c, check, instance)
          ? AT_LOOPBACK
          : twins.length > 0 && GENERATED_ID.test(check.serviceId)
            ? { ...ZOMBIE, likely: true as const }
            : (proxied ?? verdictByOutput(check));
      const isRisk = isDegraded(check) && !isReplaced && CODES[verdict.code].canBeRisk;
      return {
        check,
        instance,
        verdict: isRisk && instance && seemsOnStandby(check, instance, healthy) ? STANDBY : verdict,
      };
    });
  return [
    ...groupBy(judged, ({ check, verdict }) => `${verdict.code} ${check.service || check.name}`).values(),
  ].map((group) => {
    const [
      {
        check: { service, name, node },
        verdict: { message, ofNode = message, ...verdict },
      },
    ] = group;
    const nodes = [...new Set(group.map(({ check }) => check.node))];
    const text = (service === '' ? ofNode : message)(service || name, nodes.slice(0, 8));
    const elsewhere = verdict.code === 'service-down' ? whyRefused(c, group[0].check) : undefined;
    const found = elsewhere === undefined ? text : msg`${text}: ${elsewhere}`;
    const affected = service === '' ? servicesOn(c, datacenter, nodes) : [];
    return {
      ...verdict,
      next: nextFor(verdict, group[0].check),
      mayBeIntended: group.every(({ check }) => isDegraded(check)),
      datacenter,
      ...(nodes.length === 1 ? { node } : { nodes }),
      ...(service !== '' && { service, targets: [...new Set(group.map(({ check }) => check.serviceId))] }),
      ...(verdict.code === ZOMBIE.code && {
        instances: [...new Set(group.flatMap(({ instance }) => instance ?? []))].map(({ node, id }) => ({
          node,
          id,
        })),
      }),
      message:
        affected.length === 0
          ? found
          : msg`${found}; this is a check of the whole node, so lookups leave out its instances of ${firstOf(affected)}`,
      evidence: group
        .slice(0, SHOWN)
        .map(({ check, instance }) =>
          observed(
            c.agents.find((agent) => agent.node === check.node)?.host ?? check.node,
            at,
            `${check.serviceId || check.name}${instance ? ` (${endpoint(instance.address, instance.port)})` : ''}: ${check.output.split('\n')[0]}`,
          ),
        ),
      explains: (problem) =>
        problem.code === 'check-critical' &&
        problem.datacenter === datacenter &&
        (problem.service ?? '') === service &&
        nodes.includes(problem.node ?? ''),
    };
  });
}

export const CHECK_RULES: readonly CauseRule[] = [
  (c) =>
    c.evidence.datacenters.flatMap(({ name, checks }) =>
      c.problems.some(({ code, datacenter }) => code === 'check-critical' && datacenter === name) ||
      verdictsOf(c.evidence).get(name)?.state === 'complete'
        ? causesIn(c, name, visibleIn(checks) ?? [], checks.at)
        : [],
    ),
];
