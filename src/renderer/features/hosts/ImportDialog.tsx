import { Button, Checkbox, Loader } from '@mantine/core';
import { useEffect, useState } from 'react';
import type { Response } from '../../../shared/ipc/index.js';
import { english, type Message, msg, plural, type Text } from '../../../shared/text/index.js';
import { reconnect } from '../../commands/connection.js';
import { diagnoseEntered } from '../../commands/doctor.js';
import { show } from '../../commands/files.js';
import { notifyError } from '../../commands/notify.js';
import { watch } from '../../commands/watch.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { inputOf } from '../../lib/login.js';
import { useTask } from '../../lib/tasks.js';
import { noteForeignContainers } from '../../stores/adoption.js';
import { offers } from '../../stores/connection.js';
import { useIsDiagnosingEntered } from '../../stores/doctor.js';
import { useDocument } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { closeDialog, useUi } from '../../stores/ui.js';
import { DiagnoseButton } from '../../ui/DiagnoseButton.js';
import { Dialog, DialogButtons, Form } from '../../ui/dialogs.js';
import { ErrorNote } from '../../ui/parts.js';
import { withLogin } from './form.js';
import { HostSource, NOTHING_ENTERED } from './HostSource.js';
import styles from './hosts.module.css';
import { memberList } from './member-list.js';

/** Maximum number of hosts per import. */
const MAX = 64;

type Found = Response<'cluster:import'>;

/** Returns the open cluster's document by address, and its members as a list of hosts. */
function connectedCluster() {
  const { key, valid } = useDocument.getState();
  const { datacenters = [], connection } = useLive.getState().liveState ?? {};
  // The address may lead to another cluster by now.
  const members = connection?.identity?.match === 'other' ? [] : datacenters.flatMap(({ nodes }) => nodes);
  return valid && { ...valid, key, list: memberList(members) };
}

/**
 * Creates a topology from running Consul agents. The hosts are only read, not changed.
 * @param connected whether the topology replaces the address in the open document
 */
export function ImportDialog({ connected }: { readonly connected: boolean }) {
  const [from] = useState(() => (connected ? connectedCluster() : null));
  const say = useSay();
  const diagnosing = useIsDiagnosingEntered();
  const [{ hosts, shared, valid }, setEntered] = useState(NOTHING_ENTERED);
  const ready = valid && hosts.length > 0 && hosts.length <= MAX;
  const { running, note, error, run, cancel } = useTask('import');
  const [found, setFound] = useState<Found | null>(null);
  const [token, setToken] = useState(from?.topology.connection?.token !== undefined);
  useEffect(() => cancel, [cancel]);
  const entered = () => ({ hosts: hosts.map((host) => inputOf(withLogin(shared, host))), token });
  const discover = async (): Promise<void> => {
    if (ready)
      setFound(
        await run((task) =>
          call('cluster:import', { task, ...entered(), ...(from && { connected: from.text }) }),
        ),
      );
  };
  const diagnose = (): void => diagnoseEntered({ kind: 'hosts', ...entered() });
  const close = (): void => {
    if (running) cancel();
    else closeDialog();
  };
  const title = from === null ? msg`Adopt a running cluster` : msg`Import ${from.topology.name} over SSH`;
  const open = ({ text, unmanaged = [], notAdoptable }: Found): void => {
    const opened = (): void => {
      useUi.getState().show('topology');
      if (unmanaged.length === 0 && notAdoptable === undefined) noteForeignContainers();
    };
    closeDialog();
    if (from === null) {
      show({ path: null, text, layout: {} });
      opened();
      if (!offers().agents) void watch();
    } else if (useDocument.getState().key === from.key) {
      reconnect(text).catch(notifyError);
      opened();
    }
  };
  if (found !== null)
    return (
      <ImportedNotes
        found={found}
        title={title}
        connected={from !== null}
        onOpen={() => open(found)}
        onDiagnose={diagnose}
        onClose={closeDialog}
      />
    );
  return (
    <Dialog
      closeOnEscape={!diagnosing}
      onClose={close}
      closeOnClickOutside={!running}
      size={700}
      title={title}
    >
      <p className={styles.text}>
        {say(
          from?.list
            ? msg`These are the cluster’s members. Check that SSH reaches them at these addresses, and add the login. Nothing is changed on the hosts.`
            : msg`First, Raftyard searches these hosts for Consul agents, in containers or not, and creates a topology from them. Nothing is changed on the hosts.`,
        )}
      </p>
      <Form onSubmit={() => void discover()}>
        <fieldset disabled={running}>
          <HostSource list={from?.list ?? ''} onChange={setEntered} />
        </fieldset>
        <Checkbox
          mt="sm"
          className={styles.text}
          label={say(
            from?.topology.connection?.token === 'prompt'
              ? msg`Send the ACL token that you connected with to the cluster’s agents`
              : msg`The cluster uses ACLs: prompt for a token`,
          )}
          checked={token}
          disabled={running}
          onChange={(event) => setToken(event.currentTarget.checked)}
          data-testid="import-token"
        />
        {hosts.length > MAX && <p className={styles.hint}>{say(msg`Up to 64 hosts.`)}</p>}
        {running && (
          <p className={styles.reading} role="status">
            <Loader size={14} />{' '}
            {note === null
              ? say(plural(hosts.length, msg`Checking 1 host…`, msg`Checking ${hosts.length} hosts…`))
              : say(note.title)}
            {note?.detail === undefined ? '' : ` · ${say(note.detail)}`}
          </p>
        )}
        {error !== null && (
          <div className={styles.result}>
            <ErrorNote error={error} />
          </div>
        )}
        <DialogButtons onCancel={close} className={styles.foot}>
          <DiagnoseButton urgent={error !== null} disabled={!ready || running} onClick={diagnose} />
          <Button
            type="submit"
            variant={error === null ? 'filled' : 'default'}
            disabled={!ready}
            loading={running}
            data-testid="import-go"
          >
            {say(msg`Search`)}
          </Button>
        </DialogButtons>
      </Form>
    </Dialog>
  );
}

