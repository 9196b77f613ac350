/** Small components shared by all views. */

import { Button, type ButtonProps, Progress } from '@mantine/core';
import { CircleAlert, CloudOff, FolderOpen, Lock, LockOpen, Radio } from 'lucide-react';
import type { ReactNode } from 'react';
import type { ErrorEnvelope } from '../../shared/errors.js';
import { clusterPresence, hasMembers } from '../../shared/live/index.js';
import { msg, nameList, shortTimeText } from '../../shared/text/index.js';
import { labelKind } from '../../shared/values/index.js';
import { runCommand } from '../commands/commands.js';
import { editConnection } from '../commands/connection.js';
import { notifyError } from '../commands/notify.js';
import { watch } from '../commands/watch.js';
import { useLanguage, useSay, useTime } from '../i18n/index.js';
import { call } from '../lib/ipc.js';
import type { Task } from '../lib/tasks.js';
import { useOtherCluster } from '../stores/connection.js';
import { useDocument } from '../stores/document.js';
import { useLive } from '../stores/live.js';
import { IconButton } from './buttons.js';
import { HintButtons } from './HintButtons.js';
import { ERROR_TITLES } from './labels.js';
import styles from './parts.module.css';
import { useSentence } from './problem-text.js';
import { withCode } from './with-code.js';

/** Colour of a status dot. A dot always has a text next to it. */
export type Tone = 'good' | 'warn' | 'bad' | 'muted' | 'accent';

const COLOUR: Readonly<Record<Tone, string>> = {
  good: 'var(--ry-good)',
  warn: 'var(--ry-warn)',
  bad: 'var(--ry-bad)',
  muted: 'var(--ry-link)',
  accent: 'var(--ry-accent)',
};

export function Dot({ tone, size = 9 }: { readonly tone: Tone; readonly size?: number }) {
  return (
    <span
      aria-hidden="true"
      style={{
        display: 'inline-block',
        flex: 'none',
        width: size,
        height: size,
        borderRadius: '50%',
        background: COLOUR[tone],
      }}
    />
  );
}

/** Shows a cluster's label. Known labels are not translated, so that a custom label cannot look like a protected one. */
export function Label({
  label,
  testId = 'label',
}: {
  readonly label: string | undefined;
  readonly testId?: string;
}) {
  if (label === undefined) return null;
  return (
    <span className={styles.label} data-label={labelKind(label)} data-testid={testId}>
      {label}
    </span>
  );
}

interface EmptyStateProps {
  readonly icon?: ReactNode;
  readonly title: string;
  readonly text?: ReactNode;
  readonly children?: ReactNode;
}

/** Explains why a panel is empty, and what to do next. */
export function EmptyState({ icon, title, text, children }: EmptyStateProps) {
  return (
    <div className={styles.empty}>
      {icon !== undefined && <div className={styles.emptyIcon}>{icon}</div>}
      <h2 className={styles.emptyTitle}>{title}</h2>
      {text !== undefined && <p className={styles.emptyText}>{text}</p>}
      {children !== undefined && <div className={styles.emptyActions}>{children}</div>}
    </div>
  );
}

/** Shows an error: what failed, on which host, and what to do next. */
export function ErrorNote({
  error,
  hosts = error.host === undefined ? [] : [error.host],
  children,
  testId,
}: {
  readonly error: ErrorEnvelope;
  /** Where it happened, if on several hosts. */
  readonly hosts?: readonly string[];
  readonly testId?: string;
  readonly children?: ReactNode;
}) {
  const say = useSay();
  return (
    <div className={styles.error} role="alert" data-testid={testId}>
      <CircleAlert size={17} aria-hidden className={styles.errorIcon} />
      <div className={styles.errorBody}>
        <strong>
          {say(ERROR_TITLES[error.code])}
          {hosts.length > 0 && ` · ${say(msg`${nameList(hosts)}`)}`}
        </strong>
        <p>{withCode(say(error.message))}</p>
        {error.hint !== undefined && <p className="muted">{withCode(say(error.hint))}</p>}
        <HintButtons of={error} />
        {children}
      </div>
    </div>
  );
}

/** Renders the product's logo: a raft with a flag. */
export function Logo({ size = 24 }: { readonly size?: number }) {
  return (
    <svg width={size} height={size} viewBox="0 0 24 24" fill="none" aria-hidden="true" focusable="false">
      <path d="M11.2 3.5v8.2" stroke="var(--ry-accent)" strokeWidth="1.8" strokeLinecap="round" />
      <path d="M12.3 3.6 18 7l-5.7 3.2z" fill="var(--ry-accent)" />
      <rect x="4" y="12.4" width="16" height="2.3" rx="1.15" fill="var(--ry-accent)" />
      <rect x="2.6" y="16" width="18.8" height="2.3" rx="1.15" fill="var(--ry-accent)" />
      <rect x="4.6" y="19.6" width="14.8" height="2.1" rx="1.05" fill="var(--ry-accent)" />
    </svg>
  );
}

/** Shows since when live data is unavailable; the data displayed below dates from then. */
export function Stale() {
  const say = useSay();
  const time = useTime();
  const since = useLive(({ liveState }) =>
    liveState !== null && hasMembers(liveState) ? liveState.staleSince : null,
  );
  if (since === null) return null;
  return (
    <p className={styles.stale} role="status" data-testid="stale">
      <CloudOff size={16} aria-hidden />{' '}
      {say(msg`No server has responded since ${time(since)}. The data shown is from that time.`)}
    </p>
  );
}

