/** The script with which exports set up the tunnel. */
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { tunnelScript } from '../../../src/shared/capabilities/tunnel/export/script.js';
import { desiredNodes } from '../../../src/shared/desired/index.js';
import { readTopology, serialiseTopology, setField } from '../../../src/shared/topology/index.js';
import { servers } from '../plan/six-hosts.js';

it('is accepted by shellcheck, and names every peer', () => {
  const { topology } = readTopology(setField(serialiseTopology(servers(3)), ['tunnel'], true));
  const [node] = topology === undefined ? [] : desiredNodes(topology);
  if (node?.tunnel === undefined) throw new Error('the document has no tunnel');
  const input = tunnelScript(node, node.tunnel);
  execFileSync('shellcheck', ['--shell=sh', '--severity=style', '-'], { input });
  expect(input.match(/^Endpoint = .*/gm)).toEqual([
    'Endpoint = 192.0.2.2:51871',
    'Endpoint = 192.0.2.3:51871',
  ]);
});
