/** Every host has firewall rules for every other one, so a preview of 1,000 hosts must not compose them all. */
import { afterAll, expect, it, vi } from 'vitest';
import { previewExport } from '../../../src/shared/export/index.js';
import { firewallRules } from '../../../src/shared/shell/firewall.js';
import { threeServers } from '../plan/fixture.js';

// Later files must not get the modules that have imported a mock.
afterAll(() => void vi.resetModules());
// The setup file has already loaded the real module.
vi.hoisted(() => vi.resetModules());
vi.mock('../../../src/shared/shell/firewall.js', { spy: true });

it.each(['scripts', 'compose', 'ansible', 'config'] as const)(
  '%s: firewall rules are composed only for a file that is read',
  (format) => {
    vi.mocked(firewallRules).mockClear();
    const files = previewExport(threeServers(), format);
    expect(firewallRules).not.toHaveBeenCalled();
    expect(files.some(({ content }) => /source address=.{1,3}192/.test(content))).toBe(true);
    expect(firewallRules).toHaveBeenCalled();
  },
);
