/** The tunnel in preflight, apply and status. */

import type { MainPart } from '../contract.js';
import { tunnelHealth } from './health.js';
import { testPairs } from './pair-test.js';
import { tunnelFacts, tunnelFiles } from './preflight.js';
import { replaceKey } from './rotation.js';
import { createKey, installTools, removeTunnel, setTunnel } from './steps.js';

export const tunnelMain = {
  inspectedFiles: tunnelFiles,
  preflightScript: null,
  hostFacts: tunnelFacts,
  aclFacts: null,
  filesToMove: null,
  factsAfterMove: null,
  steps: {
    'tunnel-install': installTools,
    'tunnel-key': createKey,
    'tunnel-up': setTunnel,
    'tunnel-check': testPairs,
    'tunnel-rotate': replaceKey,
    'tunnel-remove': removeTunnel,
  },
  aroundRestart: null,
  afterApply: null,
  health: tunnelHealth,
  afterLookup: null,
  afterRestore: null,
} satisfies MainPart;
