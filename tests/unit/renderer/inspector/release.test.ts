import { expect, it } from 'vitest';
import { releaseNotes, releaseSentences, upgradeTargets } from '../../../../src/renderer/ui/releases.js';
import { english } from '../../../../src/shared/text/index.js';

it.each([
  ['hashicorp/consul:1.19.0', '1.19.0', ['fault', 'ended', 'untried']],
  ['hashicorp/consul:1.22.7', '1.22.7', ['ended', 'untried']],
  ['hashicorp/consul:2.0.4', '2.0.4', ['fault', 'ended', 'untried']],
  ['hashicorp/consul:2.1.0', '2.1.0', ['recommended', 'untried']],
  ['hashicorp/consul-enterprise:1.21.4-ent', '1.21.4', []],
  ['hashicorp/consul:latest', undefined, []],
])('%s is marked %j', (image, version, marks) => {
  expect(releaseNotes(image, version).map(({ mark }) => mark)).toEqual(marks);
});

it('explains the chosen version, and names the newest one', () => {
  const about = (version: string): string =>
    releaseSentences(`hashicorp/consul:${version}`, version)
      .map((one) => english(one))
      .join(' ');
  expect(about('2.1.0')).toMatch(/^This is the default, .* has not been run on Consul 2\.1\.$/);
  expect(about('2.1.1')).toBe('Raftyard has not been run on Consul 2.1.');
  expect(about('1.22')).toMatch(/The newest release is 2\.1\.0\.$/);
  expect(about('1.19.0')).toMatch(
    /^This version has a known issue: DNS .* Consul 2\.1\.0 has security fixes that 1\.19\.0 lacks: CVE-/,
  );
});

it('offers no downgrade, and lets a partial upgrade be completed', () => {
  expect(upgradeTargets(['1.22.7'])).toEqual({ versions: ['2.1.0', '2.0.3'], preselected: '2.1.0' });
  expect(upgradeTargets(['1.21.4', '1.22.7']).versions).toEqual(['2.1.0', '2.0.3', '1.22.7']);
  expect(upgradeTargets(['2.0.3']).preselected).toBe('2.1.0');
  expect(upgradeTargets(['2.1.0'])).toEqual({ versions: [], preselected: undefined });
});
