/** DNS in exports. */

import type { ExportPart } from '../../contract/export.js';
import { DNS_PLAY, dnsVariables, nameSection } from './ansible.js';
import { dnsFiles, dnsSection } from './script.js';

export const dnsExport: ExportPart = {
  omissions: null,
  files: dnsFiles,
  beforeStart: null,
  afterStart: dnsSection,
  ansible: { readme: nameSection, variables: dnsVariables, ufwRules: null, tasks: [], plays: [DNS_PLAY] },
};
