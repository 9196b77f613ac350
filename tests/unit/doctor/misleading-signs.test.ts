/** Reports of real clusters on Consul 1.16.3 whose most obvious sign is not the cause. The causes are model-labelled. */

import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { readFiles } from '../../../src/main/features/doctor/inspect/files.js';
import type { FoundAgent, Machine } from '../../../src/main/features/doctor/inspect/machine.js';
import { settingsOf } from '../../../src/main/probes/agent/settings.js';
import { downtimes } from '../../../src/shared/doctor/history/companions.js';
import { meaningOf, signOf } from '../../../src/shared/doctor/history/signs.js';
import { caseOf, evaluate } from '../../../src/shared/doctor/index.js';
import { Network } from '../../../src/shared/doctor/paths/network.js';
import { walk } from '../../../src/shared/doctor/paths/walk.js';
import { repairOf } from '../../../src/shared/doctor/repairs/index.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import type { InspectedEvidence } from '../../../src/shared/doctor/types.js';
import { firstBroken } from '../../../src/shared/live/lookup-path.js';
import { visibleIn } from '../../../src/shared/reading.js';
import { actionsOf, english } from '../../../src/shared/text/index.js';

const textOf = (name: string): string =>
  brotliDecompressSync(readFileSync(`tests/fixtures/doctor-reports/${name}.json.br`)).toString();

const recorded = (name: string, from: string | RegExp = '', to = ''): InspectedEvidence =>
  parseReport(textOf(name).replace(from, to), name).evidence;

const said = (evidence: InspectedEvidence): string =>
  evaluate(evidence)
    .findings.map(
      ({ severity, code, message, next }) => `${severity} ${code}: ${english(message)}. ${english(next)}`,
    )
    .join('\n');

it('has neither an episode nor a note for reloads', () => {
  const log = recorded('reloaded').inspection.agents.flatMap((one) => visibleIn(one.log) ?? []);
  const lines = log.map(({ text }) => text);
  const reloads = lines.slice(lines.findIndex((text) => text.includes('rate limiter')));
  expect(reloads.join()).toMatch(/rate limiter.*auto_config/);
  expect(reloads.filter((text) => signOf(text)?.kind === 'error' || meaningOf(text))).toEqual([]);
  expect(evaluate(recorded('reloaded'))).toMatchObject({ notes: [], history: { episodes: [] } });
});

it('dates an exit by when it happened', () => {
  const { asOf, findings } = evaluate(recorded('stopped-unit'));
  const exit = findings[0]?.evidence.find(({ text }) => english(text).includes('exited'));
  expect(Date.parse(asOf) - Date.parse(exit?.at ?? '')).toBeGreaterThan(5000);
});

describe('a recovered cluster whose lost servers have returned', () => {
  it.each([
    ['returned-majority', ['returned', 'returned']],
    ['returned-wipe-killed', ['work-unfinished']],
  ])('is advised only to recover, by doctor and by status: %s', (name, codes) => {
    const faults = evaluate(recorded(name)).findings.filter(({ severity }) => severity !== 'risk');
    expect(faults.map(({ code }) => code)).toEqual(codes);
    for (const { next } of faults) expect(english(next)).toContain('(raftyard recover FILE)');
    const { problems } = caseOf(recorded(name)).start;
    expect(english(problems[0]?.hint ?? '')).toContain('(raftyard recover FILE)');
    expect(
      problems.flatMap(({ message, hint = '' }) => [message, hint].flatMap((text) => actionsOf(text))),
    ).not.toContain('apply');
  });

  it('does not blame its outage on the later pauses for the copies of its data', () => {
    const episodes = evaluate(recorded('returned-wipe-killed')).history?.episodes ?? [];
    expect(english(episodes[0]?.message ?? '')).toBe(
      'the leader node1 lost its leadership; dc1 has had no leader for 66 s',
    );
    expect(episodes.map(({ operation }) => operation?.name)).toEqual([undefined, 'apply', 'recovery']);
  });
});

