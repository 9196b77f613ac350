/** The capabilities in planning. No other file of this layer imports one. */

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
