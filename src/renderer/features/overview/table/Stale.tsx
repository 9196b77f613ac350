import { Button } from '@mantine/core';
import { useState } from 'react';
import type { StaleInstance } from '../../../../shared/capabilities/registrar/live/containers.js';
import { msg } from '../../../../shared/text/index.js';
import { endpoint } from '../../../../shared/values/index.js';
import { notify } from '../../../commands/notify.js';
import { useSay } from '../../../i18n/index.js';
import { call } from '../../../lib/ipc.js';
import { useTask } from '../../../lib/tasks.js';
import { validText } from '../../../stores/document.js';
import { refreshHostContainers } from '../../../stores/host-containers.js';
import { machineOf } from '../../../stores/machines.js';
import { ActionButton } from '../../../ui/buttons.js';
import { Dialog, DialogButtons } from '../../../ui/dialogs.js';
import { ErrorNote } from '../../../ui/parts.js';
import styles from './panel.module.css';

interface StaleProps {
  readonly node: string;
  readonly instance: StaleInstance;
}

/** Shows an instance that is probably left over, and offers to remove it. */
export function Stale({ node, instance }: StaleProps) {
  const say = useSay();
  const [isRemoving, setRemoving] = useState(false);
  const { id, name, address, port, reason } = instance;
  const close = (): void => {
    setRemoving(false);
    refreshHostContainers();
  };
  return (
    <div data-testid={`stale-${name}`}>
      <div className={styles.line}>
        <strong className="warn">{say(msg`Stale instance`)}</strong>
        <ActionButton
          label={msg`Remove…`}
          size="compact-xs"
          aria-label={say(msg`Remove the instance ${id}`)}
          onClick={() => setRemoving(true)}
        />
      </div>
      <div className="mono">
        {id} · {endpoint(address, port)}
      </div>
      <div className="muted">{say(reason)}</div>
      {isRemoving && <RemoveInstance node={node} instance={instance} onClose={close} />}
    </div>
  );
}

/** Deregisters an instance at its agent, after confirmation. */
function RemoveInstance({ node, instance: { id, name }, onClose }: StaleProps & { onClose(): void }) {
  const say = useSay();
  const { running, error, run, cancel } = useTask('remove-instance');
  const remove = async (): Promise<void> => {
    const text = validText();
    const result = await run((task) => call('containers:remove-instance', { task, text, node, id }));
    if (result === null) return;
    notify(
      result.removed
        ? msg`Removed ${id} from ${machineOf(node)}`
        : msg`${id} was already gone from ${machineOf(node)}`,
    );
    onClose();
  };
  const close = running ? cancel : onClose;
  return (
    <Dialog size={520} onClose={close} title={msg`Remove this instance of ${name}?`}>
      <p className={styles.question}>
        {say(
          msg`The agent on ${machineOf(node)} deregisters ${id}. DNS and the catalog no longer return it, unless a program registers it again.`,
        )}
      </p>
      {error !== null && <ErrorNote error={error} />}
      <DialogButtons onCancel={close} focusCancel>
        <Button color="red" loading={running} onClick={() => void remove()} data-testid="remove-instance">
          {say(msg`Remove instance`)}
        </Button>
      </DialogButtons>
    </Dialog>
  );
}
