/** The rule on servers whose catalog differs from the leader's. */
import { complete, gapOf, partial, type Reading, visibleIn } from '../../reading.js';
import { asNode, firstOf, msg } from '../../text/index.js';
import { problem } from '../problems.js';
import { type Cluster, type DatacenterScope, eachDatacenter, rule } from './rule.js';

interface Disagreement {
  readonly node: string;
  readonly names: readonly string[];
  readonly behind: boolean;
}

/** A server that is catching up is not judged, unless autopilot has long seen it lag. */
function disagreements({ seen }: DatacenterScope, { evidence }: Cluster): Reading<Disagreement[]> {
  const compared = (evidence.survey.comparisons ?? []).filter(({ datacenter }) => datacenter === seen.name);
  const differing = compared.flatMap(({ node, differing }) => {
    const { names = [], behind = false } = visibleIn(differing) ?? {};
    return names.length === 0 ? [] : { node, names, behind };
  });
  const lasting = differing.filter(
    ({ node, behind }) =>
      !behind || visibleIn(seen.autopilot)?.some(({ name, lasts }) => lasts && [name, ''].includes(node)),
  );
  const gap =
    lasting.length < differing.length
      ? { cause: 'failed' as const, reason: msg`a server is still catching up with the leader` }
      : compared.flatMap((one) => gapOf(one.differing) ?? [])[0];
  return gap === undefined ? complete(lasting, 0) : partial(lasting, gap, 0);
}

export const AGREEMENT_RULE = rule({
  subject: msg`the servers’ copies of the catalog`,
  codes: ['servers-disagree'],
  over: eachDatacenter,
  needs: (scope, cluster) => ({ found: scope.current(disagreements(scope, cluster)) }),
  acceptsPartial: true,
  check: ({ found }, { place }) => {
    if (found.length === 0) return [];
    const nodes = found.flatMap(({ node }) => node || []);
    const all = [...new Set(found.flatMap(({ names }) => names))];
    // The applications' names say more than Consul's own.
    const names = firstOf(all.length > 1 ? all.filter((name) => name !== 'consul') : all, 5);
    return [
      {
        ...problem(
          'servers-disagree',
          place,
          nodes.length === 0
            ? msg`the servers of ${place.datacenter} disagree: the catalog of the one that answers here differs from the leader’s for ${names}`
            : msg`the servers of ${place.datacenter} disagree: the catalog on ${asNode(nodes)} differs from the leader’s for ${names}`,
          found.every(({ behind }) => behind)
            ? msg`A server lags behind. Check its disk and its network link to the leader.`
            : msg`Two clusters may have joined, and Consul does not merge their data. Save the leader’s data with consul snapshot save, and that of a server that differs with -stale. Then restore the snapshot that you want all servers to have.`,
        ),
        ...(nodes.length > 0 && { nodes }),
      },
    ];
  },
});
