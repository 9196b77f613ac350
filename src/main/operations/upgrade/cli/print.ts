/** Formats an upgrade path as text. */
import {
  type ClusterWay,
  lastUpgradeText,
  leftOutText,
  NO_DOWNGRADE,
  UPGRADE_ORDER,
} from '../../../../shared/plan/index.js';
import { msg } from '../../../../shared/text/index.js';
import type { Style } from '../../../cli/print/style.js';

/** Returns the versions with their changes, the skipped hosts, and a warning that the upgrade cannot be undone. */
export function upgradePathLines(upgradePath: ClusterWay, cluster: string, style: Style): string[] {
  const { from, to, stops, last } = upgradePath;
  const { say } = style;
  const leftOut = leftOutText(upgradePath);
  if (stops.length === 0) return [say(msg`${cluster} already runs Consul ${to}.`)];
  return [
    say(msg`${cluster}: from Consul ${from} to ${to}`),
    ...stops.flatMap(({ version, image, changes, warnings }, index) => [
      `  ${index + 1}. ${style('bold', version)}  ${style('dim', image)}`,
      ...changes.map((change) => `     ${say(change)}`),
      ...warnings.map((warning) => `     ${style('yellow', warning)}`),
    ]),
    '',
    say(UPGRADE_ORDER),
    ...(last === undefined ? [] : [say(lastUpgradeText(last))]),
    ...(leftOut === null ? [] : [style('yellow', leftOut)]),
    style('yellow', NO_DOWNGRADE),
  ];
}
