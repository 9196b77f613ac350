/** What is tried on a twin of the cluster: the dialog that runs it, and its report. */
import { Button, Modal } from '@mantine/core';
import { type ReactNode, useEffect, useState } from 'react';
import { useTranslation } from 'react-i18next';
import { type Rehearsal, rehearsalLines, verdictOf } from '../../shared/run/rehearsal.js';
import { msg, type Text } from '../../shared/text/index.js';
import { tellError } from '../commands/notify.js';
import { useSay } from '../i18n/index.js';
import { call } from '../lib/ipc.js';
import { useTask } from '../lib/tasks.js';
import { Dot, ErrorNote, TaskProgress } from './parts.js';
import styles from './parts.module.css';

interface ConsulChoiceProps {
  readonly consul: readonly string[] | undefined;
  /** Names the Consul that runs if no file is chosen. */
  readonly otherwise: string;
  readonly disabled?: boolean;
  onChoose(paths: readonly string[] | undefined): void;
}

/** Says which Consul the practice hosts get, and offers to choose files. */
export function ConsulChoice({ consul, otherwise, disabled = false, onChoose }: ConsulChoiceProps) {
  const { t } = useTranslation('welcome');
  const files = consul?.map((path) => path.split(/[\\/]/).at(-1)).join(', ');
  return (
    <p>
      {t('rangeConsul', { name: files ?? otherwise })}{' '}
      <Button
        size="compact-xs"
        variant="default"
        disabled={disabled}
        onClick={() => void call('range:choose-consul').then((chosen) => onChoose(chosen?.paths), tellError)}
      >
        {t('rangeChooseConsul')}
      </Button>
    </p>
  );
}

interface TwinDialogProps {
  readonly kind: 'rehearsal' | 'drill';
  /** Returns the report. */
  work(wish: { readonly task: string; readonly consul: readonly string[] | undefined }): Promise<ReactNode>;
  onClose(): void;
}

/** Says what practice hosts are before it starts them. */
export function TwinDialog({ kind, work, onClose }: TwinDialogProps) {
  const { t } = useTranslation(['twin', 'welcome', 'common']);
  const { running, note, error, run, cancel } = useTask(kind);
  const [consul, setConsul] = useState<readonly string[]>();
  const [report, setReport] = useState<ReactNode>(null);
  // The menu can replace the view beneath it.
  useEffect(() => cancel, [cancel]);
  return (
    <Modal
      opened
      size="lg"
      onClose={onClose}
      closeOnClickOutside={false}
      closeOnEscape={!running}
      withCloseButton={false}
      title={<strong>{t(`${kind}.title`)}</strong>}
    >
      {report ?? (
        <div className={styles.twin}>
          <p>{t(`${kind}.text`)}</p>
          <p className="muted">{t('hosts')}</p>
          <ConsulChoice consul={consul} otherwise={t('sameConsul')} disabled={running} onChoose={setConsul} />
          <div role="status">
            {running && <TaskProgress note={note} title={t('welcome:rangeStarting')} />}
          </div>
          {error !== null && <ErrorNote error={error} />}
        </div>
      )}
      <div className="dialog-buttons">
        <Button variant="default" data-autofocus onClick={running ? cancel : onClose}>
          {t(report === null ? 'welcome:cancel' : 'common:close')}
        </Button>
        {report === null && (
          <Button
            loading={running}
            onClick={() => void run((task) => work({ task, consul })).then(setReport)}
          >
            {t('start')}
          </Button>
        )}
      </div>
    </Modal>
  );
}

interface TwinReportProps {
  readonly good: boolean;
  readonly verdict: Text;
  readonly lines: readonly Text[];
  readonly limits: readonly Text[];
}

export function TwinReport({ good, verdict, lines, limits }: TwinReportProps) {
  const say = useSay();
  return (
    <div className={styles.twin} data-testid="twin-report">
      <strong>
        <Dot tone={good ? 'good' : 'bad'} /> {say(verdict)}
      </strong>
      <ul>
        {lines.map(say).map((line) => (
          <li key={line}>{line}</li>
        ))}
        {limits.map(say).map((line) => (
          <li key={line} className="muted">
            {line}
          </li>
        ))}
      </ul>
    </div>
  );
}

export const RehearsalReport = ({ report }: { readonly report: Rehearsal }) => (
  <TwinReport
    good={report.good}
    verdict={verdictOf(report)}
    lines={rehearsalLines(report)}
    limits={report.limits.map((what) => msg`not rehearsed: ${what}`)}
  />
);
