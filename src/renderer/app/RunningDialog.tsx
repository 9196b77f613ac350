import { Button, Text } from '@mantine/core';
import { useEffect, useState } from 'react';
import { msg } from '../../shared/text/index.js';
import { guarded } from '../commands/files.js';
import { useNodeOperations } from '../commands/nodes.js';
import { useUpgrade } from '../commands/upgrade.js';
import { useSay } from '../i18n/index.js';
import { documentName, useDocument } from '../stores/document.js';
import { useRun } from '../stores/run.js';
import { closeDialog, useUi } from '../stores/ui.js';
import { ActionButton } from '../ui/buttons.js';
import { Dialog } from '../ui/dialogs.js';

/** Keeps a cluster open until its work has ended. */
export function RunningDialog() {
  const dialog = useUi((state) => state.dialog);
  return dialog?.kind === 'running' ? <Question next={dialog.next} /> : null;
}

function Question({ next }: { readonly next: () => void }) {
  const say = useSay();
  const name = useDocument(documentName);
  const task = useRun((state) => state.task);
  const applying = useRun(({ phase }) => phase === 'applying');
  const operating = useNodeOperations(({ pending }) => pending.size > 0);
  // A check or a plan changes nothing, and stops without a question.
  const [leaving, setLeaving] = useState(
    !applying && !operating && useUpgrade.getState().upgrade?.running !== true,
  );
  useEffect(() => {
    if (!leaving) return;
    if (task !== null) void useRun.getState().cancel();
    else if (!operating) {
      closeDialog();
      guarded(next);
    }
  }, [leaving, task, operating, next]);
  const [text, action] = applying
    ? [
        msg`Raftyard is still changing hosts. If you cancel, the current steps are completed and kept, and a new plan continues from there.`,
        msg`Cancel the run and close`,
      ]
    : task !== null
      ? [msg`Raftyard is still reading the hosts.`, msg`Stop and close`]
      : operating
        ? [msg`An operation on a node is still running.`, msg`Close when it ends`]
        : [msg`Nothing is running anymore.`, msg`Close Cluster`];
  return (
    <Dialog onClose={closeDialog} title={msg`Close ${name}?`}>
      <Text size="sm" role="status">
        {say(text)}
      </Text>
      <div className="dialog-buttons">
        <ActionButton label={msg`Keep open`} data-autofocus onClick={closeDialog} />
        <Button
          color={applying ? 'red' : 'raft'}
          loading={leaving}
          onClick={() => setLeaving(true)}
          data-testid="leave"
        >
          {say(action)}
        </Button>
      </div>
    </Dialog>
  );
}
