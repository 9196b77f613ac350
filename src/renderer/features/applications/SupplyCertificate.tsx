import { Select } from '@mantine/core';
import { imageFamily } from '../../../shared/consul/index.js';
import { certificateOf, tlsAgents } from '../../../shared/desired/tls.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/index.js';
import { supplyCertificate } from '../../commands/keys.js';
import { useSay } from '../../i18n/index.js';
import { machineOf } from '../../stores/machines.js';

/** Asks for a node, and then for the files of its certificate. */
export function SupplyCertificate({ topology }: { readonly topology: Topology }) {
  const label = useSay()(msg`Import certificate for…`);
  const agents = tlsAgents(topology, () => imageFamily(topology.image));
  const nodes = agents.flatMap((agent) => certificateOf(agent)?.node ?? []);
  return (
    <Select
      size="xs"
      searchable
      limit={50}
      aria-label={label}
      placeholder={label}
      value={null}
      data={nodes.map((node) => ({ value: node, label: machineOf(node) }))}
      onOptionSubmit={supplyCertificate}
    />
  );
}
