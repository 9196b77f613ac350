/** Plans that start, change and remove registrars. */
import { describe, expect, it } from 'vitest';
import { registrarAcls, registrarToken } from '../../../../src/shared/capabilities/registrar/desired/acl.js';
import {
  FORMER_REGISTRAR_IMAGE,
  REGISTRAR_IMAGE,
} from '../../../../src/shared/capabilities/registrar/desired/image.js';
import { drainUnit, registrarPaths } from '../../../../src/shared/capabilities/registrar/desired/paths.js';
import { CLUSTER_LABEL } from '../../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../../src/shared/digest.js';
import { planDestroy } from '../../../../src/shared/operations/destroy/plan.js';
import type { RegistrarFacts } from '../../../../src/shared/plan/capability-data/registrar.js';
import type { Facts } from '../../../../src/shared/plan/facts.js';
import {
  blockingIssues,
  changeCount,
  driftOf,
  needsName,
  planApply,
} from '../../../../src/shared/plan/index.js';
import { changesHost } from '../../../../src/shared/plan/step-kinds.js';
import type { Plan } from '../../../../src/shared/plan/types.js';
import { english, renderMessages } from '../../../../src/shared/text/index.js';
import { NOT_SECURED } from '../../../../src/shared/topology/index.js';
import type { Topology } from '../../../../src/shared/topology/types.js';
import { bareFacts, threeServers } from '../../plan/fixture.js';
import { before, blockers, KNOWN, knowing, plain, stepsOfKind } from '../../plan/secured.js';
import { changed, IMAGE, running, withRegistrars } from './fixture.js';

const on = threeServers({ registerContainers: {} });
const started = (topology: Topology): Facts =>
  withRegistrars(running(topology), planApply(topology, running(topology)));
const STARTED = started(on);
const DIGEST = `sha256:${'a'.repeat(64)}`;
const UNIT = drainUnit(on.id);
const PATHS = registrarPaths(on.workdir);

const changes = ({ steps }: Plan) => steps.filter(changesHost);
const kinds = (plan: Plan): string[] => changes(plan).map(({ action }) => action.kind);
const asked = ({ issues }: Plan): string[] =>
  issues.flatMap(({ severity, code }) => (severity === 'confirm' ? [code] : []));
const onSecond = (change: (registrar: RegistrarFacts) => RegistrarFacts, facts = STARTED): Facts =>
  changed(facts, ({ registrar = {} }) => ({ registrar: change(registrar) }), 'docker02');
const withContainer = (change: Partial<NonNullable<RegistrarFacts['container']>>): Facts =>
  onSecond(({ container, ...rest }) => ({
    ...rest,
    ...(container && { container: { ...container, ...change } }),
  }));

describe('turning the registrar on', () => {
  it('touches no agent, asks for the socket, and leaves nothing for a second plan', () => {
    const plan = planApply(on, running(on));
    expect(kinds(plan)).toEqual(
      [1, 2, 3].flatMap(() => ['image-pull', 'file', 'file', 'file', 'registrar-run']),
    );
    expect(asked(plan)).toEqual(['registrar-socket']);
    expect(renderMessages(plan.issues.find(({ code }) => code === 'registrar-socket')?.message)).toMatch(
      /root access.*any container may claim any service name/,
    );
    expect(needsName(plan)).toBe(true);
    const again = planApply(on, STARTED);
    expect([changeCount(again), asked(again)]).toEqual([0, []]);
  });

  it('does not give the container the label by which agents are found', () => {
    const [step] = stepsOfKind(planApply(on, running(on)), 'registrar-run');
    expect(step?.action).toMatchObject({ container: { labels: { 'raftyard.registrar': on.id } } });
    expect(step?.action).not.toHaveProperty(['container', 'labels', CLUSTER_LABEL]);
  });

  it('waits for the tokens and the agent of a new secured cluster, and shows no token', () => {
    const secured = { ...on, secure: { ...NOT_SECURED, acl: true } };
    const secrets = knowing({ [registrarToken('node2')]: 'never-shown' });
    const plan = planApply(secured, bareFacts(secured), { secrets });
    expect(stepsOfKind(plan, 'registrar-run')).toHaveLength(3);
    for (const step of stepsOfKind(plan, 'registrar-run'))
      expect([...before(plan, step)]).toEqual(
        expect.arrayContaining(['docker01/acl-tokens/1', `${step.host}/container-run/1`]),
      );
    expect(stepsOfKind(plan, 'secret-file').map(({ action }) => action)).toContainEqual(
      expect.objectContaining({
        path: PATHS.settings,
        mode: 0o600,
        template: expect.stringContaining('acl-registrar/node2'),
      }),
    );
    expect(JSON.stringify(plan)).not.toContain('never-shown');
  });

  it('refuses a container of that name that is not ours, and a Consul without service metadata', () => {
    const foreign = planApply(on, withContainer({ labels: {} }));
    expect(blockingIssues(foreign)).toMatchObject([{ severity: 'conflict', code: 'foreign-container' }]);
    expect(
      stepsOfKind(planDestroy(on, withContainer({ labels: {} })), 'registrar-remove')[1]?.action,
    ).not.toHaveProperty('id');
    const old = { ...on, image: 'consul:1.0.6' };
    expect(blockers(planApply(old, bareFacts(old), { secrets: KNOWN }))).toContain('registrar-version');
  });
});

