import { Button, Checkbox } from '@mantine/core';
import { type ReactNode, useState } from 'react';
import { NEW_ID_EFFECT, NEW_ID_WARNING, renewId } from '../../../shared/features/pull/new-id.js';
import { NOT_SET } from '../../../shared/features/pull/text.js';
import { suggestedBy } from '../../../shared/live/index.js';
import type { PlanIssue } from '../../../shared/plan/types.js';
import { english, type HintAction, type Message, msg, suggest } from '../../../shared/text/index.js';
import { isList, isMessage, type MessageValue } from '../../../shared/text/message.js';
import { equal } from '../../../shared/topology/compare.js';
import { attempt, notify } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { useDocument } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { useRun } from '../../stores/run.js';
import { closeDialog, useUi } from '../../stores/ui.js';
import { DialogButtons, FormDialog } from '../../ui/dialogs.js';
import { useSentence } from '../../ui/problem-text.js';
import styles from '../../ui/pull-review.module.css';
import { PullDialog } from './PullDialog.js';

/** Mounts the dialogs for a document that does not match its cluster. */
export function PullDialogs() {
  const dialog = useUi((state) => state.dialog);
  if (dialog?.kind === 'pull') return <PullDialog host={dialog.host} />;
  if (dialog?.kind === 'new-id') return <NewIdDialog />;
  if (dialog?.kind === 'overwrite') return <OverwriteDialog />;
  return dialog?.kind === 'start-empty' ? <StartEmptyDialog /> : null;
}

interface ConfirmProps {
  readonly title: Message;
  readonly label: Message;
  readonly disabled?: boolean;
  readonly children: ReactNode;
  onConfirm(): void;
}

function Confirm({ title, label, disabled = false, children, onConfirm }: ConfirmProps) {
  const say = useSay();
  const confirm = (): void => {
    closeDialog();
    onConfirm();
  };
  return (
    <FormDialog title={title} onClose={closeDialog}>
      {children}
      <DialogButtons onCancel={closeDialog} focusCancel>
        <Button color="red" disabled={disabled} onClick={confirm} data-testid="confirm-override">
          {say(label)}
        </Button>
      </DialogButtons>
    </FormDialog>
  );
}

function NewIdDialog() {
  const say = useSay();
  const id = useDocument((state) => state.shown.value['id']);
  const renew = (): void =>
    attempt(() => {
      useDocument.getState().edit((text) => renewId(text).text);
      // The live state and the plan are those of the other cluster.
      void useLive.getState().stop();
      useLive.getState().clear();
      useRun.getState().reset();
      notify(msg`The document has a new ID. Save it to keep the change.`);
    });
  return (
    <Confirm
      title={msg`Give this document a new ID`}
      label={msg`Make it a separate cluster`}
      onConfirm={renew}
    >
      <p className={styles.text}>{say(msg`Current ID: ${typeof id === 'string' ? id : NOT_SET}`)}</p>
      <p className={styles.text}>{say(NEW_ID_EFFECT)}</p>
      <p className={styles.box}>{say(NEW_ID_WARNING)}</p>
    </Confirm>
  );
}

/** Returns the issues of the displayed plan that suggest an action. */
function useIssues(action: HintAction): readonly PlanIssue[] {
  const issues = useRun((state) => state.view?.plan.issues);
  return (issues ?? []).filter((issue) => suggestedBy(issue).some((one) => one.action === action));
}

function Reasons({ issues }: { readonly issues: readonly Pick<PlanIssue, 'message'>[] }) {
  const sentence = useSentence();
  return issues.map(({ message }) => (
    <p key={english(message)} className={styles.box}>
      {sentence(message)}
    </p>
  ));
}

function OverwriteDialog() {
  const say = useSay();
  const issues = useIssues('overwrite');
  const planAgain = (): void => {
    const { destroy, options, plan, planDestroy } = useRun.getState();
    useUi.getState().show('plan');
    void (destroy === null
      ? plan({ ...options, overwrite: true })
      : planDestroy({ ...destroy, overwrite: true }));
  };
  return (
    <Confirm title={msg`Overwrite newer changes`} label={msg`Plan to overwrite`} onConfirm={planAgain}>
      <Reasons issues={issues} />
      <p className={styles.text}>
        {say(
          msg`The new plan undoes these changes. To keep them, cancel and pull instead. Nothing changes until you run the plan.`,
        )}
      </p>
    </Confirm>
  );
}

/** Returns whether a message has another one among its values, at any depth. */
function contains(value: MessageValue, part: Message): boolean {
  if (isList(value)) return value.some((one) => contains(one, part));
  return isMessage(value) && (equal(value, part) || contains(value.values, part));
}

function StartEmptyDialog() {
  const say = useSay();
  const planned = useIssues('start-empty');
  const problems = useLive(({ liveState }) => liveState?.problems);
  // The Overview offers this dialog before there is a plan.
  const issues = planned.length > 0 ? planned : (problems ?? []).filter(({ code }) => code === 'data-lost');
  const isLost = issues.every(({ code }) => code === 'data-lost');
  const [chosen, setChosen] = useState<string[]>([]);
  const datacenters = useDocument((state) => state.shown.draft.datacenters)
    .flatMap(({ name }) => name ?? [])
    .filter((name) => issues.some(({ hint = '' }) => contains(hint, suggest('start-empty', name))));
  const planAgain = (): void => {
    const { options, plan } = useRun.getState();
    useUi.getState().show('plan');
    void plan({ ...options, startEmpty: [...new Set([...(options.startEmpty ?? []), ...chosen])] });
  };
  return (
    <Confirm
      title={msg`Start an empty datacenter`}
      label={msg`Plan to start empty`}
      disabled={chosen.length === 0}
      onConfirm={planAgain}
    >
      <Reasons issues={issues} />
      <p className={styles.text}>
        {say(
          isLost
            ? msg`The servers start without keys, services or tokens. You can then restore a snapshot. Nothing changes until you run the plan.`
            : msg`The new servers start without keys, services or tokens. If the former servers still run, there will be two separate clusters. Nothing changes until you run the plan.`,
        )}
      </p>
      <Checkbox.Group value={chosen} onChange={setChosen}>
        {datacenters.map((name) => (
          <Checkbox
            key={name}
            mt={6}
            value={name}
            label={say(
              isLost
                ? msg`Start ${name} without its data`
                : msg`The former servers of ${name} are permanently gone, or never existed`,
            )}
          />
        ))}
      </Checkbox.Group>
    </Confirm>
  );
}
