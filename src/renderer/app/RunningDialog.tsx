import { Button, Text } from '@mantine/core';
import { useEffect, useState } from 'react';
import { msg } from '../../shared/text/index.js';
import { useNodeOperations } from '../commands/nodes.js';
import { useUpgrade } from '../commands/upgrade.js';
import { useSay } from '../i18n/index.js';
import { call, cancelTask } from '../lib/ipc.js';
import { useWork } from '../lib/work.js';
import { documentName, useDocument } from '../stores/document.js';
import { type Closing, useQuestions } from '../stores/questions.js';
import { useRun } from '../stores/run.js';
import { ActionButton } from '../ui/buttons.js';
import { Dialog } from '../ui/dialogs.js';

/** Asks before the tab or the window is closed during a run or other work. */
export function RunningDialog() {
  const closing = useQuestions((state) => state.closing);
  return closing && <Question key={closing.what} {...closing} />;
}

function stay(what: Closing['what']): void {
  useQuestions.setState({ closing: null });
  if (what === 'window') void call('app:close', 'stay');
}

function Question({ what, next }: Closing) {
  const say = useSay();
  const name = useDocument(documentName);
  const task = useRun((state) => state.task);
  const upgrading = useUpgrade(({ upgrade }) => upgrade?.running === true);
  const applying = useRun(({ phase }) => phase === 'applying') || upgrading;
  const operating = useNodeOperations(({ pending }) => pending.size > 0);
  const work = useWork((state) => state.work);
  const changing = applying || operating || work.length > 0;
  // A check or a plan changes nothing, and stops without a question.
  const [leaving, setLeaving] = useState(!changing);
  // The app itself stops the tasks of a closed window, and waits for them before it quits.
  const mustStop = what === 'tab' && (task !== null || work.length > 0);
  useEffect(() => {
    if (!leaving) {
      // The cluster stays open, so that the user sees how the work has ended.
      if (!changing) stay(what);
    } else if (mustStop) {
      if (task !== null) void useRun.getState().cancel();
      for (const one of work) cancelTask(one.task);
      // A task that waits for an answer would not end.
      const { queue, answer } = useQuestions.getState();
      for (const { id } of queue) void answer(id, null);
    } else if (!operating) {
      useQuestions.setState({ closing: null });
      next();
    }
  }, [leaving, changing, mustStop, task, work, operating, what, next]);
  const [text, action] = applying
    ? [
        msg`Raftyard is still changing hosts. If you cancel, the current steps are completed and kept, and a new plan continues from there.`,
        msg`Cancel the run and close`,
      ]
    : work.length > 0
      ? [
          msg`An operation is still running. If you stop it, the changes that it has already made are kept.`,
          msg`Stop and close`,
        ]
      : operating
        ? [msg`An operation on a node is still running.`, msg`Close when it ends`]
        : [msg`Raftyard is still reading the hosts.`, msg`Stop and close`];
  return (
    <Dialog
      isQuestion
      onClose={() => stay(what)}
      title={what === 'tab' ? msg`Close ${name}?` : msg`Close the window?`}
    >
      <Text size="sm" role="status">
        {say(text)}
      </Text>
      <div className="dialog-buttons">
        <ActionButton label={msg`Keep open`} data-autofocus onClick={() => stay(what)} />
        <Button
          color={applying || work.length > 0 ? 'red' : 'raft'}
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