describe('updating a registrar that keeps containers on their old checks', () => {
  const planWith = (found: RegistrarFacts): Plan =>
    planApply(
      on,
      onSecond((registrar) => ({ ...registrar, program: 'b'.repeat(64), ...found })),
    );

  it.each([
    ['replacement-not-listening', 'SERVICE_CHECK_TCP=false'],
    ['replacement-redirected', 'Check a path that answers 200'],
  ] as const)('is blocked by %s, with the container and its repair', (code, repair) => {
    const plan = planWith({ failingChecks: [{ container: 'shop-web-1', code, id: 'node2:shop-web-1:80' }] });
    expect(renderMessages(blockingIssues(plan))).toMatchObject([
      {
        code: 'check-would-fail',
        host: 'docker02',
        message: expect.stringContaining('shop-web-1'),
        hint: expect.stringContaining(repair),
      },
    ]);
    expect(blockingIssues(planWith({}))).toEqual([]);
  });

  it('warns if that cannot be read', () => {
    expect(planWith({ failingChecksProblem: 'timeout' }).issues).toContainEqual(
      expect.objectContaining({ severity: 'warning', code: 'registrations-unknown' }),
    );
  });
});

describe('the token of a registrar', () => {
  it('writes any service but consul, or only the listed ones', () => {
    const rules = (topology: Topology) => registrarAcls(topology).policies[0]?.rules.split('\n');
    expect(rules(on)).toEqual([
      'node "node1" { policy = "read" }',
      'service_prefix "" { policy = "write" }',
      'service "consul" { policy = "read" }',
    ]);
    const limited = rules({ ...on, registerContainers: { services: ['web', 'api', 'web'] } });
    expect(limited?.filter((rule) => rule.includes('write'))).toEqual([
      'service "api" { policy = "write" }',
      'service "web" { policy = "write" }',
    ]);
    expect(registrarAcls(plain)).toEqual({ policies: [], tokens: [] });
  });
});

