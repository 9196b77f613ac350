/** Actions that a hint suggests. The command line prints each as a command; the window shows a button instead. */
import {
  copyOf,
  isList,
  isMessage,
  type Message,
  type MessageValue,
  mapMessages,
  msg,
  type Text,
} from './message.js';

/** The command or option of each action. `*` stands for its argument. */
const COMMANDS = {
  'abandon-recovery': 'raftyard recover FILE --abandon',
  'accept-host-keys': '--accept-new-host-keys',
  'accept-new-cluster': '--accept-new-cluster',
  'acl-reset': 'raftyard acl-reset FILE',
  'allow-plain-http': '--allow-plain-http',
  adoption: 'raftyard adopt FILE',
  'adoption-undo': 'raftyard adopt FILE --undo',
  'allow-secret-references': '--allow-secret-references',
  'allow-unverified-agents': '--allow-unverified-agents',
  'app-env': 'raftyard app env FILE NAME',
  'app-finish': 'raftyard app rotate FILE * --finish',
  'app-rotate': 'raftyard app rotate FILE *',
  apply: 'raftyard apply',
  'break-lock': '--break-lock',
  'continue-past': '--continue-past ID',
  abandon: 'raftyard abandon FILE',
  destroy: 'raftyard destroy FILE',
  'destroy-keep-data': 'raftyard destroy FILE --keep-data',
  'drill-consul': '--consul FILE, --consul-image REFERENCE',
  'fetch-image': 'raftyard fetch-image',
  gone: '--gone',
  'image-archive': '--image-archive',
  import: 'raftyard import',
  'import-ca': 'raftyard secrets ca FILE --cert ca.pem --key ca-key.pem',
  'import-hosts': 'raftyard import --host USER@ADDRESS',
  'install-docker': 'raftyard apply --install-docker',
  'keep-data': 'raftyard apply --keep-data',
  maintenance: 'raftyard maintenance',
  'make-kit': 'raftyard secrets kit',
  'merge-secrets': 'raftyard secrets merge FILE',
  'min-quorum': 'raftyard min-quorum',
  mute: 'raftyard mute FILE',
  'new-id': 'raftyard new-id FILE',
  'no-snapshot': '--no-snapshot',
  openssh: '--ssh-client openssh',
  overwrite: 'raftyard * --overwrite',
  pin: 'raftyard pin',
  plan: 'raftyard plan',
  'prometheus-credentials': 'raftyard secrets prometheus',
  pull: 'raftyard pull FILE',
  'pull-from-host': 'raftyard pull FILE --host USER@ADDRESS',
  'range-up': 'raftyard range up',
  reclaim: 'raftyard secrets reclaim FILE',
  recover: 'raftyard recover FILE',
  'rehearsal-consul': '--consul FILE FILE',
  'replace-kit': 'raftyard secrets restore --force KIT',
  restart: 'raftyard restart FILE --all',
  'restart-from-start': 'raftyard restart FILE --all --from-start',
  'restore-kit': 'raftyard secrets restore KIT',
  'revoke-privileged': 'raftyard rotate --all --revoke privileged',
  rotate: 'raftyard rotate',
  'rotate-all': 'raftyard rotate --all',
  'rotate-ca': 'raftyard rotate --ca',
  'save-certificates': 'raftyard secrets certificates FILE --out DIR',
  'snapshot-list': 'raftyard snapshot list FILE',
  'snapshot-restore': 'raftyard snapshot restore FILE *',
  'snapshot-restore-other': 'raftyard snapshot restore OTHER-FILE *',
  'snapshot-stale': 'raftyard snapshot save --stale',
  'start-empty': 'raftyard apply --start-empty *',
  status: 'raftyard status',
  'supply-certificate': 'raftyard secrets supply FILE * --cert cert.pem --key key.pem',
  upgrade: 'raftyard upgrade',
  vault: '--vault, --vault-passphrase-file',
  'wipe-returned': 'raftyard recover FILE',
} as const;

export type HintAction = keyof typeof COMMANDS;

interface Action extends Message {
  readonly action: HintAction;
  /** The whole command, if it is more exact than the action's own. */
  readonly words?: readonly string[];
}

const isAction = (value: MessageValue): value is Action => isMessage(value) && 'action' in value;

/** Returns the command or option of an action. */
export const commandOf = (name: HintAction, argument = 'ARCHIVE'): string =>
  COMMANDS[name].replace('*', () => argument);

/**
 * Returns an action as a value of a message. It follows the words that describe it, and the sentence must be complete without it:
 * ``msg`Rotate the gossip key${suggest('rotate')}.` `` renders as `Rotate the gossip key (raftyard rotate).`
 */
export const suggest = (name: HintAction, argument?: string): Action =>
  suggestCommand(name, commandOf(name, argument));

/** Like {@link suggest}, with a whole command line in place of the action's own. */
export function suggestCommand(name: HintAction, command: string, words?: readonly string[]): Action {
  const { template, values } = msg` (${command})`;
  return { template, values, action: name, ...(words && { words }) };
}

/** Returns advice that needs managed agents, together with what to say to other clusters. It may be a value of another message. */
export const ifManaged = (advice: Message, otherwise: Message): Message => copyOf(advice, { otherwise });

/** Returns a message with the second form of each {@link ifManaged} in it. */
export function forUnmanaged(message: Message): Message {
  if ('otherwise' in message && isMessage(message.otherwise)) return message.otherwise;
  const fit = (value: MessageValue): MessageValue =>
    isList(value) ? value.map(fit) : isMessage(value) ? forUnmanaged(value) : value;
  return copyOf(message, { values: message.values.map(fit) });
}

/** The hints with these actions are always about the document that a command has read. Others may be about another one. */
const ABOUT_OWN_DOCUMENT: readonly HintAction[] = ['mute', 'snapshot-list', 'snapshot-restore'];

/**
 * Returns any data with the document in place of FILE, in the commands that are about it.
 * @param file quoted for a shell
 */
export function withDocument<T>(data: T, file: string): T {
  const fill = (value: MessageValue): MessageValue => {
    if (isList(value)) return value.map(fill);
    if (!isMessage(value)) return value;
    if (!isAction(value) || !ABOUT_OWN_DOCUMENT.includes(value.action))
      return copyOf(value, { values: value.values.map(fill) });
    const command = String(value.values[0]).replace(/ FILE(?= |$)/, () => ` ${file}`);
    return suggestCommand(value.action, command, value.words);
  };
  return mapMessages(data, fill) as T;
}

/** Returns the suggestions in a text, in order. */
export function suggestionsIn(text: MessageValue): Action[] {
  if (isAction(text)) return [text];
  return (isMessage(text) ? text.values : isList(text) ? text : []).flatMap(suggestionsIn);
}

/** Returns the actions in a text, each once, in order. */
export const actionsOf = (text: MessageValue): HintAction[] => [
  ...new Set(suggestionsIn(text).map(({ action }) => action)),
];

/** Returns a text as the window shows it: without the commands of its actions. */
export function withoutCommands(text: Text): Text {
  const strip = (value: MessageValue): MessageValue => {
    if (isAction(value)) return '';
    if (isList(value)) return value.map(strip);
    return isMessage(value) ? withoutCommands(value) : value;
  };
  return isMessage(text) ? { ...text, values: text.values.map(strip) } : text;
}
