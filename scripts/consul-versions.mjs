#!/usr/bin/env node
/** npm run consul-versions: writes docs/reference/consul-versions.md, from the tables as they were built. */
import { writeFileSync } from 'node:fs';
import { versionsPage } from '../dist/shared/versions/page.js';

writeFileSync(new URL('../docs/reference/consul-versions.md', import.meta.url), versionsPage());
console.log('Wrote docs/reference/consul-versions.md.');
