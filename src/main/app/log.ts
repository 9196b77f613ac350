/** The app's log file, with secrets redacted. */

import { appendFileSync, mkdirSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { format } from 'node:util';
import type { Redactor } from './redact.js';

const MAX_BYTES = 5 * 1024 * 1024;

let log: { readonly folder: string; readonly redactor: Redactor } | undefined;

/** Logs to `<folder>/raftyard.log`, including errors that nothing has caught. */
export function setupLog(folder: string, redactor: Redactor): void {
  log = { folder, redactor };
  process.on('uncaughtException', (error) => write('error', format('uncaught', error)));
  process.on('unhandledRejection', (reason) => write('error', format('unhandled', reason)));
}

/** Writes synchronously, since the process may exit right afterwards. A full file becomes raftyard.old.log. Never throws. */
export function write(level: 'info' | 'warn' | 'error', text: string): void {
  if (log === undefined) return;
  const line = `[${new Date().toISOString()}] [${level}] ${log.redactor.redact(text)}`;
  if (level === 'error' || process.env['RAFTYARD_DEBUG'] === '1') console.error(line);
  const path = join(log.folder, 'raftyard.log');
  try {
    mkdirSync(log.folder, { recursive: true });
    appendFileSync(path, `${line}\n`);
    if (statSync(path).size > MAX_BYTES) renameSync(path, join(log.folder, 'raftyard.old.log'));
  } catch (error) {
    console.error(`cannot write to ${path}: ${String(error)}`);
  }
}
