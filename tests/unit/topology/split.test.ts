/** Edits and previews of a large text parse only parts of it, and must give the results of parsing all of it. */
import { describe, expect, it } from 'vitest';
import * as topology from '../../../src/shared/topology/index.js';
import { preparePreview, previewModel } from '../../../src/shared/topology/preview.js';
import { prepareSplit, splitText } from '../../../src/shared/topology/split-text.js';
import { documentOf } from '../../bench/lib/documents.mjs';
import { runs } from '../generated.js';

const { readModel, setField } = topology;

const PLAIN = documentOf(80, 2);
const COMMENTED = PLAIN.replace('    nodes:\n', '    nodes: # first site\n      # servers first\n')
  .replace('      - name: server-3\n', '\n      # in the cellar\n      - name: server-3 # old\n')
  .replace('  - name: dc2\n', '\n  # second site\n  - name: dc2\n')
  .replace('  - name: host-9\n', '  - name: host-9\n# at the margin\n')
  .replace('hosts:\n', '\n# machines\nhosts:\n')
  .concat('\n# the end\n');

const TEXTS = {
  plain: PLAIN,
  commented: COMMENTED,
  crlf: COMMENTED.replaceAll('\n', '\r\n'),
  'without indented lists': PLAIN.replace(/^ {2}/gm, '').replace(/^ {4}(?=- name| {2}(host|role):)/gm, '  '),
  'without a final line end': PLAIN.trimEnd(),
  'with flow entries and spellings': PLAIN.replace(
    /- name: (\S+)\n +host: (\S+)\n +role: client/g,
    '- {name: $1, host: $2, role: Client}',
  ),
  'with a client group': PLAIN.replace(
    '  - name: dc2\n',
    "  - name: dc2\n    clients:\n      - addresses: ['198.19.0.[1:3]']\n",
  ),
};

const at = (datacenter: number, node: number) => ({ datacenter, node });

const EDITS: Record<string, (text: string, last: topology.NodeRef) => string> = {
  'a setting': (text) => setField(text, ['name'], 'other'),
  'a new setting': (text) => setField(text, ['ssh', 'user'], 'op'),
  'an address': (text) => topology.setLogin(text, 8, { address: '198.18.9.9', user: undefined, port: 2222 }),
  'text of several lines': (text) =>
    setField(text, ['datacenters', 0, 'nodes', 1, 'config'], { a: 'one\n- two\n# three\n' }),
  'a renamed node': (text) => topology.renameNode(text, at(0, 1), 'renamed'),
  'the last node': (text, last) => topology.renameNode(text, last, 'renamed'),
  'a renamed host': (text) => topology.renameHost(text, 8, 'renamed'),
  'a new node': (text) => topology.addNode(text, { role: 'server', bootstrap: true }).text,
  'a new datacenter': (text) =>
    topology.addNode(topology.addDatacenter(text).text, { datacenter: 2, role: 'server' }).text,
  'removed nodes': (text) => topology.removeNodes(text, [at(0, 0), at(0, 7), at(1, 39)]),
  'all nodes removed': (text) =>
    topology.removeNodes(
      text,
      Array.from({ length: 40 }, (_, node) => at(0, node)),
    ),
  'moved nodes': (text) => topology.moveNodes(text, [at(0, 4), at(0, 5)], 1).text,
  'a removed datacenter': (text) => topology.removeDatacenter(text, 0),
  'a removed host': (text) => topology.removeHost(text, 79),
};

