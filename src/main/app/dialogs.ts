/** Native dialogs of the window. */
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { dialog } from 'electron';
import { format, type Language, msg, type Text } from '../../shared/text/index.js';
import type { Dialogs } from '../ipc/dialogs.js';
import type { MainWindow } from './main-window.js';

export function systemDialogs(
  window: Pick<MainWindow, 'current' | 'documentPath'>,
  language: () => Language,
): Dialogs {
  const say = (text: Text): string => format(text, language());
  let lastChosen: string | undefined;
  /** Since Electron 43, a dialog without a folder always starts in Downloads. */
  const folder = (): string => {
    const beside = window.documentPath ?? lastChosen;
    return beside === undefined ? homedir() : dirname(beside);
  };
  const open = async (options: Electron.OpenDialogOptions): Promise<string[] | null> => {
    const { canceled, filePaths } = await dialog.showOpenDialog(window.current, {
      defaultPath: folder(),
      ...options,
    });
    if (canceled || filePaths.length === 0) return null;
    if (options.defaultPath === undefined) lastChosen = filePaths[0];
    return filePaths;
  };
  const first = async (options: Electron.OpenDialogOptions): Promise<string | null> =>
    (await open(options))?.[0] ?? null;
  const topologies = () => ({ name: say(msg`Topology documents`), extensions: ['raftyard', 'yaml', 'yml'] });
  const save = async (options: Electron.SaveDialogOptions): Promise<string | null> => {
    const { canceled, filePath } = await dialog.showSaveDialog(window.current, {
      ...options,
      defaultPath: resolve(folder(), options.defaultPath ?? ''),
    });
    return canceled || filePath === '' ? null : filePath;
  };
  return {
    openTopology: () => first({ properties: ['openFile'], filters: [topologies()] }),
    // Linux ignores showHiddenFiles since Electron 43, so start in the hidden directory.
    openIdentity: () =>
      first({ properties: ['openFile', 'showHiddenFiles'], defaultPath: join(homedir(), '.ssh') }),
    openArchive: (title) =>
      first({
        properties: ['openFile'],
        ...(title === undefined ? {} : { title: say(title), message: say(title) }),
        filters: [{ name: say(msg`Docker image archives`), extensions: ['tar', 'tar.gz', 'tgz'] }],
      }),
    openKit: () =>
      first({ properties: ['openFile'], filters: [{ name: say(msg`Recovery kits`), extensions: ['json'] }] }),
    // Linux programs have no file extension to filter by.
    openConsul: () => open({ properties: ['openFile', 'multiSelections'] }),
    openCa: () =>
      open({
        properties: ['openFile', 'multiSelections', 'showHiddenFiles'],
        title: say(msg`Select the certificate and its key together`),
        message: say(msg`Select the certificate and its key together`),
        filters: [
          { name: say(msg`Certificates and private keys`), extensions: ['pem', 'crt', 'cer', 'key'] },
        ],
      }),
    // Consul gives neither file an extension.
    openKeys: () => first({ properties: ['openFile'] }),
    openSnapshot: () => first({ properties: ['openFile'] }),
    // The command line saves a plan under any name.
    openPlan: () => first({ properties: ['openFile'] }),
    chooseFolder: () => first({ properties: ['openDirectory', 'createDirectory'] }),
    saveTopology: (defaultPath) => save({ defaultPath, filters: [topologies()] }),
    saveAs: (defaultPath, extension) =>
      save({ defaultPath, filters: [{ name: extension.toUpperCase(), extensions: [extension] }] }),
  };
}
