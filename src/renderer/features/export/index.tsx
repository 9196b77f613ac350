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
  KeyRound,
  ListOrdered,
  Spline,
  TriangleAlert,
} from 'lucide-react';
import { useMemo, useState } from 'react';
import { type ExportFormat, exportSteps, omittedFrom, previewExport } from '../../../shared/export/index.js';
import { msg, plural } from '../../../shared/text/index.js';
import { isSecured, type Secure } from '../../../shared/topology/index.js';
import { saveHostSecrets, savePrometheusCredentials } from '../../commands/keys.js';
import { notify } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useRead } from '../../lib/queries.js';
import { useAction } from '../../lib/tasks.js';
import { useDocument } from '../../stores/document.js';
import { ensureSaved } from '../../stores/file.js';
import { useUi } from '../../stores/ui.js';
import { useVisit } from '../../stores/visit.js';
import { ActionButton } from '../../ui/buttons.js';
import { CreateCaDialog } from '../../ui/CreateCaDialog.js';
import { InvalidDocument } from '../../ui/InvalidDocument.js';
import styles from './export.module.css';
import { FORMATS, type Format, isPicture } from './formats.js';
import { Picture, Preview } from './Preview.js';
import { Steps } from './Steps.js';

const FORMAT_TEXTS = {
  scripts: {
    title: msg`Start scripts`,
    text: msg`Shell scripts for each host that are safe to run again.`,
  },
  compose: {
    title: msg`Docker Compose`,
    text: msg`A compose.yaml for each host, with the files that its container needs.`,
  },
  ansible: { title: msg`Ansible`, text: msg`An inventory and playbook that give the same result as Apply.` },
  config: {
    title: msg`Consul configuration`,
    text: msg`A consul.json for each node, to run Consul without Docker.`,
  },
  prometheus: {
    title: msg`Prometheus`,
    text: msg`Scrape configuration, alert rules and a Grafana dashboard. Tokens are not included.`,
  },
  png: { title: msg`Picture (PNG)`, text: msg`The current canvas as an image.` },
  svg: { title: msg`Picture (SVG)`, text: msg`The current canvas as a scalable image.` },
};

/** Exports the cluster for use without Raftyard: scripts, Compose, Ansible, Consul configuration files, a picture. */
export function ExportView() {
  const say = useSay();
  const topology = useDocument((state) => state.model.topology);
  const format = useUi((state) => state.exportFormat);
  const { showExport, goToField } = useUi.getState();
  const [style, setStyle] = useState<'robust' | 'classic' | null>(null);
  const isUnsaved = useDocument(({ path }) => path === null);
  const isDeployed = useVisit((visit) => visit.isDeployed);
  const chosen = style ?? topology?.bootstrap ?? 'robust';
  const text = useDocument((state) => state.text);
  const { data: logins } = useRead(['export-logins', text], () => call('export:logins', { text }), {
    enabled: topology !== undefined && format === 'ansible',
  });
  const { data: registrarProgram } = useRead(['export-registrar'], () => call('export:registrar', {}), {
    enabled: topology?.registerContainers !== undefined,
  });
  const omitted = useMemo(
    () =>
      topology === undefined || isPicture(format)
        ? undefined
        : omittedFrom(topology, format, { style: chosen }),
    [topology, format, chosen],
  );
  const files = useMemo(
    () =>
      topology === undefined || isPicture(format)
        ? []
        : previewExport(topology, format, { style: chosen, logins, registrarProgram }),
    [topology, format, chosen, logins, registrarProgram],
  );
  const steps = useMemo(
    () =>
      topology === undefined || isPicture(format) ? [] : exportSteps(topology, format, { style: chosen }),
    [topology, format, chosen],
  );
  if (topology === undefined)
    return (
      <InvalidDocument
        icon={<FileUp size={26} />}
        text={msg`An export contains the whole cluster, so the document must be valid first.`}
      />
    );
  return (
    <div className={styles.page}>
      <Formats format={format} onChoose={showExport} />
      <section className={styles.content} aria-label={say(FORMAT_TEXTS[format].title)}>
        <header className={styles.head}>
          <div className={styles.headText}>
            <h2>{say(FORMAT_TEXTS[format].title)}</h2>
            <p>{say(FORMAT_TEXTS[format].text)}</p>
          </div>
          {format === 'prometheus' && topology.prometheus !== true && (
            <ActionButton label={msg`Turn on metrics first…`} onClick={() => goToField(['prometheus'])} />
          )}
          {!isPicture(format) && format !== 'prometheus' && (
            <SegmentedControl
              aria-label={say(msg`Bootstrap style`)}
              value={chosen}
              onChange={(value) => setStyle(value as 'robust' | 'classic')}
              data={[
                { value: 'robust', label: say(msg`Robust`) },
                { value: 'classic', label: say(msg`Classic`) },
              ]}
            />
          )}
          {!isPicture(format) && <SaveFiles format={format} style={chosen} />}
        </header>
        {!isPicture(format) && isUnsaved && (
          <p className={styles.notice}>
            {say(msg`First you choose where to save the document, which you must keep.`)}
          </p>
        )}
        {!isPicture(format) && <Secrets format={format} secure={topology.secure} />}
        {omitted !== undefined && (
          <p className={styles.notice} data-testid="export-omissions">
            <TriangleAlert size={15} color="var(--ry-accent)" aria-hidden />
            <span>{say(omitted)}</span>
          </p>
        )}
        {isPicture(format) ? (
          <Picture kind={format} />
        ) : (
          <Preview
            files={files}
            steps={
              steps.length > 0 && <Steps steps={steps} canTakeOver={format !== 'config' && !isDeployed} />
            }
          />
        )}
        <CreateCaDialog />
      </section>
    </div>
  );
}

/** Offers the secret files that an export needs but never contains. */
function Secrets({ format, secure }: { readonly format: ExportFormat; readonly secure: Secure }) {
  const say = useSay();
  const scraping = format === 'prometheus';
  if (!(scraping ? secure.tls || secure.acl : isSecured(secure))) return null;
  return (
    <p className={styles.notice}>
      <KeyRound size={15} color="var(--ry-accent)" aria-hidden />
      <span>
        {say(
          scraping
            ? msg`The export contains no credentials. Save them separately for Prometheus.`
            : msg`The export contains no secrets. Save them separately, and copy each host’s files to it.`,
        )}
      </span>
      <ActionButton
        label={scraping ? msg`Save credentials…` : msg`Save secrets…`}
        size="compact-sm"
        onClick={scraping ? savePrometheusCredentials : saveHostSecrets}
        data-testid="save-secrets"
      />
    </p>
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
  const say = useSay();
  return (
    <nav className={styles.formats} aria-label={say(msg`Formats`)}>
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
            {say(FORMAT_TEXTS[name].title)}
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
  const say = useSay();
  const [save, busy] = useAction(async (zip: boolean) => {
    if (!(await ensureSaved())) return;
    const { text } = useDocument.getState();
    const saved = await call('export:save', { text, format, style, zip });
    if (saved !== null)
      notify(
        plural(
          saved.files,
          msg`1 file written to ${saved.path}.`,
          msg`${saved.files} files written to ${saved.path}.`,
        ),
      );
  });
  return (
    <>
      <ActionButton
        label={msg`Save as zip…`}
        disabled={busy}
        leftSection={<Archive size={15} />}
        onClick={() => save(true)}
        data-testid="save-zip"
      />
      <Button
        disabled={busy}
        leftSection={<FolderDown size={15} />}
        onClick={() => save(false)}
        data-testid="save-folder"
      >
        {say(msg`Save to folder…`)}
      </Button>
    </>
  );
}
