/** What to do about an application's container that has failed. */
import { copyOf, isMessage, type Message, msg } from '../text/message.js';
import type { FailureState } from './failure.js';

/** Docker allows no other names. One from a report could otherwise add to the command. */
export const CONTAINER_NAME = /^\w[\w.-]*$/;

export function failureAdvice(container: string, state: FailureState = 'down'): Message {
  const name = CONTAINER_NAME.test(container) ? container : 'CONTAINER';
  if (state === 'unhealthy') return msg`See the check’s output with \`docker inspect ${name}\` on the host.`;
  if (state === 'cut-off')
    return msg`Once that container runs, run \`docker restart ${name}\` on the host. If that container was replaced, recreate this one.`;
  if (state === 'not-started')
    return copyOf(
      msg`Docker does not try again. Remove the cause, and run \`docker start ${name}\` on the host, or remove the container.`,
      { besideButtons: msg`Docker does not try again. Remove the cause, and then start it.` },
    );
  const advice =
    state !== 'down'
      ? msg`See \`docker logs ${name}\` on the host.`
      : msg`See \`docker logs ${name}\` on the host. Once the cause is fixed, run \`docker start ${name}\` there.`;
  return copyOf(advice, { besideButtons: msg`Its log may show the cause.` });
}

/** Returns a message for a place that has Logs and Start: its {@link failureAdvice} no longer sends the user to a terminal. */
export function besideButtons(message: Message): Message {
  if ('besideButtons' in message && isMessage(message.besideButtons)) return message.besideButtons;
  return copyOf(message, {
    values: message.values.map((one) => (isMessage(one) ? besideButtons(one) : one)),
  });
}
