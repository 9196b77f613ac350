/** What to do about an application's container that has failed. */
import { copyOf, isMessage, type Message, msg } from '../text/message.js';

/** Docker allows no other names. One from a report could otherwise add to the command. */
export const CONTAINER_NAME = /^\w[\w.-]*$/;

interface Failure {
  /** Docker could not start it, so its log does not have the cause. */
  readonly notStarted?: boolean | undefined;
  /** Docker starts it again by itself, or it runs again. */
  readonly restarting?: boolean | undefined;
  readonly unhealthy?: boolean | undefined;
}

export function failureAdvice(container: string, failure: Failure = {}): Message {
  const name = CONTAINER_NAME.test(container) ? container : 'CONTAINER';
  if (failure.unhealthy) return msg`See the check’s output with \`docker inspect ${name}\` on the host.`;
  if (failure.notStarted)
    return copyOf(
      msg`Docker does not try again. Remove the cause, and run \`docker start ${name}\` on the host, or remove the container.`,
      { besideButtons: msg`Docker does not try again. Remove the cause, and then start it.` },
    );
  const advice = failure.restarting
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
