/** The Backups, Key/value, Logs and Export pages. */
import type { Sentences } from '../types.js';

export const backups: Sentences = [];
