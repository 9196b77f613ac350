import { Button } from '@mantine/core';
import { structuredPatch } from 'diff';
import { useEffect, useMemo } from 'react';
import { mergeVersions } from '../../shared/features/pull/file.js';
import { type Message, msg } from '../../shared/text/index.js';
import { readTopology } from '../../shared/topology/index.js';
import { useSay } from '../i18n/index.js';
import { mergeLines } from '../lib/merge-lines.js';
import { type ChangedFile, fileName, useDocument } from '../stores/document.js';
import type { FileChoice } from '../stores/file.js';
import { closeDialog, useUi } from '../stores/ui.js';
import { ActionButton } from '../ui/buttons.js';
import { Dialog } from '../ui/dialogs.js';
import styles from './file.module.css';

const MAX_LINES = 500;

/** Asks what becomes of a document whose file another program has changed. */
export function FileChangedDialog() {
  const dialog = useUi((state) => (state.dialog?.kind === 'file-changed' ? state.dialog : null));
  const file = useDocument(({ disk }) => (disk?.kind === 'changed' ? disk : null));
  useEffect(() => {
    if (dialog !== null && file === null) closeDialog();
  }, [dialog, file]);
  return dialog !== null && file !== null ? <Choices file={file} choose={dialog.choose} /> : null;
}

/** Returns the merged document; null if the changes collide or the result has errors. */
function mergedDocument(base: string | null, ours: string, theirs: string): string | null {
  if (base === null || base === ours) return null;
  // Merging by lines also keeps the layout of both sides.
  const byLines = mergeLines(base, ours, theirs);
  return byLines !== null && readTopology(byLines).topology !== undefined
    ? byLines
    : mergeVersions(base, ours, theirs);
}

const WARNINGS: Partial<Record<ChangedFile['content'], Message>> = {
  invalid: msg`The file has errors. Another program may not have finished with it.`,
  'other-cluster': msg`The file now has the ID of another cluster.`,
};

function Choices({ file, choose }: { readonly file: ChangedFile; choose(choice: FileChoice): void }) {
  const say = useSay();
  const name = useDocument(fileName);
  const text = useDocument((state) => state.text);
  const base = useDocument((state) => state.savedText);
  const merged = useMemo(
    () => (file.content === 'valid' ? mergedDocument(base, text, file.text) : null),
    [base, text, file],
  );
  const edited = base !== null && base !== text;
  const warning = WARNINGS[file.content];
  return (
    <Dialog size={680} onClose={closeDialog} title={msg`${name} changed on disk`}>
      <div className={styles.choices}>
        {warning !== undefined && <p className="warn">{say(warning)}</p>}
        <Difference
          title={base === null ? msg`How the file differs from your version` : msg`Changes in the file`}
          before={base ?? text}
          after={file.text}
        />
        {edited && <Difference title={msg`Your unsaved changes`} before={base} after={text} />}
        {edited && merged === null && <p>{say(msg`These changes cannot be merged automatically.`)}</p>}
        <p className="muted">
          {say(
            msg`Overwriting discards the changes in the file, and reloading discards yours. Undo brings them back until you close the cluster.`,
          )}
        </p>
      </div>
      <div className="dialog-buttons">
        <Button variant="subtle" color="red" className="first-button" onClick={() => choose('overwrite')}>
          {say(msg`Overwrite the file`)}
        </Button>
        <ActionButton label={msg`Cancel`} data-autofocus onClick={closeDialog} />
        <ActionButton label={msg`Reload the file`} onClick={() => choose('reload')} />
        {merged !== null && <Button onClick={() => choose({ merged })}>{say(msg`Merge and save`)}</Button>}
      </div>
    </Dialog>
  );
}

interface DifferenceProps {
  readonly title: Message;
  readonly before: string;
  readonly after: string;
}

function Difference({ title, before, after }: DifferenceProps) {
  const say = useSay();
  const lines = useMemo(
    () =>
      structuredPatch('', '', before, after, '', '', { context: 2, maxEditLength: MAX_LINES })
        ?.hunks.flatMap((hunk, index) => (index === 0 ? hunk.lines : ['…', ...hunk.lines]))
        .filter((line) => !line.startsWith('\\')),
    [before, after],
  );
  return (
    <section aria-label={say(title)}>
      <h3>{say(title)}</h3>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls */}
      <pre className={styles.difference} tabIndex={0}>
        {lines?.map((line, index) => (
          <div key={index} data-sign={line[0]}>
            {line}
          </div>
        )) ?? <div className="muted">{say(msg`Too many differences to show line by line.`)}</div>}
      </pre>
    </section>
  );
}
