import type { ConsentHost } from '../../../shared/ipc/types.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { ConsentQuestion } from '../../host/types.js';
import type { Style } from './style.js';

function headOf({ document, hosts }: ConsentQuestion): Message {
  const released = hosts.some(({ secrets }) => secrets.length > 0);
  const openssh = hosts.some((host) => host.openssh);
  if (!released && openssh)
    return document === undefined
      ? msg`These hosts are to be reached with this computer’s ssh, whose configuration may run programs for them:`
      : msg`The document “${document}” has this computer’s ssh connect, whose configuration may run programs for its hosts:`;
  if (document === undefined)
    return released
      ? msg`Secrets from this computer will be sent to these hosts:`
      : msg`This computer does not know these hosts yet:`;
  return released
    ? msg`The document “${document}” sends secrets from this computer to its hosts:`
    : msg`The document “${document}” contains keys of hosts that this computer does not know yet:`;
}

function hostLines({
  host,
  user,
  address,
  port,
  fingerprints,
  unknown,
  secrets,
  openssh,
}: ConsentHost): Message[] {
  const place = msg`${host}: ${user}@${address} port ${port}`;
  return [
    fingerprints.length === 0
      ? place
      : unknown
        ? msg`${place}, new host key ${fingerprints}`
        : msg`${place}, host key ${fingerprints}`,
    ...secrets.map((secret) => msg`  ← ${secret}`),
    ...(openssh ? [msg`  through this computer’s ssh`] : []),
  ];
}

/** Returns what a document requests of this computer's secrets, host by host, to be shown before the question. */
export function consentLines(question: ConsentQuestion, style: Style): string[] {
  return [
    style.say(headOf(question)),
    ...question.hosts.flatMap((host) => hostLines(host).map((line) => `  ${style.say(line)}`)),
  ];
}
