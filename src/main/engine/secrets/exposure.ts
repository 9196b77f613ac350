/** The store's record of an unfinished replacement of all secrets. Pure. */
import { z } from 'zod';
import { MANAGEMENT_TOKEN_NEXT } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { EXPOSURE_STAGES, type Exposure } from '../../../shared/plan/security/exposed-access.js';
import { msg } from '../../../shared/text/index.js';
import { jsonAs } from '../../lib/json.js';
import { type Contents, EXPOSURE } from './history.js';

/** How long a new passphrase counts as new if no plan is confirmed. It may leak like the old one. */
const PREPARED_FOR_MS = 24 * 3600_000;

const exposureSchema = z.object({
  stage: z.enum(EXPOSURE_STAGES),
  since: z.number(),
  revoke: z.array(z.string()),
});

/** Returns the record; undefined if there is none, or it has expired. @throws RaftyardError io */
export function exposureIn({ values }: Pick<Contents, 'values'>, now = Date.now()): Exposure | undefined {
  if (values[EXPOSURE] === undefined) return undefined;
  const exposure = jsonAs(exposureSchema, values[EXPOSURE]);
  if (exposure === undefined)
    throw new RaftyardError('io', msg`the record of an unfinished replacement of secrets is damaged`);
  return exposure.stage === 'prepared' && now - exposure.since > PREPARED_FOR_MS ? undefined : exposure;
}

/** Returns the record of a replacement that begins now: later than every change so far, even if this computer's clock is behind. */
export const newExposure = ({ history }: Pick<Contents, 'history'>, now = Date.now()): Exposure => ({
  stage: 'prepared',
  since: Math.max(now, ...Object.values(history).map(({ changed }) => changed + 1)),
  revoke: [],
});

/** Returns whether a secret is the next gossip key, or part of the next CA. */
export const isPending = (name: string): boolean => name.endsWith('-next') && name !== MANAGEMENT_TOKEN_NEXT;
