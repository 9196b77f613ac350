/** Reads the lists of a host's guard. A plan writes some of them back, so it takes only entries that Raftyard could have written. */

import { canonicalNetwork, isIpAddress, portRange } from '../../../shared/values/index.js';
import type { Sections } from '../../host/script-sections.js';

export const isPorts = (entry: string): boolean => portRange(entry) !== undefined;

export const isSource = (entry: string): boolean =>
  isIpAddress(entry) || canonicalNetwork(entry) !== undefined;

/** Such as `5432/tcp`. */
export const isHostPort = (entry: string): boolean => isPorts(/^(\d+)\/(?:tcp|udp)$/.exec(entry)?.[1] ?? '');

export const listIn = (all: Sections, name: string, isValid: (entry: string) => boolean): string[] =>
  (all.get(name)?.[0] ?? '').split(' ').filter(isValid);
