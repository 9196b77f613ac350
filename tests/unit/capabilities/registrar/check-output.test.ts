/** The registrar's HTTP checks store no response body, and a hint says how to see it. */
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { mappingOptions } from '../../../../src/shared/capabilities/registrar/desired/container.js';
import { mapContainers } from '../../../../src/shared/capabilities/registrar/labels/mapping.js';
import { evaluate } from '../../../../src/shared/doctor/index.js';
import { parseReport } from '../../../../src/shared/doctor/report.js';
import { checkHint, responseHint } from '../../../../src/shared/live/check-response.js';
import { checkLabelNotes } from '../../../../src/shared/live/lookup.js';
import { complete } from '../../../../src/shared/reading.js';
import { english } from '../../../../src/shared/text/index.js';
import { readTopology, serialiseTopology } from '../../../../src/shared/topology/index.js';
import type { RegisterContainers } from '../../../../src/shared/topology/register-containers.js';
import { container, type Run } from '../../container-labels/container.js';
import { healthy, liveStateOf, withReadings } from '../../live/fixture.js';
import { threeServers } from '../../plan/fixture.js';

function checkOf(run: Run, registerContainers: RegisterContainers = {}) {
  const { topology } = readTopology(serialiseTopology(threeServers({ registerContainers })));
  const options = topology && mappingOptions(topology, { node: 'n1', advertise: '10.0.0.1' });
  return options && mapContainers([container('a', run)], options)[0]?.services[0]?.Checks[0];
}

describe('the output of an HTTP check', () => {
  const WISHES = { SERVICE_CHECK_OUTPUT: 'true', SERVICE_CHECK_OUTPUT_MAX_SIZE: '4096' };

  it.each<Run>([
    { labels: { SERVICE_CHECK_HTTP: '/' } },
    { labels: { SERVICE_CHECK_HTTPS: '/' } },
    { labels: { SERVICE_80_CHECK_HTTP: '/', SERVICE_80_CHECK_HTTP_METHOD: 'POST' } },
    { labels: { SERVICE_CHECK_HTTP: '/', ...WISHES } },
    { env: ['SERVICE_CHECK_HTTP=/'] },
  ])('has a body only if the document says so, for %j', (run) => {
    expect(checkOf(run)).toHaveProperty('OutputMaxSize', 1);
    expect(checkOf(run, { checkOutput: false })).toHaveProperty('OutputMaxSize', 1);
    const { OutputMaxSize: _, ...unlimited } = checkOf(run) ?? {};
    expect(checkOf(run, { checkOutput: true })).toEqual(unlimited);
  });
});

