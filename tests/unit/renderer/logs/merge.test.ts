import { describe, expect, it } from 'vitest';
import { MAX_LINES } from '../../../../src/renderer/lib/log-lines.js';
import { atLeast, mergeLines } from '../../../../src/renderer/lib/merge-logs.js';

const EMPTY = { lines: [], received: 0 };
const line = (second: number | null, text: string) => ({
  stream: 'stdout' as const,
  at: second === null ? '' : `2026-11-23T10:00:0${second}.000000000Z`,
  text,
});

describe('merged logs', () => {
  it('are ordered by time, whichever node responds first', () => {
    const first = mergeLines(EMPTY, 'node2', [line(2, 'b'), line(null, 'b continued'), line(4, 'd')]);
    const { lines, received } = mergeLines(first, 'node1', [line(1, 'a'), line(3, 'c')]);
    expect(lines.map(({ node, text }) => `${node} ${text}`)).toEqual([
      'node1 a',
      'node2 b',
      'node2 b continued',
      'node1 c',
      'node2 d',
    ]);
    expect(new Set(lines.map(({ number }) => number)).size).toBe(received);
  });

  it('drop the oldest lines, not those that arrived first', () => {
    const recent = mergeLines(EMPTY, 'node1', [line(9, 'recent')]);
    const { lines } = mergeLines(
      recent,
      'node2',
      Array.from({ length: MAX_LINES }, () => line(1, 'old')),
    );
    expect(lines).toHaveLength(MAX_LINES);
    expect(lines.at(-1)?.text).toBe('recent');
  });

  it('are filtered by level, in text and in JSON', () => {
    const texts = [
      '[DEBUG] a',
      '==> Starting',
      '[INFO] b',
      '{"@level":"warn","@message":"error"}',
      '[ERROR] c',
    ];
    const { lines } = mergeLines(
      EMPTY,
      'node1',
      texts.map((text) => line(1, text)),
    );
    for (const [level, from] of [
      ['debug', 0],
      ['info', 1],
      ['warn', 3],
      ['error', 4],
    ] as const)
      expect(atLeast(lines, level).map(({ text }) => text)).toEqual(texts.slice(from));
  });
});
