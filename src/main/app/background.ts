/** Connects the watched clusters with the system: tray, notifications, power and network. */

import { networkInterfaces } from 'node:os';
import { app, Menu, type NativeImage, Notification, nativeImage, powerMonitor, Tray } from 'electron';
import { type KnownCluster, stateOf } from '../../shared/live/cluster-summary.js';
import { format, type Language, msg, type Text } from '../../shared/text/index.js';
import { ClusterList, type ClusterListDeps } from '../features/watch/cluster-list.js';
import type { Outbox } from '../ipc/gateway.js';
import { write } from './log.js';
import { type Notice, Notices } from './notices.js';
import { ICON } from './window.js';

/** Polling interval: not every platform emits events for network or document changes. */
const AGAIN_MS = 30_000;
const PIXELS = 32;
const BADGE_RADIUS = 8;
const RED_BGRA = [38, 38, 220, 255];

interface BackgroundDeps extends Omit<ClusterListDeps, 'onChange' | 'onAlert'> {
  readonly outbox: Outbox;
  readonly language: () => Language;
  /** Brings the window to the front, with the problems of a document if one is given. */
  readonly open: (path?: string) => void;
}

/** Returns the app's icon, with a red dot if there is a problem. */
function trayIcon(trouble: boolean): NativeImage {
  const size = { width: PIXELS, height: PIXELS };
  const bitmap = nativeImage.createFromPath(ICON).resize(size).toBitmap();
  const centre = PIXELS - BADGE_RADIUS - 0.5;
  for (let at = 0; trouble && at < PIXELS * PIXELS; at += 1)
    if (Math.hypot((at % PIXELS) - centre, Math.floor(at / PIXELS) - centre) < BADGE_RADIUS)
      bitmap.set(RED_BGRA, at * 4);
  return nativeImage.createFromBitmap(bitmap, {
    ...size,
    scaleFactor: process.platform === 'darwin' ? 2 : 1,
  });
}

/** Returns a function that shows the watched clusters in the tray; there is no icon while none is watched. */
function trayOf(
  { language, open }: BackgroundDeps,
  notices: Notices,
): (all: readonly KnownCluster[]) => void {
  let tray: Tray | undefined;
  let shown = '';
  return (all) => {
    const watched = all.filter(({ watch }) => watch !== 'off');
    const say = (text: Text): string => format(text, language());
    const rows = watched.map((one) => ({
      id: one.path,
      label: `${one.name}: ${format(stateOf(one).text, language())}`,
      click: () => open(one.path),
    }));
    // Replace the menu only if it has changed, because that closes an open menu.
    const now = JSON.stringify([rows, notices.muted]);
    if (now === shown) return;
    shown = now;
    if (watched.length === 0) {
      tray?.destroy();
      tray = undefined;
      return;
    }
    const icon = trayIcon(watched.some((one) => stateOf(one).tone === 'bad'));
    tray ??= new Tray(icon).on('click', () => open());
    tray.setImage(icon);
    tray.setToolTip(rows.map(({ label }) => label).join('\n'));
    tray.setContextMenu(
      Menu.buildFromTemplate([
        { label: say(msg`Show Raftyard`), click: () => open() },
        { type: 'separator' },
        ...rows,
        { type: 'separator' },
        {
          label: say(msg`Pause Notifications for an Hour`),
          type: 'checkbox',
          checked: notices.muted,
          click: ({ checked }) => {
            notices.muted = checked;
          },
        },
        { label: say(msg`Quit Raftyard`), click: () => app.quit() },
      ]),
    );
  };
}

/** Ignore link-local addresses, which change with every local container. */
const addresses = (): string =>
  Object.values(networkInterfaces())
    .flatMap((all = []) => all.flatMap(({ address, scopeid = 0 }) => (scopeid === 0 ? address : [])))
    .sort()
    .join();

/** Starts watching the clusters that the user has selected. */
export function setupBackground(deps: BackgroundDeps): ClusterList {
  // Also prevents garbage collection, after which a click would do nothing.
  const latest = new Map<string, Notification>();
  const notify = ({ path, title, body }: Notice): void => {
    const notification = new Notification({ title, body }).on('click', () => deps.open(path));
    // macOS shows notifications only for signed apps.
    notification.on('failed', (_event, error) => {
      write('warn', `cannot show the notification "${title}": ${error}`);
      app.dock?.bounce('critical');
    });
    latest.get(path)?.close();
    latest.set(path, notification);
    notification.show();
  };
  const notices = new Notices(notify, () => deps.language());
  const showInTray = trayOf(deps, notices);
  const clusterList = new ClusterList({
    ...deps,
    onChange: (all) => {
      deps.outbox.send('cluster-list:changed', all);
      showInTray(all);
    },
    onAlert: (cluster, alert) => notices.add(cluster, alert),
  });
  const wake = (): void => clusterList.restart(powerMonitor.isOnBatteryPower() ? 'battery' : null);
  const sleep = (): void => clusterList.restart('asleep');
  powerMonitor.on('suspend', sleep).on('resume', wake);
  powerMonitor
    .on('on-battery', () => clusterList.restart('battery'))
    .on('on-ac', () => clusterList.restart(null));
  let network: string | undefined;
  setInterval(() => {
    if (!clusterList.watches) return;
    const before = network;
    network = addresses();
    if (before === undefined || before === network) void clusterList.refresh();
    else clusterList.restart();
  }, AGAIN_MS);
  // Windows shows notifications only under the identity of the installed shortcut.
  if (process.platform === 'win32') app.setAppUserModelId('io.raftyard.app');
  wake();
  return clusterList;
}
