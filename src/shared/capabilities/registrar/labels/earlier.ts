/**
 * Tells the containers from before their host's update. They keep their kind of check until they are replaced, so that a stricter one
 * fails during a release, while other hosts serve, and not at the update or the next reboot.
 */
import type { HostOptions, InspectedContainer } from './types.js';

export const createdAt = ({ Created = '' }: InspectedContainer): number => Date.parse(Created) || 0;

export const keepsEarlierChecks = (
  container: InspectedContainer,
  { updatedAt = 0 }: Pick<HostOptions, 'updatedAt'>,
): boolean => createdAt(container) < updatedAt;
