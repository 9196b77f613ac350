import { Anchor, Button, Kbd, Modal, SegmentedControl, Switch } from '@mantine/core';
import type { ReactNode } from 'react';
import { useTranslation } from 'react-i18next';
import type { LanguageChoice, Settings, ThemeChoice, UpdateState } from '../../../shared/ipc/index.js';
import { tell, tellError } from '../../commands/notify.js';
import { call } from '../../lib/ipc.js';
import { useApp } from '../../stores/app.js';
import { useUi } from '../../stores/ui.js';
import { Logo } from '../../ui/parts.js';
import styles from './settings.module.css';

export function SettingsDialogs() {
  const kind = useUi((state) => state.dialog?.kind);
  if (kind === 'settings') return <SettingsDialog />;
  if (kind === 'shortcuts') return <ShortcutsDialog />;
  return kind === 'about' ? <AboutDialog /> : null;
}

/** Settings for appearance, language, secrets, logs and updates. Every change takes effect immediately. */
function SettingsDialog() {
  const { t } = useTranslation('settings');
  const closeDialog = useUi((state) => state.closeDialog);
  const { info } = useApp();
  if (info === null) return null;
  const forget = (): void => {
    call('hosts:forget-secrets', {}).then(() => tell(t('forgotten')), tellError);
  };
  return (
    <Modal opened onClose={closeDialog} title={<strong>{t('title')}</strong>} size="md">
      <Row label={t('theme')}>
        <SegmentedControl
          aria-label={t('theme')}
          value={info.settings.theme}
          onChange={(value) => call('app:set-settings', { theme: value as ThemeChoice }).catch(tellError)}
          data={[
            { value: 'system', label: t('system') },
            { value: 'light', label: t('light') },
            { value: 'dark', label: t('dark') },
          ]}
        />
      </Row>
      <Row label={t('language')}>
        <SegmentedControl
          aria-label={t('language')}
          value={info.settings.language}
          onChange={(value) =>
            call('app:set-settings', { language: value as LanguageChoice }).catch(tellError)
          }
          data={[
            { value: 'system', label: t('system') },
            { value: 'en', label: 'English' },
            { value: 'zh', label: '中文' },
          ]}
        />
      </Row>
      <Row label={t('sshClient')} text={t('sshClientText')}>
        <SegmentedControl
          aria-label={t('sshClient')}
          value={info.settings.sshClient}
          onChange={(value) =>
            call('app:set-settings', { sshClient: value as Settings['sshClient'] }).catch(tellError)
          }
          data={[
            { value: 'builtin', label: t('sshBuiltin') },
            { value: 'openssh', label: 'ssh', disabled: info.platform === 'win32' },
          ]}
        />
      </Row>
      <Row label={t('secrets')} text={t(info.secrets === 'keyring' ? 'keyring' : 'session')}>
        <Button variant="default" onClick={forget}>
          {t('forget')}
        </Button>
      </Row>
      <Row label={t('logs')} text={t('logsText')}>
        <Button variant="default" onClick={() => call('app:reveal-logs').catch(tellError)}>
          {t('reveal')}
        </Button>
      </Row>
      <UpdateRow />
    </Modal>
  );
}

interface RowProps {
  readonly label: string;
  readonly text?: string;
  readonly testid?: string;
  readonly children: ReactNode;
}

/** Renders one setting: label, description and control. */
function Row({ label, text, testid, children }: RowProps) {
  return (
    <div className={styles.row} data-testid={testid}>
      <div>
        <strong>{label}</strong>
        {text !== undefined && <p className="muted">{text}</p>}
      </div>
      {children}
    </div>
  );
}

