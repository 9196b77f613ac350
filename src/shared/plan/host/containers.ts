/** What the list of a host's containers does and does not show. */
import { CLUSTER_LABEL } from '../../desired/labels.js';
import type { ContainerFacts, HostFacts, ReachableFacts } from '../facts.js';

/** Returns whether a host may have containers although none is listed, because its Docker Engine did not answer. */
export const hasUnusableDocker = (found: HostFacts | undefined): boolean =>
  found?.reachable === true &&
  found.docker === undefined &&
  (found.dockerProblem?.code !== 'docker-not-installed' || found.workdir.state !== undefined);

/** Returns whether the containers and volumes of a host are known. */
export const isInspected = (found: HostFacts | undefined): found is ReachableFacts =>
  found?.reachable === true && !hasUnusableDocker(found);

/** The command of progrium/consul has only the agent's options. */
const startsAgent = ({ command }: ContainerFacts): boolean =>
  command.some((word) => /(^|\s)agent(\s|$)/.test(word)) || command[0]?.startsWith('-') === true;

/** Returns the running container of a host's agent. Other containers can run the same image, for example for `consul watch`. */
export function findAgentContainer(containers: readonly ContainerFacts[]): ContainerFacts | undefined {
  const running = containers.filter((one) => one.running);
  const isOurs = ({ labels }: ContainerFacts): boolean => CLUSTER_LABEL in labels;
  // An agent of others may hide behind its own entrypoint, but not beside a stopped one of ours.
  return (
    running.find(isOurs) ?? running.find(startsAgent) ?? (containers.some(isOurs) ? undefined : running[0])
  );
}
