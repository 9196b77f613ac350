import { describe, expect, it } from 'vitest';
import { PHASES, phasesOf } from '../../bench/lib/phases.mjs';

const START = Date.parse('2026-01-01T00:00:00Z');
const line = (after: number, event: object): string =>
  `${JSON.stringify({ at: new Date(START + after).toISOString(), ...event })}\n`;
const step = (id: string, from: number, to: number): [number, string][] => [
  [from, line(from, { type: 'step', step: id, state: 'running' })],
  [to, line(to, { type: 'step', step: id, state: 'done', ms: to - from })],
];
const whole = (steps: readonly [number, string][]): string =>
  [
    [0, line(0, { type: 'plan', plan: 'p' })] as const,
    ...steps,
    [1000, line(1000, { type: 'summary' })] as const,
  ]
    .toSorted(([a], [b]) => a - b)
    .map(([, text]) => text)
    .join('');

describe('the phases of an apply', () => {
  it('cover the time during which at least one host was in them', () => {
    const journal = whole([
      ...step('docker01/firewall-open/1', 10, 110),
      ...step('docker02/firewall-open/1', 60, 160),
      ...step('docker03/firewall-open/1', 200, 230),
      ...step('docker01/file/1', 110, 150),
      ...step('docker01/container-run/1', 150, 400),
      ...step('docker01/quorum/1', 400, 900),
      ...step('docker01/network-check/1', 900, 990),
      ...step('docker01/engine-dns/1', 990, 995),
    ]);
    const before = line(-9000, { type: 'plan', plan: 'old' }) + line(-8000, { type: 'summary' });
    expect(phasesOf(before + journal, START - 500, START + 1020)).toEqual({
      look: 500,
      firewalld: 180,
      files: 40,
      start: 250,
      quorum: 500,
      network: 90,
      rest: 5,
      end: 20,
    });
  });

  it('are absent if the journal has no such run', () => {
    expect(() => phasesOf(whole([]), START + 2000, START + 3000)).toThrow('no such run');
  });

  it('name each kind of step once', () => {
    const kinds = Object.values(PHASES).flatMap((phase) => phase.kinds);
    expect(new Set(kinds).size).toBe(kinds.length);
  });
});
