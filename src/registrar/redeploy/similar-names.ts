/** Refuses a name that no labeled container has, if the user seems to mean a container here. The command would replace that unprotected. */
import { namesOf } from '../../shared/capabilities/registrar/labels/names.js';
import { containerName } from '../../shared/capabilities/registrar/labels/ports.js';
import type { InspectedContainer } from '../../shared/capabilities/registrar/labels/types.js';
import type { Run } from './host.js';
import { isSameName, withoutNumber } from './instances.js';
import { Failure, type Reading } from './reader.js';
import { wasOf } from './release.js';
import { isNowhere } from './survey.js';

/** A build host may have thousands. */
const MOST_STOPPED = 200;

/** Swapping or doubling letters keeps this. A wider likeness would refuse the first release of `app` beside `api`. */
const lettersOf = (name: string): string =>
  [...name.toLowerCase().replace(/([a-z])\1/g, '$1')].sort().join('');

/** Returns a sentence about each running container that a user may know under a name. */
const similarTo = (name: string, { view, instances }: Reading): string[] =>
  view.running.flatMap((container) => {
    const provided = instances.flatMap((one) => (one.container.id === container.Id ? one.service.Name : []));
    const isSimilar = [...namesOf(container), ...provided].some(
      (one) => isSameName(one, name) || isSameName(withoutNumber(one), name),
    );
    const isMistyped = provided.some((one) => lettersOf(one) === lettersOf(name));
    if (!isSimilar && !isMistyped) return [];
    return provided.length === 0
      ? `The container ${containerName(container)} has no label SERVICE_NAME=${name}.`
      : `The container ${containerName(container)} provides ${[...new Set(provided)].join(', ')}, but not ${name}.`;
  });

export async function stoppedContainers({ host: { engine } }: Run): Promise<InspectedContainer[]> {
  const listed = await engine.listStopped(MOST_STOPPED);
  return (await Promise.all(listed.map(({ Id }) => engine.inspect(Id)))).flatMap((found) => found ?? []);
}

/** @throws Failure; Docker's errors */
export async function refuseSimilarNames(run: Run, reading: Reading): Promise<void> {
  if (run.request.last) return;
  for (const { name } of reading.surveys.filter(isNowhere)) {
    const similar = similarTo(name, reading);
    if (similar.length === 0) continue;
    // The run may be the repair of a labeled container that has crashed, or cannot be registered.
    const { view, instances } = reading;
    const idle = [...view.running, ...view.stopping, ...(await stoppedContainers(run))].filter(
      ({ Id }) => !instances.some(({ container }) => container.id === Id),
    );
    if (idle.some((container) => wasOf(name, container, run.host.settings()))) continue;
    throw new Failure(
      `No host has an instance of ${name}.`,
      ...similar,
      `Name the service that the labels define. If the command starts the first container of ${name}, pass --last.`,
    );
  }
}
