/** Rules on an unfinished adoption, and on files that other programs still write after one. */
import { FINISH_ADOPTION, unfinishedAdoption } from '../../plan/adopted/unfinished.js';
import { visibleIn } from '../../reading.js';
import { asNode, msg } from '../../text/index.js';
import { problem } from '../problems.js';
import { type Cluster, eachHost, rule, wholeCluster } from './rule.js';

/** Returns the hosts on which an adoption, or the return from one, is not finished. */
export const adoptingHosts = ({ evidence }: Cluster): string[] =>
  evidence.survey.hosts.flatMap(({ host, health }) => (visibleIn(health)?.adopting ? host : []));

export const ADOPTED_RULES = [
  rule({
    subject: msg`containers`,
    codes: ['adoption-unfinished'],
    over: wholeCluster,
    needs: () => ({}),
    check: (_, { place }, cluster) => {
      const hosts = adoptingHosts(cluster);
      if (hosts.length === 0) return [];
      const message = unfinishedAdoption(cluster.evidence.name, hosts);
      return [problem('adoption-unfinished', place, message, FINISH_ADOPTION)];
    },
  }),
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
            msg`the CA certificate on ${asNode(node)} expired at ${caEnds}: the agents reject each other's TLS connections`,
            hint,
          ),
        isPast(ends)
          ? problem(
              'certificate-expired',
              ofNode,
              msg`${asNode(node)} serves a certificate that expired at ${ends}: other agents reject its TLS connections`,
              hint,
            )
          : due &&
            problem(
              'certificate-ends',
              ofNode,
              msg`the certificate of ${asNode(node)} expires at ${ends}`,
              hint,
            ),
        unreadable.length > 0
          ? problem(
              'certificate-not-loaded',
              ofNode,
              msg`${asNode(node)} cannot read ${unreadable}, and would not start again`,
              msg`Restore the files, or correct their permissions, runtime.user or runtime.mounts. If a mounted directory was replaced, restart the node.`,
            )
          : outdated &&
            problem(
              'certificate-not-loaded',
              ofNode,
              msg`${asNode(node)} has not loaded the renewed ${path}, and serves a certificate that expires at ${ends}`,
              hint,
            ),
      ];
    },
  }),
];
