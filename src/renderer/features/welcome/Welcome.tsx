import { ActionIcon, Button } from '@mantine/core';
import { FlaskConical, FolderOpen, Import, Laptop, LifeBuoy, Settings } from 'lucide-react';
import { type ReactNode, useEffect, useState } from 'react';
import type { Recoverable } from '../../../shared/ipc/index.js';
import { dateTimeText, msg } from '../../../shared/text/index.js';
import { TEMPLATES } from '../../../shared/topology/index.js';
import { openFile, show } from '../../commands/files.js';
import { notifyError } from '../../commands/notify.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useUi } from '../../stores/ui.js';
import { Logo } from '../../ui/parts.js';
import { ClusterList } from './ClusterList.js';
import { TemplatePicture } from './TemplatePicture.js';
import { TEMPLATE_TEXTS } from './templates.js';
import styles from './welcome.module.css';

/** Renders the start screen: create, open or try a cluster. */
export function Welcome() {
  const say = useSay();
  const { openDialog } = useUi();
  return (
    <main className={styles.page}>
      <div className={styles.column}>
        <header className={styles.head}>
          <Logo size={44} />
          <div>
            <h1 className={styles.title}>Raftyard</h1>
            <p className={styles.lead}>
              {say(msg`Draw a Consul cluster, deploy it to your Docker hosts, and watch it live.`)}
            </p>
          </div>
          <ActionIcon
            variant="subtle"
            color="gray"
            size="lg"
            className={styles.settings}
            aria-label={say(msg`Settings`)}
            data-testid="open-settings"
            onClick={() => openDialog({ kind: 'settings' })}
          >
            <Settings size={20} strokeWidth={1.75} />
          </ActionIcon>
        </header>
        <Recovery />
        <ClusterList />
        <section aria-labelledby="new-cluster">
          <h2 id="new-cluster" className={styles.section}>
            {say(msg`New cluster`)}
          </h2>
          <div className={styles.templates}>
            {TEMPLATES.map((template) => (
              <button
                key={template}
                type="button"
                className={styles.template}
                data-testid={`template-${template}`}
                onClick={() => openDialog({ kind: 'templates', template })}
              >
                <TemplatePicture template={template} />
                <strong>{say(TEMPLATE_TEXTS[template].title)}</strong>
                <span className="muted">{say(TEMPLATE_TEXTS[template].text)}</span>
              </button>
            ))}
          </div>
        </section>
        <section aria-labelledby="existing">
          <h2 id="existing" className={styles.section}>
            {say(msg`Other ways to start`)}
          </h2>
          <div className={styles.starts}>
            <Start
              icon={<FolderOpen size={18} />}
              title={say(msg`Open a file…`)}
              text={say(msg`A .raftyard or .yaml document`)}
              onClick={() => void openFile()}
              testid="open"
            />
            <Start
              icon={<Import size={18} />}
              title={say(msg`From running hosts…`)}
              text={say(msg`Adopt running Consul containers`)}
              onClick={() => openDialog({ kind: 'import' })}
              testid="import"
            />
            <Start
              icon={<Laptop size={18} />}
              title={say(msg`Try on this computer…`)}
              text={say(msg`Three disposable practice hosts`)}
              onClick={() => openDialog({ kind: 'range' })}
              testid="range"
            />
            <Start
              icon={<FlaskConical size={18} />}
              title={say(msg`Learn in the lab`)}
              text={say(msg`Break a real cluster on purpose`)}
              onClick={() => useUi.setState({ lab: true })}
              testid="lab"
            />
          </div>
        </section>
      </div>
    </main>
  );
}

interface StartProps {
  readonly icon: ReactNode;
  readonly title: string;
  readonly text: string;
  readonly testid: string;
  onClick(): void;
}

function Start({ icon, title, text, testid, onClick }: StartProps) {
  return (
    <Button
      variant="default"
      justify="flex-start"
      leftSection={<span className={styles.startIcon}>{icon}</span>}
      className={styles.start}
      classNames={{ label: styles.startLabel ?? '' }}
      onClick={onClick}
      data-testid={`welcome-${testid}`}
    >
      <span>
        <strong>{title}</strong>
        <span className={styles.startText}>{text}</span>
      </span>
    </Button>
  );
}

/** Lists unsaved drafts of a session that ended unexpectedly. */
export function Recovery() {
  const say = useSay();
  const language = useLanguage();
  const [drafts, setDrafts] = useState<readonly Recoverable[]>([]);
  useEffect(() => {
    call('document:recoverable').then(setDrafts, notifyError);
  }, []);
  const take = async (key: string, discard: boolean): Promise<void> => {
    try {
      const opened = await call('document:recover', discard ? { key, discard } : { key });
      setDrafts((all) => all.filter((draft) => draft.key !== key));
      if (opened !== null) show(opened);
    } catch (error) {
      notifyError(error);
    }
  };
  return drafts.map((draft) => (
    <div key={draft.key} className={styles.recovery} role="status" data-testid="recovery">
      <LifeBuoy size={18} aria-hidden />
      <p>
        {say(
          msg`“${draft.name}” was not saved when Raftyard quit. Draft from ${dateTimeText(draft.savedAt, language)}.`,
        )}
      </p>
      <Button size="compact-sm" onClick={() => void take(draft.key, false)}>
        {say(msg`Open the draft`)}
      </Button>
      <Button size="compact-sm" variant="default" onClick={() => void take(draft.key, true)}>
        {say(msg`Discard`)}
      </Button>
    </div>
  ));
}