const prepared = (text: string): string => {
  preparePreview(text, readModel(text));
  return text;
};
const commentsOf = (text: string): string[] => [...text.matchAll(/# [a-z ]+/g)].map(String).sort();

/** Each case parses a large text three times, so the spellings take turns with the edits. `npm run test:generated` tries every pair. */
const TURNS = runs(1) > 200 ? 1 : 3;

describe.each(Object.entries(TEXTS))('a large document, %s', (spelling, text) => {
  const turn = Object.keys(TEXTS).indexOf(spelling) % TURNS;
  const edits = Object.entries(EDITS).filter((_, index) => index % TURNS === turn);
  const model = readModel(text);
  const last = at(1, (model.draft.datacenters[1]?.nodes.length ?? 0) - 1);

  it.each(edits)('gets the same values and comments for %s', (_name, edit) => {
    prepareSplit('', undefined);
    const whole = edit(text, last);
    preparePreview(text, model);
    expect(splitText(text)).toBeDefined();
    const edited = edit(text, last);
    const preview = previewModel(edited);
    const { value, draft } = readModel(edited);
    expect(preview).toEqual({ value, draft });
    expect(value).toEqual(readModel(whole).value);
    expect(commentsOf(edited)).toEqual(expect.arrayContaining(commentsOf(whole)));
    expect(/(?<!\r)\n/.test(edited)).toBe(!text.includes('\r\n'));
  });
});

describe('a split text', () => {
  it('changes no other byte', () => {
    expect(setField(prepared(COMMENTED), ['hosts', 8, 'name'], 'nine')).toBe(
      COMMENTED.replace('name: host-9\n', 'name: nine\n'),
    );
    const added = topology.addNode(prepared(COMMENTED), { role: 'client' });
    expect(topology.removeNodes(added.text, [added.ref]).replace(/\n+/g, '\n')).toBe(
      COMMENTED.replace(/\n+/g, '\n'),
    );
  });

  it('keeps the drafts of unchanged entries', () => {
    const before = previewModel(prepared(PLAIN))?.draft;
    const after = previewModel(topology.renameNode(PLAIN, at(0, 1), 'renamed'))?.draft;
    expect(after?.datacenters[0]?.nodes[1]?.name).toBe('renamed');
    expect(after?.datacenters[0]?.nodes[2]).toBe(before?.datacenters[0]?.nodes[2]);
    expect(after?.hosts[2]).toBe(before?.hosts[2]);
  });

  it('is previewed as it is read through a series of edits, undo and redo', () => {
    const steps = [
      (text: string) => setField(text, ['ssh', 'port'], 2222),
      (text: string) => topology.removeHost(text, 4),
      (text: string) => topology.removeDatacenter(text, 0),
      (text: string) => setField(text, ['ssh', 'jump'], ['host-2']),
      (text: string) => topology.addNode(text, { role: 'client' }).text,
    ];
    const texts = [prepared(documentOf(120, 2))];
    for (const step of steps) texts.push(step(texts.at(-1) ?? ''));
    for (const text of [...texts.toReversed(), ...texts]) {
      const { value, draft } = readModel(text);
      expect(previewModel(text)).toEqual({ value, draft });
    }
  });

  it('is previewed as it is read, whatever is typed into a line', () => {
    const lines = COMMENTED.split('\n');
    const changes = [
      (line: string) => ` ${line}`,
      (line: string) => line.slice(2),
      (line: string) => `#${line}`,
      (line: string) => `${line}"`,
      () => '',
    ];
    const hosts = lines.indexOf('hosts:');
    let previews = 0;
    prepared(COMMENTED);
    for (const index of [4, 5, 6, 7, 8, 9, 12, 13, hosts - 3, hosts, hosts + 1, hosts + 3, lines.length - 4])
      for (const change of changes) {
        const text = lines.with(index, change(lines[index] ?? '')).join('\n');
        const preview = previewModel(text);
        if (preview === undefined) continue;
        previews++;
        expect(readModel(text), `line ${index + 1}`).toMatchObject({ readable: true, ...preview });
      }
    expect(previews).toBeGreaterThan(20);
  });

  it.each([
    ['a syntax error', PLAIN.replace('host: host-7\n', 'host: "host-7\n')],
    ['an alias', PLAIN.replace('host: host-7\n', 'host: *other\n')],
    [
      'a list inside of text',
      PLAIN.replace('datacenters:', 'config:\n  note: |\n    nodes:\n      - one\ndatacenters:'),
    ],
  ])('is not previewed with %s', (_, text) => {
    prepared(PLAIN);
    expect(previewModel(text)).toBeUndefined();
    expect(previewModel(prepared(text))).toBeUndefined();
  });
});