describe('the image of a registrar', () => {
  const pulls = (topology: Topology, options = {}) =>
    changes(planApply(topology, running(topology), options))[0]?.action;

  it('needs confirmation unless it is the official one from Docker Hub', () => {
    const other = { ...on, registerContainers: { image: 'example.org/node:22' } };
    expect(asked(planApply(other, STARTED))).toEqual(['registrar-image']);
    const mirrored = { ...on, pull: { mirror: 'mirror.example' } };
    expect(asked(planApply(mirrored, running(mirrored)))).toEqual(['registrar-socket', 'registrar-image']);
    expect(pulls(mirrored)).toMatchObject({ from: `mirror.example/library/${REGISTRAR_IMAGE}` });
    const pinned = { ...on, registerContainers: { image: `${REGISTRAR_IMAGE}@${DIGEST}` } };
    expect(asked(planApply(pinned, STARTED))).toEqual([]);
  });

  it('is still official in an older version, of which a note tells', () => {
    const plan = planApply(
      { ...on, registerContainers: { image: `${FORMER_REGISTRAR_IMAGE}@${DIGEST}` } },
      STARTED,
    );
    expect(asked(plan)).toEqual([]);
    expect(plan.issues.map(({ code }) => code)).toContain('registrar-image-old');
  });

  it('stays the former one on an offline host, until an archive brings the current one', () => {
    const offline = (facts: Facts) =>
      onSecond((found) => ({ ...found, image: IMAGE, formerImage: 'offline' }), facts);
    const second = (plan: Plan) =>
      changes(plan).flatMap(({ host, action }) =>
        host === 'docker02' && action.kind !== 'file' ? action : [],
      );
    const first = planApply(on, offline(running(on)));
    expect(second(first)).toMatchObject([{ container: { image: FORMER_REGISTRAR_IMAGE } }]);
    const facts = offline(withRegistrars(running(on), first));
    const oldArchive = planApply(on, facts, { archive: true, archiveKnown: {} });
    expect(changeCount(oldArchive)).toBe(0);
    expect(oldArchive.issues.map(({ code }) => code)).toContain('registrar-image-old');
    expect(second(planApply(on, facts, { archive: true, archiveKnown: { registrar: true } }))).toMatchObject([
      { kind: 'image-load', reference: REGISTRAR_IMAGE },
      { container: { image: REGISTRAR_IMAGE } },
    ]);
  });

  it('stays the one that each offline host has, also if the document pins it', () => {
    const formerReference = 'node:24.22.0-alpine3.24';
    const notes = (plan: Plan) =>
      renderMessages(plan.issues).flatMap(({ code, message }) =>
        code === 'registrar-image-old' ? message : [],
      );
    const facts = onSecond(
      (found) => ({ ...found, image: IMAGE, formerImage: 'offline', formerReference }),
      running(on),
    );
    const plan = planApply(on, facts);
    expect(stepsOfKind(plan, 'registrar-run')[1]?.action).toMatchObject({
      container: { image: formerReference },
    });
    expect(notes(plan)).toEqual([expect.stringContaining(`keeps ${formerReference} on docker02`)]);
    const pinned = { ...on, registerContainers: { image: `${formerReference}@${DIGEST}` } };
    expect(notes(planApply(pinned, STARTED))).toEqual([
      expect.stringContaining(`registrar on ${formerReference}`),
    ]);
  });

  it('is the former one on a processor that the current one does not support', () => {
    const facts = onSecond((found) => ({ ...found, formerImage: 'platform' }), running(on));
    expect(stepsOfKind(planApply(on, facts), 'image-pull').map(({ action }) => action)).toEqual(
      [REGISTRAR_IMAGE, FORMER_REGISTRAR_IMAGE, REGISTRAR_IMAGE].map((reference) => ({
        kind: 'image-pull',
        reference,
      })),
    );
  });

  it('gets the login only at the registry that it is for', () => {
    const pull = { user: 'deploy', password: 'prompt' };
    expect(pulls({ ...on, pull })).toHaveProperty('user', 'deploy');
    expect(pulls({ ...on, pull, image: 'registry.example/consul:1.20.1' })).not.toHaveProperty('user');
    expect(pulls({ ...on, pull, registerContainers: { image: 'evil.example/node:22' } })).not.toHaveProperty(
      'user',
    );
  });

  it('is loaded from an archive that has it, and pulled otherwise', () => {
    expect(pulls(on, { archive: true, archiveKnown: { registrar: true } })?.kind).toBe('image-load');
    expect(pulls(on, { archive: true, archiveKnown: {} })?.kind).toBe('image-pull');
  });

  it('counts as the pinned one only by its digest, or by the record of a verified archive', () => {
    const pinned = { ...on, registerContainers: { image: `${REGISTRAR_IMAGE}@${DIGEST}` } };
    const facts = started(pinned);
    expect(stepsOfKind(planApply(pinned, facts), 'image-pull')).toHaveLength(3);
    const pulled = changed(facts, ({ registrar }) => ({
      registrar: { ...registrar, image: { ...IMAGE, digests: [DIGEST] } },
    }));
    expect(changeCount(planApply(pinned, pulled))).toBe(0);
    const record = { path: PATHS.proven, mode: 0o644, sha256: sha256Hex(`${DIGEST} ${IMAGE.id}\n`) };
    const loaded = changed(facts, ({ workdir }) => ({
      workdir: { ...workdir, files: [...workdir.files, record] },
    }));
    expect(changeCount(planApply(pinned, loaded))).toBe(0);
  });
});

