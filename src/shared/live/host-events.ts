/** Finds the events of what runs beside the agents: resolvers, registrars and labeled containers. Pure. */
import { visibleIn } from '../reading.js';
import type { CheckMemory } from './diff.js';
import type { Evidence } from './evidence.js';
import { type Companion, FAILED_COMPANION } from './problems.js';
import type { HostSurvey } from './survey.js';
import type { LiveEvent } from './types.js';

type Draft = Pick<LiveEvent, 'kind' | 'service'>;

/** Returns undefined if it was not read. */
function stateOf(companion: Companion, survey: HostSurvey | undefined): 'working' | 'failed' | undefined {
  const readings = (companion === 'resolver' ? survey?.standalone : survey?.capabilities) ?? [];
  if (readings.some((one) => visibleIn(one)?.some(({ code }) => FAILED_COMPANION[code] === companion)))
    return 'failed';
  return readings.length > 0 && readings.every(({ state }) => state === 'complete') ? 'working' : undefined;
}

const companionEvents = (before: HostSurvey | undefined, after: HostSurvey, memory: CheckMemory): Draft[] =>
  (['resolver', 'registrar'] as const).flatMap((companion): Draft[] => {
    const key = `${companion} ${after.host}`;
    const [was, is] = [stateOf(companion, before) ?? memory.get(key), stateOf(companion, after)];
    // The last state outlasts a gap, such as a reboot.
    if (was !== undefined && is === undefined) memory.set(key, was);
    return was === undefined || is === undefined || was === is ? [] : [{ kind: `${companion}-${is}` }];
  });

const crashesIn = (survey: HostSurvey | undefined) =>
  survey?.failedContainers && visibleIn(survey.failedContainers)?.filter(({ kind }) => kind === 'crash');

function crashEvents(before: HostSurvey | undefined, after: HostSurvey): Draft[] {
  const known = crashesIn(before);
  return (crashesIn(after) ?? [])
    .filter(({ name }) => known?.every((one) => one.name !== name))
    .map(({ name, services: [service = name] }) => ({ kind: 'service-crashed', service }));
}

/** Returns the events between two readings. What is read for the first time has not changed. @param memory is updated */
export function hostEvents(
  before: Evidence | undefined,
  after: Evidence,
  at: string,
  memory: CheckMemory,
): LiveEvent[] {
  if (before === undefined || before.survey.hosts === after.survey.hosts) return [];
  const byHost = ({ survey }: Evidence) => new Map(survey.hosts.map((one) => [one.host, one]));
  const [were, are] = [byHost(before), byHost(after)];
  return after.datacenters.flatMap(({ name: datacenter, planned }) =>
    (planned ?? []).flatMap(({ name: node, host }) => {
      const [old, now] = [were.get(host), are.get(host)];
      const drafts =
        now === undefined ? [] : [...companionEvents(old, now, memory), ...crashEvents(old, now)];
      return drafts.map((draft) => ({ at, datacenter, node, ...draft }));
    }),
  );
}
