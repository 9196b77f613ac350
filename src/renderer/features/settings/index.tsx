import { Anchor, Button, Kbd, SegmentedControl, Switch } from '@mantine/core';
import type { ReactNode } from 'react';
import type { LanguageChoice, Settings, ThemeChoice, UpdateState } from '../../../shared/ipc/index.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { notify, notifyError } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useApp } from '../../stores/app.js';
import { closeDialog, useUi } from '../../stores/ui.js';
import { ActionButton } from '../../ui/buttons.js';
import { Dialog } from '../../ui/dialogs.js';
import { Logo } from '../../ui/parts.js';
import { ComputerCheck } from './ComputerCheck.js';
import styles from './settings.module.css';

export function SettingsDialogs() {
  const kind = useUi((state) => state.dialog?.kind);
  if (kind === 'settings') return <SettingsDialog />;
  if (kind === 'shortcuts') return <ShortcutsDialog />;
  return kind === 'about' ? <AboutDialog /> : null;
}

const save = (change: Partial<Settings>): void => void call('app:set-settings', change).catch(notifyError);

/** Settings for appearance, language, secrets, logs and updates. Every change takes effect immediately. */
function SettingsDialog() {
  const say = useSay();
  const { info } = useApp();
  if (info === null) return null;
  const forget = (): void => {
    call('hosts:forget-secrets', {}).then(
      () => notify(msg`All passwords and passphrases were removed.`),
      notifyError,
    );
  };
  return (
    <Dialog withoutCluster onClose={closeDialog} title={msg`Settings`}>
      <Row label={say(msg`Appearance`)}>
        <SegmentedControl
          aria-label={say(msg`Appearance`)}
          value={info.settings.theme}
          onChange={(value) => save({ theme: value as ThemeChoice })}
          data={[
            { value: 'system', label: say(msg`System{#setting}`) },
            { value: 'light', label: say(msg`Light`) },
            { value: 'dark', label: say(msg`Dark`) },
          ]}
        />
      </Row>
      <Row label={say(msg`Language`)}>
        <SegmentedControl
          aria-label={say(msg`Language`)}
          value={info.settings.language}
          onChange={(value) => save({ language: value as LanguageChoice })}
          data={[
            { value: 'system', label: say(msg`System{#setting}`) },
            { value: 'en', label: 'English' },
            { value: 'zh', label: '中文' },
          ]}
        />
      </Row>
      <Row
        label={say(msg`SSH client`)}
        text={say(
          msg`Used unless a host sets its own. This computer’s ssh uses its full configuration and keeps its own host keys.`,
        )}
      >
        <SegmentedControl
          aria-label={say(msg`SSH client`)}
          value={info.settings.sshClient}
          onChange={(value) => save({ sshClient: value as Settings['sshClient'] })}
          data={[
            { value: 'builtin', label: say(msg`Built-in`) },
            { value: 'openssh', label: 'ssh', disabled: info.platform === 'win32' },
          ]}
        />
      </Row>
      <Row
        label={say(msg`Passwords and passphrases`)}
        text={say(
          info.secrets === 'keyring'
            ? msg`Saved in the system keyring if you choose to; never in a topology document.`
            : msg`This system has no keyring that Raftyard can use, so they are cleared when you quit the app.`,
        )}
      >
        <ActionButton label={msg`Clear all`} onClick={forget} />
      </Row>
      <Row label={say(msg`Log files`)} text={say(msg`Logs contain no passwords or secrets.`)}>
        <ActionButton
          label={msg`Show in folder`}
          onClick={() => call('app:reveal-logs').catch(notifyError)}
        />
      </Row>
      <Row label={say(msg`Prerequisites`)} text={say(msg`Disk space, OpenSSH, Docker and a keyring.`)}>
        <ComputerCheck />
      </Row>
      <UpdateRow />
    </Dialog>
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

function updateText(update: UpdateState, installed: string): Message {
  switch (update.kind) {
    case 'off':
      return msg`Version ${installed}. This package does not check for updates.`;
    case 'checking':
      return msg`Version ${installed}. Checking for updates.`;
    case 'current':
      return msg`Version ${installed} is up to date.`;
    case 'available':
      return msg`${update.version} is available.`;
    case 'downloading':
      return msg`Downloading ${update.version}: ${update.percent}%`;
    case 'ready':
      return msg`${update.version} was downloaded, and will be installed when you quit Raftyard.`;
    case 'failed':
      return msg`Could not check for updates: ${update.reason}`;
  }
}

/** Shows the installed version, whether an update is available, and the next action. */
function UpdateRow() {
  const say = useSay();
  const { info } = useApp();
  if (info === null) return null;
  const { update, version, settings } = info;
  return (
    <Row label={say(msg`Updates`)} text={say(updateText(update, version))} testid="updates">
      <NextStep update={update} />
      {update.kind !== 'off' && (
        <Switch
          label={say(msg`Check at startup`)}
          checked={settings.lookForUpdates}
          onChange={(event) => save({ lookForUpdates: event.currentTarget.checked })}
        />
      )}
    </Row>
  );
}

function NextStep({ update }: { readonly update: UpdateState }) {
  const say = useSay();
  const step = (name: 'check' | 'download' | 'install') => () =>
    void call('app:update', name).catch(notifyError);
  switch (update.kind) {
    case 'off':
      return null;
    case 'available':
      return update.self ? (
        <Button onClick={step('download')}>{say(msg`Download`)}</Button>
      ) : (
        <Button onClick={() => call('app:open-page', 'releases').catch(notifyError)}>
          {say(msg`Open the download page`)}
        </Button>
      );
    case 'ready':
      return <Button onClick={step('install')}>{say(msg`Restart now`)}</Button>;
    default:
      return (
        <ActionButton
          label={msg`Check now`}
          loading={update.kind === 'checking' || update.kind === 'downloading'}
          onClick={step('check')}
        />
      );
  }
}

/** `Mod` is Cmd on a Mac and Ctrl elsewhere. */
const SHORTCUTS = [
  [msg`New cluster`, 'Mod+N'],
  [msg`Open a file`, 'Mod+O'],
  [msg`Save`, 'Mod+S'],
  [msg`Save as`, 'Mod+Shift+S'],
  [msg`Undo`, 'Mod+Z'],
  [msg`Redo`, 'Mod+Shift+Z'],
  [msg`Copy nodes`, 'Mod+C'],
  [msg`Paste nodes`, 'Mod+V'],
  [msg`Duplicate`, 'Mod+D'],
  [msg`Delete`, 'Delete'],
  [msg`Select all`, 'Mod+A'],
  [msg`Search and run commands`, 'Mod+K'],
  [msg`All clusters`, 'Mod+T'],
  [msg`Next Cluster`, 'Ctrl+Tab'],
  [msg`Close Cluster`, 'Mod+W'],
  [msg`Go to a page`, 'Mod+1…9'],
  [msg`Fit to window`, 'Mod+0'],
  [msg`Rename`, 'F2'],
  [msg`Open a node’s menu`, 'Shift+F10'],
  [msg`Plan{#verb}`, 'Mod+Shift+P'],
  [msg`Apply the plan`, 'Mod+Enter'],
  [msg`Export`, 'Mod+E'],
] as const;

function ShortcutsDialog() {
  const say = useSay();
  const mac = useApp((state) => state.info?.platform === 'darwin');
  const keys = (shortcut: string): string[] =>
    shortcut
      .split('+')
      .map((key) => (key === 'Mod' ? (mac ? '⌘' : 'Ctrl') : key === 'Shift' && mac ? '⇧' : key));
  return (
    <Dialog withoutCluster onClose={closeDialog} title={msg`Keyboard shortcuts`} size="lg">
      <dl className={styles.shortcuts}>
        {/* macOS has no key for context menus. */}
        {SHORTCUTS.filter(([, shortcut]) => !mac || shortcut !== 'Shift+F10').map(([label, shortcut]) => (
          <div key={shortcut}>
            <dt>{say(label)}</dt>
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
    </Dialog>
  );
}

function AboutDialog() {
  const say = useSay();
  const info = useApp((state) => state.info);
  return (
    <Dialog withoutCluster onClose={closeDialog} title={msg`About Raftyard`} size="sm">
      <div className={styles.about}>
        <Logo size={52} />
        <strong className={styles.product}>Raftyard {info?.version}</strong>
        <p className="muted">{say(msg`Design, deploy and monitor Consul clusters on Docker hosts.`)}</p>
        <p className="muted">{`Electron ${info?.electron ?? ''} · ${say(msg`MIT license`)}`}</p>
        <Anchor
          component="button"
          type="button"
          onClick={() => call('app:open-page', 'guide').catch(notifyError)}
        >
          {say(msg`User guide`)}
        </Anchor>
      </div>
    </Dialog>
  );
}
