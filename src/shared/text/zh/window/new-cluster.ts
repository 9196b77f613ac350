/** The first screen and the dialogs that create a cluster. */
import type { Sentences } from '../types.js';

export const newCluster: Sentences = [];
