/** Reports of a server that Raftyard does not manage. It was restarted, then restarted with an emptied data directory, and then restored. */

import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { evaluate } from '../../../src/shared/doctor/index.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import { english } from '../../../src/shared/text/index.js';

function diagnose(state: 'restarted' | 'emptied' | 'restored') {
  const file = `tests/fixtures/doctor-reports/only-server-${state}.json.br`;
  return evaluate(parseReport(brotliDecompressSync(readFileSync(file)).toString(), file).evidence);
}

it('leads with the loss, and advises a restore', () => {
  const [first] = diagnose('emptied').findings;
  expect(first?.code).toBe('data-lost');
  expect(english(first?.message ?? '')).toContain('started with an empty data directory');
  expect(english(first?.next ?? '')).toContain('consul snapshot restore');
});

it.each(['restarted', 'restored'] as const)('reports no loss for a server that was %s', (state) => {
  expect(diagnose(state).findings.map(({ severity }) => severity)).toEqual(['risk', 'risk']);
});

it('does not count an ordinary restart as a second loss', () => {
  const episodes = diagnose('emptied').history?.episodes ?? [];
  const texts = episodes.flatMap(({ message, details }) => [message, ...details].map(english));
  expect(texts.filter((text) => text.includes('without its Raft data'))).toEqual([
    expect.not.stringContaining('2 times'),
  ]);
});
