import { describe, expect, it } from 'vitest';
import { DAILY, EXAMPLES, exampleOf, FIRST_STEPS } from '../../../src/main/cli/examples.js';
import { styleIn, width } from '../../../src/main/cli/print/style.js';
import { buildProgram } from '../../../src/main/cli/program/index.js';
import { commandGroups } from '../../../src/main/cli/program/reference.js';
import { fakeIo, raftyard } from './fake-io.js';

const programWith = (perform: () => void) =>
  buildProgram(
    fakeIo({ env: { RAFTYARD_DOCUMENT: 'shop.raftyard' } }),
    styleIn('en', false),
    async () => perform(),
    '0',
  );

const commands = commandGroups(programWith(() => undefined))
  .flatMap(([, group]) => group)
  .map((command) => ({
    name: [command.parent?.name(), command.name()].join(' ').replace('raftyard ', ''),
    options: command.options.filter(({ hidden }) => !hidden).map(({ long }) => long),
  }));

const OUTPUT = ['--no-color', '--lang'];
const SSH = [...OUTPUT, '--accept-new-host-keys', '--allow-secret-references', '--ssh-client'];
const AGENTS = [...SSH, '--allow-unverified-agents'];
const ADDRESS = [...AGENTS, '--allow-plain-http', '--accept-new-cluster'];
const GLOBAL = [...ADDRESS, '--production'];

describe('the global options', () => {
  it.each([
    ['validate', OUTPUT],
    ['range up', OUTPUT],
    ['secrets kit', OUTPUT],
    ['kv', OUTPUT],
    ['fetch-image', [...OUTPUT, '--allow-secret-references']],
    ['init', SSH],
    ['snapshot delete', [...SSH, '--production']],
    ['plan', AGENTS],
    ['apply', [...AGENTS, '--production']],
    ['consul', [...AGENTS, '--production']],
    ['import', [...AGENTS, '--allow-plain-http']],
    ['status', ADDRESS],
    ['kv get', ADDRESS],
    ['kv put', GLOBAL],
  ])('in the help of %s are those that affect it', async (name, expected) => {
    const { stdout } = await raftyard([...name.split(' '), '--help']);
    const listed = stdout.split('Global options:')[1]?.match(/(?<=^ {2}(-\w, )?)--[\w-]+/gm);
    expect(new Set(listed)).toEqual(new Set(expected));
  });

  it('are accepted by every command, also where its help leaves them out', async () => {
    const values: Record<string, string> = {
      '--lang': 'en',
      '--ssh-client': 'builtin',
      '--production': 'shop',
    };
    const all = GLOBAL.flatMap((flag) => [flag, values[flag] ?? []].flat());
    for (const { name } of commands) {
      let runs = 0;
      const example = EXAMPLES[name]?.split(' ').filter(Boolean) ?? [];
      await programWith(() => runs++).parseAsync([...name.split(' '), ...all, ...example], { from: 'user' });
      expect(runs, name).toBe(1);
    }
  });
});

describe('the help', () => {
  it.each(['en', 'zh'])(
    'fits 50 lines of 80 columns, with each daily command on one line: %s',
    async (language) => {
      const lines = (await raftyard(['--lang', language, '--help'])).stdout.trimEnd().split('\n');
      expect(lines.length).toBeLessThanOrEqual(50);
      expect(lines.filter((line) => width(line) > 80 || /^ {3}/.test(line))).toEqual([]);
      expect(lines.flatMap((line) => /^ {2}([a-z]+) {2}/.exec(line)?.[1] ?? [])).toEqual(Object.keys(DAILY));
    },
  );

  it('says what Raftyard is for, how to connect a container, and where the other commands are', async () => {
    expect((await raftyard(['--help'])).stdout).toMatch(
      /find each other by name.*--service-discovery.*docker run .*--restart .*SERVICE_NAME=web.*Application commands:.*help --all/s,
    );
  });

  it('mentions redeploy and mute', async () => {
    expect((await raftyard(['--help'])).stdout).toMatch(/^ {2}\/opt\/consul\/redeploy web .*^ {2}mute {2}/ms);
  });

  it('begins with commands that are accepted', async () => {
    const lines = FIRST_STEPS.flatMap(([, ...steps]) => steps).filter((line) => line.startsWith('raftyard '));
    let runs = 0;
    for (const line of lines)
      await programWith(() => runs++).parseAsync(line.split(' ').slice(1), { from: 'user' });
    expect(runs).toBe(3);
  });

  it('lists every command and global option with --all', async () => {
    const { code, stdout } = await raftyard(['help', '--all']);
    const missing = [...commands.map(({ name }) => name.split(' ')[0]), ...GLOBAL].filter(
      (word) => !stdout.includes(`\n  ${word} `),
    );
    expect([code, missing]).toEqual([0, []]);
  });

  it('shows an example, then a command’s own options, then the common ones', async () => {
    expect((await raftyard(['apply', '--help'])).stdout).toMatch(
      /Example:\n {2}raftyard apply shop\.raftyard\n.*Options:\n.*--limit.*--vault .*Global options:/s,
    );
  });

  it('has an example for every command, which the command accepts', async () => {
    expect(Object.keys(EXAMPLES)).toEqual(commands.map(({ name }) => name));
    for (const { name } of commands) {
      let runs = 0;
      const words = exampleOf(name)?.split(' ').slice(1) ?? [];
      await programWith(() => runs++).parseAsync(words, { from: 'user' });
      expect(runs, name).toBe(1);
    }
  });
});

it('every command that asks for confirmation has --dry-run, unless it has nothing to preview', () => {
  const without = commands.filter(
    ({ options }) => options.includes('--yes') && !options.includes('--dry-run'),
  );
  expect(without.map(({ name }) => name)).toEqual([
    'rehearse',
    'new-id',
    'containers',
    'token',
    'snapshot drill',
    'lab',
    'range up',
  ]);
});
