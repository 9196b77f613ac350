import { ActionIcon, Button } from '@mantine/core';
import { FileDown, FlaskConical, FolderOpen, LifeBuoy, Settings } from 'lucide-react';
import { type ReactNode, useEffect, useState } from 'react';
import type { Recoverable } from '../../../shared/ipc/index.js';
import { dateTimeText, type Message, msg } from '../../../shared/text/index.js';
import { connectByAddress, importOverSsh } from '../../commands/connection.js';
import { openFile, show } from '../../commands/files.js';
import { notifyError } from '../../commands/notify.js';
import { recoverFromHost } from '../../commands/pull.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useIsShown } from '../../stores/tabs.js';
import { useUi } from '../../stores/ui.js';
import { ActionButton } from '../../ui/buttons.js';
import {
  AddressPicture,
  PracticePicture,
  RunningPicture,
  TemplatePicture,
} from '../../ui/ClusterPictures.js';
import { Logo } from '../../ui/parts.js';
import { ClusterList } from './ClusterList.js';
import styles from './welcome.module.css';

/** Renders the first screen: the clusters known on this computer, and the four ways to start. */
export function Welcome() {
  const say = useSay();
  const openDialog = useUi((state) => state.openDialog);
  return (
    <main className={styles.page}>
      <div className={styles.column}>
        <header className={styles.head}>
          <Logo size={44} />
          <div>
            <h1 className={styles.title}>Raftyard</h1>
            <p className={styles.lead}>
              {say(
                msg`Deploy Consul to your Docker hosts, so that their containers find each other by name.`,
              )}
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
        <div>
          <div className={styles.starts}>
            <Start
              picture={<TemplatePicture servers={3} />}
              title={msg`New cluster`}
              text={msg`Deploy to your hosts.`}
              testId="welcome-new"
              onClick={() => openDialog({ kind: 'templates' })}
            />
            <Start
              picture={<PracticePicture />}
              title={msg`Try on this computer`}
              text={msg`You only need Docker.`}
              testId="welcome-range"
              onClick={() => openDialog({ kind: 'range' })}
            />
            <Start
              picture={<AddressPicture />}
              title={msg`Connect to a cluster`}
              text={msg`Watch and back it up.`}
              testId="welcome-connect"
              onClick={connectByAddress}
            />
            <Start
              picture={<RunningPicture />}
              title={msg`Adopt a running cluster`}
              text={msg`Manage its agents over SSH.`}
              testId="welcome-import"
              onClick={importOverSsh}
            />
          </div>
          <div className={styles.others}>
            <Button
              variant="subtle"
              leftSection={<FolderOpen size={16} aria-hidden />}
              onClick={() => openFile()}
              data-testid="welcome-open"
            >
              {say(msg`Open a file…`)}
            </Button>
            <Button
              variant="subtle"
              leftSection={<FileDown size={16} aria-hidden />}
              onClick={recoverFromHost}
              data-testid="welcome-recover"
            >
              {say(msg`Recover a lost document…`)}
            </Button>
            <Button
              variant="subtle"
              leftSection={<FlaskConical size={16} aria-hidden />}
              title={say(msg`Break a real cluster on purpose`)}
              onClick={() => useUi.setState({ lab: true })}
              data-testid="welcome-lab"
            >
              {say(msg`Learn in the lab`)}
            </Button>
          </div>
        </div>
      </div>
    </main>
  );
}

interface StartProps {
  readonly picture: ReactNode;
  readonly title: Message;
  readonly text: Message;
  readonly testId: string;
  onClick(): void;
}

function Start({ picture, title, text, testId, onClick }: StartProps) {
  const say = useSay();
  return (
    <button type="button" className={styles.start} onClick={onClick} data-testid={testId}>
      <span className={styles.startPicture}>{picture}</span>
      <strong>{say(title)}</strong>
      <span className="muted">{say(text)}</span>
    </button>
  );
}

/** Lists unsaved drafts of a session that ended unexpectedly. */
export function Recovery() {
  const say = useSay();
  const language = useLanguage();
  const [drafts, setDrafts] = useState<readonly Recoverable[]>([]);
  const shown = useIsShown();
  useEffect(() => {
    if (shown) call('document:recoverable').then(setDrafts, notifyError);
  }, [shown]);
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
          msg`“${draft.name}” has changes that were not saved. Draft from ${dateTimeText(draft.savedAt, language)}.`,
        )}
      </p>
      <Button size="compact-sm" onClick={() => void take(draft.key, false)}>
        {say(msg`Open the draft`)}
      </Button>
      <ActionButton label={msg`Discard`} size="compact-sm" onClick={() => void take(draft.key, true)} />
    </div>
  ));
}
