/** Plans of `config` and `logLimit`: validation first, then a reload or a rolling restart. */
import { describe, expect, it } from 'vitest';
import { refusalOf } from '../../../../src/main/consul/refusals.js';
import { createOptions } from '../../../../src/main/engine/apply/steps/create-options.js';
import { logStateOf } from '../../../../src/shared/desired/agent-config/log.js';
import { reloadDuePath, settingsPath } from '../../../../src/shared/desired/agent-config/settings.js';
import { desiredNodes } from '../../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../../src/shared/digest.js';
import { consulDocument } from '../../../../src/shared/export/config/document.js';
import { exportInput } from '../../../../src/shared/export/input.js';
import { planDestroy } from '../../../../src/shared/operations/destroy/plan.js';
import type { ContainerFacts, Facts, FileFacts, ReachableFacts } from '../../../../src/shared/plan/facts.js';
import { changeCount, planApply } from '../../../../src/shared/plan/index.js';
import { rehearsalTopology } from '../../../../src/shared/plan/rehearsal-topology.js';
import type { Plan } from '../../../../src/shared/plan/types.js';
import { english, renderMessages } from '../../../../src/shared/text/index.js';
import type { Topology } from '../../../../src/shared/topology/types.js';
import { bareFacts } from '../../plan/fixture.js';
import { applied, before, stepsOfKind } from '../../plan/secured.js';
import { topologyOf } from '../../support/config-documents.js';

const FILE = settingsPath('/opt/consul');
const LIMIT = { limits: { http_max_conns_per_client: 1000 } };

const changed = (facts: Facts, change: (host: ReachableFacts) => ReachableFacts): Facts =>
  Object.fromEntries(
    Object.entries(facts).map(([name, host]) => [name, host.reachable ? change(host) : host]),
  );
const withContainers = (facts: Facts, more: Partial<ContainerFacts>): Facts =>
  changed(facts, (host) => ({ ...host, containers: host.containers.map((one) => ({ ...one, ...more })) }));
const withFiles = (facts: Facts, change: (files: readonly FileFacts[]) => FileFacts[]): Facts =>
  changed(facts, (host) => ({ ...host, workdir: { ...host.workdir, files: change(host.workdir.files) } }));

/** Returns how many agents a plan reloads, and how many it re-creates. */
const effect = (plan: Plan): number[] => [
  stepsOfKind(plan, 'agent-reload').length,
  stepsOfKind(plan, 'container-replace').length,
];
const warnings = ({ issues }: Plan) => renderMessages(issues.filter(({ severity }) => severity !== 'note'));
const from = (was: Topology, now: Topology): Plan => planApply(now, applied(was));

