/** DNS in preflight, apply, status and restore. */

import { resolverPaths } from '../../../shared/capabilities/dns/desired/resolver.js';
import { installedPaths } from '../../../shared/capabilities/dns/desired/watchdog-control.js';
import { defined } from '../../../shared/values/defined.js';
import type { MainPart } from '../contract.js';
import { dnsHealth } from './health.js';
import { containerDnsFindings } from './lookup.js';
import { DNS_SECTION, dnsFacts } from './preflight.js';
import { proveDns } from './proof.js';
import { resolverPulse } from './pulse.js';
import { askServersMeanwhile, removeResolver, runResolver, setWatchdog } from './resolver-steps.js';
import {
  checkDnsAnswer,
  configureDockerDns,
  restoreDockerDns,
  setHostResolver,
  writeDockerDns,
} from './steps.js';

export const dnsMain = {
  inspectedFiles: (clusterId) => [
    resolverPaths(clusterId).corefile,
    resolverPaths(clusterId).proven,
    ...installedPaths(clusterId),
  ],
  preflightScript: DNS_SECTION,
  hostFacts: dnsFacts,
  aclFacts: null,
  filesToMove: null,
  factsAfterMove: (_here, { dns, workloads }) => defined({ dns, workloads }),
  steps: {
    'engine-dns': configureDockerDns,
    'engine-dns-undo': restoreDockerDns,
    'engine-dns-write': writeDockerDns,
    'host-resolver': setHostResolver,
    'dns-check': checkDnsAnswer,
    'dns-proof': proveDns,
    'resolver-run': runResolver,
    'resolver-watchdog': setWatchdog,
    'resolver-remove': removeResolver,
  },
  aroundRestart: askServersMeanwhile,
  afterApply: null,
  health: { ...dnsHealth, pulse: resolverPulse },
  afterLookup: containerDnsFindings,
  afterRestore: null,
} satisfies MainPart;
