import { Button, Group, TextInput } from '@mantine/core';
import { useEffect, useState } from 'react';
import { toEnvelope } from '../../shared/errors.js';
import { type MaintenanceEffect, maintenanceRisks } from '../../shared/live/index.js';
import { type Reading, unavailable, visibleIn } from '../../shared/reading.js';
import { msg } from '../../shared/text/index.js';
import { type MaintenanceTarget, maintenanceTitle, setMaintenance } from '../commands/nodes.js';
import { notifyError } from '../commands/notify.js';
import { useSay } from '../i18n/index.js';
import { call, cancellable } from '../lib/ipc.js';
import { closeDialog, useUi } from '../stores/ui.js';
import { ActionButton } from './buttons.js';
import { Dialog, Form } from './dialogs.js';
import styles from './parts.module.css';

const MAX = 400;

interface MaintenanceFormProps extends MaintenanceTarget {
  onStart(reason: string): void;
  onCancel(): void;
}

/** Shows the consequences of maintenance mode, and asks for a reason. */
export function MaintenanceForm({ node, service, onStart, onCancel }: MaintenanceFormProps) {
  const say = useSay();
  const [reason, setReason] = useState('');
  // The live view of a large cluster lags behind, so the services of this node are read.
  const [effect, setEffect] = useState<Reading<MaintenanceEffect> | null>(null);
  useEffect(() => {
    const closed = new AbortController();
    void cancellable('maintenance', closed.signal, (task) =>
      call('live:maintenance-effect', { task, node, service }),
    )
      .catch((error: unknown) => unavailable({ cause: 'failed', reason: toEnvelope(error).message }))
      .then((read) => closed.signal.aborted || setEffect(read));
    return () => closed.abort();
  }, [node, service]);
  const risks = effect === null ? [] : maintenanceRisks(effect, node);
  return (
    <Form onSubmit={() => onStart(reason.trim())}>
      <p className={styles.cost}>
        {say(
          service === undefined
            ? msg`DNS and health queries exclude all its services until you end maintenance. The agent keeps running, and a server keeps its vote.`
            : msg`DNS and health queries exclude it until you end maintenance.`,
        )}
      </p>
      {effect !== null && (
        <p
          className={styles.cost}
          data-writes={risks.length > 0 ? 'stopped' : 'safe'}
          data-testid="maintenance-cost"
        >
          {risks.length > 0
            ? risks.map((risk) => say(risk)).join(' ')
            : visibleIn(effect)?.instances.length !== 0
              ? say(msg`Other instances of its services remain available.`)
              : say(msg`None of its services currently appears in any response.`)}
        </p>
      )}
      <TextInput
        mt="sm"
        label={say(msg`Reason`)}
        description={say(msg`Optional; shown to others.`)}
        maxLength={MAX}
        value={reason}
        onChange={(event) => setReason(event.currentTarget.value)}
        data-autofocus
      />
      <Group justify="flex-end" mt="md">
        <ActionButton label={msg`Cancel`} onClick={onCancel} />
        <Button
          type="submit"
          loading={effect === null}
          color={risks.length > 0 ? 'red' : 'raft'}
          data-testid="confirm-maintenance"
        >
          {say(msg`Start maintenance`)}
        </Button>
      </Group>
    </Form>
  );
}

/** Shows the form for a command, on any page. */
export function MaintenanceDialog() {
  const target = useUi(({ dialog }) => (dialog?.kind === 'maintenance' ? dialog.target : null));
  if (target === null) return null;
  const start = (reason: string): void => {
    closeDialog();
    setMaintenance(target.node, target.service, reason).catch(notifyError);
  };
  return (
    <Dialog onClose={closeDialog} title={maintenanceTitle(target, true)}>
      <MaintenanceForm {...target} onStart={start} onCancel={closeDialog} />
    </Dialog>
  );
}
