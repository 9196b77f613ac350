/** Reviews maintenance or deregistration of a selection, and carries it out. */

import { Button, Stack, TextInput } from '@mantine/core';
import { useState } from 'react';
import { groupBy } from '../../../shared/group-by.js';
import type { InstancesChanged } from '../../../shared/ipc/instances.js';
import type { InstanceAction, InstanceName } from '../../../shared/live/instance-changes.js';
import { type Message, msg, plural } from '../../../shared/text/index.js';
import { notify, notifyWarning } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useRead } from '../../lib/queries.js';
import { useTask } from '../../lib/tasks.js';
import { machineOf } from '../../stores/machines.js';
import { closeDialog } from '../../stores/ui.js';
import { ActionButton } from '../../ui/buttons.js';
import { DialogButtons, Form, FormDialog } from '../../ui/dialogs.js';
import { Paged } from '../../ui/Paged.js';
import { ErrorNote, TaskProgress } from '../../ui/parts.js';
import { useSentence } from '../../ui/problem-text.js';
import styles from './maintenance.module.css';

const MAX_REASON = 400;

const counted = (count: number): Message => plural(count, msg`1 instance`, msg`${count} instances`);

function wordsFor(action: InstanceAction, count: number) {
  const what = counted(count);
  return {
    'start-maintenance': {
      verb: msg`Start maintenance`,
      title: msg`Put ${what} into maintenance`,
      effect: msg`DNS and health queries exclude an instance until you end its maintenance.`,
      done: msg`Started maintenance of ${what}.`,
    },
    'end-maintenance': {
      verb: msg`End maintenance`,
      title: msg`Take ${what} out of maintenance`,
      effect: msg`DNS and health queries return an instance again if its checks pass.`,
      done: msg`Ended maintenance of ${what}.`,
    },
    deregister: {
      verb: msg`Deregister`,
      title: msg`Deregister ${what}`,
      effect: msg`This removes an instance and its checks from Consul. Its program keeps running.`,
      done: msg`Deregistered ${what}.`,
    },
  }[action];
}

interface ChangeInstancesProps {
  readonly action: InstanceAction;
  readonly instances: readonly InstanceName[];
}

export function ChangeInstances({ action, instances }: ChangeInstancesProps) {
  const say = useSay();
  const sentence = useSentence();
  const [reason, setReason] = useState('');
  const [result, setResult] = useState<InstancesChanged | null>(null);
  // The selection cannot change while the dialog is open, and the response is dropped when it closes.
  const review = useRead(['review-instances', action], (task) =>
    call('live:review-instances', { task, action, instances }),
  );
  const { running, note, error, run, cancel } = useTask('change-instances');
  const { instances: reviewed = [], risks = [] } = review.data ?? {};
  const changing = reviewed.flatMap(({ note: _note, via, ...name }) =>
    via === null ? [] : { ...name, via },
  );
  const { verb, title, effect } = wordsFor(action, instances.length);
  const go = async (): Promise<void> => {
    const outcome = await run((task) =>
      call('live:change-instances', { task, action, reason: reason.trim(), instances: changing }),
    );
    if (outcome === null) return;
    if (outcome.failed.length > 0) return setResult(outcome);
    notify(wordsFor(action, outcome.changed).done);
    closeDialog();
  };
  const close = (): void => {
    if (running) {
      cancel();
      notifyWarning(msg`Cancelled. Some instances may have been changed already.`);
    }
    closeDialog();
  };
  if (result !== null) {
    const failures = groupBy(result.failed, ({ error: { message, hint } }) =>
      [sentence(message), ...(hint === undefined ? [] : [say(hint)])].join('\n'),
    );
    return (
      <FormDialog title={title} onClose={closeDialog}>
        <Stack gap="sm" role="alert">
          {result.changed > 0 && <span>{say(wordsFor(action, result.changed).done)}</span>}
          {[...failures].map(([why, some]) => (
            <Instances
              key={why}
              heading={msg`Failed: ${counted(some.length)}`}
              note={why}
              instances={some}
              tone="bad"
            />
          ))}
        </Stack>
        <div className="dialog-buttons">
          <ActionButton label={msg`Close`} autoFocus onClick={closeDialog} />
        </div>
      </FormDialog>
    );
  }
  const alike = groupBy(
    reviewed,
    (one) => `${one.via === null ? 'left' : 'changed'} ${one.note?.template ?? ''}`,
  );
  const failure = error ?? review.error;
  return (
    <FormDialog title={title} onClose={close}>
      <Form ready={changing.length > 0 && !running} onSubmit={() => void go()}>
        <Stack gap="sm" data-testid="instances-review">
          <span>{say(effect)}</span>
          {review.loading && <TaskProgress note={null} title={say(msg`Reading…`)} />}
          {risks.map((risk) => (
            <strong key={say(risk)} className="warn" role="alert">
              {say(risk)}
            </strong>
          ))}
          {[...alike]
            .sort(([a], [b]) => a.localeCompare(b))
            .map(([key, some]) => {
              const [{ via, note: why }] = some;
              const what = counted(some.length);
              return (
                <Instances
                  key={key}
                  heading={via === null ? msg`Skipped: ${what}` : msg`To change: ${what}`}
                  note={why && say(why)}
                  instances={some}
                  tone={via === null ? 'warn' : undefined}
                />
              );
            })}
          {action === 'start-maintenance' && (
            <TextInput
              label={say(msg`Reason`)}
              description={say(msg`Optional; shown to others.`)}
              maxLength={MAX_REASON}
              value={reason}
              onChange={(event) => setReason(event.currentTarget.value)}
              data-autofocus
            />
          )}
          {running && <TaskProgress note={note} title={say(verb)} />}
          {failure !== null && <ErrorNote error={failure} />}
        </Stack>
        <DialogButtons onCancel={close} {...(action !== 'start-maintenance' && { focusCancel: true })}>
          <Button
            type="submit"
            color={action === 'deregister' || risks.length > 0 ? 'red' : 'raft'}
            disabled={changing.length === 0}
            loading={running}
            data-testid="confirm-instances"
          >
            {say(verb)}
          </Button>
        </DialogButtons>
      </Form>
    </FormDialog>
  );
}

interface InstancesProps {
  readonly heading: Message;
  readonly note: string | undefined;
  readonly tone: 'warn' | 'bad' | undefined;
  readonly instances: readonly InstanceName[];
}

function Instances({ heading, note, tone, instances }: InstancesProps) {
  const say = useSay();
  return (
    <div className={styles.reviewed}>
      <strong className={tone}>{say(heading)}</strong>
      {note !== undefined && <p>{note}</p>}
      <ul>
        <Paged items={instances} step={10} as="li">
          {({ datacenter, node, id }) => (
            <li key={`${datacenter}/${node}/${id}`} className="muted">
              {say(msg`${id} on ${machineOf(node)}`)}
            </li>
          )}
        </Paged>
      </ul>
    </div>
  );
}
