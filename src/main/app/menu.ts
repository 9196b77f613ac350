/** The application menu, following each platform's conventions; the window executes its commands. */
import { isDeepStrictEqual } from 'node:util';
import { Menu, type MenuItemConstructorOptions } from 'electron';
import type { MenuCommand, RecentFile, Request } from '../../shared/ipc/index.js';
import { WITHOUT_DOCUMENT } from '../../shared/ipc/menu.js';
import { format, type Language, msg, type Text } from '../../shared/text/index.js';
import { NO_DOCUMENT } from './tab.js';

type MenuState = Request<'app:set-menu-state'>;

interface MenuDeps {
  readonly language: () => Language;
  readonly recent: () => readonly RecentFile[];
  readonly command: (command: MenuCommand) => void;
  /** Shows the next or the previous open cluster. */
  readonly step: (by: 1 | -1) => void;
  readonly openRecent: (path: string) => void;
  readonly clearRecent: () => void;
  readonly openGuide: () => void;
  readonly revealLogs: () => void;
}

type Item = MenuItemConstructorOptions;

/** The application menu, rebuilt whenever its state changes. */
export class AppMenu {
  readonly #deps: MenuDeps;
  #state = NO_DOCUMENT;

  constructor(deps: MenuDeps) {
    this.#deps = deps;
  }

