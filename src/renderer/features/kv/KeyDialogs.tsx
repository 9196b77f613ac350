/** Dialogs of the key browser: editor, edit history and sessions. Every change is reviewed as a diff first. */
import { Button, Loader, Modal, Table, Textarea, TextInput } from '@mantine/core';
import { type ReactNode, useState } from 'react';
import { cleaned } from '../../../shared/clean.js';
import type { KvValue } from '../../../shared/ipc/index.js';
import { msg } from '../../../shared/text/index.js';
import { useSay, useTime } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { POLL_MS, useRead } from '../../lib/queries.js';
import { useUnavailable } from '../../stores/connection.js';
import { ErrorNote } from '../../ui/parts.js';
import { UnavailableNote } from '../../ui/Unavailable.js';
import { type KeyChangeRequest, KeyReview } from './KeyReview.js';

/** `value: null`: a new key. */
export type KeyDialog =
  | KeyChangeRequest
  | { readonly kind: 'edit'; readonly value: KvValue | null }
  | { readonly kind: 'edits' }
  | { readonly kind: 'sessions' };

interface Place {
  readonly datacenter: string;
  readonly prefix: string;
}

interface KeyDialogsProps extends Place {
  readonly dialog: KeyDialog;
  /** The button that allows changes; null while they are allowed. */
  readonly lock: ReactNode;
  onClose(): void;
}

const DIALOG_TITLES = {
  key: msg`Key`,
  difference: msg`Difference`,
  edits: msg`Your edits`,
  sessions: msg`Sessions and locks`,
};

export function KeyDialogs({ dialog, lock, onClose, ...place }: KeyDialogsProps) {
  const say = useSay();
  const [next, setNext] = useState<KeyChangeRequest | null>(null);
  const request =
    dialog.kind === 'edit' || dialog.kind === 'edits' || dialog.kind === 'sessions' ? next : dialog;
  const title =
    request !== null
      ? 'difference'
      : dialog.kind === 'edits' || dialog.kind === 'sessions'
        ? dialog.kind
        : 'key';
  // Escape must not discard typed text, or close this dialog together with a prompt above it.
  const light = title === 'edits' || title === 'sessions';
  return (
    <Modal
      opened
      size="xl"
      onClose={onClose}
      closeOnClickOutside={light}
      closeOnEscape={light}
      title={
        <strong>
          {say(DIALOG_TITLES[title])} · {place.datacenter}
        </strong>
      }
    >
      <div hidden={request !== null}>
        {dialog.kind === 'edit' && <Editor prefix={place.prefix} value={dialog.value} onRequest={setNext} />}
        {dialog.kind === 'edits' && <Edits {...place} onRequest={setNext} />}
        {dialog.kind === 'sessions' && (
          <>
            <UnavailableNote feature="sessions" />
            <Sessions {...place} />
          </>
        )}
      </div>
      {request !== null && (
        <KeyReview
          datacenter={place.datacenter}
          request={request}
          lock={lock}
          onBack={next === null ? onClose : () => setNext(null)}
          onDone={onClose}
        />
      )}
    </Modal>
  );
}

function Editor({
  prefix,
  value,
  onRequest,
}: {
  readonly prefix: string;
  readonly value: KvValue | null;
  onRequest(request: KeyChangeRequest): void;
}) {
  const say = useSay();
  const [key, setKey] = useState(value?.key ?? prefix);
  const [text, setText] = useState(value?.text ?? '');
  const mono = { styles: { input: { fontFamily: 'var(--ry-mono)' } }, spellCheck: false };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        // A text area normalises line endings.
        onRequest({
          kind: 'set',
          key,
          text: value?.text?.includes('\r\n') ? text.replace(/\r?\n/g, '\r\n') : text,
          seen: value?.base64 ?? null,
        });
      }}
    >
      <TextInput
        {...mono}
        label={say(msg`Name`)}
        readOnly={value !== null}
        data-autofocus={value === null || undefined}
        value={key}
        onChange={(event) => setKey(event.currentTarget.value)}
      />
      <Textarea
        {...mono}
        mt="sm"
        rows={14}
        label={say(msg`Value`)}
        data-autofocus
        value={text}
        onChange={(event) => setText(event.currentTarget.value)}
      />
      <div className="dialog-buttons">
        <Button type="submit" disabled={key.split('/').some((part) => /^\.{0,2}$/.test(part))}>
          {say(msg`Review change`)}
        </Button>
      </div>
    </form>
  );
}

function Edits({ datacenter, onRequest }: Place & { onRequest(request: KeyChangeRequest): void }) {
  const say = useSay();
  const time = useTime();
  const { data: edits = [] } = useRead(['kv-edits', datacenter], () => call('kv:edits', { datacenter }));
  return (
    <>
      <p className="muted">
        {say(
          msg`Changes made here can be undone until you quit Raftyard. Values are not stored on this computer.`,
        )}
      </p>
      <Table
        data={{
          body: edits.map(({ id, at, key, count }) => [
            time(at),
            count === 1 ? cleaned(key) : say(msg`${count} keys: ${cleaned(key)}…`),
            <Button
              key={id}
              size="compact-xs"
              variant="default"
              onClick={() => onRequest({ kind: 'undo', edit: id })}
            >
              {say(msg`Undo…`)}
            </Button>,
          ]),
        }}
      />
    </>
  );
}

function Sessions({ datacenter, prefix }: Place) {
  const say = useSay();
  const limited = useUnavailable('sessions') !== undefined;
  const { data: answer, error } = useRead(
    ['kv-sessions', datacenter, prefix],
    () => call('kv:sessions', { datacenter, prefix }),
    { pollMs: POLL_MS },
  );
  if (error !== null) return <ErrorNote error={error} />;
  if (answer === undefined) return <Loader size="sm" />;
  if (answer.length === 0)
    return limited ? null : (
      <p className="muted">{say(msg`There are no sessions, so no keys are locked.`)}</p>
    );
  return (
    <Table
      fz="xs"
      data={{
        head: [say(msg`Name`), say(msg`Node`), 'TTL', say(msg`Locks under /${prefix}`), 'ID'],
        body: cleaned(answer).map(({ id, name, node, ttl, locks }) =>
          [name, node, ttl, locks.join(', '), id].map((cell) => cell || '–'),
        ),
      }}
    />
  );
}
