/** Requests of applications that an agent refuses, as its log shows them. */
import { groupBy } from '../../group-by.js';
import type { LogEntry } from '../../live/inspection.js';
import { visibleIn } from '../../reading.js';
import { type Message, msg } from '../../text/index.js';
import { addressOf } from '../../values/index.js';
import { type Agent, type Case, type Cause, observed, placeOfAgent } from '../rules/case.js';
import { type Registry, serviceLines } from './registrations.js';

/** An application that tries only at its start stays unregistered. */
const REGISTRATION_MS = 60 * 60_000;
/** For a refusal that names no service, nothing shows whether it still matters. */
const UNNAMED_MS = 10 * 60_000;
/** An application that keeps trying has tried again within this time. */
const RETRY_MS = 75_000;
const LATE_MS = 15_000;
const REPEATS = 3;
/** Raftyard pauses after a denial, so it repeats a request less often than this within {@link RETRY_MS}. */
const MORE_THAN_OWN = 8;
const MAX_FINDINGS = 3;

const BY_ACLS = /Permission denied|ACL not found/;
/** The errors that say something about the cluster, not about the request. */
const OF_CLUSTER =
  /rpc error|leader|No known Consul servers|rate limit|too many|context |EOF|timeout|deadline|legacy mode/i;
const LASTING =
  /Permission denied|ACL not found|No path to datacenter|not allowed|Endpoint is blocked|Access is restricted|too large|exceeds/;
const REGISTERS = /^\/v1\/(agent\/(service|check)|catalog)\/register/;
/** `raftyard maintenance` repeats its request several times a second, until the agent knows its new token. */
const MAINTENANCE = /^\/v1\/agent\/service\/maintenance\//;
const HEARTBEAT = /^\/v1\/agent\/check\/(pass|warn|fail|update)\//;
/** The paths that Raftyard asks only for one key or service that the user has chosen. */
const OF_APPLICATIONS =
  /^\/v1\/(kv\/.|txn|session\/(create|renew)|(health|catalog)\/(service|connect)\/(?!consul$)|query\/|event\/fire|agent\/(check|service|connect)\/)/;

interface Refusal extends LogEntry {
  readonly method: string;
  readonly path: string;
  readonly from: string;
  readonly error: string;
}

function refusalsOf({ seen }: Agent): Refusal[] {
  return (visibleIn(seen.log) ?? []).flatMap((line) => {
    const { text } = line;
    const field = (key: string): string => new RegExp(` ${key}="?([^\\s"]+)`).exec(text)?.[1] ?? '';
    if (!/\.https?: Request error/.test(text) || text.includes('raftyard-check-')) return [];
    // In a JSON log, the fields are in alphabetical order.
    const error = (/ error=(.*?)( from=\S+ method=.*)?$/.exec(text)?.[1] ?? '').replace(/^"|"$|\\/g, '');
    const [path = ''] = field('url').split('?');
    return { ...line, method: field('method'), path, from: addressOf(field('from')), error };
  });
}

const serviceIn = ({ error }: Refusal): string | undefined =>
  /service:write'? on "?([^\s"]+)/.exec(error)?.[1];

const reasonOf = ({ error }: Refusal): string =>
  error.replace(/^(rpc error making call: )+/, '').replace(/\. (The anonymous token|Ensure that).*/, '');

function nextFor({ error }: Refusal): Message | undefined {
  if (/ACL not found/.test(error))
    return msg`Consul does not know the application’s token. Give it the secret ID of a token that exists.`;
  if (/anonymous token/.test(error))
    return msg`The application sends no token. Give it one that has this permission, for example in CONSUL_HTTP_TOKEN.`;
  if (BY_ACLS.test(error))
    return msg`Give the application a token that has this permission, or add the permission to its token’s policy.`;
  if (/No path to datacenter/.test(error))
    return msg`Correct the datacenter in the application’s settings, or join that datacenter over the WAN.`;
  return undefined;
}

function finding(
  agent: Agent,
  group: readonly [Refusal, ...Refusal[]],
  cause: Pick<Cause, 'code' | 'message' | 'service'>,
): Cause {
  const last = group.at(-1) ?? group[0];
  return {
    ...placeOfAgent(agent),
    ...cause,
    evidence: [observed(agent.host, last.at, group.length > 1 ? `${group.length}× ${last.text}` : last.text)],
    next: nextFor(last),
  };
}

