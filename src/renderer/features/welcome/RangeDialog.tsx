import { Button, Modal, TextInput } from '@mantine/core';
import { useEffect, useState } from 'react';
import { useTranslation } from 'react-i18next';
import { type ErrorEnvelope, toEnvelope } from '../../../shared/errors.js';
import type { Response } from '../../../shared/ipc/index.js';
import { DEFAULT_IMAGE } from '../../../shared/versions/index.js';
import { openText } from '../../commands/files.js';
import { tell } from '../../commands/notify.js';
import { call } from '../../lib/ipc.js';
import { useTask } from '../../lib/tasks.js';
import { useUi } from '../../stores/ui.js';
import { ErrorNote, TaskProgress } from '../../ui/parts.js';
import styles from './welcome.module.css';

const baseName = (path: string): string => path.replace(/^.*[\\/]/s, '');

/** Starts three practice hosts on this computer, after explaining what they are. */
export function RangeDialog() {
  const { t } = useTranslation('welcome');
  const closeDialog = useUi((state) => state.closeDialog);
  const [status, setStatus] = useState<Response<'range:status'> | null>(null);
  const [unknown, setUnknown] = useState<ErrorEnvelope | null>(null);
  const { running, note, error: failed, run, cancel } = useTask('range');
  const error = failed ?? unknown;
  /** Paths of Consul files; null: the range keeps its Consul. */
  const [consul, setConsul] = useState<readonly string[] | null>(null);
  /** Image references as typed, separated by spaces. */
  const [typed, setTyped] = useState('');
  const images = typed.split(/\s+/).filter((reference) => reference !== '');
  useEffect(() => {
    call('range:status').then(setStatus, (cause) => setUnknown(toEnvelope(cause)));
  }, []);
  const up = async (): Promise<void> => {
    const made = await run((task) =>
      call('range:up', {
        task,
        ...(consul === null ? {} : { consul: [...consul] }),
        ...(images.length === 0 ? {} : { consulImages: images }),
      }),
    );
    if (made === null) return;
    closeDialog();
    openText(made.text);
  };
  const choose = async (): Promise<void> => {
    const chosen = await call('range:choose-consul');
    if (chosen !== null) setConsul(chosen.paths);
  };
  const chosen = [...(consul ?? []).map(baseName), ...images].join(', ');
  const kept = consul === null ? status?.consul : null;
  const consulName = chosen || (kept ?? t('rangeOwnConsul'));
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
    tell(t('rangeGone'));
  };
  const close = running ? cancel : closeDialog;
  const isUp = status?.up === true;
  return (
    <Modal
      opened
      onClose={close}
      closeOnClickOutside={!running}
      closeOnEscape={!running}
      withCloseButton={!running}
      title={<strong>{t('range')}</strong>}
      size="md"
    >
      <p className={styles.dialogText}>{t('rangeAbout')}</p>
      <p className={styles.warning}>{t('rangeRisk')}</p>
      <p className={styles.dialogText}>{t('rangeConsulAbout')}</p>
      <div className={styles.rangeConsul}>
        <span data-testid="range-consul">{t('rangeConsul', { name: consulName })}</span>
        <Button size="compact-xs" variant="default" disabled={running} onClick={() => void choose()}>
          {t('rangeChooseConsul')}
        </Button>
        {(chosen !== '' || kept != null) && (
          <Button size="compact-xs" variant="subtle" disabled={running} onClick={ownAgain}>
            {t('rangeNoConsul')}
          </Button>
        )}
      </div>
      <TextInput
        mb="sm"
        size="xs"
        label={t('rangeConsulImage')}
        placeholder={DEFAULT_IMAGE}
        value={typed}
        disabled={running}
        spellCheck={false}
        onChange={(event) => setTyped(event.currentTarget.value)}
      />
      {running && (
        <div className={styles.progress} role="status">
          <TaskProgress note={note} title={t('rangeStarting')} />
        </div>
      )}
      {error !== null && <ErrorNote error={error} />}
      <div className="dialog-buttons">
        {isUp && !running && (
          <Button variant="subtle" color="red" className="first-button" onClick={() => void down()}>
            {t('rangeDown')}
          </Button>
        )}
        <Button variant="default" onClick={close}>
          {t('cancel')}
        </Button>
        <Button loading={running} onClick={() => void up()} data-testid="range-up">
          {isUp ? t('rangeOpen') : t('rangeStart')}
        </Button>
      </div>
    </Modal>
  );
}
