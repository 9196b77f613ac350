/** The optional document, the common options and the vault variables, over the whole command table. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Release } from '../../../scripts/lib/released.mjs';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { buildProgram } from '../../../src/main/cli/program/index.js';
import { commandGroups } from '../../../src/main/cli/program/reference.js';
import { temporaryFolder } from '../../support/temporary.js';
import { fakeIo, raftyard } from './fake-io.js';

const DEFAULT = 'default.raftyard';
const ENV = { RAFTYARD_DOCUMENT: DEFAULT };
const programWith = (io = fakeIo()) => buildProgram(io, styleIn('en', false), async () => undefined, '0');

/** Returns what a command's action receives, without running it. */
async function parse(words: readonly string[], env: Record<string, string> = ENV) {
  const io = fakeIo({ env });
  const parsed = { args: [] as unknown[], options: {} };
  await programWith(io)
    .hook('postAction', (_program, command) => {
      parsed.args = command.processedArgs;
      parsed.options = command.opts();
    })
    .parseAsync(words, { from: 'user' });
  return { ...parsed, stderr: io.errors.join('') };
}

function folderWith(files: Record<string, string>): string {
  const folder = temporaryFolder('raftyard-defaults-');
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

function enterFolderWith(...names: string[]): string {
  const folder = folderWith(Object.fromEntries(names.map((name) => [name, ''])));
  const spy = vi.spyOn(process, 'cwd').mockReturnValue(folder);
  onTestFinished(() => spy.mockRestore());
  return folder;
}

const pathOf = (command: Command): string[] =>
  command.parent === null ? [] : [...pathOf(command.parent), command.name()];
const TABLE = commandGroups(programWith())
  .flatMap(([, commands]) => commands)
  .map((command) => ({
    name: pathOf(command).join(' '),
    hasDocument: command.registeredArguments[0]?.name() === 'file',
    mustBeNamed: command.usage().includes('<file>'),
    /** The shortest valid call, without a document. */
    call: (...args: string[]) => [
      ...pathOf(command),
      ...args,
      ...command.options.flatMap((one) => (one.mandatory ? [`--${one.name()}`, 'value'] : [])),
    ],
    others: command.registeredArguments
      .filter((one) => one.name() !== 'file' && command.usage().includes(`<${one.name()}`))
      .map((one) => one.argChoices?.[0] ?? one.name()),
  }));

describe('the document', () => {
  it('is optional, except for the commands that destroy or replace data', async () => {
    const named = TABLE.filter(({ mustBeNamed }) => mustBeNamed);
    expect(named.map(({ name }) => name).sort()).toEqual([
      'acl-reset',
      'destroy',
      'kv restore',
      'recover',
      'snapshot restore',
    ]);
    for (const { call, others } of named) {
      const { code, stderr } = await raftyard([...call(...others), '--yes'], fakeIo({ env: ENV }));
      expect([code, stderr]).toEqual([64, expect.stringMatching(/^error: missing required argument 'file'/)]);
    }
    // `pull` decides later, because it also runs without any document.
    for (const { name, call, others } of TABLE.filter(
      (one) => one.hasDocument && !one.mustBeNamed && one.name !== 'pull',
    )) {
      const omitted = await parse(call(...others));
      expect(omitted.args, name).toEqual((await parse(call(DEFAULT, ...others))).args);
      expect(omitted.stderr).toBe(`Using ${DEFAULT} (RAFTYARD_DOCUMENT)\n`);
    }
  });

  it('stays first in every argument list of the last release', async () => {
    const { commands }: Release = JSON.parse(readFileSync('tests/fixtures/released.json', 'utf8'));
    const file = join(folderWith({ shop: '\ufeff# Shop\r\nraftyard: 1\r\n' }), 'shop');
    for (const { name, call } of TABLE.filter(({ hasDocument }) => hasDocument)) {
      const [document, ...rest] = commands[`raftyard ${name}`]?.arguments ?? [];
      if (document === undefined) continue;
      for (const given of [rest, rest.filter(({ mandatory }) => mandatory)]) {
        const words = [file, ...given.map((one) => one.name)];
        const { args, stderr } = await parse(call(...words));
        expect([args.flat().filter(Boolean), stderr], name).toEqual([words, '']);
      }
    }
  });

  it.each([
    ['logs node1', [DEFAULT, 'node1']],
    ['logs node1.example.com', [DEFAULT, 'node1.example.com']],
    ['logs docs', [DEFAULT, 'docs']],
    ['logs missing.RAFTYARD', ['missing.RAFTYARD', undefined]],
    ['logs missing.yml', ['missing.yml', undefined]],
    ['logs ', ['', undefined]],
    ['apply missing', ['missing']],
    ['restart missing node1', ['missing', 'node1']],
    ['consul --write -- kv put a.raftyard -y', [DEFAULT, ['kv', 'put', 'a.raftyard', '-y']]],
    ['consul a.raftyard -- members', ['a.raftyard', ['members']]],
    ['watch a b', [['a', 'b']]],
  ])('is told from the other arguments in "%s"', async (line, args) => {
    expect((await parse(line.split(' '))).args).toEqual(args);
  });

  it('is told from another file by its content', async () => {
    const folder = folderWith({ kit: '{"raftyardVault":1}', 'shop.json': '{"raftyard":1}' });
    const [kit, document] = [join(folder, 'kit'), join(folder, 'shop.json')];
    expect((await parse(['secrets', 'merge', kit])).args).toEqual([DEFAULT, kit]);
    expect((await parse(['secrets', 'merge', document])).args).toEqual([document, undefined]);
  });

  it.each([
    ['restart shop.raftyard', "missing required argument 'node'"],
    ['snapshot restore shop.raftyard', "missing required argument 'archive'"],
    ['apply --yes --limit web1 shop.raftyard', 'shop.raftyard was read as a value of --limit'],
    ['pull --out x', 'specify a document, or both --host and --out'],
  ])('is not replaced by the default in "%s"', async (line, error) => {
    const { code, stderr } = await raftyard(line.split(' '), fakeIo({ env: ENV }));
    expect([code, stderr]).toEqual([64, expect.stringMatching(`^error: ${error}`)]);
  });

  it('is the only one in the directory, unless the variable is set', async () => {
    mkdirSync(join(enterFolderWith('商店.raftyard', '._商店.raftyard', 'other.yaml'), 'old.raftyard'));
    expect(await parse(['plan'], { RAFTYARD_DOCUMENT: '' })).toMatchObject({
      args: ['商店.raftyard'],
      stderr: 'Using 商店.raftyard\n',
    });
    expect((await parse(['plan'])).args).toEqual([DEFAULT]);
  });

  it.each([
    [[], 'this directory has no .raftyard file'],
    [['b.raftyard', 'a.raftyard'], 'this directory has several documents: a.raftyard, b.raftyard'],
  ])('must be named in a directory with %j', async (names, error) => {
    enterFolderWith(...names);
    for (const command of ['status', 'pull'])
      expect(await raftyard([command])).toMatchObject({ code: 64, stderr: expect.stringContaining(error) });
  });

  it('does not change the JSON output', async () => {
    const file = 'assets/examples/docker-consul-cluster.raftyard';
    const { stdout } = await raftyard(['validate', '--json'], fakeIo({ env: { RAFTYARD_DOCUMENT: file } }));
    expect(stdout).toBe((await raftyard(['validate', '--json', file])).stdout);
  });
});

describe('common options', () => {
  it.each([
    [
      '-y -v --json --vault v --vault-passphrase-file f',
      { yes: true, verbose: true, json: true, vault: 'v', vaultPassphraseFile: 'f' },
    ],
    ['--yes --verbose --vault-passphrase-fd 3', { yes: true, verbose: true, vaultPassphraseFd: 3 }],
    ['--vault-passphrase-command c', { vaultPassphraseCommand: 'c' }],
  ])('%s are accepted by every command, and imply no other option', async (line, expected) => {
    for (const { name, call, others, hasDocument } of TABLE) {
      const words = hasDocument ? call(DEFAULT, ...others) : call(...others);
      const { options } = await parse([...words, ...line.split(' ')]);
      expect(options, name).toEqual({ ...(await parse(words)).options, ...expected });
    }
  });

  it.each([
    [
      { RAFTYARD_VAULT: 'v', RAFTYARD_VAULT_PASSPHRASE_FILE: 'f' },
      [],
      { vault: 'v', vaultPassphraseFile: 'f' },
    ],
    [{ RAFTYARD_VAULT: '', RAFTYARD_VAULT_PASSPHRASE_FD: '0' }, [], { vaultPassphraseFd: 0 }],
    [
      { RAFTYARD_VAULT: 'v', RAFTYARD_VAULT_PASSPHRASE_COMMAND: 'c' },
      ['--vault', 'w'],
      { vault: 'w', vaultPassphraseCommand: 'c' },
    ],
    [
      { RAFTYARD_VAULT_PASSPHRASE_COMMAND: 'c' },
      ['--vault-passphrase-file', 'f'],
      { vaultPassphraseFile: 'f' },
    ],
  ])('come from %j unless %j overrides them', async (env, words, expected) => {
    expect((await parse(['status', DEFAULT, ...words], env)).options).toEqual(expected);
  });

  it.each([
    [{ RAFTYARD_VAULT_PASSPHRASE_FD: 'three' }, 'RAFTYARD_VAULT_PASSPHRASE_FD must be an integer'],
    [{ RAFTYARD_VAULT_PASSPHRASE_FILE: 'f', RAFTYARD_VAULT_PASSPHRASE_COMMAND: 'c' }, 'set only one of'],
  ])('refuse %j', async (env, error) => {
    expect(await raftyard(['status', DEFAULT], fakeIo({ env }))).toMatchObject({
      code: 64,
      stderr: expect.stringContaining(error),
    });
  });
});
