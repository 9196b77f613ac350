/** The issue of a plan for a datacenter that has lost its data. */

import { msg } from '../../text/index.js';
import type { PlanBuilder } from '../builder.js';
import type { Draft } from '../draft.js';
import { lossHint, lossText, restoreHint } from './text.js';

/** Blocks a plan that would set up a datacenter without the data that it had, unless the user has asked for that. */
export function lostDataIssues(builder: PlanBuilder, { topology, lost, options }: Draft): void {
  for (const one of lost) {
    const issue = { code: 'data-lost', message: lossText(one) } as const;
    if (options.startEmpty?.includes(one.datacenter)) {
      builder.issue({ ...issue, severity: 'warning', hint: restoreHint(one.newest) });
      continue;
    }
    // These plans start no server without data.
    const isHarmless =
      one.loss === 'restarted' || (one.loss === 'without-tokens' && options.secrets?.asked === 'reset-acl');
    const mayBeOnHosts = one.loss === 'empty' && topology.data === 'anonymous';
    builder.issue({
      ...issue,
      severity: isHarmless ? 'warning' : 'blocker',
      hint: mayBeOnHosts
        ? msg`${lossHint(one)} An unused anonymous volume on a server’s host may still contain the data.`
        : lossHint(one),
    });
  }
}
