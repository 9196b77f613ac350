/** A second cluster on the hosts of a first one. */
import { expect, it } from 'vitest';
import type { ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { english } from '../../../src/shared/text/index.js';
import { NOT_SECURED } from '../../../src/shared/topology/index.js';
import { threeServers } from './fixture.js';
import { deployedWith, onEach } from './moving.js';
import { withNodes } from './six-hosts.js';

const production = threeServers({ secure: { ...NOT_SECURED, gossip: true } });
const copy = { ...production, name: 'staging', id: '99999999-2222-4333-8444-555555555555' };
const staging = withNodes(copy, (nodes) => nodes.map((node) => ({ ...node, container: 'staging' })));
const OWN_WORKDIR = { workdir: { exists: false, files: [] } };
const NO_SECRETS = { secrets: { digest: () => undefined, rotate: false } };
const LISTENERS = [{ protocol: 'tcp', address: '*', port: 8301, process: 'consul' }] as const;

it.each<[string, Partial<ReachableFacts>, RegExp]>([
  ['its agent and its working directory', {}, /the agent of the Raftyard cluster shop.*only one agent/],
  [
    'its agent, with another working directory',
    OWN_WORKDIR,
    /the agent of another Raftyard cluster.*only one agent/,
  ],
  ['only its working directory', { containers: [], listeners: [] }, /belongs to the Raftyard cluster shop/],
])('names nothing but the other cluster if the hosts have %s', (_, change, expected) => {
  const facts = onEach(deployedWith(production), (found) => ({ ...found, listeners: LISTENERS, ...change }));
  const { issues, steps } = planApply(staging, facts, NO_SECRETS);
  expect(steps).toEqual([]);
  expect(issues.map(({ code, host }) => `${code} ${host}`)).toEqual(
    staging.hosts.map(({ name }) => `other-cluster ${name}`),
  );
  for (const { message, hint = '' } of issues)
    expect(`${english(message)}. ${english(hint)}`).toMatch(expected);
});

// An export's agents have its label, and an imported document adopts them.
it('says whose container has the node’s name, and still offers its adoption', () => {
  const facts = onEach(deployedWith(production), (found) => ({ ...found, ...OWN_WORKDIR }));
  const conflict = planApply(copy, facts, NO_SECRETS).issues.find(({ code }) => code === 'foreign-container');
  expect(`${english(conflict?.message ?? '')} ${english(conflict?.hint ?? '')}`).toMatch(
    /another Raftyard cluster.*adopt/,
  );
});
