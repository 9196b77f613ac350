import { Button, Modal } from '@mantine/core';
import { useState } from 'react';
import { msg, plural } from '../../../shared/text/index.js';
import { addHosts, type HostFields } from '../../../shared/topology/index.js';
import { attempt, notify } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { inputOf } from '../../lib/login.js';
import { useDocument } from '../../stores/document.js';
import { useUi } from '../../stores/ui.js';
import { HostRows } from './HostRows.js';
import { HostSource, type SourceName } from './HostSource.js';
import styles from './hosts.module.css';
import { ImportDialog } from './ImportDialog.js';
import { useHostTests } from './useHostTests.js';

export function HostDialogs() {
  const dialog = useUi((state) => state.dialog);
  if (dialog?.kind === 'add-hosts') return <AddHostsDialog tab={dialog.tab ?? 'form'} />;
  return dialog?.kind === 'import' ? <ImportDialog /> : null;
}

/** Adds hosts to the inventory, all in one undo step. */
function AddHostsDialog({ tab }: { readonly tab: SourceName }) {
  const say = useSay();
  const closeDialog = useUi((state) => state.closeDialog);
  const taken = useDocument((state) => state.shown.draft.hosts);
  const [hosts, setHosts] = useState<readonly HostFields[]>([]);
  const { states, running, start, stop } = useHostTests();
  const add = (): void => {
    if (hosts.length === 0) return;
    attempt(() => {
      useDocument.getState().edit((text) => addHosts(text, hosts));
      closeDialog();
      notify(say(plural(hosts.length, msg`1 host added.`, msg`${hosts.length} hosts added.`)));
    });
  };
  const known = taken.flatMap(({ name, address, port, jump }) =>
    name === undefined || name === '' || address === undefined || address === ''
      ? []
      : [inputOf({ name, address, port, jump: jump.flatMap((hop) => hop ?? []) })],
  );
  return (
    <Modal opened onClose={closeDialog} size="lg" title={<strong>{say(msg`Add hosts`)}</strong>}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          add();
        }}
      >
        <HostSource first={tab} taken={taken} onHosts={setHosts} />
        <HostRows hosts={hosts} tests={states} />
        <div className={styles.foot}>
          <Button
            variant="default"
            className="first-button"
            disabled={hosts.length === 0 && !running}
            onClick={() => (running ? stop() : start(hosts, known))}
            data-testid="test-hosts"
          >
            {running ? say(msg`Stop testing`) : say(msg`Test connection`)}
          </Button>
          <Button variant="default" onClick={closeDialog}>
            {say(msg`Cancel`)}
          </Button>
          <Button type="submit" disabled={hosts.length === 0} data-testid="add-hosts-submit">
            {hosts.length === 0
              ? say(msg`Add hosts`)
              : say(plural(hosts.length, msg`Add 1 host`, msg`Add ${hosts.length} hosts`))}
          </Button>
        </div>
      </form>
    </Modal>
  );
}