describe('a change of config', () => {
  const plain = topologyOf();
  const limited = topologyOf({ config: LIMIT });

  it('is validated on every host before anything but an image is changed', () => {
    const restarting = topologyOf({ config: { disable_coordinates: true } });
    for (const plan of [
      planApply(limited, bareFacts(limited)),
      from(plain, limited),
      from(plain, restarting),
    ]) {
      const validations = stepsOfKind(plan, 'config-validate').map(({ id }) => id);
      expect(validations).toHaveLength(4);
      for (const step of plan.steps.filter(({ action }) => !/^(image-|config-validate)/.test(action.kind)))
        expect([...before(plan, step)], step.id).toEqual(expect.arrayContaining(validations));
      for (const pull of stepsOfKind(plan, 'image-pull')) {
        expect(pull.needs).toEqual([]);
        expect(stepsOfKind(plan, 'config-validate').find(({ host }) => host === pull.host)?.needs).toContain(
          pull.id,
        );
      }
    }
    expect(from(limited, limited).steps.filter(({ action }) => action.kind === 'config-validate')).toEqual(
      [],
    );
    expect(changeCount(from(limited, limited))).toBe(0);
  });

  it('is validated with the new image in an upgrade, and with the files that have secrets', () => {
    const upgrade = from(limited, { ...limited, image: 'hashicorp/consul:1.21.4' });
    expect(stepsOfKind(upgrade, 'config-validate')[0]?.action).toMatchObject({
      image: 'hashicorp/consul:1.21.4',
    });
    const secured = topologyOf(
      { secure: { gossip: true, acl: true } },
      { services: [{ name: 'web', weights: { passing: 2 } }] },
    );
    const plan = planApply(secured, bareFacts(secured), {
      secrets: { rotate: false, digest: () => 'digest' },
    });
    expect(stepsOfKind(plan, 'config-validate').map(({ action }) => action)).toMatchObject([
      {
        files: ['raftyard', 'raftyard-node', 'secret', 'services'].map((name) => ({
          path: expect.stringContaining(`/${name}.json`),
        })),
      },
    ]);
  });

  it('reloads the affected agents if Consul supports it', () => {
    expect(effect(from(plain, limited))).toEqual([4, 0]);
    expect(
      effect(from(limited, topologyOf({ config: LIMIT, clientConfig: { log_level: 'debug' } }))),
    ).toEqual([1, 0]);
    const removal = from(limited, plain);
    expect(effect(removal)).toEqual([4, 0]);
    expect(stepsOfKind(removal, 'file-remove')[0]?.action).toMatchObject({ path: FILE });
  });

  it('re-creates them in turn otherwise, and names the keys', () => {
    const sized = topologyOf({ config: { limits: { ...LIMIT.limits, kv_max_value_size: 1048576 } } });
    const plan = from(limited, sized);
    expect(effect(plan)).toEqual([0, 4]);
    expect(english(stepsOfKind(plan, 'container-replace')[0]?.after ?? '')).toContain(
      'needs a restart (limits.kv_max_value_size)',
    );
    expect(stepsOfKind(plan, 'file').every(({ turn }) => turn !== undefined)).toBe(true);
    expect(effect(from(sized, plain))).toEqual([0, 4]);
    expect(effect(from(sized, topologyOf({ config: { ...sized.config, log_level: 'warn' } })))).toEqual([
      4, 0,
    ]);
  });

  it.each([
    ['1.10.11', [4, 0]],
    ['1.8.7', [0, 4]],
    ['unknown', [0, 4]],
  ])('depends on the version: raft_trailing_logs on %s', (version, expected) => {
    const image = 'example.org/consul:stable';
    const facts = changed(applied(topologyOf({ image })), (host) =>
      host.agent === undefined ? host : { ...host, agent: { ...host.agent, version } },
    );
    expect(effect(planApply(topologyOf({ image, config: { raft_trailing_logs: 20000 } }), facts))).toEqual(
      expected,
    );
  });

  it('is completed after an interrupted run, unless the agent has restarted since', () => {
    const due = { path: reloadDuePath('/opt/consul'), mode: 0o644, sha256: sha256Hex('noon') };
    const facts = withFiles(applied(limited), (files) => [...files, due]);
    expect(effect(planApply(limited, withContainers(facts, { startedAt: 'noon' })))).toEqual([4, 0]);
    expect(changeCount(planApply(limited, withContainers(facts, { startedAt: 'later' })))).toBe(0);
    const removed = planDestroy(limited, facts, { keepData: false }).steps.map(({ action }) => action);
    for (const path of [FILE, due.path]) expect(removed).toContainEqual(expect.objectContaining({ path }));
  });

  it('on the host is undone with a restart', () => {
    const facts = withFiles(applied(limited), (files) =>
      files.map((file) => (file.path === FILE ? { ...file, sha256: 'edited' } : file)),
    );
    expect(effect(planApply(limited, facts))).toEqual([0, 4]);
  });

  it('is reported if an option overrides it', () => {
    const topology = topologyOf({ config: { log_level: 'warn' } }, { agentOptions: ['-log-level=debug'] });
    expect(warnings(from(topology, topology))).toMatchObject([
      {
        code: 'config-overridden',
        message: expect.stringContaining('log_level in config has no effect on node1:'),
      },
    ]);
  });

  it('also applies in a rehearsal, without settings that name real hosts', () => {
    const now = topologyOf({
      config: { ...LIMIT, disable_coordinates: true, telemetry: { statsd_address: '192.0.2.9:8125' } },
    });
    const { before: was, after, limits } = rehearsalTopology(now, applied(limited), from(limited, now));
    expect(was?.datacenters[0]?.nodes[0]?.config).toEqual(LIMIT);
    expect(after.datacenters[0]?.nodes[0]?.config).toEqual({ ...LIMIT, disable_coordinates: true });
    expect(renderMessages(limits)).toContain('these config keys: telemetry');
  });
});

