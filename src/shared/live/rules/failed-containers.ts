/** The rules on containers that have failed or cannot be registered. */

import { complete, partial } from '../../reading.js';
import { msg, plural } from '../../text/index.js';
import { defined } from '../../values/defined.js';
import { isMuted } from '../../values/muted.js';
import { isNameMuted, MUTED_STATES, muteText, workerMute } from '../../values/mutes.js';
import { failureAdvice } from '../container-advice.js';
import type { Evidence } from '../evidence.js';
import { withFlags, works } from '../failure.js';
import { instancesOfCrash } from '../names/crashes.js';
import { judgedInstance } from '../names/index.js';
import type { JudgedInstance } from '../names/types.js';
import { problem } from '../problems.js';
import type { FailedContainer } from '../survey.js';
import type { CrashedContainer, CrashedWorker, LiveProblem } from '../types.js';
import { eachHost, type Rule, rule } from './rule.js';

interface Place {
  readonly datacenter: string;
  readonly node: string;
  readonly host: string;
}

/** Returns a failure as a problem has it. */
function dataOf(
  failure: FailedContainer | CrashedWorker,
  more: Pick<CrashedContainer, 'services' | 'group'>,
  isAccepted: boolean,
): Pick<LiveProblem, 'container'> {
  const { id, name, exitCode, endedAt, state = 'down' } = failure;
  if (id === undefined) return {};
  const own = { id, name, ...defined({ exitCode, endedAt }), ...withFlags(state) };
  return { container: { ...own, ...more, ...(isAccepted && { muted: true }) } };
}

function labeledProblems(container: FailedContainer, at: Place, evidence: Evidence): LiveProblem[] {
  const { name, kind, message, services } = container;
  const place = { ...at, ...defined({ service: services[0] }) };
  if (kind === 'unregistered') return [problem('container-unregistered', place, message)];
  const hint = failureAdvice(name, container.state);
  const verdicts = instancesOfCrash(container).map(({ service, id }) => ({
    service,
    verdict: judgedInstance(evidence, { ...at, service, id }),
  }));
  const servicesLeft = (state: JudgedInstance['reported']): string[] =>
    verdicts.flatMap(({ service, verdict }) => (verdict?.reported === state ? service : []));
  const [lost, [degraded]] = [servicesLeft('down'), servicesLeft('degraded')];
  if (lost.length > 0)
    return [...new Set(lost)].map((service) => ({
      ...problem('service-crashed', { ...place, service }, message, hint),
      ...dataOf(container, { services }, false),
    }));
  const isServiceMuted = (service: string): boolean =>
    MUTED_STATES.some((state) => isNameMuted(evidence.mutes ?? [], { ...at, service, state }));
  // A container that runs again has taken no instance away, so only the mute of its whole service accepts it.
  const isAccepted =
    verdicts.length > 0
      ? verdicts.every(({ verdict }) => verdict !== undefined && verdict.reported === undefined)
      : services.length > 0 && services.every(isServiceMuted);
  return [
    {
      ...problem('container-crashed', place, message, hint),
      ...dataOf(container, { services }, isAccepted),
      ...(degraded !== undefined && { severity: 'warning' as const, service: degraded }),
    },
  ];
}

function workerProblem(worker: CrashedWorker, place: Place, { mutes }: Evidence): LiveProblem {
  const {
    name,
    group,
    state,
    publishes,
    message = msg`container ${name} on ${place.host} has crashed`,
  } = worker;
  const entry = workerMute(group);
  const isAccepted = isMuted(mutes, { ...place, ...entry });
  const data = dataOf(worker, { group, services: [] }, isAccepted);
  if (isAccepted)
    return { ...problem('worker-failed', place, msg`${message}, and the document mutes that`), ...data };
  // Somebody calls a published port, as visitors do that of a proxy.
  const code = publishes && !works(state) ? 'container-down' : 'worker-failed';
  const hint = msg`${failureAdvice(name, state)} ${msg`To accept its failures, add ${muteText(entry)} to mute.`}`;
  return { ...problem(code, place, message, hint), ...data };
}

/** Returns a reading with a gap if some containers that may have failed were not inspected. */
function inspection(left: number) {
  const reason = plural(
    left,
    msg`too many have ended, so 1 older container was not inspected; remove those that you no longer need`,
    msg`too many have ended, so ${left} older containers were not inspected; remove those that you no longer need`,
  );
  return left === 0 ? complete(true) : partial(true, { cause: 'sampled', reason });
}

export const FAILED_CONTAINER_RULES: readonly Rule[] = [
  rule({
    subject: msg`labeled containers`,
    // One reading has the workers too, so its gap can hide them.
    codes: [
      'service-crashed',
      'container-crashed',
      'container-unregistered',
      'container-down',
      'worker-failed',
    ],
    over: eachHost,
    needs: ({ failedContainers }) => failedContainers && { failedContainers },
    check: ({ failedContainers }, { host, ofNode }, { evidence }) =>
      failedContainers.flatMap((container) => labeledProblems(container, { ...ofNode, host }, evidence)),
  }),
  rule({
    subject: msg`workers`,
    // Its gap hides only the containers that it names, which `gapsOver` knows.
    codes: [],
    over: eachHost,
    // A watcher keeps the last workers of a host that it cannot read.
    needs: ({ uninspected = [] }) => ({ inspection: inspection(uninspected.length) }),
    acceptsPartial: true,
    check: (_readings, { host, ofNode, crashedWorkers = [] }, { evidence }) =>
      crashedWorkers.map((worker) => workerProblem(worker, { ...ofNode, host }, evidence)),
  }),
];
