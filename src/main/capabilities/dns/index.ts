/** DNS in preflight, apply, status and restore. */

import type { MainPart } from '../contract.js';
import { DNS_SECTION, dnsFacts } from './preflight.js';
import { checkDnsAnswer, configureDockerDns, restoreDockerDns, setHostResolver } from './steps.js';

export const dnsMain = {
  inspectedFiles: null,
  preflightScript: DNS_SECTION,
  hostFacts: dnsFacts,
  aclFacts: null,
  filesToMove: null,
  factsAfterMove: (_here, { dns }) => (dns === undefined ? {} : { dns }),
  steps: {
    'engine-dns': configureDockerDns,
    'engine-dns-undo': restoreDockerDns,
    'host-resolver': setHostResolver,
    'dns-check': checkDnsAnswer,
  },
  afterApply: null,
  health: null,
  afterRestore: null,
} satisfies MainPart;
