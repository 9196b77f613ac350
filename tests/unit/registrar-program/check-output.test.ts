import { expect, it } from 'vitest';
import { withWholeOutput } from '../../../src/registrar/check-output.js';
import { mapContainers } from '../../../src/shared/capabilities/registrar/labels/mapping.js';
import { container } from '../container-labels/container.js';

const SUMMARY = 'HTTP GET http://10.0.0.1:8080/: 200 OK Output: ';

function checkAfter(output: string, options = {}) {
  const containers = [container('a', { labels: { SERVICE_CHECK_HTTP: '/' } })];
  const [service] =
    mapContainers(containers, { node: 'n1', address: '10.0.0.1', ...options })[0]?.services ?? [];
  return service && withWholeOutput(service, output).Checks[0];
}

/** Returns the output of a check as Consul cuts it. */
const outputOf = (body: string, size = 4096): string =>
  SUMMARY + Buffer.from(body).subarray(-size).toString();

it.each([
  ['', 1],
  ['{"状态":"正常"}', 1],
  ['santé', 2],
  ['正常', 3],
  ['up 👍', 4],
])('stores the last character of %j, which takes %i bytes', (body, bytes) => {
  // From a new check, one with a limit for another body, and one of an earlier registrar.
  for (const first of [1, 2, 3, 4, 4096]) {
    let size = first;
    for (let run = 0; run < 2; run++) size = checkAfter(outputOf(body, size))?.OutputMaxSize ?? 0;
    expect(size).toBe(bytes);
    expect(checkAfter(outputOf(body, size))).not.toHaveProperty('Notes');
  }
});

it.each([outputOf('正常', 1), outputOf('a whole body'), SUMMARY + '\uFFFD'.repeat(99)])(
  'has notes, whose removal updates the catalog, and at most 4 bytes after %j',
  (output) => {
    expect(checkAfter(output)).toHaveProperty('Notes');
    expect(checkAfter(output)?.OutputMaxSize).toBeLessThanOrEqual(4);
  },
);

it('leaves a check alone after an error, and with checkOutput', () => {
  expect(checkAfter('Get "http://10.0.0.1:8080/": é')).toEqual(checkAfter(''));
  expect(checkAfter(outputOf('正常'), { checkOutput: true })).toEqual(checkAfter('', { checkOutput: true }));
});
