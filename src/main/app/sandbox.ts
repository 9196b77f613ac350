/** Refuses to open a window without Chromium's sandbox: the window shows pages that hosts serve. */
import { app, dialog } from 'electron';
import { format, loadLanguage, msg, resolveLanguage } from '../../shared/text/index.js';

/** Returns whether the sandbox is off without a reason. Root cannot have one; anyone else must consent, since launchers add the switch silently. */
export const lacksSandbox = (): boolean =>
  app.commandLine.hasSwitch('no-sandbox') &&
  process.getuid?.() !== 0 &&
  !app.commandLine.hasSwitch('allow-no-sandbox');

/** Reports the refusal, on the terminal and in a dialog, and exits. */
export async function refuseWithoutSandbox(): Promise<void> {
  await app.whenReady();
  const language = resolveLanguage('system', app.getLocale());
  await loadLanguage(language);
  const title = format(msg`Raftyard does not start without the Chromium sandbox`, language);
  const advice = format(
    msg`See “Linux sandbox errors” in the installation guide, or accept the risk with --allow-no-sandbox.`,
    language,
  );
  process.stderr.write(`${title}\n${advice}\n`);
  if (process.stderr.isTTY !== true) dialog.showErrorBox(title, advice);
  app.exit(1);
}
