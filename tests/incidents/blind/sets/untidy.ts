import { CLUSTERS } from '../../untidy/clusters.js';
import { ON_ONE_HOST } from '../../untidy/one-host.js';
import type { UntidySetUp } from '../types.js';

export const INCIDENTS: readonly UntidySetUp[] = [...ON_ONE_HOST, ...CLUSTERS];