/** Starts watching the cluster of the open document. */
export function Connect(props: ButtonProps) {
  const say = useSay();
  const valid = useDocument((state) => state.valid !== null);
  const connect = async (): Promise<void> => {
    await watch();
    const { error } = useLive.getState();
    if (error !== null) notifyError(error);
  };
  return (
    <Button {...props} disabled={!valid} onClick={() => void connect()} data-testid="connect">
      {say(msg`Connect`)}
    </Button>
  );
}

/** Opens the address, token and TLS settings of the open document. */
export function EditConnection(props: ButtonProps) {
  const say = useSay();
  return (
    <Button {...props} onClick={editConnection}>
      {say(msg`Edit connection…`)}
    </Button>
  );
}

/** Says why an address has not answered yet. */
function NoAnswer({ address, children }: { readonly address: string; readonly children: ReactNode }) {
  const say = useSay();
  const sentence = useSentence();
  const watching = useLive((live) => live.watching);
  const problem = useLive(({ liveState }) => liveState?.problems.find(({ code }) => code === 'stale'));
  if (watching && problem === undefined)
    return <EmptyState icon={<Radio size={26} />} title={say(msg`Connecting…`)} text={address} />;
  const lines = problem ? [problem.message, problem.hint] : [msg`Connect to see the cluster at ${address}.`];
  return (
    <EmptyState
      icon={problem ? <CloudOff size={26} /> : <Radio size={26} />}
      title={say(msg`Not connected`)}
      text={lines.flatMap((line) => (line === undefined ? [] : sentence(line))).join('\n')}
    >
      <Connect />
      <EditConnection variant="default" />
      {children}
    </EmptyState>
  );
}

const NOT_WATCHING_TEXTS = {
  unseen: {
    title: msg`Not connected yet`,
    text: msg`Connect to see whether this cluster is running and healthy. Raftyard reads over SSH and changes nothing.`,
  },
  absent: {
    title: msg`Not deployed yet`,
    text: msg`The hosts have no agents of this cluster. Plan and apply the document to start them.`,
  },
  present: { title: msg`Not connected`, text: msg`This cluster is running. Connect to monitor it over SSH.` },
};

/** Replaces a live view while no cluster is watched: says what is known, and what to do. @param children further buttons, for a cluster that may exist */
export function NotWatching({ children }: { readonly children?: ReactNode }) {
  const say = useSay();
  const live = useLive();
  const presence = clusterPresence(live);
  const address = useDocument(({ valid }) => valid?.topology.connection?.address);
  if (address !== undefined) return <NoAnswer address={address}>{children}</NoAnswer>;
  if (live.watching && presence !== 'absent')
    return (
      <EmptyState
        icon={<Radio size={26} />}
        title={say(msg`Connecting…`)}
        text={say(msg`Querying the agents over SSH.`)}
      >
        {children}
      </EmptyState>
    );
  return (
    <EmptyState
      icon={<Radio size={26} />}
      title={say(NOT_WATCHING_TEXTS[presence].title)}
      text={say(NOT_WATCHING_TEXTS[presence].text)}
    >
      {presence === 'absent' && <Button onClick={() => runCommand('plan')}>{say(msg`Plan{#verb}`)}</Button>}
      {!live.watching && <Connect variant={presence === 'absent' ? 'default' : 'filled'} />}
      {presence !== 'absent' && children}
    </EmptyState>
  );
}

interface TaskProgressProps {
  readonly note: Task['note'];
  /** Shown until the task reports its first progress. */
  readonly title: string;
}

/** Shows the progress of a task as text and as a bar. */
export function TaskProgress({ note, title }: TaskProgressProps) {
  const say = useSay();
  const words = note === null ? title : say(note.title);
  return (
    <>
      <span>
        {words}
        {note?.detail === undefined ? '' : ` · ${say(note.detail)}`}
      </span>
      <Progress
        value={note?.progress === undefined ? 100 : note.progress * 100}
        animated={note?.progress === undefined}
        aria-label={words}
      />
    </>
  );
}

/** Renders the file picker button of a private key field. */
export function ChooseKeyFile({ onChoose }: { onChoose(path: string): void }) {
  const choose = async (): Promise<void> => {
    try {
      const chosen = await call('hosts:choose-identity');
      if (chosen !== null) onChoose(chosen.path);
    } catch (error) {
      notifyError(error);
    }
  };
  return (
    <IconButton label={msg`Choose a key file`} onClick={() => void choose()}>
      <FolderOpen size={15} />
    </IconButton>
  );
}

interface AllowChangesProps {
  /** null: read-only. */
  readonly until: string | number | null;
  readonly testId: string;
  onAllow(allow: boolean): Promise<void>;
}

/** Switches a view between read-only and a limited time for changes. */
export function AllowChanges({ until, testId, onAllow }: AllowChangesProps) {
  const say = useSay();
  const language = useLanguage();
  const locked = until === null;
  const otherCluster = useOtherCluster();
  return (
    <span className={styles.allow} data-locked={locked}>
      {locked ? <Lock size={13} aria-hidden /> : <LockOpen size={13} aria-hidden />}
      {locked ? say(msg`Read-only`) : say(msg`Changes allowed until ${shortTimeText(until, language)}`)}
      <Button
        size="compact-sm"
        ml={4}
        variant={locked ? 'filled' : 'default'}
        title={say(
          locked ? msg`Allow changes on this page for fifteen minutes` : msg`Switch back to read-only`,
        )}
        disabled={locked && otherCluster}
        onClick={() => void onAllow(locked).catch(notifyError)}
        data-testid={testId}
      >
        {say(locked ? msg`Allow changes` : msg`Lock`)}
      </Button>
    </span>
  );
}
