import { Button, Checkbox, TextInput } from '@mantine/core';
import { useState } from 'react';
import { msg, nameList, plural } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { documentName, useDocument } from '../../stores/document.js';
import { useRun } from '../../stores/run.js';
import { closeDialog, useUi } from '../../stores/ui.js';
import { Dialog, DialogButtons, Form } from '../../ui/dialogs.js';
import styles from './destroy.module.css';

/** Lists what will be lost and requires the cluster's name as confirmation. The plan is shown before anything is destroyed. */
export function DestroyDialog() {
  const say = useSay();
  const { dialog, show } = useUi();
  const name = useDocument(documentName);
  // While the dialog is closed, edits must not make it sort thousands of names.
  const draft = useDocument((state) => (dialog?.kind === 'destroy' ? state.shown.draft : undefined));
  const nodes = (draft?.datacenters ?? []).flatMap((dc) => dc.nodes.map((node) => node.host ?? ''));
  const [typed, setTyped] = useState('');
  const [keepData, setKeepData] = useState(false);
  const [snapshot, setSnapshot] = useState(true);
  const close = (): void => {
    setTyped('');
    setSnapshot(true);
    closeDialog();
  };
  const go = (): void => {
    close();
    show('plan');
    void useRun.getState().planDestroy({ keepData, snapshot });
  };
  return (
    <Dialog opened={dialog?.kind === 'destroy'} onClose={close} title={msg`Destroy ${name}`}>
      <Form ready={typed === name} onSubmit={go}>
        <p className={styles.dialogText}>{say(msg`This removes what Raftyard created on the hosts:`)}</p>
        <ul className={styles.loses}>
          <li>
            {say(
              plural(
                nodes.length,
                msg`the Consul agent ${msg`${nameList(nodes, 12)}`} and its container`,
                msg`${nodes.length} Consul agents (${msg`${nameList(nodes, 12)}`}) and their containers`,
              ),
            )}
          </li>
          <li>
            {keepData
              ? say(msg`the data volumes are kept on the hosts`)
              : say(msg`the data volumes: every key, service and session in Consul is lost`)}
          </li>
          <li>{say(msg`start scripts, configuration and the firewall rules that Raftyard added`)}</li>
        </ul>
        <Checkbox
          my="md"
          label={say(msg`Keep the data volumes`)}
          checked={keepData}
          onChange={(event) => setKeepData(event.currentTarget.checked)}
        />
        <Checkbox
          mb="md"
          label={say(msg`Save a snapshot on this computer first`)}
          checked={snapshot}
          onChange={(event) => setSnapshot(event.currentTarget.checked)}
        />
        <TextInput
          data-autofocus
          label={say(msg`Type “${name}” to continue`)}
          value={typed}
          onChange={(event) => setTyped(event.currentTarget.value)}
        />
        <p className="muted">
          {say(
            msg`You will see the plan first. Nothing is removed until you run it. The plan is discarded if you leave its page.`,
          )}
        </p>
        <DialogButtons onCancel={close}>
          <Button type="submit" color="red" disabled={typed !== name} data-testid="plan-destroy">
            {say(msg`Plan the removal`)}
          </Button>
        </DialogButtons>
      </Form>
    </Dialog>
  );
}
