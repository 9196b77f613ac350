import { homedir } from 'node:os';
import { join } from 'node:path';

/** Returns the directory for Raftyard's local data: RAFTYARD_HOME, else the platform's directory for application data. */
export function raftyardHome(): string {
  const own = process.env['RAFTYARD_HOME'];
  if (own !== undefined && own !== '') return own;
  if (process.platform === 'darwin') return join(homedir(), 'Library', 'Application Support', 'raftyard');
  if (process.platform === 'win32')
    return join(process.env['APPDATA'] ?? join(homedir(), 'AppData', 'Roaming'), 'raftyard');
  return join(process.env['XDG_DATA_HOME'] ?? join(homedir(), '.local', 'share'), 'raftyard');
}

/** Returns the directory for the journals of runs on this computer. */
export const journalDirectory = (): string => join(raftyardHome(), 'journal');
