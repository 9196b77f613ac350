/** Connects `redeploy` to the running registrar. The program reaches the socket through `docker exec`, so it needs access to Docker alone. */
import { rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { dirname } from 'node:path';
import type { RegistrarSettings } from '../../shared/capabilities/registrar/labels/settings.js';

/** Returns the socket's name in the folder of the status file. A whole path could exceed the 107 bytes that sockets allow. */
function enterFolder({ statusFile }: RegistrarSettings): string {
  process.chdir(dirname(statusFile));
  return 'redeploy.sock';
}

export function listen(
  settings: RegistrarSettings,
  onCaller: (socket: Socket) => void,
  onError: (error: unknown) => void,
): void {
  try {
    const path = enterFolder(settings);
    rmSync(path, { force: true });
    createServer(onCaller).on('error', onError).listen({ path }).unref();
  } catch (error) {
    onError(error);
  }
}

/** Passes lines between this process's standard streams and the registrar, until either ends. */
export function relay(settings: RegistrarSettings, args: readonly string[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect(enterFolder(settings));
    socket.write(`${JSON.stringify(args)}\n`);
    process.stdin.pipe(socket).pipe(process.stdout);
    socket.on('error', reject).on('close', () => {
      process.stdin.destroy();
      resolve();
    });
  });
}
