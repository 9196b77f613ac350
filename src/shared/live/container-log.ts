/** The way to the log of an application's container. */
import { type Message, msg } from '../text/index.js';

/** Docker allows no other names. One from a report could otherwise add to the command. */
const CONTAINER_NAME = /^\w[\w.-]*$/;

export const logAdvice = (container: string): Message =>
  msg`See \`docker logs ${CONTAINER_NAME.test(container) ? container : 'CONTAINER'}\` on the host.`;
