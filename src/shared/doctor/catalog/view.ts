/** What the rules on the catalog share. */

import { groupBy } from '../../group-by.js';
import type { ObservedCheck } from '../../live/observations.js';
import { checksOf } from '../../live/sight.js';
import { oncePer } from '../../memo.js';
import { visibleIn } from '../../reading.js';
import { firstOf, type Message, moreSimilar, msg, type Text } from '../../text/index.js';
import { severityOf } from '../codes.js';
import { type Agent, type Case, type Cause, hasOutage, observed } from '../rules/case.js';
import type { CatalogAgent, CatalogDatacenter, CatalogInstance } from './evidence.js';

const SHOWN = 3;
/** The findings with one code and severity in a datacenter. The last one counts the rest. */
const MAX_FINDINGS = 5;

export interface Instance extends CatalogInstance {
  /** Its own and its node's. */
  readonly checks: readonly ObservedCheck[];
}

/** The catalog of a datacenter that has a leader. */
export interface Catalog extends Omit<CatalogDatacenter, 'instances'> {
  readonly instances: readonly Instance[];
  /** No instance and no check is missing. */
  readonly isWhole: boolean;
  readonly at: number;
}

export const catalogsOf = oncePer((c: Case): readonly Catalog[] =>
  (c.evidence.catalog?.datacenters ?? []).flatMap((read) => {
    const seen = c.evidence.datacenters.find(({ name }) => name === read.name);
    const instances = visibleIn(read.instances);
    if (seen === undefined || instances === undefined || hasOutage(c, read.name)) return [];
    const checks = checksOf(seen);
    const byOwner = groupBy(visibleIn(checks) ?? [], ({ node, serviceId }) => `${node} ${serviceId}`);
    return {
      ...read,
      at: read.instances.at,
      isWhole: read.instances.state === 'complete' && checks.state === 'complete',
      instances: instances.map((one) => ({
        ...one,
        checks: [one.id, ''].flatMap((id) => byOwner.get(`${one.node} ${id}`) ?? []),
      })),
    };
  }),
);

export const instancesIn = (c: Case, datacenter: string): readonly Instance[] =>
  catalogsOf(c).find(({ name }) => name === datacenter)?.instances ?? [];

export const isCritical = ({ checks }: Instance): boolean =>
  checks.some(({ status }) => status === 'critical');

/** Returns whether its agent has just connected to it. */
export const answersCheck = ({ checks }: Instance): boolean =>
  checks.some(
    ({ serviceId, status, output }) =>
      serviceId !== '' && status === 'passing' && /^(HTTP|TCP|gRPC)/.test(output),
  );

export const ownServicesOf = ({ evidence }: Case, { node }: Pick<Agent, 'node'>): CatalogAgent | undefined =>
  evidence.catalog?.agents.find((one) => one.node === node);

export const hostOf = ({ agents }: Case, node: string): string =>
  agents.find((one) => one.node === node)?.host ?? node;

/** What is wrong with an instance. */
export interface Flaw extends Pick<Cause, 'code' | 'next' | 'mayBeIntended'> {
  readonly likely?: boolean;
  readonly message: (service: string, nodes: readonly Text[]) => Message;
  readonly evidence: Text;
  /** Where the evidence was seen; by default on the instance's host. */
  readonly host?: string;
}

/** Returns one finding for the instances of a service that have the same flaw. */
export function findingsOf(
  c: Case,
  catalog: Catalog,
  flawOf: (instance: Instance) => Flaw | undefined,
): Cause[] {
  const flawed = catalog.instances.flatMap((instance) => {
    const flaw = flawOf(instance);
    return flaw ? { ...instance, flaw } : [];
  });
  const causes = [...groupBy(flawed, ({ service, flaw }) => `${flaw.code} ${service}`).values()].map(
    (group): Cause => {
      const [{ service, node, flaw }] = group;
      const nodes = [...new Set(group.map((one) => one.node))];
      return {
        code: flaw.code,
        datacenter: catalog.name,
        service,
        ...(nodes.length === 1 ? { node } : { nodes }),
        ...(group.every((one) => one.flaw.likely) && { likely: true }),
        mayBeIntended: group.every((one) => one.flaw.mayBeIntended),
        message: flaw.message(service, firstOf(nodes)),
        targets: [...new Set(group.map(({ id }) => id))],
        subjects: group.map((one) => ({ node: one.node, id: one.id })),
        evidence: group
          .slice(0, SHOWN)
          .map((one) => observed(one.flaw.host ?? hostOf(c, one.node), catalog.at, one.flaw.evidence)),
        next: flaw.next,
      };
    },
  );
  return [...groupBy(causes, (one) => `${one.code} ${severityOf(one)}`).values()].flatMap((alike) => {
    const more = alike.length - MAX_FINDINGS;
    return alike
      .slice(0, MAX_FINDINGS)
      .map((cause, index) =>
        more > 0 && index === MAX_FINDINGS - 1
          ? { ...cause, message: msg`${cause.message} (${moreSimilar(more)})` }
          : cause,
      );
  });
}