describe('an agent with HTTP_PROXY, and with itself as its recursor', () => {
  const NAME = 'proxy-and-own-recursor';

  it('has both faults', () => {
    expect(said(recorded(NAME))).toMatch(
      /fault check-misdirected: .*HTTP_PROXY.*Add [\d.]+:8080 to NO_PROXY/,
    );
    expect(said(recorded(NAME))).toMatch(/fault dns-loop: .*is the agent itself/);
  });

  it('is read without the proxy’s login', async () => {
    const url = 'http://ann:hunter2@proxy.example:3128';
    const machine = { connection: { script: async () => ({ stdout: '' }) } } as unknown as Machine;
    const found: FoundAgent = {
      ...{
        form: 'process',
        pid: 0,
        nodeName: 'node1',
        cwd: '/',
        argv: [],
        options: [],
        files: [],
        unread: [],
        config: {},
      },
      env: { https_proxy: url, NO_PROXY: `.example.com, ${url}` },
    };
    const { runtime } = await readFiles(machine, found, settingsOf(found), new AbortController().signal);
    expect(runtime.proxy).toEqual({ variables: ['https_proxy'], exempt: ['.example.com'] });
  });

  it('blames the service if NO_PROXY covers it', () => {
    expect(said(recorded(NAME, '".example.com"', '"198.18.0.0/15"'))).toContain('check-rejected');
  });

  it('has the loop without a reading of its host’s DNS', () => {
    const { paths: _paths, ...rest } = recorded(NAME);
    expect(said(rest)).toContain('dns-loop');
  });

  it.each(['192.0.2.53', '127.0.0.53', '$2:5353'])('has no loop with the recursor %s', (other) => {
    expect(said(recorded(NAME, /("recursors":\[")([\d.]+)/, `"recursors":["${other}`))).not.toContain(
      'dns-loop',
    );
  });
});

/** The cluster had a high `gossip_lan.suspicion_mult`, which prolongs that moment. */
describe('two servers that are lost right after an apply, and still alive in gossip', () => {
  const recoveries = (evidence: InspectedEvidence) =>
    evaluate(evidence)
      .findings.flatMap((one) => repairOf(one, evidence) ?? [])
      .filter(({ operation }) => operation?.kind === 'recover')
      .map(({ gone }) => gone.toSorted());

  it('can be declared gone', () => {
    expect(recoveries(recorded('servers-just-lost'))).toEqual([['node2', 'node3']]);
  });

  it('cannot if gossip reaches them', () => {
    expect(recoveries(recorded('servers-just-lost', /memberlist: Suspect/g))).not.toEqual([
      ['node2', 'node3'],
    ]);
  });

  it('are not blamed on that apply', () => {
    const [first] = evaluate(recorded('servers-just-lost')).history?.episodes ?? [];
    expect([english(first?.message ?? ''), first?.operation]).toEqual([
      expect.stringContaining('no leader'),
      undefined,
    ]);
  });
});

describe('a stopped resolver', () => {
  it('is an episode, also after it has ended, and so is a stopped registrar', () => {
    const episodes = evaluate(recorded('resolver-stopped')).history?.episodes.filter(
      ({ kind }) => kind === 'service',
    );
    expect(
      episodes?.map(({ message, ongoing }) => [english(message).split(' was down')[0], ongoing]).sort(),
    ).toEqual([
      ['the registrar on host1', undefined],
      ['the resolver on host1', undefined],
      ['the resolver on host3', true],
    ]);
  });

  it('is what breaks the path of a container, and the plan repairs it', () => {
    const { paths } = recorded('resolver-stopped');
    const hops = paths?.trips
      .filter(({ container }) => container)
      .flatMap((trip) => walk(new Network(paths), trip));
    expect(english(firstBroken(hops ?? [])?.next ?? '')).toBe(
      'Apply the document to start the resolver (raftyard apply).',
    );
  });

  it('is no outage if its successor already runs', () => {
    const stop = { id: 'old', at: 5, isUp: false };
    expect(downtimes([stop, { id: 'new', at: 3, isUp: true }])).toEqual([]);
    expect(downtimes([stop, { id: 'new', at: 9, isUp: true }])).toEqual([{ first: 5, last: 9 }]);
  });
});
