/** Asks for the host of a server, and recovers the document that was applied to its cluster. */
import { Button, Select, TextInput } from '@mantine/core';
import { useEffect, useState } from 'react';
import { revisionText } from '../../../shared/features/pull/text.js';
import type { Response } from '../../../shared/ipc/index.js';
import { msg } from '../../../shared/text/index.js';
import { workingDirectory } from '../../../shared/topology/fields.js';
import { show } from '../../commands/files.js';
import { notifyError } from '../../commands/notify.js';
import { savePulled } from '../../commands/pull.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { inputOf } from '../../lib/login.js';
import { useTask } from '../../lib/tasks.js';
import { closeDialog, useUi } from '../../stores/ui.js';
import { DialogButtons, Form, FormDialog } from '../../ui/dialogs.js';
import { DocumentDiff, SensitiveSettings } from '../../ui/PullReview.js';
import { ErrorNote } from '../../ui/parts.js';
import { withLogin } from './form.js';
import { HostSource, NOTHING_ENTERED } from './HostSource.js';
import styles from './hosts.module.css';

type Found = Response<'pull:recover'>;

/** @param merge merge into the open document instead */
export function RecoverDialog({ merge }: { readonly merge: boolean }) {
  const say = useSay();
  const { openDialog } = useUi.getState();
  const [{ hosts, shared, valid }, setEntered] = useState(NOTHING_ENTERED);
  const [workdir, setWorkdir] = useState('');
  const [found, setFound] = useState<Found | null>(null);
  const { running, error, run, cancel } = useTask('recover');
  useEffect(() => cancel, [cancel]);
  const problem = workdir === '' ? undefined : workingDirectory(workdir);
  const entered = valid && hosts.length === 1 && problem === undefined ? hosts[0] : undefined;
  const read = async (): Promise<void> => {
    if (entered === undefined) return;
    const host = inputOf(withLogin(shared, entered));
    if (merge) openDialog({ kind: 'pull', host });
    else setFound(await run((task) => call('pull:recover', { task, host, ...(workdir && { workdir }) })));
  };
  return (
    <FormDialog
      size={760}
      onClose={closeDialog}
      title={merge ? msg`Pull the applied document` : msg`Recover a lost document`}
    >
      {found !== null ? (
        <Review found={found} />
      ) : (
        <Form onSubmit={() => void read()}>
          <p className={styles.text}>
            {say(
              msg`Enter the host of one server. It has the document that was last applied. Nothing is changed on the host.`,
            )}
          </p>
          <fieldset disabled={running}>
            <HostSource onChange={setEntered} />
            {!merge && error !== null && (
              <TextInput
                mt="sm"
                label={say(msg`Working directory`)}
                placeholder={say(msg`Found from the containers`)}
                value={workdir}
                error={problem && say(problem.message)}
                onChange={(event) => setWorkdir(event.currentTarget.value.trim())}
              />
            )}
          </fieldset>
          {hosts.length > 1 && <p className={styles.hint}>{say(msg`Enter only one host.`)}</p>}
          {error !== null && (
            <div className={styles.result}>
              <ErrorNote error={error} />
            </div>
          )}
          <DialogButtons onCancel={closeDialog} className={styles.foot}>
            <Button
              type="submit"
              disabled={entered === undefined}
              loading={running}
              data-testid="recover-read"
            >
              {say(msg`Read the document`)}
            </Button>
          </DialogButtons>
        </Form>
      )}
    </FormDialog>
  );
}

function Review({ found }: { readonly found: Found }) {
  const say = useSay();
  const language = useLanguage();
  const [index, setIndex] = useState(0);
  const [accepted, setAccepted] = useState<number | null>(null);
  const chosen = found[index];
  if (chosen === undefined) return null;
  const { text, revision, sensitive } = chosen;
  const open = (): void => {
    show({ path: null, text, layout: {} });
    savePulled(revision).catch(notifyError);
  };
  return (
    <>
      {found.length > 1 && (
        <Select
          mb="sm"
          label={say(msg`This host has several clusters`)}
          data={found.map(({ name }, at) => ({ value: String(at), label: name }))}
          value={String(index)}
          onChange={(value) => setIndex(Number(value))}
        />
      )}
      <p className={styles.text}>{say(revisionText(revision, language))}</p>
      <DocumentDiff before="" after={text} />
      <SensitiveSettings
        sensitive={sensitive}
        accepted={accepted === index}
        onChange={(on) => setAccepted(on ? index : null)}
      />
      <DialogButtons onCancel={closeDialog}>
        <Button
          disabled={sensitive.length > 0 && accepted !== index}
          onClick={open}
          data-testid="recover-save"
        >
          {say(msg`Save As…`)}
        </Button>
      </DialogButtons>
    </>
  );
}
