/** The app's log file, with secrets redacted. */

import { join } from 'node:path';
import { format } from 'node:util';
import type { MainLogger } from 'electron-log';
import type { Redactor } from './redact.js';

const MAX_BYTES = 5 * 1024 * 1024;

let open: (() => MainLogger) | undefined;
let opened: MainLogger | undefined;

/** Logs to `<folder>/raftyard.log`, including errors that nothing has caught. */
export function setupLog(folder: string, redactor: Redactor): void {
  // Load the logger lazily, since most starts log nothing. Not `import()`: the process may exit right after the line is logged.
  // The bundler resolves `require`.
  open = () => {
    const log: MainLogger = require('electron-log/main');
    log.transports.file.resolvePathFn = () => join(folder, 'raftyard.log');
    log.transports.file.maxSize = MAX_BYTES;
    log.transports.console.level = process.env['RAFTYARD_DEBUG'] === '1' ? 'debug' : 'error';
    log.hooks.push((message) => ({ ...message, data: [redactor.redact(format(...message.data))] }));
    return log;
  };
  process.on('uncaughtException', (error) => write('error', format('uncaught', error)));
  process.on('unhandledRejection', (reason) => write('error', format('unhandled', reason)));
}

export function write(level: 'info' | 'warn' | 'error', text: string): void {
  opened ??= open?.();
  opened?.[level](text);
}