describe('drift of a registrar', () => {
  it.each([
    ['stopped', withContainer({ running: false }), 'node2: the registrar is not running'],
    ['removed', onSecond(({ container: _, ...rest }) => rest), 'node2: there is no registrar'],
    [
      'older than this Raftyard',
      onSecond((found) => ({ ...found, program: sha256Hex('newer') })),
      'node2: the registrar has a different image, program or settings',
    ],
  ])('is seen and repaired when it is %s', (_name, facts, what) => {
    const plan = planApply(on, facts);
    expect(changes(plan).map(({ id }) => id)).toEqual(['docker02/registrar-run/1']);
    expect(renderMessages(driftOf(on, facts, plan)).groups).toMatchObject([
      { cause: 'registrar', differences: [{ what }] },
    ]);
  });

  it('is repaired when its unit is missing', () => {
    const plan = planApply(
      on,
      onSecond((found) => ({ ...found, needsUnit: true })),
    );
    expect(changes(plan).map(({ action }) => action)).toMatchObject([
      { path: PATHS.drain },
      { path: UNIT.path },
      { cause: 'unit', unit: UNIT.name },
    ]);
  });

  it('follows a change of the allowed names without asking again', () => {
    const plan = planApply({ ...on, registerContainers: { services: ['web'] } }, STARTED);
    expect(kinds(plan)).toEqual([1, 2, 3].flatMap(() => ['file', 'registrar-run']));
    expect(asked(plan)).toEqual([]);
    expect(english(changes(plan)[1]?.after ?? '')).toContain('only the registrar refuses others: web');
  });
});

describe('removing registrars', () => {
  it('deregisters their services when they are turned off, also if only files are left', () => {
    const plan = planApply(
      plain,
      onSecond(() => ({})),
    );
    // No check stores one byte any longer, so the agents stream again.
    expect(stepsOfKind(plan, 'container-replace')).toHaveLength(3);
    expect(stepsOfKind(plan, 'registrar-remove').map(({ action }) => action)).toMatchObject(
      [1, 2, 3].map((n) => ({
        folder: PATHS.root,
        deregister: { agent: { name: `node${n}` }, required: true },
      })),
    );
  });

  it('is part of destroy, whatever the document says, and precedes the removal of its folder', () => {
    const plan = planDestroy(plain, STARTED, { snapshot: false });
    expect(stepsOfKind(plan, 'registrar-remove')).toHaveLength(3);
    for (const step of stepsOfKind(plan, 'file-remove'))
      expect(before(plan, step)).toContain(`${step.host}/registrar-remove/1`);
  });

  it('deregisters on all hosts before any server stops if the data is kept', () => {
    const plan = planDestroy(on, STARTED, { keepData: true, snapshot: false });
    const removals = stepsOfKind(plan, 'registrar-remove');
    expect(removals.map(({ action }) => action)).toMatchObject(
      [1, 2, 3].map(() => ({ deregister: { required: false } })),
    );
    for (const step of stepsOfKind(plan, 'container-remove'))
      expect([...before(plan, step)]).toEqual(expect.arrayContaining(removals.map(({ id }) => id)));
  });

  it.each([true, false])('happens when a node leaves (data kept: %s)', (keepData) => {
    const two = {
      ...on,
      datacenters: on.datacenters.map((one) => ({ ...one, nodes: one.nodes.slice(0, 2) })),
    };
    const plan = planApply(two, STARTED, { keepData, snapshot: false });
    expect(stepsOfKind(plan, 'registrar-remove').map(({ host }) => host)).toEqual(['docker03']);
    const [leave] = stepsOfKind(plan, 'leave');
    expect(leave && before(plan, leave).has('docker03/registrar-remove/1')).toBe(keepData);
  });

  it('leaves the folder in place if another user could redirect its path', () => {
    const facts = changed(STARTED, ({ workdir }) => ({ workdir: { ...workdir, changeable: '/opt' } }));
    expect(stepsOfKind(planDestroy(on, facts), 'registrar-remove')[0]?.action).toEqual({
      kind: 'registrar-remove',
      id: 'registrar-docker01',
      lastAnswers: '/etc/raftyard-resolver-11111111/last-answers',
      unit: UNIT.name,
    });
  });
});

