/** Rules for names of users, hosts and containers. */

const LABEL = /^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$/;

/** Returns whether a text is a single DNS label: letters, digits and inner dashes, at most 63. */
export const isDnsLabel = (text: string): boolean => LABEL.test(text);

/**
 * Returns whether a text is a host name according to RFC 1123: labels of letters, digits and inner dashes, at most 63 each and 253 in all.
 * If the last label has only digits, it is a mistyped IP address, not a name.
 */
export function isHostName(text: string): boolean {
  const name = text.endsWith('.') ? text.slice(0, -1) : text;
  const labels = name.split('.');
  return name.length <= 253 && labels.every(isDnsLabel) && !/^[0-9]+$/.test(labels.at(-1) ?? '');
}

/** Returns whether a text is a valid name for a host within a document, which need not resolve. */
export const isHostEntryName = (text: string): boolean =>
  /^[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$/.test(text);

/**
 * Returns whether a text is a valid name for a node. Consul takes any; this one is also a host name of Linux, with at most 64 characters, and
 * part of the name of a Docker volume.
 */
export const isNodeName = (text: string): boolean =>
  /^[A-Za-z0-9_]([A-Za-z0-9._-]{0,62}[A-Za-z0-9_])?$/.test(text);

/**
 * Returns whether a text can be looked up as an alias in ~/.ssh/config: letters of any script, digits, and `_ . / + -` within. Digits and
 * dots alone are a mistyped IP address, except for one or two numbers, which `HostName 10.0.%h` completes.
 */
export const isSshAlias = (text: string): boolean =>
  /^\d{1,3}(\.\d{1,3})?$/.test(text) ||
  (/^[\p{L}\p{N}_][\p{L}\p{M}\p{N}_./+-]{0,252}$/u.test(text) && !/^[\d./]+$|\.\./.test(text));

/**
 * Returns whether a text is a user name as in Linux, in directory services (`DOMAIN\user`), and at bastions that take the target with it
 * (`ops@web1#22`). No colon: what follows one is a password.
 */
export const isUserName = (text: string): boolean =>
  /^[A-Za-z0-9_](?:[A-Za-z0-9_.@\\+#-]{0,254}[A-Za-z0-9_.@+#-])?\$?$/.test(text);

/** Returns whether a text satisfies the Docker Engine's rule for container names, with a maximum length; also true for IDs. */
export const isContainerName = (text: string): boolean => /^[a-zA-Z0-9][a-zA-Z0-9_.-]{1,127}$/.test(text);

/** Labels of clusters that Raftyard knows. */
export const LABELS = ['development', 'staging', 'production'] as const;

/** Returns which of the known labels a text is, in any case; `own` for any other. */
export const labelKind = (label: string): (typeof LABELS)[number] | 'own' =>
  LABELS.find((known) => known === label.toLowerCase()) ?? 'own';
