import { Button } from '@mantine/core';
import { useMemo, useState } from 'react';
import { joinHosts } from '../../../shared/features/inventory/join-hosts.js';
import { msg, plural } from '../../../shared/text/index.js';
import { TUNNEL_DEFAULTS } from '../../../shared/topology/tunnel.js';
import { attempt, notify } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { useDocument } from '../../stores/document.js';
import { closeDialog, useUi } from '../../stores/ui.js';
import { Dialog, DialogButtons, Form } from '../../ui/dialogs.js';
import { HostSource, NOTHING_ENTERED, type SourceName } from './HostSource.js';
import styles from './hosts.module.css';
import { ImportDialog } from './ImportDialog.js';
import { sharedLoginOf } from './login-form.js';
import { NewClusterDialog } from './NewClusterDialog.js';
import { RecoverDialog } from './RecoverDialog.js';

/** Mounts the dialogs in which hosts are entered. */
export function HostDialogs() {
  const dialog = useUi((state) => state.dialog);
  if (dialog?.kind === 'templates') return <NewClusterDialog />;
  if (dialog?.kind === 'add-hosts') return <AddHostsDialog tab={dialog.tab ?? 'paste'} />;
  if (dialog?.kind === 'pull-host') return <RecoverDialog merge={dialog.merge} />;
  return dialog?.kind === 'import' ? <ImportDialog connected={dialog.connected} /> : null;
}

/** Adds hosts to the cluster, all in one undo step. */
function AddHostsDialog({ tab }: { readonly tab: SourceName }) {
  const say = useSay();
  const { draft, value } = useDocument((state) => state.shown);
  const inherited = useMemo(() => sharedLoginOf(value), [value]);
  const [{ hosts, shared, valid }, setEntered] = useState(NOTHING_ENTERED);
  const ready = valid && hosts.length > 0;
  const add = (): void => {
    if (!ready) return;
    attempt(() => {
      const joining = hosts.map((host) => ({ ...shared, ...host }));
      useDocument.getState().edit((text) => joinHosts(text, joining));
      const gainsTunnel = !value['tunnel'] && useDocument.getState().shown.value['tunnel'] === true;
      useUi.setState({ wantsFit: true });
      closeDialog();
      const added = plural(
        hosts.length,
        msg`1 host added. Choose Plan to deploy it.`,
        msg`${hosts.length} hosts added. Choose Plan to deploy them.`,
      );
      const rule = msg`An encrypted tunnel joins the hosts. Admit ${`${TUNNEL_DEFAULTS.port}/udp`} in their security groups.`;
      notify(gainsTunnel ? msg`${added} ${rule}` : added);
    });
  };
  return (
    <Dialog onClose={closeDialog} size={700} title={msg`Add hosts`}>
      <Form onSubmit={add}>
        <HostSource first={tab} taken={draft.hosts} inherited={inherited} onChange={setEntered} />
        <DialogButtons onCancel={closeDialog} className={styles.foot}>
          <Button type="submit" disabled={!ready} data-testid="add-hosts-submit">
            {hosts.length === 0
              ? say(msg`Add hosts`)
              : say(plural(hosts.length, msg`Add 1 host`, msg`Add ${hosts.length} hosts`))}
          </Button>
        </DialogButtons>
      </Form>
    </Dialog>
  );
}
