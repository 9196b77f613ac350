/** A minimal Electron app: one window of Raftyard's size, shown when its page is painted. */
import { app, BrowserWindow } from 'electron';

app.setPath('userData', process.env.RAFTYARD_HOME);
app.whenReady().then(() => {
  const window = new BrowserWindow({ width: 1280, height: 800, show: false });
  window.once('ready-to-show', () => window.show());
  // A comparison may bring its own page.
  if (process.argv.at(-1).endsWith('.html')) return window.loadFile(process.argv.at(-1));
  return window.loadURL('data:text/html,<main><button>Hello</button></main>');
});
