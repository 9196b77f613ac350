/** An operator's computer: a home directory and a copy of the document, used through the command line. */

import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serialiseTopology } from '../../src/shared/topology/index.js';
import type { Topology } from '../../src/shared/topology/types.js';
import { createQuickVault } from '../quick-vault.js';
import { temporaryFolder } from '../temporary.js';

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

  run(...args: string[]): Promise<Output> {
    const common = ['--lang', 'en', '--accept-new-host-keys', '--allow-secret-references'];
    const options = { env: { ...process.env, RAFTYARD_HOME: this.home }, maxBuffer: 32e6 };
    return new Promise((resolve) => {
      execFile(process.execPath, ['bin/raftyard.js', ...common, ...args], options, (error, stdout, stderr) =>
        resolve({ code: Number(error?.code ?? 0), stdout, text: `${stdout} ${stderr}`.replace(/\s+/g, ' ') }),
      );
    });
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
