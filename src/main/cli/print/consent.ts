import { clean } from '../../../shared/clean.js';
import type { ConsentHost } from '../../../shared/ipc/types.js';
import { type Message, msg, plural } from '../../../shared/text/index.js';
import { compareCommands } from '../../../shared/values/host-key-commands.js';
import { endpoint } from '../../../shared/values/index.js';
import type { ConsentQuestion, HostKeyQuestion } from '../../host/types.js';
import { type Style, table } from './style.js';

function headOf({ document, hosts }: ConsentQuestion): Message {
  const released = hosts.some(({ secrets }) => secrets.length > 0);
  const openssh = hosts.some((host) => host.openssh);
  if (!released && openssh)
    return document === undefined
      ? msg`Raftyard will connect to these hosts with this computer’s ssh, whose configuration can run programs:`
      : msg`The document “${document}” connects to its hosts with this computer’s ssh, whose configuration can run programs:`;
  if (document === undefined)
    return released
      ? msg`Secrets from this computer will be sent to these hosts:`
      : msg`These hosts are not trusted on this computer yet:`;
  return released
    ? msg`The document “${document}” sends secrets from this computer to its hosts:`
    : msg`The document “${document}” contains host keys that are not trusted on this computer yet:`;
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

/** For keys whose type the question does not name. */
const ALL_KEYS = 'cat /etc/ssh/ssh_host_*_key.pub | ssh-keygen -lf -';

const compareLines = (commands: readonly string[], { say }: Style): string[] => [
  say(msg`To compare a fingerprint, run this on the host itself:`),
  ...commands.map((command) => `  ${command}`),
];

/** Returns the local secrets that a document requests, by host, to show before the prompt. */
export function consentLines(question: ConsentQuestion, style: Style): string[] {
  return [
    style.say(headOf(question)),
    ...question.hosts.flatMap((host) => hostLines(host).map((line) => `  ${style.say(line)}`)),
    ...(question.hosts.some(({ unknown }) => unknown) ? compareLines([ALL_KEYS], style) : []),
  ];
}

/** Returns unknown host keys and the commands to compare them with, to show before the prompt. */
export function hostKeyLines(keys: readonly HostKeyQuestion[], style: Style): string[] {
  const rows = keys.map(({ host, address, port, keyType, fingerprint }) =>
    [host, endpoint(address, port), keyType, fingerprint].map((cell) => clean(cell)),
  );
  return [
    style.say(
      plural(
        keys.length,
        msg`The key of this host is not trusted on this computer yet:`,
        msg`The keys of these hosts are not trusted on this computer yet:`,
      ),
    ),
    ...table(rows).map((row) => `  ${row}`),
    ...compareLines(compareCommands(keys), style),
  ];
}
