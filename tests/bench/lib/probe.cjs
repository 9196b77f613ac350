/** Loaded into Electron before its app: evaluates in the page, or in the main process, what the bench sends. A debugger would slow the start. */
const { once } = require('node:events');
const { runInThisContext } = require('node:vm');
const { app } = require('electron');

// The app would take this file for one of its own arguments.
process.argv.splice(process.argv.indexOf('-r'), 2);

const page = once(app, 'browser-window-created').then(async ([, window]) => {
  await Promise.all([once(window, 'show'), once(window.webContents, 'dom-ready')]);
  return window.webContents.mainFrame;
});
process.on('message', async ({ code, inMain, exit }) => {
  if (exit) return app.exit();
  const frame = await page;
  process.send({
    value: await (inMain ? runInThisContext(code)(require('electron')) : frame.executeJavaScript(code)),
  });
});
process.on('disconnect', () => app.quit());
