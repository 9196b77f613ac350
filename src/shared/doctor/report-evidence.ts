/** The schema of a report's evidence: that of `status`, with the further readings of `doctor`. */
import { evidence } from '../live/evidence-schema.js';
import { inspection } from '../live/inspection.js';
import { catalogEvidence } from './catalog/evidence.js';
import { historyEvidence } from './history/evidence.js';
import { loadEvidence } from './load/evidence.js';
import { pathsEvidence } from './paths/evidence.js';

export const evidenceSchema = evidence.extend({
  inspection,
  /** The reports of earlier releases lack this reading and the next three. */
  paths: pathsEvidence.exactOptional(),
  catalog: catalogEvidence.exactOptional(),
  load: loadEvidence.exactOptional(),
  history: historyEvidence.exactOptional(),
});
