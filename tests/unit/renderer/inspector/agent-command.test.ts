import { expect, it } from 'vitest';
import { agentCommand } from '../../../../src/renderer/features/topology/inspector/agent-command.js';
import { desiredNodes } from '../../../../src/shared/desired/index.js';
import { readTopology } from '../../../../src/shared/topology/index.js';
import { documentOf } from '../../../bench/lib/documents.mjs';

it.each(['', 'secure: {gossip: true, tls: true, acl: true}\n', 'dns: {hosts: true}\napi: containers\n'])(
  'shows the same command as the plan, with the settings %j',
  (settings) => {
    const { topology, findings } = readTopology(documentOf(12, 2) + settings);
    if (topology === undefined) throw new Error(JSON.stringify(findings));
    for (const { node, container } of desiredNodes(topology))
      expect(agentCommand(topology, node)).toEqual(container.command);
  },
);