function registrations(c: Case, { agent, own, catalog }: Registry, all: readonly Refusal[]): Cause[] {
  const synced = serviceLines(agent, /Synced service/);
  const open = all.filter((refusal) => {
    const { at, path, error } = refusal;
    if (!REGISTERS.test(path) || (OF_CLUSTER.test(error) && !BY_ACLS.test(error))) return false;
    const service = serviceIn(refusal);
    if (service === undefined) return at > c.at - UNNAMED_MS && !synced.some((line) => line.at > at);
    const registered = path.includes('/catalog/') ? catalog.instances : (visibleIn(own.services) ?? []);
    // An access check that has succeeded since has registered the service for a moment.
    const hasSucceeded = synced.some(
      ({ id, at: later }) => later > at && (id.startsWith('raftyard-check-') || id.includes(service)),
    );
    return at > c.at - REGISTRATION_MS && !hasSucceeded && !registered.some((one) => one.service === service);
  });
  return [...groupBy(open, (one) => serviceIn(one) ?? one.error).values()].map((group) => {
    const last = group.at(-1) ?? group[0];
    const service = serviceIn(last);
    return {
      ...finding(agent, group, {
        code: 'registration-refused',
        ...(service !== undefined && { service }),
        message:
          service === undefined
            ? msg`${agent.node} refuses a registration from ${last.from}: ${reasonOf(last)}`
            : msg`${agent.node} refuses to register ${service} for ${last.from}: ${reasonOf(last)}`,
      }),
      ...(group.length === 1 && (service === undefined || !catalog.isWhole) && { likely: true }),
    };
  });
}

/** Returns how often a request was lately refused; 0 if the next refusal is overdue, because it has succeeded or been given up. */
function repeatsOf(group: readonly Refusal[], now: number): number {
  const times = group.flatMap(({ at }) => (at > now - RETRY_MS ? at : []));
  const pauses = times.slice(1).map((at, index) => at - (times[index] ?? at));
  return now - (times.at(-1) ?? 0) > 2 * Math.max(0, ...pauses) + LATE_MS ? 0 : times.length;
}

function requests(c: Case, { agent }: Registry, all: readonly Refusal[]): Cause[] {
  const isOwnDenied = c.problems.some(({ code }) =>
    ['access-limited', 'token-needed', 'token-rejected'].includes(code),
  );
  const relevant = all.filter(
    ({ at, path, error }) =>
      at > c.at - UNNAMED_MS / 2 &&
      !REGISTERS.test(path) &&
      !MAINTENANCE.test(path) &&
      (LASTING.test(error) || (HEARTBEAT.test(path) && /Unknown check|associated TTL/.test(error))),
  );
  return [...groupBy(relevant, ({ method, path, from }) => `${method} ${path} ${from}`).values()]
    .sort((a, b) => b.length - a.length)
    .flatMap((group) => {
      const last = group.at(-1) ?? group[0];
      const { method, path, from, error } = last;
      const recent = repeatsOf(group, agent.seen.log.at);
      if (!OF_APPLICATIONS.test(path) && (isOwnDenied || recent < MORE_THAN_OWN)) return [];
      if (!LASTING.test(error)) {
        const hasReturned = (visibleIn(agent.seen.log) ?? []).some(
          ({ at, text }) => at > last.at && /Synced (check|service)/.test(text),
        );
        return recent < 2 || hasReturned
          ? []
          : finding(agent, group, {
              code: 'registration-lost',
              message: msg`${from} sends heartbeats for the check ${path.replace(HEARTBEAT, '')}, which ${agent.node} does not have as a TTL check`,
            });
      }
      return finding(agent, group, {
        code: recent >= REPEATS ? 'requests-refused' : 'request-refused',
        message:
          recent >= REPEATS
            ? msg`${agent.node} keeps refusing ${`${method} ${path}`} from ${from}: ${reasonOf(last)}`
            : msg`${agent.node} has refused ${`${method} ${path}`} from ${from}: ${reasonOf(last)}`,
      });
    });
}

export function refusals(c: Case, registry: Registry): Cause[] {
  const { setup } = c.evidence.paths?.hosts.find(({ name }) => name === registry.agent.host) ?? {};
  const containers = (setup && visibleIn(setup)?.containers) ?? [];
  const all = refusalsOf(registry.agent).map((one) => {
    const caller = containers.find(({ addresses }) => addresses.includes(one.from));
    return caller === undefined ? one : { ...one, from: `${caller.name} (${one.from})` };
  });
  return [registrations(c, registry, all), requests(c, registry, all)].flatMap((found) =>
    found.slice(0, MAX_FINDINGS),
  );
}
