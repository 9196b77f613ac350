/** Merges the applied document into the open one, after a review. */
import { Button, Loader, Radio } from '@mantine/core';
import { useEffect, useMemo, useState } from 'react';
import { clean } from '../../../shared/clean.js';
import { toEnvelope } from '../../../shared/errors.js';
import { type Difference, mergeDocuments, type Side } from '../../../shared/features/pull/index.js';
import { NO_BASE, NOT_SET, revisionText } from '../../../shared/features/pull/text.js';
import type { HostInput, Response } from '../../../shared/ipc/index.js';
import { english, msg, namesOr } from '../../../shared/text/index.js';
import { readTopology } from '../../../shared/topology/index.js';
import { showPlan } from '../../commands/commands.js';
import { notify, notifyError } from '../../commands/notify.js';
import { pullFromHost, savePulled } from '../../commands/pull.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useTask } from '../../lib/tasks.js';
import { setApplied } from '../../stores/applied.js';
import { isDirty, useDocument } from '../../stores/document.js';
import { useRun } from '../../stores/run.js';
import { closeDialog, useUi } from '../../stores/ui.js';
import { DialogButtons, FormDialog } from '../../ui/dialogs.js';
import { DocumentDiff, SensitiveSettings } from '../../ui/PullReview.js';
import { ErrorNote } from '../../ui/parts.js';
import styles from '../../ui/pull-review.module.css';

type Applied = Response<'pull:fetch'>;

export function PullDialog({ host }: { readonly host: HostInput | undefined }) {
  const say = useSay();
  const { error, run, cancel } = useTask('pull');
  const [applied, setApplied] = useState<Applied | null>(null);
  useEffect(() => {
    const { text } = useDocument.getState();
    void run((task) => call('pull:fetch', { task, text, ...(host && { host }) })).then(setApplied);
    return cancel;
  }, [run, cancel, host]);
  return (
    <FormDialog size={760} onClose={closeDialog} title={msg`Pull the applied document`}>
      {applied !== null ? (
        <Review applied={applied} />
      ) : (
        <>
          {error === null ? (
            <p className={styles.text} role="status">
              <Loader size={14} /> {say(msg`Reading the latest revision…`)}
            </p>
          ) : (
            <ErrorNote error={error} />
          )}
          <DialogButtons onCancel={closeDialog}>
            {error !== null && <Button onClick={pullFromHost}>{say(msg`Pull from another host…`)}</Button>}
          </DialogButtons>
        </>
      )}
    </FormDialog>
  );
}

function Review({ applied: { revision, base, theirs, notes } }: { readonly applied: Applied }) {
  const say = useSay();
  const language = useLanguage();
  const ours = useDocument((state) => state.text);
  const dirty = useDocument(isDirty);
  const [choices, setChoices] = useState<ReadonlyMap<string, Side>>(new Map());
  /** The merged text for which consent was given. */
  const [accepted, setAccepted] = useState<string | null>(null);
  const conflicts = useMemo(
    () => attemptMerge({ base, ours, theirs }).merge?.conflicts ?? [],
    [base, ours, theirs],
  );
  const { merge, error } = useMemo(
    () => attemptMerge({ base, ours, theirs }, (key) => choices.get(key)),
    [base, ours, theirs, choices],
  );
  const settled = merge?.open.length === 0 ? merge : undefined;
  const changed = settled !== undefined && settled.text !== ours;
  const kept = settled?.kept.map(({ key }) => clean(key)) ?? [];
  const finish = async (text: string): Promise<void> => {
    closeDialog();
    useDocument.getState().change({ text });
    // What was pulled is applied already; only the edits that stay are pending.
    const { topology } = readTopology(theirs);
    if (topology !== undefined) setApplied(topology);
    if (!(await savePulled(revision))) {
      notify(msg`The document was not saved. Save it and pull again before you deploy.`);
      return;
    }
    notify(msg`The document contains revision ${revision.number}.`);
    if (useUi.getState().view === 'plan' && useRun.getState().destroy === null) showPlan();
  };
  return (
    <>
      <p className={styles.text}>{say(revisionText(revision, language))}</p>
      {notes.map((note) => (
        <p key={english(note)} className={styles.box}>
          {say(note)}
        </p>
      ))}
      {base === undefined && (changed || conflicts.length > 0) && (
        <p className={styles.text}>{say(NO_BASE)}</p>
      )}
      {conflicts.map((conflict) => (
        <Conflict
          key={conflict.key}
          conflict={conflict}
          side={choices.get(conflict.key)}
          onChoose={(side) => setChoices(new Map(choices).set(conflict.key, side))}
        />
      ))}
      {error !== undefined && <ErrorNote error={error} />}
      {changed && <DocumentDiff before={ours} after={settled.text} />}
      {settled !== undefined && !changed && (
        <p className={styles.text}>{say(msg`There is nothing to merge.`)}</p>
      )}
      {kept.length > 0 && (
        <p className={styles.text}>
          {say(
            msg`Your edits stay in ${namesOr(kept, msg`${kept.length} places`)}. The next plan shows them.`,
          )}
        </p>
      )}
      <SensitiveSettings
        sensitive={settled?.sensitive ?? []}
        accepted={accepted === settled?.text}
        onChange={(on) => setAccepted(on ? (settled?.text ?? null) : null)}
      />
      <DialogButtons onCancel={closeDialog}>
        <Button
          disabled={settled === undefined || (settled.sensitive.length > 0 && accepted !== settled.text)}
          onClick={() => settled && void finish(settled.text).catch(notifyError)}
          data-testid="pull-merge"
        >
          {say(
            changed || settled === undefined ? msg`Merge and save` : dirty ? msg`Save` : msg`Mark as seen`,
          )}
        </Button>
      </DialogButtons>
    </>
  );
}

function attemptMerge(...input: Parameters<typeof mergeDocuments>) {
  try {
    return { merge: mergeDocuments(...input) };
  } catch (error) {
    return { error: toEnvelope(error) };
  }
}

interface ConflictProps {
  readonly conflict: Difference;
  readonly side: Side | undefined;
  onChoose(side: Side): void;
}

function Conflict({ conflict, side, onChoose }: ConflictProps) {
  const say = useSay();
  const option = (value: Side, label: string) => (
    <Radio
      mt={6}
      value={value}
      data-testid={`pull-${value}`}
      label={
        <>
          {label} <span className="mono">{clean(say(conflict[value] ?? NOT_SET))}</span>
        </>
      }
    />
  );
  return (
    <Radio.Group
      className={styles.box}
      label={say(msg`Conflict at ${clean(conflict.key)}`)}
      value={side ?? null}
      onChange={(value) => onChoose(value === 'ours' ? 'ours' : 'theirs')}
    >
      {option('ours', say(msg`Keep yours:`))}
      {option('theirs', say(msg`Take the applied value:`))}
    </Radio.Group>
  );
}
