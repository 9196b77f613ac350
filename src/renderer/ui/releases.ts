/** Notes on Consul releases, for the lists in which a version is chosen. */
import { isEnterprise } from '../../shared/consul/index.js';
import { type Message, msg } from '../../shared/text/index.js';
import { reaches } from '../../shared/values/index.js';
import {
  faultsOf,
  isOutOfSupport,
  isUntried,
  offeredImages,
  RECOMMENDED,
} from '../../shared/versions/index.js';

interface ReleaseNote {
  readonly mark: 'recommended' | 'fault' | 'ended' | 'untried';
  /** A few words, for a list entry. */
  readonly label: Message;
  readonly sentence: Message;
}

const RECOMMENDED_NOTE: ReleaseNote = {
  mark: 'recommended',
  label: msg`recommended`,
  sentence: msg`This is the recommended version.`,
};
const ENDED_NOTE: ReleaseNote = {
  mark: 'ended',
  label: msg`no longer supported`,
  sentence: msg`It is no longer supported and receives no fixes.`,
};
const UNTRIED_NOTE: ReleaseNote = {
  mark: 'untried',
  label: msg`not tested with Raftyard`,
  sentence: msg`Raftyard has not been tested with this version; support is based on its documentation only.`,
};

/** Returns the notes on a release, most important first. */
export function releaseNotes(image: string, version: string | undefined): readonly ReleaseNote[] {
  const enterprise = isEnterprise(image, version);
  return [
    ...(version === RECOMMENDED ? [RECOMMENDED_NOTE] : []),
    ...faultsOf(version, enterprise).map(
      ({ reason }): ReleaseNote => ({
        mark: 'fault',
        label: msg`has a known issue: ${reason}`,
        sentence: msg`This version has a known issue: ${reason}.`,
      }),
    ),
    // Some Enterprise releases are supported longer than the community edition.
    ...(isOutOfSupport(version) === true && !enterprise ? [ENDED_NOTE] : []),
    ...(isUntried(version) ? [UNTRIED_NOTE] : []),
  ];
}

/**
 * Returns the known versions that are newer than the oldest running one, newest first, and the one to preselect: the recommended version,
 * or the next one if the cluster already runs it.
 */
export function upgradeTargets(running: readonly string[]) {
  const offered = offeredImages().map(({ version }) => version);
  const versions = offered.filter(
    (version) =>
      (running.length === 0 || running.some((one) => reaches(one, version) !== true)) &&
      running.every((one) => reaches(version, one) !== false),
  );
  return { versions, preselected: versions.includes(RECOMMENDED) ? RECOMMENDED : versions.at(-1) };
}
