/** The availability table agrees with the commands, the window's requests, the hints and the guide. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { referenceOf } from '../../../scripts/lib/reference/availability.mjs';
import { commandsOf } from '../../../scripts/lib/released.mjs';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { buildProgram } from '../../../src/main/cli/program/index.js';
import { topologyOf } from '../../../src/main/engine/state/topology-of.js';
import { withAvailability } from '../../../src/main/ipc/availability.js';
import { canRun, offersOf, operationOf, runnableHint, unmetNeed } from '../../../src/shared/availability.js';
import { whyNotJoined } from '../../../src/shared/consul/log-causes.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import { type LiveProblem, problem } from '../../../src/shared/live/index.js';
import { english, msg, suggest } from '../../../src/shared/text/index.js';
import { temporaryFolder } from '../../support/temporary.js';
import { fakeIo, fakeServices, raftyard } from './fake-io.js';

const HEAD = { raftyard: 1, id: '32e01a4e-18d9-4d95-8064-5090d9f27225', name: 'shop' };
const onHosts = (...unmanaged: number[]): string =>
  stringify({
    ...HEAD,
    image: 'hashicorp/consul:1.16.3',
    hosts: [1, 2].map((n) => ({
      name: `h${n}`,
      address: `192.0.2.${n}`,
      ...(unmanaged.includes(n) && { unmanaged: { form: 'process' } }),
    })),
    datacenters: [
      { name: 'dc1', nodes: [1, 2].map((n) => ({ name: `n${n}`, host: `h${n}`, role: 'server' })) },
    ],
  });
const DOCUMENTS = {
  address: stringify({ ...HEAD, connection: { address: 'https://consul.invalid' } }),
  imported: onHosts(1, 2),
  partly: onHosts(2),
  managed: onHosts(),
};
type Kind = keyof typeof DOCUMENTS;
const offers = (kind: Kind, node?: string) => offersOf(topologyOf(DOCUMENTS[kind]), node);

const APPLY = msg`Apply the document${suggest('apply')}.`;
const unreachable = new RaftyardError('host-unreachable', msg`no route`, { hint: APPLY });
const fail = () => Promise.reject(unreachable);

/** Runs a command for which every connection fails. FILE stands for the document, and OUT for a new path. */
async function run(kind: Kind, line: string, found: readonly LiveProblem[] = []) {
  const folder = temporaryFolder('availability-');
  const file = join(folder, 'shop.raftyard');
  writeFileSync(file, DOCUMENTS[kind]);
  const services = fakeServices({
    createConnector: () => ({ connect: fail, close: async () => undefined }),
    preflight: async ({ hosts }) =>
      Object.fromEntries(
        hosts.map(({ name }) => [name, { host: name, reachable: false, error: unreachable.toEnvelope() }]),
      ),
    status: async () => ({
      cluster: 'shop',
      healthy: false,
      datacenters: [],
      problems: found.filter(({ severity }) => severity !== 'note'),
      warnings: [],
      notes: found.filter(({ severity }) => severity === 'note'),
      asOf: '',
    }),
  });
  const argv = line.split(' ').map((word) => ({ FILE: file, OUT: join(folder, 'out') })[word] ?? word);
  const { code, stdout, stderr } = await raftyard(argv, fakeIo(), services);
  return { code, output: `${stdout}${stderr}`.replaceAll(file, 'FILE') };
}

const names = Object.keys(
  commandsOf(buildProgram(fakeIo(), styleIn('en', false), async () => undefined, '0')),
);
const COMMANDS = names
  .filter((name) => !names.some((other) => other.startsWith(`${name} `)))
  .map((name) => name.replace('raftyard ', ''));

it('has every command that acts on an existing cluster', () => {
  const others = COMMANDS.filter((name) => operationOf(name) === undefined && !name.startsWith('range '));
  expect(others.sort()).toEqual(['complete', 'completion', 'import', 'init', 'lab', 'man']);
});

it('is current in the guide: npm run reference', async () => {
  for (const [path, page] of Object.entries(
    await referenceOf((module) => import(resolve(`src/${module}.ts`))),
  )) {
    expect(page).toContain('`min-quorum`');
    expect(readFileSync(path, 'utf8')).toBe(page);
  }
});

/** The arguments of the commands that take more than the document. */
const ARGUMENTS: Readonly<Record<string, string>> = {
  lookup: 'FILE web',
  consul: 'FILE -- members',
  restart: 'FILE n1',
  maintenance: 'FILE --node n1 --on',
  upgrade: 'FILE --to 1.16.4',
  export: 'FILE --format compose --out OUT',
  'fetch-image': 'FILE --out OUT',
  'kv get': 'FILE a',
  'kv search': 'FILE a',
  'kv put': 'FILE a OUT',
  'kv copy': 'FILE a --to b',
  'kv move': 'FILE a --to b',
  'kv delete': 'FILE a',
  'kv import': 'FILE OUT',
  'kv history': 'FILE a',
  'kv diff': 'FILE a --snapshot OUT',
  'kv restore': 'FILE a --snapshot OUT',
  'kv sync': 'FILE a --from FILE',
  'snapshot upload': 'FILE OUT --bucket none',
  'snapshot download': 'FILE a',
  'snapshot inspect': 'OUT --of FILE',
  'snapshot verify': 'OUT --of FILE',
  'snapshot delete': 'OUT --of FILE',
  'snapshot restore': 'FILE OUT',
  'snapshot drill': 'FILE --snapshot OUT',
  'app env': 'FILE web',
  'app check': 'FILE web',
  'app rotate': 'FILE web',
  'secrets kit': 'FILE --out OUT',
  'secrets restore': 'OUT --into FILE',
  'secrets prometheus': 'FILE --out OUT',
  'secrets ca': 'FILE --cert FILE --key FILE',
  'secrets supply': 'FILE n1 --cert FILE --key FILE',
  'secrets hosts': 'FILE --out OUT',
  'secrets certificates': 'FILE --out OUT',
  logs: 'FILE --follow',
};

