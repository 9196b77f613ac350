/** The plans with the most to say fit a terminal of 100 columns and 40 lines. */
import { expect, it } from 'vitest';
import { planLines } from '../../../src/main/cli/print/plan.js';
import { styleIn, width } from '../../../src/main/cli/print/style.js';
import { ClusterSecrets } from '../../../src/main/engine/secrets/index.js';
import { memoryStore } from '../../../src/main/store/secrets/memory.js';
import { presetApplication } from '../../../src/shared/capabilities/applications/desired/presets.js';
import { aclObjects, desiredNodes, templateOf, WRITE_TOKEN } from '../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import type { PlannedOperation } from '../../../src/shared/plan/operation.js';
import { requestOf } from '../../../src/shared/plan/request/index.js';
import type { Planned } from '../../../src/shared/plan/request/types.js';
import { FULLY_SECURED } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { newTopology } from '../../support/plain-topology.js';
import { DNS, LOOK } from '../plan/dns-fixture.js';
import { appliedFacts, bareFacts } from '../plan/fixture.js';
import { applied, STAGES } from '../plan/secured.js';
import { planChange } from '../support/definitions.js';

const COLUMNS = 100;
const hosts = [1, 2, 3, 4, 5].map((n) => ({ name: `docker0${n}`, address: `192.0.2.${n}` }));
const fiveNodes = newTopology({ name: 'shop', hosts, servers: 3, image: 'hashicorp/consul:1.20.1' });

/** Returns the printed plan, after checking how many lines a terminal needs for it. */
function printed(planned: Planned, operation: PlannedOperation): string {
  const shown = { plan: planned.plan, request: requestOf(planned, operation) };
  const text = planLines(shown, styleIn('en', false), { verbose: false, columns: COLUMNS }).join('\n');
  const rows = text.split('\n').reduce((sum, line) => sum + Math.max(1, Math.ceil(width(line) / COLUMNS)), 0);
  expect(rows, text).toBeLessThanOrEqual(40);
  return text;
}

const phasesIn = (text: string) => text.match(/(?<=^\d+\. ).*?(?= {2})/gm);

const peers = hosts.slice(0, 3).map(({ address }) => `${address}:8300`);

/** Returns changed facts, in which only the servers vote. */
const changed = (facts: Facts, change: (host: ReachableFacts) => object): Facts =>
  Object.fromEntries(
    (Object.values(facts) as ReachableFacts[]).map((found) => {
      const host = { ...found, agent: { ...found.agent, peers } } as ReachableFacts;
      return [host.host, { ...host, ...change(host) }];
    }),
  );

async function securedFacts(topology: Topology, secrets: ClusterSecrets): Promise<Facts> {
  const { tokens, policies } = aclObjects(topology);
  await secrets.make();
  await secrets.keepManagementToken(await secrets.proposeManagementToken());
  const bare = bareFacts(topology);
  const plan = planChange({ kind: 'apply', options: {} }, topology, bare, secrets);
  const found = {
    tokens: Object.fromEntries(
      tokens.map((token) => [token.secret, { stored: true, policies: token.policies }]),
    ),
    rules: Object.fromEntries(policies.map(({ name, rules }) => [name, rules])),
    earlier: [],
    dns: true,
    storeAhead: false,
  };
  const exposed = {
    others: [
      {
        accessor: '0b7f2c1e-5d34-4a86-9c10-2f6e8d4b7a53',
        description: 'dashboard',
        links: [],
        privileged: false,
      },
    ],
    privileged: [WRITE_TOKEN],
    anonymous: { links: [], privileged: false },
    authMethods: [],
  };
  return changed(appliedFacts(topology, bare, plan), ({ host, agent, workdir }) => {
    const secret = desiredNodes(topology).find((node) => node.host === host)?.secret;
    const files = (secret ? [{ path: secret.path, template: templateOf(secret) }, ...secret.files] : []).map(
      ({ path, template }) => ({ path, mode: secret?.mode, sha256: sha256Hex(secrets.render(template)) }),
    );
    const tls = { configured: true, verifyOutgoing: true, verifyIncoming: true, verifyServerHostname: true };
    return {
      agent: { ...agent, gossip: STAGES[3], tls, acl: { enabled: true, deny: true } },
      workdir: { ...workdir, files: [...workdir.files, ...files] },
      ...(host === 'docker01' && { acl: { node: 'node1', container: 'consul01', found, exposed } }),
    };
  });
}

it('fits the replacement of all secrets on five nodes, with an application and a token of the user', async () => {
  const topology = {
    ...fiveNodes,
    secure: FULLY_SECURED,
    applications: [presetApplication('generic', 'shop')],
  };
  const secrets = await ClusterSecrets.of(topology, memoryStore());
  const facts = await securedFacts(topology, secrets);
  secrets.assumeExposed();
  const plan = planChange({ kind: 'rotate', all: { revoke: [] } }, topology, facts, secrets);
  const text = printed({ topology, facts, plan }, 'secret-replacement');
  expect(phasesIn(text)).toEqual([
    'Revoke ACL tokens',
    'Issue ACL tokens',
    'Update the gossip keyring',
    'Update certificates',
    'Restart agents',
    'Rotate the Connect CA',
    'Verify',
  ]);
  const warnings = plan.issues.filter(({ severity }) => severity === 'warning');
  expect(text.match(/^warning /gm)).toHaveLength(warnings.length);
  expect(text).toMatch(/7\. Verify.*\nwarning ssh-keys-first.*\nnote kits-outdated/s);
});

it.each([false, true])(
  'fits turning on DNS, and names each restarted container once (resolver: %s)',
  (resolver) => {
    const topology = { ...fiveNodes, dns: { ...DNS, ...(resolver && { resolver }) } };
    const facts = changed(applied(fiveNodes), ({ host }) => ({
      dns: { ...LOOK, running: [{ name: host === 'docker02' ? 'db' : 'web', returns: true }] },
    }));
    const text = printed({ topology, facts, plan: planApply(topology, facts), applied: fiveNodes }, 'apply');
    expect(text.match(/.*Docker Engine is restarted.*/g)).toEqual([
      'confirm engine-restart: docker01 … docker05: Docker Engine is restarted, which also restarts consul01 … consul05, db, web.',
    ]);
    expect(new Set(phasesIn(text)).size).toBe(phasesIn(text)?.length);
  },
);