describe('config', () => {
  it('gives its checks the agent’s token, and allows commands from files only', () => {
    const config = { check: { name: 'disk', args: ['/bin/df'], interval: '1m' } };
    const [node] = desiredNodes(topologyOf({ config, scriptChecks: true, secure: { acl: true } }));
    expect(JSON.parse(node?.services?.secret?.template ?? '').checks).toEqual([
      { ...config.check, token: '@@raftyard:acl-agent/node1@@' },
    ]);
    expect(node?.files.slice(1).map(({ content }) => content)).toEqual([
      expect.stringContaining('"enable_local_script_checks": true'),
      expect.stringContaining('"node_name": "node1"'),
    ]);
  });

  it('is in the exports, or they say that it is not', () => {
    const topology = topologyOf({
      config: { performance: { rpc_hold_timeout: '9s' }, node_meta: { rack: 'a' } },
    });
    const [node] = exportInput(topology, 'scripts', {}).nodes;
    if (node === undefined) throw new Error('no node');
    expect(consulDocument(node).value).toMatchObject({
      performance: { rpc_hold_timeout: '9s', raft_multiplier: 1 },
    });
    expect(node.files[0]?.content).toContain('"rack": "a"');
    const classic = exportInput(topology, 'scripts', { style: 'classic' });
    expect(classic.nodes[0]?.files).toHaveLength(1);
    expect(classic.omissions.flatMap(({ readme }) => readme)).toEqual([
      expect.stringContaining('`config` are not included'),
    ]);
  });

  it('is suggested by the hint for too many connections', () => {
    const hint = (body: string): string =>
      english(refusalOf('docker01', '/v1/agent/self', { status: 429, headers: {}, body }).hint ?? '');
    expect(
      hint('Your IP is issuing too many concurrent connections, please rate limit your calls'),
    ).toContain('config: { limits: { http_max_conns_per_client: 1000 } }');
    expect(hint('rate limit exceeded, try again later')).toContain('limits.request_limits');
  });
});

describe('logLimit', () => {
  const [plain, limited] = [topologyOf(), topologyOf({ logLimit: '100MB' })];
  const running = (Type: string, Config = {}): Facts =>
    withContainers(applied(plain), logStateOf({ Type, Config }));

  it('is suggested once, by a warning, only where logs have no limit', () => {
    const plan = planApply(plain, running('json-file'));
    expect(warnings(plan)).toMatchObject([
      { severity: 'warning', code: 'log-unlimited', hint: expect.stringContaining('logLimit: 100MB') },
    ]);
    expect(changeCount(plan)).toBe(0);
    for (const facts of [running('json-file', { 'max-size': '1m' }), running('local'), running('journald')])
      expect(warnings(planApply(plain, facts))).toEqual([]);
  });

  it('re-creates containers, except where the log driver takes no limit', () => {
    expect(effect(planApply(limited, running('json-file')))).toEqual([0, 4]);
    expect(effect(planApply(limited, running('journald')))).toEqual([0, 0]);
    expect(changeCount(from(limited, limited))).toBe(0);
  });

  it('keeps the engine’s log driver', () => {
    const logOf = (driver: string) =>
      desiredNodes(limited).map(
        ({ container }) => createOptions(container, undefined, driver).HostConfig?.LogConfig,
      )[0];
    expect(logOf('local')).toEqual({ Type: 'local', Config: { 'max-size': '20m', 'max-file': '5' } });
    expect(logOf('journald')).toBeUndefined();
  });
});
