/** A check of the document that stores part of a character is reported by the apply and by `status`. */
import { expect, it } from 'vitest';
import { toCheck } from '../../../../../src/main/engine/agents/answers.js';
import type { StepContext } from '../../../../../src/main/engine/apply/context.js';
import { waitForServices } from '../../../../../src/main/engine/apply/steps/services.js';
import { topologyOf } from '../../../../../src/main/engine/state/topology-of.js';
import type { HttpRequest } from '../../../../../src/main/host/types.js';
import { notesOf } from '../../../../../src/shared/desired/services.js';
import { complete } from '../../../../../src/shared/reading.js';
import { english, type Message } from '../../../../../src/shared/text/index.js';
import { healthy, liveStateOf, withReadings } from '../../../live/fixture.js';

const topology = topologyOf(`raftyard: 2
id: 5b0d7a52-93f4-4e0b-8a7c-d1e2f3a4b5c6
name: shop
image: hashicorp/consul:1.16.3
hosts: [{ name: a, address: 192.0.2.1 }]
datacenters:
  - name: dc1
    nodes:
      - name: node1
        host: a
        bootstrap: true
        services: [{ name: web, checks: [{ http: 'http://127.0.0.1/', interval: 5s }] }]
`);
const NOTES = notesOf(topology.datacenters[0]?.nodes[0]?.services?.[0]?.checks[0] ?? {});
const stored = (body: string): string => `HTTP GET http://127.0.0.1/: 200 OK Output: ${body}`;
const NAMES_SERVICE_AND_VALUE = expect.stringMatching(/check of web on .*node1.*output_max_size: false/);

/** Returns the notes of an apply in which the agent reports these outputs, one after another. */
async function notesAfter(...outputs: string[]): Promise<string[]> {
  const notes: Message[] = [];
  const check = { Node: 'node1', CheckID: 'c', Status: 'passing', ServiceID: 'web', ServiceName: 'web' };
  const answerTo = (path: string): unknown => {
    if (path === '/v1/agent/checks') return { c: { ...check, Notes: NOTES, Output: outputs.shift() } };
    return path.startsWith('/v1/health/') ? [] : null;
  };
  const http = async ({ path }: HttpRequest) => ({
    status: 200,
    headers: {},
    body: JSON.stringify(answerTo(path)),
  });
  await waitForServices({ kind: 'services', registered: [], gone: [] }, {
    topology,
    connection: { host: { name: 'a' }, http },
    step: { node: 'node1' },
    nodes: new Map(),
    apply: { notes },
    signal: new AbortController().signal,
  } as unknown as StepContext);
  return notes.map((note) => english(note));
}

it('warns in the apply, once the check has run with its new size', async () => {
  expect(await notesAfter('', stored('正常'), stored('\uFFFD'))).toEqual([NAMES_SERVICE_AND_VALUE]);
});

it.each([stored('k'), stored(''), 'connection refused'])('does not warn of the output %j', async (output) => {
  expect(await notesAfter(output)).toEqual([]);
});

it('is a problem in the status, unless the output is whole or a registrar adjusts it', () => {
  const problemsOf = (body: string, notes = NOTES): string[] => {
    const place = { node: 'node1', check: 'c', name: 'c', serviceId: 'web', service: 'web' };
    const checks = complete([toCheck({ ...place, status: 'passing', notes, output: stored(body) })]);
    return liveStateOf(withReadings(healthy(), { checks }))
      .problems.filter(({ code }) => code === 'check-output-cut')
      .map(({ message, hint = '' }) => `${english(message)} ${english(hint)}`);
  };
  expect(problemsOf('\uFFFD')).toEqual([NAMES_SERVICE_AND_VALUE]);
  expect([problemsOf('正常'), problemsOf('\uFFFD', '')]).toEqual([[], []]);
});
