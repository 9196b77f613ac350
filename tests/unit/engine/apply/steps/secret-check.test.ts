/** The entrypoint that checks an agent's secret file is used only if a container of the image can run it. */
import { afterEach, expect, it, vi } from 'vitest';
import type { StepContext } from '../../../../../src/main/engine/apply/context.js';
import * as oneOff from '../../../../../src/main/engine/apply/steps/one-off.js';
import { installSecretCheck } from '../../../../../src/main/engine/apply/steps/secret-check.js';
import { desiredNodes } from '../../../../../src/shared/desired/index.js';
import type { ReachableFacts } from '../../../../../src/shared/plan/facts.js';
import { planApply } from '../../../../../src/shared/plan/index.js';
import { FULLY_SECURED, NOT_SECURED } from '../../../../../src/shared/topology/index.js';
import type { Topology } from '../../../../../src/shared/topology/types.js';
import { threeServers } from '../../../plan/fixture.js';
import { applied, at, KNOWN, secured, stepsOfKind } from '../../../plan/secured.js';

afterEach(() => vi.restoreAllMocks());

const PATH = '/opt/consul/.secret/agent/docker-entrypoint.sh';

async function install(change: Partial<Topology> = {}) {
  const topology = threeServers({ secure: FULLY_SECURED, ...change });
  const image = { inspect: async () => ({ Config: { Entrypoint: ['docker-entrypoint.sh'] } }) };
  const connection = { docker: async () => ({ getImage: () => image }), writeFile: vi.fn() };
  const context = { topology, connection, apply: { notes: [] } } as unknown as StepContext;
  const [node] = desiredNodes(topology);
  const path = node && (await installSecretCheck(context, node.container));
  return { path, files: connection.writeFile.mock.calls.length, notes: context.apply.notes?.length };
}

it('is installed for every agent with secrets', async () => {
  vi.spyOn(oneOff, 'runOneOff').mockResolvedValue({ code: 0, output: '' });
  expect(await install()).toEqual({ path: PATH, files: 1, notes: 0 });
  expect(await install({ secure: NOT_SECURED })).toEqual({ path: undefined, files: 0, notes: 0 });
});

it('is left out with a note if the image cannot run it, but not if the connection is lost', async () => {
  vi.spyOn(oneOff, 'runOneOff')
    .mockResolvedValueOnce({ code: 127, output: '' })
    .mockRejectedValueOnce(Object.assign(new Error('permission denied'), { statusCode: 400 }))
    .mockRejectedValueOnce(new Error('connection lost'));
  expect(await install()).toMatchObject({ path: undefined, notes: 1 });
  expect(await install()).toMatchObject({ path: undefined, notes: 1 });
  await expect(install()).rejects.toThrow('connection lost');
});

it.each([true, false])(
  'has a plan start an agent that it keeps refusing; between starts: %s',
  (restarting) => {
    const facts = at([3, 3, 3], applied(secured));
    const { agent: _agent, containers, workdir, ...found } = facts['docker01'] as ReachableFacts;
    const docker01 = {
      ...found,
      containers: containers.map((one) => ({ ...one, restarting, secretCheck: PATH })),
      workdir: { ...workdir, files: workdir.files.filter(({ path }) => !path.endsWith('/secret.json')) },
    };
    const plan = planApply(secured, { ...facts, docker01 }, { secrets: KNOWN });
    for (const kind of ['secret-file', 'container-start'] as const)
      expect(stepsOfKind(plan, kind).map(({ host }) => host)).toEqual(['docker01']);
  },
);
