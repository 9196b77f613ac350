import { type Message, msg } from './message.js';

/** Adds the consequences to any advice that has the user restart Docker. */
export const withRestartWarning = (advice: Message): Message =>
  msg`${advice} A restart of Docker deletes containers that were started with --rm, and leaves those without a restart policy stopped.`;
