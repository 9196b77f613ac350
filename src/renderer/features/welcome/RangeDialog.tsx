import { Button, TextInput } from '@mantine/core';
import { useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import { DEFAULT_IMAGE } from '../../../shared/versions/index.js';
import { show } from '../../commands/files.js';
import { notify } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useRead } from '../../lib/queries.js';
import { useTask } from '../../lib/tasks.js';
import { useDocument } from '../../stores/document.js';
import { closeDialog } from '../../stores/ui.js';
import { ActionButton } from '../../ui/buttons.js';
import { Dialog } from '../../ui/dialogs.js';
import { PracticeHostsNote, usePracticeHosts } from '../../ui/PracticeHosts.js';
import { ErrorNote, TaskProgress } from '../../ui/parts.js';
import styles from './welcome.module.css';

const baseName = (path: string): string => path.replace(/^.*[\\/]/s, '');

/** Starts three practice hosts on this computer, after explaining what they are. */
export function RangeDialog() {
  const say = useSay();
  const { data: status = null, error: unknown } = useRead(['range-status'], () => call('range:status'));
  const { running, note, error: failed, run, cancel } = useTask('range');
  const check = usePracticeHosts();
  // Without Docker the status fails too, for the reason that the check already shows.
  const error = failed ?? (check.available ? unknown : null);
  /** Paths of Consul files; null: the range keeps its Consul. */
  const [consul, setConsul] = useState<readonly string[] | null>(null);
  /** Image references as typed, separated by spaces. */
  const [typed, setTyped] = useState('');
  const images = typed.split(/\s+/).filter((reference) => reference !== '');
  const up = async (): Promise<void> => {
    const made = await run((task) =>
      call('range:up', {
        task,
        ...(consul === null ? {} : { consul: [...consul] }),
        ...(images.length === 0 ? {} : { consulImages: images }),
      }),
    );
    // A file may have been opened in this tab meanwhile.
    if (made !== null && useDocument.getState().key === null)
      show({ path: null, text: made.text, layout: {} });
  };
  const choose = async (): Promise<void> => {
    const chosen = await call('range:choose-consul');
    if (chosen !== null) setConsul(chosen.paths);
  };
  const chosen = [...(consul ?? []).map(baseName), ...images].join(', ');
  const kept = consul === null ? status?.consul : null;
  const consulName = chosen || (kept ?? say(msg`the practice range’s default`));
  const ownAgain = (): void => {
    setConsul([]);
    setTyped('');
  };
  const down = async (): Promise<void> => {
    const gone = await run(async (task) => {
      await call('range:down', { task });
      return true;
    });
    if (gone === null) return;
    closeDialog();
    notify(msg`The practice hosts were removed.`);
  };
  const close = running ? cancel : closeDialog;
  const isUp = status?.up === true;
  return (
    <Dialog
      onClose={close}
      closeOnClickOutside={!running}
      closeOnEscape={!running}
      withCloseButton={!running}
      title={msg`Try on this computer`}
    >
      <p className={styles.dialogText}>
        {say(
          msg`Raftyard starts three small Linux hosts as containers on this computer, each with its own systemd, sshd, firewalld and Docker Engine. They behave like real hosts. The first start builds an image, which takes a few minutes.`,
        )}
      </p>
      <p className={styles.warning}>
        {say(
          msg`The containers have extensive privileges: nearly all capabilities and no confinement. Use them for practice only, and remove them afterwards.`,
        )}
      </p>
      <p className={styles.dialogText}>
        {say(
          !check.binaries
            ? msg`Practice with the Consul version that you use: a docker save archive, or an image that this computer pulls. The new topology uses the first one.`
            : msg`Practice with the Consul version that you use: a Linux binary, a docker save archive, or an image that this computer pulls. The new topology uses the first one.`,
        )}
      </p>
      <div className={styles.rangeConsul}>
        <span data-testid="range-consul">{say(msg`Consul: ${consulName}`)}</span>
        <ActionButton
          label={msg`From files…`}
          size="compact-xs"
          disabled={running}
          onClick={() => void choose()}
        />
        {(chosen !== '' || kept != null) && (
          <Button size="compact-xs" variant="subtle" disabled={running} onClick={ownAgain}>
            {say(msg`Use the default`)}
          </Button>
        )}
      </div>
      <TextInput
        mb="sm"
        size="xs"
        label={say(msg`Images from a registry`)}
        placeholder={DEFAULT_IMAGE}
        value={typed}
        disabled={running}
        onChange={(event) => setTyped(event.currentTarget.value)}
      />
      {running && (
        <div className={styles.progress} role="status">
          <TaskProgress note={note} title={say(msg`Starting`)} />
        </div>
      )}
      {!isUp && <PracticeHostsNote check={check} />}
      {error !== null && <ErrorNote error={error} />}
      <div className="dialog-buttons">
        {isUp && !running && (
          <Button variant="subtle" color="red" className="first-button" onClick={() => void down()}>
            {say(msg`Remove the practice hosts`)}
          </Button>
        )}
        <ActionButton label={msg`Cancel`} onClick={close} />
        <Button
          loading={running}
          disabled={!isUp && !check.available}
          onClick={() => void up()}
          data-testid="range-up"
        >
          {isUp ? say(msg`Open its cluster`) : say(msg`Start the practice hosts`)}
        </Button>
      </div>
    </Dialog>
  );
}
