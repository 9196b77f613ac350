/** What keeps Docker from being restarted, and the step that finishes an interrupted restart. Pure. */
import { type Message, msg } from '../../text/index.js';
import type { Lane } from '../builder.js';
import type { ReachableFacts } from '../facts.js';

interface RestartObstacle {
  readonly message: Message;
  readonly hint: Message;
}

export const temporaryContainers = (names: readonly string[]): RestartObstacle => ({
  message: msg`Docker cannot be restarted, because that would delete these containers, which were started with --rm, and their anonymous volumes: ${names}`,
  hint: msg`Wait until they have finished, or save their data and recreate them without --rm.`,
});

/** Returns the containers and networks because of which the document forbids a restart of Docker; none if it allows one. */
export const busyWith = ({ workloads = [] }: ReachableFacts): readonly string[] => workloads;

/** Returns why Docker must not be restarted for DNS; undefined if it may be. */
export function restartObstacle({ dns, docker }: ReachableFacts): RestartObstacle | undefined {
  const names = (dns?.running ?? []).filter(({ temporary }) => temporary).map(({ name }) => name);
  if (names.length > 0) return temporaryContainers(names);
  if (docker?.noProgram !== true) return undefined;
  return {
    message: msg`Docker cannot be restarted, because the host lacks the \`docker\` CLI, which starts the containers again`,
    hint: msg`Install it: on Debian 13 and later, \`apt-get install docker-cli\`.`,
  };
}

/** The commands of a restart, as a plan shows them. */
export const restartCommands = (remark?: string): readonly string[] => [
  'docker stop …   # the running containers, unless live-restore is on',
  `systemctl restart docker${remark === undefined ? '' : `   # ${remark}`}`,
  'docker start …   # the same containers, dependencies first',
];

/** Adds the step that starts what an interrupted restart has left stopped, if there was one. */
export function addRestartResume(lane: Lane, { ranBeforeRestart, docker }: ReachableFacts): void {
  if (ranBeforeRestart === undefined || docker === undefined) return;
  lane.add(
    { kind: 'engine-resume' },
    {
      title: msg`Start the containers that a restart of Docker left stopped on ${lane.node.host}`,
      before: msg`an earlier run did not finish its restart of Docker`,
      after: msg`these containers run again: ${ranBeforeRestart}`,
      risk: 'medium',
      needsRoot: true,
      commands: ['docker start …   # those that do not run, dependencies first'],
    },
  );
}