interface ImportedNotesProps {
  readonly found: Found;
  readonly title: Message;
  readonly connected: boolean;
  onOpen(): void;
  onDiagnose(): void;
  onClose(): void;
}

/** Shows what was found and what could not be imported, before the topology is opened. */
function ImportedNotes({ found, title, connected, onOpen, onDiagnose, onClose }: ImportedNotesProps) {
  const say = useSay();
  const diagnosing = useIsDiagnosingEntered();
  const list = (texts: readonly Text[], label: string, testId: string) => (
    <ul className={styles.notes} aria-label={label} data-testid={testId}>
      {texts.map((text) => (
        <li key={english(text)}>{say(text)}</li>
      ))}
    </ul>
  );
  return (
    <Dialog onClose={onClose} closeOnEscape={!diagnosing} size="xl" title={title}>
      <p className={styles.text}>
        {say(
          connected
            ? msg`The hosts replace the address in this document. The cluster keeps its name, label, snapshots and history; nothing was changed on the hosts.`
            : msg`A topology was created from the running agents. It opens as a draft; nothing was changed on the hosts.`,
        )}
      </p>
      {found.sick && (
        <p className={`${styles.text} bad`} data-testid="import-sick">
          {say(msg`This cluster is not healthy. Diagnose it to find the cause.`)}
        </p>
      )}
      {found.notAdoptable !== undefined && <p className={styles.text}>{say(found.notAdoptable)}</p>}
      {found.errors.length > 0 && (
        <>
          <p className={styles.text}>{say(msg`Correct these in the document:`)}</p>
          {list(found.errors, say(msg`Correct these in the document:`), 'import-errors')}
        </>
      )}
      {found.notes.length > 0 && list(found.notes, say(msg`Import notes`), 'import-notes')}
      <DialogButtons onCancel={onClose}>
        {found.sick && <DiagnoseButton urgent onClick={onDiagnose} />}
        <Button
          data-autofocus
          variant={found.sick ? 'default' : 'filled'}
          onClick={onOpen}
          data-testid="import-open"
        >
          {say(msg`Open the topology`)}
        </Button>
      </DialogButtons>
    </Dialog>
  );
}
