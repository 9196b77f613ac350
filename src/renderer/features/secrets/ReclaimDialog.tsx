/** Takes the cluster's secrets from its hosts, after a review. */
import { Button, Checkbox, Loader } from '@mantine/core';
import { useEffect, useState } from 'react';
import { type ReclaimReview, reviewLines } from '../../../shared/operations/secrets/reclaim.js';
import { actionsOf, english, msg, secretsIn } from '../../../shared/text/index.js';
import { HINT_BUTTONS } from '../../commands/hint-actions.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useTask } from '../../lib/tasks.js';
import { validText } from '../../stores/document.js';
import { closeDialog } from '../../stores/ui.js';
import { ActionButton } from '../../ui/buttons.js';
import { DialogButtons, FormDialog } from '../../ui/dialogs.js';
import { ErrorNote } from '../../ui/parts.js';
import styles from '../../ui/pull-review.module.css';

export function ReclaimDialog() {
  const say = useSay();
  const { error, run, cancel } = useTask('reclaim');
  const [review, setReview] = useState<ReclaimReview | null>(null);
  const [trusted, setTrusted] = useState(false);
  const [stored, setStored] = useState(false);
  useEffect(() => {
    void run((task) => call('secrets:review-reclaim', { task, text: validText() })).then(setReview);
    return cancel;
  }, [run, cancel]);
  const keep = (): void =>
    void run(async () => {
      await call('secrets:reclaim', { text: validText() });
      setStored(true);
    });
  const ended = review !== null && (stored || review.taken.length === 0);
  const lines = review && (stored ? [msg`Stored ${secretsIn(review.taken.length)}.`] : reviewLines(review));
  return (
    <FormDialog size={640} onClose={closeDialog} title={msg`Take secrets from the hosts`}>
      {review === null && error === null && (
        <p className={styles.text} role="status">
          <Loader size={14} /> {say(msg`Reading the hosts’ secrets…`)}
        </p>
      )}
      {lines?.map((line) => (
        <p key={english(line)} className={styles.text}>
          {say(line)}
        </p>
      ))}
      {ended && <Remaining steps={review.remaining} />}
      {review !== null && !ended && (
        <Checkbox
          label={say(msg`These hosts are mine`)}
          checked={trusted}
          onChange={(event) => setTrusted(event.currentTarget.checked)}
        />
      )}
      {error !== null && <ErrorNote error={error} />}
      {ended ? (
        <div className="dialog-buttons">
          <ActionButton label={msg`Close`} onClick={closeDialog} />
        </div>
      ) : (
        <DialogButtons onCancel={closeDialog} focusCancel>
          <Button color="red" disabled={!trusted} onClick={keep}>
            {say(msg`Take secrets`)}
          </Button>
        </DialogButtons>
      )}
    </FormDialog>
  );
}

function Remaining({ steps }: { readonly steps: ReclaimReview['remaining'] }) {
  const say = useSay();
  return steps.map(({ message, hint }) => {
    const [action] = actionsOf(hint);
    const button = action && HINT_BUTTONS[action];
    return (
      <div key={english(message)} className={styles.box}>
        <p className={styles.text}>{say(msg`${message}. ${hint}`)}</p>
        {button && (
          <ActionButton
            size="xs"
            label={button.label}
            onClick={() => {
              closeDialog();
              void button.run();
            }}
          />
        )}
      </div>
    );
  });
}
