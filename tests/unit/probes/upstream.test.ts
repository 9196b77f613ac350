import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { UPSTREAM_SCRIPT } from '../../../src/main/capabilities/dns/upstream-probe.js';

/** Runs the probe without a network. The host's server answers, and the resolver does if a shell condition holds for its `n`th query. */
function probe(answers: string): string {
  const script = UPSTREAM_SCRIPT.replace(
    /ask\(\) \{.*?\/53"/s,
    () => `ask() { n=$((n + 1)) own=$3; [ "$1" = host ] || ${answers}; }`,
  ).replace('</etc/resolv.conf', '<<<"nameserver host"');
  expect(script).not.toContain('/dev/udp');
  return execFileSync('sh', ['-c', script], { encoding: 'utf8' });
}

it('blames the upstream servers if the resolver answers only its own name', () => {
  expect(probe('[ -n "$own" ]')).toBe('upstream=fails\n');
});

it.each([1, 2, 3, 4])('does not blame them if a hung resolver returns after %i queries', (count) => {
  expect(probe(`((n > ${count}))`)).toBe('');
});
