/** Notes on Consul releases, for the lists in which a version is chosen. */
import { isEnterprise } from '../../shared/consul/index.js';
import { type Message, msg } from '../../shared/text/index.js';
import { reaches } from '../../shared/values/index.js';
import {
  faultsOf,
  isOutOfSupport,
  missingFixesText,
  offeredImages,
  RECOMMENDED,
  versionAdvice,
} from '../../shared/versions/index.js';

interface ReleaseNote {
  readonly mark: 'recommended' | 'fault' | 'ended' | 'untried';
  readonly label: Message;
}

/** Returns the short notes on a release for its list entry, most important first. */
export function releaseNotes(image: string, version: string | undefined): readonly ReleaseNote[] {
  const enterprise = isEnterprise(image, version);
  const advice = versionAdvice(version);
  const note = (mark: ReleaseNote['mark'], label: Message): ReleaseNote => ({ mark, label });
  return [
    ...(advice?.recommended === true ? [note('recommended', msg`newest{#version}`)] : []),
    ...faultsOf(version, enterprise).map(({ reason }) => note('fault', msg`has a known issue: ${reason}`)),
    // Some Enterprise releases are supported longer than the community edition.
    ...(isOutOfSupport(version) === true && !enterprise ? [note('ended', msg`no longer supported`)] : []),
    ...(advice?.tested === false ? [note('untried', msg`not tested with Raftyard`)] : []),
  ];
}

/** Returns the sentences about the chosen release. */
export function releaseSentences(image: string, version: string | undefined): readonly Message[] {
  const advice = versionAdvice(version);
  return [
    ...faultsOf(version, isEnterprise(image, version)).map(
      ({ reason }) => msg`This version has a known issue: ${reason}.`,
    ),
    ...(advice === undefined ? [] : [advice.text]),
    ...(reaches(version, RECOMMENDED) === true
      ? []
      : [
          missingFixesText(version, isEnterprise(image, version)) ??
            msg`The newest release is ${RECOMMENDED}.`,
        ]),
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
