/** Removes containers while others of their services on this host take the requests. */
import type { InspectedContainer } from '../../shared/capabilities/registrar/labels/types.js';
import type { Run } from './host.js';
import { type Instance, subjectOf } from './instances.js';
import { Failure, type Reading } from './reader.js';
import { passingIn } from './release.js';
import { seconds } from './request.js';
import { containerNames, isAmong } from './successors.js';
import { isListed, servingIn } from './survey.js';
import { SYNC_MS } from './turn.js';

/** The user must remove the containers. Nothing else may be removed meanwhile, or following that advice would leave none. */
export class NotRemoved extends Failure {}

/** Takes the containers out of DNS, and waits for their clients. @throws Failure if an instance that stays fails meanwhile */
async function drain(run: Run, leaving: readonly InspectedContainer[], { surveys }: Reading): Promise<void> {
  const { host, caller, request, hold, reader } = run;
  const names = containerNames(leaving).join(', ');
  const isLeaving = ({ container }: Instance): boolean => isAmong(leaving, container.id);
  const hasClients = surveys.flatMap(servingIn).some(isLeaving);
  const substitutes = hasClients ? surveys.flatMap(passingIn).filter((one) => !isLeaving(one)) : [];
  const deadline = performance.now() + SYNC_MS;
  let endsAt: number | undefined;
  await reader.until(caller.signal, SYNC_MS, (current) => {
    const passing = current.surveys.flatMap(passingIn);
    const failed = substitutes.find(({ key }) => !passing.some((one) => one.key === key));
    if (failed !== undefined) throw new Failure(`${subjectOf(failed)} has failed, so ${names} stays.`);
    hold.withdrawn = current.surveys.flatMap(({ instances }) => instances.filter(isLeaving));
    if (isListed(hold.withdrawn, current.surveys)) {
      host.wake();
      if (performance.now() < deadline) return undefined;
      throw new Failure(`The catalog still lists ${names}. "raftyard status FILE" shows what to repair.`);
    }
    if (!hasClients) return true;
    if (endsAt === undefined)
      caller.say(`${names} has left DNS. Waiting ${seconds(request.waitMs)} for its clients.`);
    endsAt ??= performance.now() + request.waitMs;
    return performance.now() >= endsAt || undefined;
  });
}

/** @param reading the one by which the containers were chosen @throws Failure */
export async function retire(
  run: Run,
  leaving: readonly InspectedContainer[],
  reading: Reading,
): Promise<void> {
  const { host, caller, hold } = run;
  if (leaving.length === 0) return;
  hold.enter('withdrawal');
  try {
    await drain(run, leaving, reading);
    caller.say(`Removing ${containerNames(leaving).join(', ')}.`);
    await caller.remove(leaving.map(({ Id }) => Id));
  } finally {
    hold.withdrawn = [];
    host.wake();
  }
  const found = await Promise.all(leaving.map(({ Id }) => host.engine.inspect(Id)));
  const left = containerNames(found.flatMap((container) => container ?? [])).join(' ');
  if (left !== '')
    throw new NotRemoved(`The removal has failed. Run: docker stop ${left} && docker rm ${left}`);
}
