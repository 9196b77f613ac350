/**
 * A fixed issue of Consul: a server emptied server_metadata.json before it wrote it, at its start and once an hour. On a full disk, the file
 * stayed empty, and the next start failed on it. https://github.com/hashicorp/consul/issues/19720
 */
import { reaches } from '../values/index.js';
import { has, hasPatch } from './capabilities.js';

/** The fix was merged in December 2023, and these are the next patches. */
const FIXED = { since: '1.17.2', backports: ['1.15.9', '1.16.5'] };

/** Returns whether a server of this version can empty the file. */
export const emptiesMetadata = (version: string | undefined): boolean =>
  has(version, 'key', 'server_rejoin_age_max') &&
  reaches(version, FIXED.since) === false &&
  !FIXED.backports.some((patch) => hasPatch(version, patch));
