/**
 * The capabilities in planning. No other file of this layer imports one.
 *
 * When a node is removed or a cluster destroyed, every capability cleans up. That includes those that the document turns off, because a host
 * may still have their containers, files or tokens.
 */

import { applicationsPlan } from '../capabilities/applications/plan/index.js';
import type { Parts } from '../capabilities/contract/index.js';
import type { PlanPart } from '../capabilities/contract/plan.js';
import { dnsPlan } from '../capabilities/dns/plan/index.js';
import { portGuardPlan } from '../capabilities/port-guard/plan/index.js';
import { registrarPlan } from '../capabilities/registrar/plan/index.js';
import { scheduledSnapshotsPlan } from '../capabilities/scheduled-snapshots/plan/index.js';
import { tunnelPlan } from '../capabilities/tunnel/plan/index.js';

export const PLAN_PARTS: Parts<PlanPart> = {
  'port-guard': portGuardPlan,
  dns: dnsPlan,
  'scheduled-snapshots': scheduledSnapshotsPlan,
  registrar: registrarPlan,
  applications: applicationsPlan,
  tunnel: tunnelPlan,
};
