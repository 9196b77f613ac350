import { expect, it } from 'vitest';
import { passphraseFrom } from '../../../src/main/cli/passphrase-command.js';
import { raftyard } from './fake-io.js';

it('takes the first line of the output', async () => {
  expect(await passphraseFrom("printf ' two words \\r\\nuser: ann\\n'", false)).toBe(' two words ');
});

it.each([
  ['echo hunter2; exit 3', 'the passphrase command failed with status 3'],
  ['true', 'the passphrase command printed no passphrase'],
  ['head -c 200000 /dev/zero 2>/dev/null', 'the passphrase command printed too much: the limit is 64 KiB'],
])('reports %s without repeating it', async (command, message) => {
  await expect(passphraseFrom(command, false)).rejects.toMatchObject({ code: 'secrets-needed', message });
});

it('excludes the other passphrase options', async () => {
  const options = ['--vault-passphrase-command', 'true', '--vault-passphrase-file', 'passphrase'];
  const { code, stderr } = await raftyard(['status', 'shop.raftyard', ...options]);
  expect([code, stderr]).toEqual([64, expect.stringContaining('--vault-passphrase-command')]);
});
