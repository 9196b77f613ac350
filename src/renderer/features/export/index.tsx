import { Button, SegmentedControl } from '@mantine/core';
import {
  Archive,
  Braces,
  ChartLine,
  Container,
  FileCode2,
  FileUp,
  FolderDown,
  Image,
  ListOrdered,
  Spline,
} from 'lucide-react';
import { useMemo, useState } from 'react';
import { useTranslation } from 'react-i18next';
import { type ExportFormat, previewExport } from '../../../shared/export/index.js';
import { runCommand } from '../../commands/commands.js';
import { tell, tellError } from '../../commands/notify.js';
import { call } from '../../lib/ipc.js';
import { useDocument } from '../../stores/document.js';
import { useUi } from '../../stores/ui.js';
import { EmptyState } from '../../ui/parts.js';
import styles from './export.module.css';
import { FORMATS, type Format, isPicture } from './formats.js';
import { Picture, Preview } from './Preview.js';

/** Exports the cluster for use without Raftyard: scripts, Compose, Ansible, Consul configuration files, a picture. */
export function ExportView() {
  const { t } = useTranslation('exports');
  const topology = useDocument((state) => state.model.topology);
  const format = useUi((state) => state.exportFormat);
  const { showExport, goToField } = useUi.getState();
  const [style, setStyle] = useState<'robust' | 'classic' | null>(null);
  const chosen = style ?? topology?.bootstrap ?? 'robust';
  const files = useMemo(
    () =>
      topology === undefined || isPicture(format) ? [] : previewExport(topology, format, { style: chosen }),
    [topology, format, chosen],
  );
  if (topology === undefined)
    return (
      <EmptyState icon={<FileUp size={26} />} title={t('invalid.title')} text={t('invalid.text')}>
        <Button
          onClick={() => {
            runCommand('view-topology');
            runCommand('toggle-problems');
          }}
        >
          {t('invalid.show')}
        </Button>
      </EmptyState>
    );
  return (
    <div className={styles.page}>
      <Formats format={format} onChoose={showExport} />
      <section className={styles.content} aria-label={t(`format.${format}.title`)}>
        <header className={styles.head}>
          <div className={styles.headText}>
            <h2>{t(`format.${format}.title`)}</h2>
            <p>{t(`format.${format}.text`)}</p>
          </div>
          {format === 'prometheus' && topology.prometheus !== true && (
            <Button variant="default" onClick={() => goToField(['prometheus'])}>
              {t('prometheusOff')}
            </Button>
          )}
          {!isPicture(format) && format !== 'prometheus' && (
            <SegmentedControl
              aria-label={t('style')}
              value={chosen}
              onChange={(value) => setStyle(value as 'robust' | 'classic')}
              data={[
                { value: 'robust', label: t('robust') },
                { value: 'classic', label: t('classic') },
              ]}
            />
          )}
          {!isPicture(format) && <SaveFiles format={format} style={chosen} />}
        </header>
        {isPicture(format) ? <Picture kind={format} /> : <Preview files={files} />}
      </section>
    </div>
  );
}

const ICON: Readonly<Record<Format, typeof Image>> = {
  scripts: FileCode2,
  compose: Container,
  ansible: ListOrdered,
  config: Braces,
  prometheus: ChartLine,
  png: Image,
  svg: Spline,
};

function Formats({ format, onChoose }: { readonly format: Format; onChoose(format: Format): void }) {
  const { t } = useTranslation('exports');
  return (
    <nav className={styles.formats} aria-label={t('formats')}>
      {FORMATS.map((name) => {
        const Icon = ICON[name];
        return (
          <button
            key={name}
            type="button"
            className={styles.format}
            aria-current={name === format ? 'true' : undefined}
            onClick={() => onChoose(name)}
            data-testid={`format-${name}`}
          >
            <Icon size={17} strokeWidth={1.75} aria-hidden />
            {t(`format.${name}.title`)}
          </button>
        );
      })}
    </nav>
  );
}

interface SaveFilesProps {
  readonly format: ExportFormat;
  readonly style: 'robust' | 'classic';
}

function SaveFiles({ format, style }: SaveFilesProps) {
  const { t } = useTranslation('exports');
  const text = useDocument((state) => state.text);
  const [busy, setBusy] = useState(false);
  const save = async (zip: boolean): Promise<void> => {
    setBusy(true);
    try {
      const saved = await call('export:save', { text, format, style, zip });
      if (saved !== null) tell(t('saved', { count: saved.files, path: saved.path }));
    } catch (error) {
      tellError(error);
    } finally {
      setBusy(false);
    }
  };
  return (
    <>
      <Button
        variant="default"
        disabled={busy}
        leftSection={<Archive size={15} />}
        onClick={() => void save(true)}
        data-testid="save-zip"
      >
        {t('zip')}
      </Button>
      <Button
        disabled={busy}
        leftSection={<FolderDown size={15} />}
        onClick={() => void save(false)}
        data-testid="save-folder"
      >
        {t('folder')}
      </Button>
    </>
  );
}