describe('the hint for a failing check', () => {
  const CURL = 'curl -giL --proto-redir -all,http,https';
  const commandFor = (output: string, name = 'HTTP check') =>
    english(responseHint({ name, output }) ?? '').split('`')[1];

  it.each([
    ['HTTP GET http://10.0.0.1:8080/up: 503 Service Unavailable', `${CURL} http://10.0.0.1:8080/up`],
    ['HTTP HEAD http://[fd00::1]:80/: 404 Not Found', `${CURL} -I 'http://[fd00::1]:80/'`],
    ['HTTP POST http://10.0.0.1:80/a:b: 500 Oops', `${CURL} -X POST http://10.0.0.1:80/a:b`],
    ["HTTP GET http://10.0.0.1:80/';$(id): 500 Oops", `${CURL} 'http://10.0.0.1:80/'\\'';$(id)'`],
    ['HTTP GET http://10.0.0.1:80/: 500 http://10.0.0.2:80/: 500', `${CURL} http://10.0.0.1:80/`],
  ])('repeats the request of %s', (output, command) => {
    expect(commandFor(output)).toBe(command);
  });

  it('is given for the checks of the registrar, and no others', () => {
    const { Name, HTTP } = checkOf({ labels: { SERVICE_CHECK_HTTPS: '/' } }) ?? {};
    const output = `HTTP GET ${HTTP}: 500 Oops`;
    expect(commandFor(output, Name)).toBe(`${CURL.replace('-giL', '-gikL')} ${HTTP}`);
    expect(commandFor(output, 'TTL check')).toBeUndefined();
  });

  it.each([
    'Get "http://10.0.0.2:80/chosen": dial tcp 10.0.0.2:80: connect: connection refused',
    'HTTP PUT http://10.0.0.1:8500/v1/agent/leave: 500 Oops',
    'HTTP GET http://127.0.0.1:8500/: 500 Oops',
    'HTTP GET http://example.com:80/: 500 Oops',
    'HTTP GET http://10.0.0.1:80@example.com/: 500 Oops',
    'HTTP GET http://10.0.0.1:80/\u202e: 500 Oops',
    'HTTP GET file:///etc/shadow: 500 Oops',
  ])('has no command for %s', (output) => {
    expect(commandFor(output)).toBeUndefined();
  });

  it('sends the headers of a check with a host, follows no redirect, and advises another path', () => {
    const labels = { SERVICE_CHECK_HTTP: '/', SERVICE_CHECK_HTTP_HOST: 'shop.example:8443' };
    const { Name: name = '', HTTP } = checkOf({ labels }) ?? {};
    expect(english(checkHint({ name, output: `HTTP GET ${HTTP}: 302 Found` }) ?? '')).toContain(
      `answers 200. To see the response, run \`curl -gi -H 'Host: shop.example:8443' -H 'X-Forwarded-Proto: https' ${HTTP}\``,
    );
  });

  it('names the label once in a lookup, and only for a check of the registrar that lacks it', () => {
    const output = 'HTTP GET http://10.0.0.1:8080/: 400 Bad Request';
    const instances = ['Service check', 'HTTP check for a', 'HTTP check', 'HTTPS check'].map((name) => ({
      ...{ node: 'node1', id: name, address: '10.0.0.1', port: 8080, tags: [], nodeChecks: [] },
      checks: [{ id: 'service:web', name, status: 'critical' as const, output }],
    }));
    expect(checkLabelNotes(instances)).toMatchObject([{ code: 'check-labels', id: 'HTTP check' }]);
  });

  it('is part of the problem in status', () => {
    const check = {
      ...{ node: 'node1', id: 'service:web-1', name: 'HTTP check', serviceId: 'web-1', service: 'web' },
      ...{ status: 'critical' as const, output: 'HTTP GET http://10.0.0.1:8080/up: 500 Oops' },
    };
    const { problems } = liveStateOf(withReadings(healthy(), { checks: complete([check]) }));
    expect(problems.map(({ hint = '' }) => english(hint))).toEqual([
      `To see the response, run \`${CURL} http://10.0.0.1:8080/up\` on the container’s host.`,
    ]);
  });

  function adviceOfDoctor(change = (report: string) => report): string {
    const file = 'tests/fixtures/doctor-reports/proxy-and-own-recursor.json.br';
    const text = brotliDecompressSync(readFileSync(file))
      .toString()
      .replace('".example.com"', '"198.18.0.0/15"')
      .replaceAll("Service 'web' check", 'HTTP check');
    const { findings } = evaluate(parseReport(change(text), file).evidence);
    return english(findings.find(({ code }) => code === 'check-rejected')?.next ?? '');
  }

  it.each([
    'HTTP GET http://198.18.7.11:8080/health: 400 Bad Request',
    'Get https://198.18.7.11:8080/health: http: server gave HTTP response to HTTPS client',
    'Get https://shop.example/health: dial tcp: lookup shop.example: no such host',
  ])('makes doctor advise the label for %s', (output) => {
    const advice = adviceOfDoctor((report) => report.replaceAll(/HTTP GET http[^"]*/g, output));
    expect(advice).toContain('SERVICE_CHECK_HTTP_HOST');
  });

  it('follows the advice of doctor', () => {
    expect(adviceOfDoctor()).toContain(
      `without a login. To see the response, run \`${CURL} http://198.18.7.11:8080/health\``,
    );
  });
});
