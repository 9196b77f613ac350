import { describe, expect, it } from 'vitest';
import { RootMarkerFilter } from '../../../src/main/host/ssh/elevation.js';

describe('the privilege elevation marker line', () => {
  it('is removed from the output, however it is chunked', () => {
    const lines: string[] = [];
    const first = new RootMarkerFilter((line) => lines.push(line));
    expect(['su', 'do\nclock', '=1\n'].map((text) => first.pass(text))).toEqual(['', 'clock', '=1\n']);
    expect(lines).toEqual(['sudo']);
  });

  it('is buffered up to 4 KB if the host never ends it', () => {
    const lines: string[] = [];
    const first = new RootMarkerFilter((line) => lines.push(line));
    for (let count = 0; count < 10; count += 1) expect(first.pass('x'.repeat(1000))).toBe('');
    expect(first.pass('x\nrest')).toBe('rest');
    expect(lines).toEqual(['x'.repeat(4096)]);
  });
});