it.each<[RegistrarFacts, string]>([
  [
    { running: [{ id: 'a', name: 'shop-1', services: ['web'], ignoresVariables: false }] },
    'will be registered: shop-1 as web.',
  ],
  [{ running: [{ id: 'a', name: 'oracle', services: [], ignoresVariables: true }] }, 'variables of oracle.'],
  [{ runningProblem: 'timeout' }, 'Could not read which containers will be registered: timeout'],
])('says what becomes of running containers, which do not change the ID of the plan: %j', (found, text) => {
  const plan = planApply(
    on,
    onSecond((registrar) => ({ ...registrar, ...found }), running(on)),
  );
  expect(plan.issues.map(({ message }) => english(message))).toContainEqual(expect.stringContaining(text));
  expect(plan.id).toBe(planApply(on, running(on)).id);
});

describe('the program redeploy', () => {
  const path = '/opt/consul/redeploy';
  const present = (redeploy: 'ours' | 'foreign'): Facts =>
    changed(STARTED, ({ registrar, workdir }) => ({
      registrar: { ...registrar, redeploy },
      workdir: { ...workdir, files: [...workdir.files, { path, mode: 0o755, sha256: 'found' }] },
    }));
  const removed = (plan: Plan) =>
    plan.steps.filter(({ action }) => action.kind === 'file-remove' && action.path === path);

  it('is written without restarting the registrar', () => {
    const plan = planApply(
      on,
      onSecond((registrar) => ({ ...registrar, needsRedeploy: true })),
    );
    expect(changes(plan)).toMatchObject([{ host: 'docker02', action: { kind: 'file', path, mode: 0o755 } }]);
  });

  it('is removed with the registrar', () => {
    expect(removed(planApply(threeServers(), present('ours')))).toHaveLength(3);
    expect(removed(planDestroy(on, present('ours')))).toHaveLength(3);
  });

  it('leaves a user’s file of that name, and blocks nothing', () => {
    const plan = planApply(on, present('foreign'));
    expect([changeCount(plan), blockingIssues(plan)]).toEqual([0, []]);
    expect(plan.issues.filter(({ code }) => code === 'redeploy-taken')).toHaveLength(3);
    expect(removed(planDestroy(on, present('foreign')))).toEqual([]);
  });
});

describe('the hosts by which redeploy names the nodes', () => {
  const knowingHosts = (hosts: string | undefined): Facts =>
    onSecond(({ container, ...rest }) => {
      const { 'raftyard.hosts': _known, ...labels } = container?.labels ?? {};
      const wanted = hosts === undefined ? labels : { ...labels, 'raftyard.hosts': hosts };
      return { ...rest, ...(container && { container: { ...container, labels: wanted } }) };
    });

  it('are the last argument of a new registrar', () => {
    const [step] = stepsOfKind(planApply(on, running(on)), 'registrar-run');
    const hosts = '--hosts={"node1":"docker01","node2":"docker02","node3":"docker03"}';
    expect(step?.action).toHaveProperty(['container', 'command'], expect.arrayContaining([hosts]));
  });

  it('replace a registrar that knows wrong ones, but not one that lacks some or all', () => {
    expect(kinds(planApply(on, knowingHosts('{"node3":"docker09"}')))).toEqual(['registrar-run']);
    expect(kinds(planApply(on, knowingHosts('{"node1":"docker01","node9":"docker09"}')))).toEqual([]);
    expect(kinds(planApply(on, knowingHosts(undefined)))).toEqual([]);
  });
});
