/** An operator's computer: a home directory and a copy of the document, used through the command line. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { vi } from 'vitest';
import { serialiseTopology } from '../../src/shared/topology/index.js';
import type { Topology } from '../../src/shared/topology/types.js';
import { createQuickVault } from '../quick-vault.js';
import { temporaryFolder } from '../temporary.js';
import { raftyard } from './command-line.js';

export interface Output {
  readonly code: number;
  readonly stdout: string;
  /** Standard output and error, with wrapped lines joined. */
  readonly text: string;
}

export class Computer {
  readonly folder = temporaryFolder('raftyard-computer-');
  readonly home = join(this.folder, 'home');
  readonly file = join(this.folder, 'cluster.raftyard');
  readonly passphrase = join(this.folder, 'passphrase');

  constructor() {
    writeFileSync(this.passphrase, 'a passphrase for this test', { mode: 0o600 });
    createQuickVault(join(this.home, 'vault.json'), 'a passphrase for this test');
  }

  get document(): string {
    return readFileSync(this.file, 'utf8');
  }

  write(document: Topology | string, file = this.file): void {
    writeFileSync(file, typeof document === 'string' ? document : serialiseTopology(document));
  }

  /** Runs a command; only one at a time, because the home directory is set in the environment. */
  async run(...args: string[]): Promise<Output> {
    const before = process.env['RAFTYARD_HOME'];
    vi.stubEnv('RAFTYARD_HOME', this.home);
    try {
      const { code, stdout, stderr } = await raftyard(
        '--accept-new-host-keys',
        '--allow-secret-references',
        ...args,
      );
      return { code, stdout, text: `${stdout} ${stderr}`.replace(/\s+/g, ' ') };
    } finally {
      vi.stubEnv('RAFTYARD_HOME', before);
    }
  }

  /** Runs a command that needs the vault. */
  unlocked(...args: string[]): Promise<Output> {
    return this.run(...args, '--vault-passphrase-file', this.passphrase);
  }

  /** Like `unlocked`. @throws Error if the command fails */
  async must(...args: string[]): Promise<Output> {
    const output = await this.unlocked(...args);
    if (output.code !== 0) throw new Error(`raftyard ${args.join(' ')}: exit ${output.code}: ${output.text}`);
    return output;
  }
}