/** Shows the installed version, whether an update is available, and the next action. */
function UpdateRow() {
  const { t } = useTranslation('settings');
  const { info } = useApp();
  if (info === null) return null;
  const { update, version, settings } = info;
  const words = {
    off: () => t('update.off', { version }),
    checking: () => t('update.checking', { version }),
    current: () => t('update.current', { version }),
    available: () => t('update.available', { version: 'version' in update ? update.version : '' }),
    downloading: () =>
      t('update.downloading', {
        version: 'version' in update ? update.version : '',
        percent: 'percent' in update ? update.percent : 0,
      }),
    ready: () => t('update.ready', { version: 'version' in update ? update.version : '' }),
    failed: () => t('update.failed', { reason: 'reason' in update ? update.reason : '' }),
  }[update.kind]();
  return (
    <Row label={t('updates')} text={words} testid="updates">
      <NextStep update={update} />
      {update.kind !== 'off' && (
        <Switch
          label={t('update.look')}
          checked={settings.lookForUpdates}
          onChange={(event) =>
            call('app:set-settings', { lookForUpdates: event.currentTarget.checked }).catch(tellError)
          }
        />
      )}
    </Row>
  );
}

function NextStep({ update }: { readonly update: UpdateState }) {
  const { t } = useTranslation('settings');
  const step = (name: 'check' | 'download' | 'install') => () =>
    void call('app:update', name).catch(tellError);
  switch (update.kind) {
    case 'off':
      return null;
    case 'available':
      return update.self ? (
        <Button onClick={step('download')}>{t('update.download')}</Button>
      ) : (
        <Button onClick={() => call('app:open-page', 'releases').catch(tellError)}>
          {t('update.openPage')}
        </Button>
      );
    case 'ready':
      return <Button onClick={step('install')}>{t('update.restart')}</Button>;
    default:
      return (
        <Button
          variant="default"
          loading={update.kind === 'checking' || update.kind === 'downloading'}
          onClick={step('check')}
        >
          {t('update.check')}
        </Button>
      );
  }
}

/** `Mod` is Cmd on a Mac and Ctrl elsewhere. */
const SHORTCUTS = [
  ['new', 'Mod+N'],
  ['open', 'Mod+O'],
  ['save', 'Mod+S'],
  ['saveAs', 'Mod+Shift+S'],
  ['undo', 'Mod+Z'],
  ['redo', 'Mod+Shift+Z'],
  ['copy', 'Mod+C'],
  ['paste', 'Mod+V'],
  ['duplicate', 'Mod+D'],
  ['delete', 'Delete'],
  ['selectAll', 'Mod+A'],
  ['find', 'Mod+F'],
  ['fit', 'Mod+0'],
  ['rename', 'F2'],
  ['check', 'Mod+Shift+K'],
  ['plan', 'Mod+Shift+P'],
  ['apply', 'Mod+Enter'],
  ['export', 'Mod+E'],
] as const;

function ShortcutsDialog() {
  const { t } = useTranslation('settings');
  const closeDialog = useUi((state) => state.closeDialog);
  const mac = useApp((state) => state.info?.platform === 'darwin');
  const keys = (shortcut: string): string[] =>
    shortcut
      .split('+')
      .map((key) => (key === 'Mod' ? (mac ? '⌘' : 'Ctrl') : key === 'Shift' && mac ? '⇧' : key));
  return (
    <Modal opened onClose={closeDialog} title={<strong>{t('shortcuts')}</strong>} size="lg">
      <dl className={styles.shortcuts}>
        {SHORTCUTS.map(([name, shortcut]) => (
          <div key={name}>
            <dt>{t(`shortcut.${name}`)}</dt>
            <dd>
              {keys(shortcut).map((key) => (
                <Kbd key={key} size="xs">
                  {key}
                </Kbd>
              ))}
            </dd>
          </div>
        ))}
      </dl>
    </Modal>
  );
}

function AboutDialog() {
  const { t } = useTranslation('settings');
  const closeDialog = useUi((state) => state.closeDialog);
  const info = useApp((state) => state.info);
  return (
    <Modal opened onClose={closeDialog} title={<strong>{t('about')}</strong>} size="sm">
      <div className={styles.about}>
        <Logo size={52} />
        <strong className={styles.product}>Raftyard {info?.version}</strong>
        <p className="muted">{t('aboutText')}</p>
        <p className="muted">{`Electron ${info?.electron ?? ''} · ${t('license')}`}</p>
        <Anchor
          component="button"
          type="button"
          onClick={() => call('app:open-page', 'guide').catch(tellError)}
        >
          {t('guide')}
        </Anchor>
      </div>
    </Modal>
  );
}
