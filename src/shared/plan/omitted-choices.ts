/** Blocks the risky features that a document of format 1 turns on only by leaving out their keys. Pure. */
import { type EditName, type Message, msg, offering } from '../text/index.js';
import { writtenAt } from '../topology/lenient.js';
import { readSource } from '../topology/source.js';
import type { Topology } from '../topology/types.js';
import type { PlanIssue } from './types.js';

interface Choice {
  readonly key: string;
  readonly isOn: (topology: Topology) => boolean;
  readonly risk: Message;
  /** The value that keeps the feature, and the one that turns it off. */
  readonly values: readonly [keep: string, off: string];
  readonly edits: readonly [keep: EditName, off: EditName];
}

const CHOICES: readonly Choice[] = [
  {
    key: 'dns.shortNames',
    isOn: ({ dns }) => dns?.resolver === true && dns.shortNames !== false,
    risk: msg`the resolver answers db as db.service.consul, so an application can reach another project’s database`,
    values: ['true', 'false'],
    edits: ['dns-short-names-on', 'dns-short-names-off'],
  },
  {
    key: 'dns.search',
    isOn: ({ dns }) => dns?.containers === true && dns.search.length > 0,
    risk: msg`containers search service.consul for db, so an application can reach another project’s database`,
    values: ['[service.consul]', '[]'],
    edits: ['dns-search-on', 'dns-search-off'],
  },
  {
    key: 'registerContainers.variables',
    isOn: ({ registerContainers }) =>
      registerContainers !== undefined && registerContainers.variables !== false,
    risk: msg`a container with an unrelated variable SERVICE_NAME joins the service of that name`,
    values: ['true', 'false'],
    edits: ['registrar-variables-on', 'registrar-variables-off'],
  },
];

const blockerOf = ({ key, risk, values: [keep, off], edits }: Choice): PlanIssue => ({
  severity: 'blocker',
  code: 'choice-omitted',
  message: msg`${key} is on only because the document leaves it out: ${risk}`,
  hint: offering(
    msg`If your applications rely on it, set ${`${key}: ${keep}`}. Otherwise, set ${`${key}: ${off}`}.`,
    ...edits,
  ),
});

/** @param text the document as it was written; a topology does not tell a default from the same value in writing */
export function omittedChoices(topology: Topology, text: string): PlanIssue[] {
  const enabled = CHOICES.filter(({ isOn }) => isOn(topology));
  if (enabled.length === 0) return [];
  const { value } = readSource(text);
  return enabled.filter(({ key }) => writtenAt(value, key.split('.')) === undefined).map(blockerOf);
}