/** The exit code and the output for each unmet need. */
const REFUSALS = {
  hosts: [1, /"code":"blocked".*needs the hosts/],
  secrets: [64, /"code":"usage".*does not manage the secrets/],
  agent: [1, /"code":"conflict".*does not manage n/],
  agents: [1, /does not manage n|its imported agents/],
} as const;

describe.each(['address', 'imported', 'partly'] as const)('with the %s document', (kind) => {
  const cases = COMMANDS.flatMap((name) => {
    const operation = operationOf(name);
    return operation === undefined ? [] : [[name, unmetNeed(operation, offers(kind))] as const];
  });

  it.each(cases)('%s is refused only as the table says', async (name, need) => {
    const { code, output } = await run(kind, `${name} --json --yes ${ARGUMENTS[name] ?? 'FILE'}`);
    expect(output).not.toMatch(
      /required (argument|option)|unknown option|too many arguments|not a valid topology/,
    );
    if (name !== 'adopt') expect(output).not.toContain('raftyard apply');
    if (need === undefined) expect(output).not.toMatch(/by address|does not manage (n|the keys)/);
    else expect([code, output]).toEqual([REFUSALS[need][0], expect.stringMatching(REFUSALS[need][1])]);
  });
});

it('decides by the node in a partly adopted cluster', async () => {
  expect(['n1', 'n2'].map((node) => canRun('consul', offers('partly', node)))).toEqual([true, false]);
  expect(canRun('restart', offers('partly', 'n2'))).toBe(true);
  expect((await run('partly', 'consul FILE --node n2 -- members')).output).toContain('does not manage n2');
});

it('refuses the window’s requests, and fits the hints of their errors', async () => {
  const ask = (kind: Kind, channel: 'secrets:ca' | 'live:maintenance') => {
    const text = DOCUMENTS[kind];
    const handler = (_request: object) => fail();
    return withAvailability({ 'secrets:ca': handler, 'live:maintenance': handler }, () => topologyOf(text))
      [channel]({ text })
      .catch(({ code, hint = '' }: RaftyardError) => `${code}: ${english(hint)}`);
  };
  expect(await ask('address', 'live:maintenance')).toMatch(/^blocked: Import/);
  expect(await ask('imported', 'secrets:ca')).toMatch(/^usage: Adopt/);
  expect(await ask('imported', 'live:maintenance')).toMatch(/^host-unreachable: .*tools that deployed it/);
  expect(await ask('managed', 'secrets:ca')).toMatch(/^host-unreachable: Apply/);
});

it('keeps, replaces or drops a hint', () => {
  const fitted = (kind: Kind, hint = APPLY) =>
    english(runnableHint(structuredClone(hint), offers(kind)) ?? '');
  const cause = whyNotJoined('Member has a conflicting expect value', 'n1')?.hint;
  expect(fitted('managed', cause)).toContain('The next apply');
  expect(fitted('imported', cause)).toContain('set the same -bootstrap-expect on all.');
  expect(fitted('partly')).not.toMatch(/apply/i);
  expect(fitted('address', msg`Adopt it${suggest('adoption')}.`)).toContain('raftyard import --host');
  expect(fitted('address', msg`List them${suggest('snapshot-list')}.`)).toContain('snapshot list');
  expect(fitted('address', msg`Pin it${suggest('pin')}.`)).toBe('');
});

describe('status', () => {
  const place = { datacenter: 'dc1' };
  const left = problem('node-left', { ...place, node: 'n1' }, msg`n1 has left`);

  it.each([
    ['managed', ['raftyard apply FILE', 'raftyard logs FILE n1'], 'h1'],
    ['imported', ['raftyard logs FILE n1'], 'n1'],
    ['address', [], 'n1'],
  ] as const)('prints the remedies that the %s document can run', async (kind, commands, machine) => {
    const printed = commands.map((command) => command.replace('n1', machine));
    expect((await run(kind, 'status FILE', [left])).output.match(/(?<=Try: ).*/g) ?? []).toEqual(printed);
    expect(JSON.parse((await run(kind, 'status FILE --json', [left])).output).problems[0].remedies).toEqual(
      commands,
    );
  });

  it('suggests no apply while the servers are split, and quotes names', async () => {
    const split = problem('split-servers', place, msg`split`);
    const check = problem('check-critical', { ...place, service: 'my web' }, msg`failing`);
    expect((await run('managed', 'status FILE', [left, split, check])).output.match(/(?<=Try: ).*/g)).toEqual(
      ['raftyard logs FILE h1', "raftyard lookup FILE 'my web' --datacenter dc1"],
    );
  });

  it('prints each gap once with --verbose', async () => {
    const disks = problem('unchecked', place, msg`disks: no host login`);
    const tokens = problem('unchecked', place, msg`tokens: locked`, msg`Unlock it.`);
    expect((await run('managed', 'status FILE --verbose', [disks, tokens, disks])).output).toContain(
      '\nNot checked:\n  disks: no host login\n  tokens: locked\n  Unlock it.\n',
    );
  });
});
