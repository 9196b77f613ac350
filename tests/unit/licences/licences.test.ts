import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { ACCEPTED, licencesPage, shippedPackages } from '../../../scripts/lib/licences.mjs';

describe('what is shipped', () => {
  it('is listed with its licences as the lock file has it (npm run licences)', () => {
    expect(readFileSync('docs/reference/licences.md', 'utf8')).toBe(licencesPage('.'));
  });

  it('may be shipped', () => {
    const shipped = shippedPackages('.');
    const names = shipped.map(({ name }) => name);
    for (const name of ['ssh2', 'dockerode', 'react', 'zustand', '@xyflow/react', '@xyflow/system'])
      expect(names).toContain(name);
    // Build and test dependencies are not shipped.
    for (const name of ['vitest', 'playwright', 'typescript', 'electron-builder'])
      expect(names).not.toContain(name);
    const allowed = (licence: string): boolean =>
      licence
        .replace(/[()]/g, '')
        .split(' OR ')
        .some((one) => ACCEPTED.has(one));
    expect(shipped.filter(({ licence }) => !allowed(licence))).toEqual([]);
  });
});

describe('what is installed', () => {
  it('is what the lock file has a hash of, and none of it runs a script when it is installed', () => {
    const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8')) as {
      packages: Record<string, { integrity?: string }>;
    };
    const unproven = Object.entries(packages).filter(
      ([path, { integrity }]) => path !== '' && integrity?.startsWith('sha512-') !== true,
    );
    expect(unproven.map(([path]) => path)).toEqual([]);
    expect(readFileSync('.npmrc', 'utf8')).toMatch(/^ignore-scripts=true$/m);
  });
});
