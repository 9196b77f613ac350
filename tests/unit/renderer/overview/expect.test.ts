import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  changeOf,
  choicesOf,
  chosenEntries,
} from '../../../../src/renderer/features/overview/expect/choices.js';
import { withExpectations } from '../../../../src/shared/topology/expect-edits.js';
import type { Expectation, ExpectedService } from '../../../../src/shared/values/expected.js';

const DOCUMENT = readFileSync(
  new URL('../../../../assets/examples/three-servers.raftyard', import.meta.url),
  'utf8',
);
const SITE = 'https://shop.example/products';
const web = (instances: number): ExpectedService => ({ service: 'web', ...(instances > 1 && { instances }) });
const MAIN = { service: 'web', tag: 'main' };
const JOB = { service: 'job' };

const choices = (listed: Expectation[], running: ExpectedService[], declined: ExpectedService[] = []) =>
  choicesOf(
    listed,
    running.map((entry) => ({ entry, isWorker: false })),
    declined,
  );

it.each<[string, Expectation[], ExpectedService[], ExpectedService[], Expectation[]]>([
  ['all that runs at first', [], [web(2), JOB], [], [web(2), JOB]],
  ['more where more runs', [SITE, web(1)], [web(2), JOB], [], [SITE, web(2), JOB]],
  ['no less during an outage', [web(2), JOB], [web(1)], [], [web(2), JOB]],
  ['nothing that was declined', [web(1)], [web(2), JOB], [web(2), JOB], [web(1)]],
  ['more than was declined', [web(1)], [web(3)], [web(2)], [web(3)]],
  ['the instances that a tag leaves out', [MAIN], [web(2)], [], [MAIN, web(2)]],
  ['nothing that a tag accounts for', [MAIN], [web(1)], [], [MAIN]],
])('proposes %s', (_, listed, running, declined, proposed) => {
  expect(chosenEntries(choices(listed, running, declined))).toEqual(proposed);
});

describe('the edit of the document', () => {
  const listing = (...lines: string[]): string =>
    `${DOCUMENT}expect:\n${lines.map((line) => `  - ${line}\n`).join('')}`;

  it('keeps the other entries and their comments', () => {
    const before = listing(`${SITE}?key=1 # uncached`, '{ service: old }', '{ service: web } # the shop');
    const chosen = choices([`${SITE}?key=1`, { service: 'old' }, web(1)], [web(2), JOB]).map((choice) => ({
      ...choice,
      isChosen: choice.index !== 1,
    }));
    expect(withExpectations(before, changeOf(chosen))).toBe(
      listing(`${SITE}?key=1 # uncached`, '{ service: web, instances: 2 } # the shop', 'service: job'),
    );
  });

  it('removes the key with its last entry', () => {
    expect(withExpectations(listing(SITE), { add: [], remove: [0], recount: [] })).toBe(DOCUMENT);
  });

  it('is refused if it would make the document invalid', () => {
    const add = Array.from({ length: 21 }, (_, index) => `${SITE}/${index}`);
    expect(() => withExpectations(DOCUMENT, { add, remove: [], recount: [] })).toThrow(
      'at most 20 addresses',
    );
  });
});