  setState(state: MenuState): void {
    // A new page reports the initial state.
    if (isDeepStrictEqual(state, this.#state)) return;
    this.#state = state;
    this.renew();
  }

  /** Rebuilds the menu, for example after the language or the recent files changed. */
  renew(): void {
    Menu.setApplicationMenu(buildMenu(this.#state, this.#deps));
  }
}

function buildMenu(state: MenuState, deps: MenuDeps): Menu {
  const say = (text: Text): string => format(text, deps.language());
  const recent = deps.recent();
  const mac = process.platform === 'darwin';
  const item = (command: MenuCommand, label: string, accelerator?: string, enabled = true): Item => ({
    id: command,
    label,
    enabled: enabled && (state.document || WITHOUT_DOCUMENT.has(command)),
    click: () => deps.command(command),
    ...(accelerator === undefined ? {} : { accelerator }),
  });
  // The page handles the keys of these commands, unless the focus is in a text field.
  const edit = (command: MenuCommand, label: string, accelerator: string, enabled = true): Item => {
    const entry = item(command, label, accelerator, enabled);
    if (!mac) return { ...entry, registerAccelerator: false };
    // macOS registers every accelerator, and passes the menu the keys that the page left alone. Text fields get their undo only from there.
    const forText = command === 'undo' || command === 'redo';
    return {
      ...entry,
      ...(forText ? { enabled: true } : {}),
      click: (_item, _window, { triggeredByAccelerator }) => {
        if (triggeredByAccelerator !== true) deps.command(command);
        else if (forText) Menu.sendActionToFirstResponder(`${command}:`);
      },
    };
  };
  const separator: Item = { type: 'separator' };
  const recentItems: Item[] =
    recent.length === 0
      ? [{ label: say(msg`No Recent Files`), enabled: false }]
      : [
          ...recent
            .slice(0, 10)
            .map((file): Item => ({ label: file.path, click: () => deps.openRecent(file.path) })),
          separator,
          { label: say(msg`Clear List`), click: deps.clearRecent },
        ];
  const settings = item('view-settings', say(msg`Settings…`), 'CmdOrCtrl+,');
  const about = item('about', say(msg`About Raftyard`));
  const appMenu: Item = {
    label: 'Raftyard',
    submenu: [
      about,
      separator,
      settings,
      separator,
      { role: 'hide' },
      { role: 'hideOthers' },
      separator,
      { role: 'quit', label: say(msg`Quit Raftyard`) },
    ],
  };
  return Menu.buildFromTemplate([
    ...(mac ? [appMenu] : []),
    {
      label: say(msg`File`),
      submenu: [
        item('new', say(msg`New Cluster…`), 'CmdOrCtrl+N'),
        item('open', say(msg`Open…`), 'CmdOrCtrl+O'),
        { label: say(msg`Open Recent`), submenu: recentItems },
        separator,
        item('save', say(msg`Save`), 'CmdOrCtrl+S'),
        item('save-as', say(msg`Save As…`), 'CmdOrCtrl+Shift+S'),
        separator,
        item('all-clusters', say(msg`All Clusters`), 'CmdOrCtrl+T'),
        {
          id: 'next-cluster',
          label: say(msg`Next Cluster`),
          accelerator: 'Ctrl+Tab',
          click: () => deps.step(1),
        },
        {
          id: 'previous-cluster',
          label: say(msg`Previous Cluster`),
          accelerator: 'Ctrl+Shift+Tab',
          click: () => deps.step(-1),
        },
        item('close-document', say(msg`Close Cluster`), 'CmdOrCtrl+W'),
        ...(mac ? [] : [separator, settings, separator, { role: 'quit' as const, label: say(msg`Quit`) }]),
      ],
    },
    {
      label: say(msg`Edit`),
      submenu: [
        edit('undo', say(msg`Undo`), 'CmdOrCtrl+Z', state.canUndo),
        edit('redo', say(msg`Redo`), mac ? 'Cmd+Shift+Z' : 'CmdOrCtrl+Shift+Z', state.canRedo),
        separator,
        { role: 'cut', label: say(msg`Cut`) },
        { role: 'copy', label: say(msg`Copy`) },
        { role: 'paste', label: say(msg`Paste`) },
        edit('duplicate', say(msg`Duplicate`), 'CmdOrCtrl+D', state.selection),
        edit('delete', say(msg`Delete`), 'Delete', state.selection),
        { role: 'selectAll', label: say(msg`Select All`) },
        separator,
        item('find', say(msg`Find…`), 'CmdOrCtrl+K'),
      ],
    },
    {
      label: say(msg`View`),
      submenu: [
        item('view-overview', say(msg`Overview`), 'CmdOrCtrl+1'),
        item('view-topology', say(msg`Topology`), 'CmdOrCtrl+2'),
        item('view-plan', say(msg`Plan`), 'CmdOrCtrl+3'),
        item('view-history', say(msg`History`)),
        item('view-services', say(msg`Services`), 'CmdOrCtrl+4'),
        item('view-kv', say(msg`Key/value`), 'CmdOrCtrl+5'),
        item('view-access', say(msg`Access`), 'CmdOrCtrl+6'),
        item('view-backups', say(msg`Snapshots`), 'CmdOrCtrl+7'),
        item('view-metrics', say(msg`Metrics`), 'CmdOrCtrl+8'),
        item('view-logs', say(msg`Logs`), 'CmdOrCtrl+9'),
        item('view-consul-ui', say(msg`Consul UI`)),
        item('view-export', say(msg`Export`)),
        separator,
        item('toggle-problems', say(msg`Problems`), 'CmdOrCtrl+Shift+M'),
        item('toggle-yaml', say(msg`YAML`), 'CmdOrCtrl+Shift+Y'),
        separator,
        item('zoom-in', say(msg`Zoom In`), 'CmdOrCtrl+='),
        item('zoom-out', say(msg`Zoom Out`), 'CmdOrCtrl+-'),
        item('zoom-fit', say(msg`Fit to Window`), 'CmdOrCtrl+0'),
        item('auto-layout', say(msg`Arrange Automatically`), 'CmdOrCtrl+Shift+L'),
        separator,
        { role: 'togglefullscreen', label: say(msg`Full Screen`) },
      ],
    },
    {
      label: say(msg`Cluster`),
      submenu: [
        item('plan', say(msg`Plan{#verb}`), 'CmdOrCtrl+Shift+P'),
        item(
          'apply',
          state.apply ?? say(msg`Run the Displayed Plan`),
          'CmdOrCtrl+Return',
          state.apply !== undefined,
        ),
        separator,
        item('upgrade', say(msg`Upgrade…`)),
        item('back-up', say(msg`Back Up…`)),
        item('restore', say(msg`Restore…`)),
        separator,
        item('export', say(msg`Export…`), 'CmdOrCtrl+E'),
        separator,
        item('destroy', say(msg`Destroy…`)),
      ],
    },
    ...(mac ? [{ role: 'windowMenu' as const, label: say(msg`Window`) }] : []),
    {
      label: say(msg`Help`),
      role: 'help',
      submenu: [
        { label: say(msg`User Guide`), click: deps.openGuide },
        item('shortcuts', say(msg`Keyboard Shortcuts`), 'CmdOrCtrl+/'),
        { label: say(msg`Show Log Files`), click: deps.revealLogs },
        ...(mac ? [] : [separator, about]),
      ],
    },
  ]);
}
