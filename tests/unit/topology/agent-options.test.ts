import { expect, it } from 'vitest';
import { english } from '../../../src/shared/text/index.js';
import { readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import { threeServers } from '../plan/fixture.js';

it('warns of an agent option that Consul does not have, and suggests the one that was meant', () => {
  const agentOptions = ['-log-level=debug', '-ui-content-path=/ui/', '-loglevel=debug'];
  const { topology, findings } = readTopology(serialiseTopology(threeServers({ agentOptions })));
  const unknown = findings.filter(({ code }) => code === 'unknown-option');
  expect(topology).toBeDefined();
  expect(unknown).toMatchObject([{ severity: 'warning', path: ['agentOptions', 2] }]);
  expect(unknown.map(({ message }) => english(message)).join()).toContain('did you mean "log-level"?');
});

it('warns of the option that lets anyone who registers a service run commands', () => {
  const text = serialiseTopology(threeServers({ agentOptions: ['-enable-script-checks'] }));
  expect(readTopology(text).findings).toContainEqual(
    expect.objectContaining({ code: 'remote-script-checks', severity: 'warning' }),
  );
});
