import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { english } from '../../../../src/shared/text/index.js';
import { readTopology } from '../../../../src/shared/topology/index.js';
import { pendingChanges } from '../../../../src/shared/topology/pending-changes.js';

const TEXT = readFileSync('assets/examples/three-servers.raftyard', 'utf8');

function changesTo(text: string): string[] {
  const [before, after] = [TEXT, text].map((one) => readTopology(one).topology);
  if (before === undefined || after === undefined) throw new Error('invalid document');
  return pendingChanges(before, after).map(({ kind, subject }) => `${kind}: ${english(subject)}`);
}

it('ignores edits that change nothing on a host', () => {
  const text = TEXT.replace('name: three servers', 'name: shop\nlabel: staging # new');
  expect(changesTo(text.replace('user: root', 'user: op'))).toEqual([]);
});

it.each([
  [
    'raftyard: 2',
    'raftyard: 1\ndefaults: 2\nsecure: true\nprivatePorts: [consul]\nlogLimit: 100MB\nhostVariables: false',
    [],
  ],
  ['raftyard: 2', 'raftyard: 2\nraftMultiplier: 2', ['changed: Raft multiplier']],
  ['consul:2.1.0', 'consul:1.21.4', ['changed: Image']],
  ['192.0.2.12', '192.0.2.22', ['changed: Server node2 on docker02']],
  ['name: node3', 'name: node4', ['added: Server node4 on docker03', 'removed: Server node3 on docker03']],
  ['consul02', 'consul02\n        services: [{ name: web, port: 80 }]', ['added: Service web on docker02']],
])('describes the edit of %j', (old, next, expected) => {
  expect(changesTo(TEXT.replace(old, next))).toEqual(expected);
});
