import { expect } from 'vitest';
import { Screen } from './screen.js';

/** The app's prompts: host keys, passwords, passphrases. */
export class QuestionDialogs extends Screen {
  /** Waits until the dialog lists this many host keys, and answers for all of them. */
  async hostKeys(count: number, answer: 'trust' | 'refuse'): Promise<void> {
    const fingerprints = this.page.getByTestId('fingerprint').filter({ hasText: 'SHA256:' });
    await expect.poll(() => fingerprints.count(), { timeout: 30_000 }).toBe(count);
    if (answer === 'trust') await this.page.getByTestId('trust-key').click();
    else await this.page.keyboard.press('Escape');
    await fingerprints.first().waitFor({ state: 'detached' });
  }

  /** The password of a host or a registry. */
  async secret(secret: string): Promise<void> {
    await this.page.getByTestId('secret-input').fill(secret);
    await this.page.getByTestId('secret-submit').click();
  }

  /** The passphrase of a vault or a kit; a new one is typed twice. */
  async passphrase(passphrase: string, { isNew = false } = {}): Promise<void> {
    await this.page.getByTestId('passphrase-input').waitFor({ timeout: 60_000 });
    await this.page.getByTestId('passphrase-input').fill(passphrase);
    if (isNew) await this.page.getByTestId('passphrase-again').fill(passphrase);
    await this.page.getByTestId('passphrase-submit').click();
  }
}
