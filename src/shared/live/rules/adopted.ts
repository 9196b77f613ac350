/** Rules on files that other programs still write after an adoption. */
import { msg } from '../../text/index.js';
import { problem } from '../problems.js';
import { eachHost, rule } from './rule.js';

export const ADOPTED_RULES = [
  rule({
    subject: msg`the old agents’ files`,
    codes: ['old-file-changed'],
    over: eachHost,
    needs: ({ oldFiles }) => oldFiles && { changes: oldFiles },
    check: ({ changes }, { ofNode }) =>
      changes.map(({ message, hint }) => problem('old-file-changed', ofNode, message, hint)),
  }),
  rule({
    subject: msg`certificates`,
    codes: ['certificate-ends', 'certificate-expired', 'certificate-not-loaded'],
    over: eachHost,
    needs: ({ renewed }) => renewed && { found: renewed },
    check: ({ found: { path, unreadable, inUse, outdated, caEnds = '' } }, { ofNode, renewed }) => {
      const { node } = ofNode;
      const { ends = '', due } = inUse ?? {};
      const isPast = (end: string): boolean => Date.parse(end) <= (renewed?.at ?? 0);
      const hint = msg`Check that the program that renews ${path} runs, and reloads the agent afterwards.`;
      return [
        isPast(caEnds) &&
          problem(
            'certificate-expired',
            ofNode,
            msg`the CA certificate on ${node} expired at ${caEnds}: the agents reject each other's TLS connections`,
            hint,
          ),
        isPast(ends)
          ? problem(
              'certificate-expired',
              ofNode,
              msg`${node} serves a certificate that expired at ${ends}: other agents reject its TLS connections`,
              hint,
            )
          : due &&
            problem('certificate-ends', ofNode, msg`the certificate of ${node} expires at ${ends}`, hint),
        unreadable.length > 0
          ? problem(
              'certificate-not-loaded',
              ofNode,
              msg`${node} cannot read ${unreadable}, and would not start again`,
              msg`Restore the files, or correct their permissions, runtime.user or runtime.mounts. If a mounted directory was replaced, restart the node.`,
            )
          : outdated &&
            problem(
              'certificate-not-loaded',
              ofNode,
              msg`${node} has not loaded the renewed ${path}, and serves a certificate that expires at ${ends}`,
              hint,
            ),
      ];
    },
  }),
];
