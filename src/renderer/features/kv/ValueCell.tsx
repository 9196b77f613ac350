/** The value of a key in the table. One short line can be edited there, which makes a draft. */
import { PencilLine } from 'lucide-react';
import { useEffect, useState } from 'react';
import type { KvValue } from '../../../shared/ipc/index.js';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { type KeyDraft, keepDraft, useKeyDraft } from '../../stores/key-drafts.js';
import styles from './kv.module.css';
import { shownName } from './kv-paths.js';

const MAX_SHOWN = 400;

export const fitsInRow = (value: KvValue | undefined, draft: KeyDraft | undefined): value is KvValue =>
  value?.text != null && !value.truncated && !/[\r\n]/.test(draft?.text ?? value.text);

interface ValueCellProps {
  readonly datacenter: string;
  readonly name: string;
  /** undefined: it has not been read. */
  readonly value: KvValue | undefined;
  readonly editing: boolean;
  watch(key: string): () => void;
  onEdit(): void;
  /** @param byKey the table takes the focus again */
  onDone(byKey: boolean): void;
}

export function ValueCell({ datacenter, name: key, value, editing, watch, onEdit, onDone }: ValueCellProps) {
  const say = useSay();
  const draft = useKeyDraft(datacenter, key);
  useEffect(() => watch(key), [watch, key]);
  const fits = fitsInRow(value, draft);
  if (editing && fits)
    return (
      <ValueInput first={draft ?? { datacenter, key, base: value, text: value.text ?? '' }} onDone={onDone} />
    );
  const text = draft?.text ?? value?.text;
  const content = (
    <>
      {draft !== undefined && <PencilLine size={13} role="img" aria-label={say(msg`Not written yet`)} />}
      {text ? (
        <span className={styles.text}>
          {shownName(
            text
              .slice(0, MAX_SHOWN)
              .replace(/\s*\n\s*/g, ' ↵ ')
              .replaceAll('\t', ' '),
          )}
        </span>
      ) : (
        <i className="muted">{text === undefined ? '…' : say(text === null ? msg`binary` : msg`empty`)}</i>
      )}
    </>
  );
  return fits ? (
    <button
      type="button"
      tabIndex={-1}
      className={styles.value}
      data-draft={draft !== undefined}
      onClick={onEdit}
    >
      {content}
    </button>
  ) : (
    <span className={styles.value} data-draft={draft !== undefined}>
      {content}
    </span>
  );
}

/** Keeps every keystroke, because scrolling removes the row. Escape returns to `first`. */
function ValueInput({ first, onDone }: { readonly first: KeyDraft } & Pick<ValueCellProps, 'onDone'>) {
  const say = useSay();
  // A value that arrives meanwhile is not the one that the edit began with.
  const [began] = useState(first);
  return (
    <input
      // biome-ignore lint/a11y/noAutofocus: the user has just asked to edit
      autoFocus
      className={styles.input}
      aria-label={say(msg`Edit ${shownName(began.key)}`)}
      spellCheck={false}
      defaultValue={began.text}
      onFocus={(event) => event.currentTarget.select()}
      onChange={(event) => keepDraft({ ...began, text: event.currentTarget.value })}
      onBlur={() => onDone(false)}
      onKeyDown={({ key, nativeEvent }) => {
        if (nativeEvent.isComposing) return;
        if (key === 'Escape') keepDraft(began);
        if (key === 'Escape' || key === 'Enter') onDone(true);
      }}
    />
  );
}
