/** The rules on containers that have failed or cannot be registered. */

import { msg } from '../../text/index.js';
import { defined } from '../../values/defined.js';
import { isMuted } from '../../values/muted.js';
import { isNameMuted, MUTED_STATES, muteText, workerMute } from '../../values/mutes.js';
import { failureAdvice } from '../container-advice.js';
import type { Evidence } from '../evidence.js';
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

function dataOf(container: FailedContainer, isAccepted: boolean): Pick<LiveProblem, 'container'> {
  const { id, name, kind, services, exitCode, endedAt, restarting } = container;
  if (id === undefined) return {};
  const data: CrashedContainer = {
    id,
    name,
    ...defined({ exitCode, endedAt, restarting }),
    ...(kind === 'restarted' && { running: kind }),
    ...(isAccepted && { muted: true }),
    services,
  };
  return { container: data };
}

function labeledProblems(container: FailedContainer, at: Place, evidence: Evidence): LiveProblem[] {
  const { name, kind, message, services, notStarted, restarting } = container;
  const place = { ...at, ...defined({ service: services[0] }) };
  if (kind === 'unregistered') return [problem('container-unregistered', place, message)];
  const hint = failureAdvice(name, { notStarted, restarting: restarting || kind === 'restarted' });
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
      ...dataOf(container, false),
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
      ...dataOf(container, isAccepted),
      ...(degraded !== undefined && { severity: 'warning' as const, service: degraded }),
    },
  ];
}

function workerProblem(worker: CrashedWorker, place: Place, { mutes }: Evidence): LiveProblem {
  const { datacenter: _datacenter, node: _node, notStarted, message: written, ...data } = worker;
  const message = written ?? msg`container ${data.name} on ${place.host} has crashed`;
  const container = { ...data, services: [] };
  const entry = workerMute(data.group);
  if (isMuted(mutes, { ...place, ...entry }))
    return {
      ...problem('worker-failed', place, msg`${message}, and the document mutes that`),
      container: { ...container, muted: true },
    };
  const advice = failureAdvice(data.name, {
    notStarted,
    restarting: data.restarting || data.running === 'restarted',
    unhealthy: data.running === 'unhealthy',
  });
  const hint = msg`${advice} ${msg`To accept its failures, add ${muteText(entry)} to mute.`}`;
  return { ...problem('worker-failed', place, message, hint), container };
}

export const FAILED_CONTAINER_RULES: readonly Rule[] = [
  rule({
    subject: msg`labeled containers`,
    // One reading has the workers too, so its gap can hide them.
    codes: ['service-crashed', 'container-crashed', 'container-unregistered', 'worker-failed'],
    over: eachHost,
    needs: ({ failedContainers }) => failedContainers && { failedContainers },
    check: ({ failedContainers }, { host, ofNode }, { evidence }) =>
      failedContainers.flatMap((container) => labeledProblems(container, { ...ofNode, host }, evidence)),
  }),
  rule({
    subject: msg`workers`,
    codes: ['worker-failed'],
    over: eachHost,
    // A watcher keeps the last workers of a host that it cannot read.
    needs: () => ({}),
    check: (_readings, { host, ofNode, crashedWorkers = [] }, { evidence }) =>
      crashedWorkers.map((worker) => workerProblem(worker, { ...ofNode, host }, evidence)),
  }),
];
