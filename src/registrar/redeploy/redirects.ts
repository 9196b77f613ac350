/**
 * Finds the checks that another machine has answered. The agent follows redirects, and its output names only the check's own URL, so a
 * broken release that redirects to its public address passes as long as any other instance does.
 */
import { messageOf } from '../http.js';
import { ADVICE, hasHost, httpCheckOf } from './check-advice.js';
import type { CheckResponse } from './check-request.js';
import type { Host } from './host.js';
import { checksAt, type Instance, isPassing, subjectOf } from './instances.js';
import type { Survey } from './survey.js';

/** The statuses that Go's client follows. */
const REDIRECTS = [301, 302, 303, 307, 308];
const DEFAULT_PORTS: Readonly<Record<string, string>> = { 'http:': '80', 'https:': '443' };
/** The longest name that DNS allows, with a port. */
const MAX_TARGET = 259;

const hostAndPort = ({ hostname, port, protocol }: URL): string =>
  `${hostname}:${port || DEFAULT_PORTS[protocol]}`;

/** Returns the other host and port to which a response leads. The rest of its location may hold a secret. */
function otherTarget(url: string, { status, location = '' }: CheckResponse): string | undefined {
  if (!REDIRECTS.includes(status) || !URL.canParse(location, url)) return undefined;
  const next = new URL(location, url);
  const isElsewhere = next.protocol in DEFAULT_PORTS && hostAndPort(next) !== hostAndPort(new URL(url));
  return isElsewhere ? hostAndPort(next).slice(-MAX_TARGET) : undefined;
}

async function warningsFor(host: Host, { agent }: Survey, instance: Instance): Promise<string[]> {
  const check = httpCheckOf(instance.service);
  if (check === undefined) return [];
  const hasPassed = checksAt(agent, instance)?.some((one) => one.CheckID === check.CheckID && isPassing(one));
  // With the label, a redirect fails the check. Only an agent before 1.11.5 may follow it, and then the check can pass.
  if (hasHost(check) && !hasPassed) return [];
  const subject = `The check of ${subjectOf(instance)}`;
  try {
    const target = otherTarget(check.HTTP, await host.requestCheck(check));
    if (target === undefined) return [];
    const advice = ADVICE[hasHost(check) ? 'change-path' : 'set-host'];
    return [`${subject} is redirected to ${target}, so it did not test this container. ${advice}`];
  } catch (error) {
    // A failing check has its own explanation.
    return hasPassed
      ? [`${subject} has passed, but whether it is redirected is unknown: ${messageOf(error)}.`]
      : [];
  }
}

/** Returns a warning for each instance whose check leads to another host or port. The requests run side by side, and it never fails. */
export async function redirectWarnings(host: Host, surveys: readonly Survey[]): Promise<string[]> {
  const requests = surveys.flatMap((survey) =>
    survey.instances.map((instance) => warningsFor(host, survey, instance)),
  );
  return (await Promise.all(requests)).flat();
}
