/** The capabilities in preflight, apply, status and restore. No other file of this layer imports one. */

import type { CapabilityName, Parts } from '../../shared/capabilities/contract/index.js';
import { combined, hooks } from '../../shared/capabilities/contract/index.js';
import type { StepKind } from '../../shared/plan/types.js';
import { applicationsMain } from '../capabilities/applications/index.js';
import type { MainPart } from '../capabilities/contract.js';
import { dnsMain } from '../capabilities/dns/index.js';
import { portGuardMain } from '../capabilities/port-guard/index.js';
import { registrarMain } from '../capabilities/registrar/index.js';
import { scheduledSnapshotsMain } from '../capabilities/scheduled-snapshots/index.js';
import { tunnelMain } from '../capabilities/tunnel/index.js';
import type { StepHandlers } from './apply/context.js';

const PARTS = {
  'port-guard': portGuardMain,
  dns: dnsMain,
  'scheduled-snapshots': scheduledSnapshotsMain,
  registrar: registrarMain,
  applications: applicationsMain,
  tunnel: tunnelMain,
};

export const MAIN_PARTS: Parts<MainPart> = PARTS;

type KindsOf<Part> = Part extends MainPart ? keyof Part['steps'] & StepKind : never;

/** Typed by the kinds that the capabilities implement, so that the executor does not compile if a kind has no handler. */
export const CAPABILITY_HANDLERS = combined(hooks(MAIN_PARTS, 'steps')) as Pick<
  StepHandlers,
  KindsOf<(typeof PARTS)[CapabilityName]>
>;
