/** Plan, the steps that a real apply runs, and plan again, on hosts whose agents answer as each version does. */

import { describe, expect, it } from 'vitest';
import { RevocationList } from '../../../../src/main/engine/acl/revoked.js';
import { nodeLocations } from '../../../../src/main/engine/agents/servers.js';
import type { ApplyClock } from '../../../../src/main/engine/apply/context.js';
import { ApplicationRun } from '../../../../src/main/engine/apply/continuity/run.js';
import { executeStep } from '../../../../src/main/engine/apply/executor.js';
import { runSteps } from '../../../../src/main/engine/apply/scheduler.js';
import { ClusterSecrets } from '../../../../src/main/engine/secrets/index.js';
import type { Change } from '../../../../src/main/operations/cluster.js';
import { memoryStore } from '../../../../src/main/store/secrets/memory.js';
import type { SecretStore } from '../../../../src/main/store/secrets/types.js';
import { GOSSIP_KEY } from '../../../../src/shared/desired/index.js';
import { changeCount } from '../../../../src/shared/plan/index.js';
import type { Plan, StepKind } from '../../../../src/shared/plan/types.js';
import { english } from '../../../../src/shared/text/index.js';
import { FULLY_SECURED, NOT_SECURED, newTopology } from '../../../../src/shared/topology/index.js';
import type { Secure, Topology } from '../../../../src/shared/topology/types.js';
import { VERSIONS } from '../../consul-client/stand-in.js';
import { makeSecretsFor, planChange } from '../../support/definitions.js';
import { StandInCluster } from '../../support/stand-in-cluster.js';

/** Steps that depend on the host's firewall, engine and network, not on the Consul version; the stand-in simulates their effect. */
const OF_THE_HOST: ReadonlySet<StepKind> = new Set(['firewall-open', 'image-pull', 'network-check']);
const APPLY: Change = { kind: 'apply', options: {} };

/** Three servers and a client. */
function documentOf(version: string, secure: Secure): Topology {
  const hosts = [1, 2, 3, 4].map((n) => ({ name: `docker0${n}`, address: `192.0.2.${n}` }));
  const made = newTopology({ name: 'shop', hosts, servers: 3, image: `hashicorp/consul:${version}`, secure });
  return { ...made, id: '11111111-2222-4333-8444-555555555555' };
}

class Raftyard {
  readonly store: SecretStore = memoryStore();

  constructor(readonly cluster: StandInCluster) {}

  async plan(topology: Topology, change = APPLY): Promise<{ plan: Plan; secrets: ClusterSecrets }> {
    const secrets = await ClusterSecrets.of(topology, this.store);
    for (const host of this.cluster.hosts) await secrets.noteHost(this.cluster.connection(host));
    const plan = planChange(change, topology, await this.cluster.preflight(topology), secrets);
    const blockers = plan.issues.filter(({ severity }) => severity === 'blocker');
    expect(blockers.map(({ message }) => english(message))).toEqual([]);
    return { plan, secrets };
  }

  async apply(topology: Topology, change = APPLY): Promise<Plan> {
    const { plan, secrets } = await this.plan(topology, change);
    await makeSecretsFor(change, secrets);
    const { signal } = new AbortController();
    const apply: ApplyClock = {
      applications: new ApplicationRun(plan),
      absent: new Set(),
      away: new Map(),
      firstCreate: new Map(),
      quorum: new Map(),
      former: new Map(),
      restartQueues: new Map(),
      retryIntervalMs: 1000,
    };
    const { image } = topology;
    const outcomes = await runSteps(plan.steps, {
      signal,
      emit: () => undefined,
      run: async (step) => {
        if (OF_THE_HOST.has(step.action.kind)) {
          this.cluster.run(plan, step);
          return 'done';
        }
        return await executeStep({
          connection: this.cluster.connection(step.host),
          connectionOf: async (host) => this.cluster.connection(host),
          step,
          signal,
          cutOff: signal,
          topology,
          connector: {
            connect: async ({ name }) => ({
              connection: this.cluster.connection(name),
              release: () => undefined,
            }),
            close: async () => undefined,
          },
          run: {
            run: 'one',
            at: 'now',
            who: 'a test',
            kind: 'apply',
            plan: plan.id,
            image,
            operation: 'apply',
            what: [],
            titles: [],
          },
          archive: undefined,
          registry: { name: 'docker.io', login: async () => undefined } as never,
          secrets,
          revocations: secrets && new RevocationList(secrets, async (host) => this.cluster.connection(host)),
          progress: () => undefined,
          output: () => undefined,
          apply,
          nodes: new Map(nodeLocations(topology).map((place) => [place.name, place])),
        });
      },
    });
    const failed = outcomes.filter(({ state }) => state !== 'done' && state !== 'skipped');
    expect(failed.map(({ step, error }) => `${english(step.title)}: ${error?.message}`)).toEqual([]);
    return plan;
  }

  /** What another apply would change. */
  async left(topology: Topology): Promise<number> {
    return changeCount((await this.plan(topology)).plan);
  }
}

const kindsOf = (plan: Plan): StepKind[] => plan.steps.map(({ action }) => action.kind);

describe.each(VERSIONS)('an apply on Consul %s', (version) => {
  const plain = documentOf(version, NOT_SECURED);
  const secured = documentOf(version, FULLY_SECURED);

  it('deploys a secured cluster, converges, and rotates the gossip key', async () => {
    const raftyard = new Raftyard(new StandInCluster(version, secured));
    const raised = await raftyard.apply(secured);
    expect(kindsOf(raised)).toEqual(
      expect.arrayContaining([
        'container-run',
        'quorum',
        'acl-bootstrap',
        'acl-tokens',
        'agent-token',
        'autopilot',
      ]),
    );
    expect(await raftyard.left(secured)).toBe(0);
    const before = (await ClusterSecrets.of(secured, raftyard.store)).value(GOSSIP_KEY);
    const rotated = await raftyard.apply(secured, { kind: 'rotate' });
    expect(kindsOf(rotated)).toEqual(expect.arrayContaining(['keyring', 'secret-promote']));
    expect(kindsOf(rotated)).not.toContain('container-restart');
    expect((await ClusterSecrets.of(secured, raftyard.store)).value(GOSSIP_KEY)).not.toBe(before);
    expect(await raftyard.left(secured)).toBe(0);
  });

  it('secures a running cluster in rounds, and converges', async () => {
    const raftyard = new Raftyard(new StandInCluster(version, plain));
    await raftyard.apply(plain);
    expect(await raftyard.left(plain)).toBe(0);
    expect(kindsOf(await raftyard.apply(secured))).toContain('container-restart');
    expect(await raftyard.left(secured)).toBe(0);
    for (const one of raftyard.cluster.inForce)
      expect(one).toMatchObject({ encrypt_verify_incoming: true, acl: { default_policy: 'deny' } });
  });

  it('re-creates every server of a secured cluster', async () => {
    const raftyard = new Raftyard(new StandInCluster(version, secured));
    await raftyard.apply(secured);
    const slower = { ...secured, raftMultiplier: 5 };
    const plan = await raftyard.apply(slower);
    expect(kindsOf(plan).filter((kind) => kind === 'container-replace')).toHaveLength(3);
    expect(await raftyard.left(slower)).toBe(0);
  });
});
