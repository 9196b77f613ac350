/** The bridge: exposes the contract's channels and events, and nothing else of Electron. */
import { contextBridge, ipcRenderer, webUtils } from 'electron';
import { PREFIX } from '../shared/ipc/prefix.js';

contextBridge.exposeInMainWorld('raftyard', {
  invoke: (channel: string, request: unknown): Promise<unknown> =>
    ipcRenderer.invoke(`${PREFIX}${channel}`, request),
  on: (event: string, listener: (payload: unknown) => void): (() => void) => {
    const name = `${PREFIX}${event}`;
    const inner = (_: unknown, payload: unknown): void => listener(payload);
    ipcRenderer.on(name, inner);
    return () => {
      ipcRenderer.removeListener(name, inner);
    };
  },
  pathOf: (file: unknown): string => {
    // The File type belongs to the page; any other value has no path.
    try {
      return webUtils.getPathForFile(file as Parameters<typeof webUtils.getPathForFile>[0]);
    } catch {
      return '';
    }
  },
});
