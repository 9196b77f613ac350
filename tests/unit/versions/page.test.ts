import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { versionsPage } from '../../../src/shared/versions/page.js';

it('docs/reference/consul-versions.md is what the tables say (npm run consul-versions)', () => {
  expect(readFileSync('docs/reference/consul-versions.md', 'utf8')).toBe(versionsPage());
});
