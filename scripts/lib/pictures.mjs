/** Screenshots of the app's window. */
import { writeFileSync } from 'node:fs';

/**
 * Captures the whole window. Consul's UI is a separate view, which a screenshot of the page would miss.
 * @param {import('playwright').ElectronApplication} app
 * @param {string} path of the PNG
 */
export async function pictureOfWindow(app, path) {
  const png = await app.evaluate(async ({ BrowserWindow, nativeImage }) => {
    const [window] = BrowserWindow.getAllWindows();
    const children = /** @type {import('electron').WebContentsView[]} */ (window.contentView.children);
    const views = children.filter(({ webContents }) => webContents && webContents !== window.webContents);
    const isTab = ({ webContents }) => webContents.getURL().startsWith('raftyard-app:');
    let shown = window.webContents;
    for (const { webContents } of views.filter(isTab))
      if (await webContents.executeJavaScript(`document.querySelector('[data-shown="true"]') !== null`))
        shown = webContents;
    const page = await shown.capturePage();
    const { width, height } = page.getSize();
    const pixels = Buffer.from(page.toBitmap());
    for (const view of views.filter((one) => !isTab(one))) {
      const { x, y } = view.getBounds();
      const over = await view.webContents.capturePage();
      const size = over.getSize();
      const rows = over.toBitmap();
      const columns = Math.min(size.width, width - x);
      for (let row = 0; row < size.height && y + row < height; row += 1)
        rows.copy(
          pixels,
          ((y + row) * width + x) * 4,
          row * size.width * 4,
          (row * size.width + columns) * 4,
        );
    }
    return nativeImage.createFromBitmap(pixels, { width, height }).toPNG().toString('base64');
  });
  writeFileSync(path, Buffer.from(png, 'base64'));
}

/** Consul's own UI, once it is in the window. */
export async function consulUi(app) {
  const find = () => app.windows().find((one) => one.url().startsWith('raftyard-consul:'));
  return find() ?? (await app.waitForEvent('window', { predicate: () => find() !== undefined }).then(find));
}
