/** cd7077732 sealed with the undecoded bytes of a passphrase file. Each vault and kit holds the CA of `ca.pem`. */
import { chmodSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { passphrases, type VaultOptions } from '../../../src/main/cli/vault.js';
import { Stores } from '../../../src/main/engine/secrets/stores.js';
import { openWithSeal, Vault } from '../../../src/main/store/secrets/vault.js';
import { COST } from '../../../src/main/store/secrets/vault-cost.js';
import { decrypted, encryptionOf, sealOfArchive } from '../../../src/main/store/snapshots/encrypted.js';
import { errorText } from '../../../src/shared/errors.js';
import { english } from '../../../src/shared/text/index.js';
import { PASSPHRASE, storedBy } from './stored-by.js';

const { folder, text } = storedBy('cd7077732/passphrase-files');
const terminal = { interactive: false, askSecret: async () => null, line: () => {}, notify: () => {} };

const storesOf = (options: VaultOptions, vault = ''): Stores =>
  new Stores({ keyring: null, vault, passphrase: passphrases(options, terminal) }, () => {});

function storesWith(name: string, vault?: string): Stores {
  const file = join(folder, name);
  chmodSync(file, 0o600);
  return storesOf({ vaultPassphraseFile: file, kitPassphraseFile: file, newPassphraseFile: file }, vault);
}

const expectCa = (entries: Readonly<Record<string, string>>): void =>
  expect(Object.values(entries).join()).toContain(text('ca.pem').split('\n')[1]);

describe('secrets that were sealed with an undecoded passphrase file', { timeout: 60_000 }, () => {
  it.each([
    ['utf8-bom', 'utf8-bom.txt'],
    ['utf16', 'utf16.txt'],
    ['binary', 'binary.key'],
  ])('opens and saves the vault of %s, and opens its kit', async (name, file) => {
    const vault = join(folder, `${name}.vault.json`);
    await (await storesWith(file, vault).madeLocal()).write({ added: 'later' });
    const entries = await (await storesWith(file, vault).madeLocal()).read('');
    expect(entries['added']).toBe('later');
    expectCa(entries);
    expectCa(await (await storesWith(file).open(join(folder, `${name}.kit`), 'kit')).read(''));
  });

  it('opens a secrets file through a descriptor', async () => {
    const stores = storesOf({ vaultPassphraseFd: openSync(join(folder, 'utf16.txt'), 'r') });
    const sealed = text('utf16.secrets');
    expectCa(openWithSeal('file', sealed, await stores.sealOf('file', sealed, 'shared')));
  });

  it('decrypts a snapshot without its kit', async () => {
    // A snapshot does not record the cost of its key, which unit tests lower.
    const lowered = { ...COST };
    Object.assign(COST, { N: 2 ** 17 });
    onTestFinished(() => void Object.assign(COST, lowered));
    const path = join(folder, 'binary.snap.enc');
    const salt = (await encryptionOf(path))?.kit ?? '';
    const seal = await storesWith('binary.key').withPassphrase('snapshot', path, (one) =>
      sealOfArchive(path, salt, one),
    );
    expect((await buffer(decrypted(path, seal))).toString('hex', 0, 2)).toBe('1f8b');
  });

  it('refuses the same file as the replacement of its leaked passphrase', async () => {
    const stores = storesWith('utf8-bom.txt');
    const { seal } = await stores.open(join(folder, 'utf8-bom.kit'), 'kit');
    await expect(stores.newPassphrase('new-for-store', '', [seal])).rejects.toThrow(
      'protected the exposed secrets',
    );
  });

  it.each(['utf8-bom.txt', 'utf16.txt'])('seals a new vault with the words in %s', async (file) => {
    const vault = join(folder, `${file}.new`);
    await (await storesWith(file, vault).madeLocal()).write({ name: 'value' });
    expect(await (await Vault.open(vault, PASSPHRASE)).read('')).toEqual({ name: 'value' });
    expect(await (await storesWith(file, vault).madeLocal()).read('')).toEqual({ name: 'value' });
  });

  it('names invalid bytes as the reason why a file neither seals nor opens a vault', async () => {
    writeFileSync(join(folder, 'latin1.txt'), 'the passphrase of J\xfcrgen', 'latin1');
    for (const vault of ['new.json', 'utf16.vault.json']) {
      const error = await storesWith('latin1.txt', join(folder, vault))
        .madeLocal()
        .catch((thrown: unknown) => thrown);
      expect(english(errorText(error))).toMatch(/line 1 has invalid bytes.*Keep this file/);
    }
  });
});
