/** A range of hosts without Docker, whose package source is served from this computer. */
import { rangeDown, rangeUp } from '../../../src/main/range/index.js';
import { readTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { rangeTopology } from '../../support/plain-range.js';
import { type AptServer, aptServer } from './apt-server.js';
import { givenConsul } from './given.js';
import { range, rootScript } from './range.js';

export interface BareRange {
  readonly apt: AptServer;
  /** A document with one server, whose user has sudo. */
  readonly text: string;
  readonly topology: Topology;
  end(): Promise<void>;
}

/** Starts new hosts. They trust the test's key for every source, as they do their distribution's. */
export async function bareRange(count: number): Promise<BareRange> {
  const name = `${range.name}-bare`;
  await rangeDown(name, { engine: false });
  const { hosts } = await rangeUp({ name, hosts: count, bare: true, consul: givenConsul() });
  const apt = await aptServer(hosts[0]?.address.replace(/\d+$/, '1') ?? '', 'bookworm');
  const text = rangeTopology(name, { user: 'op', servers: 1, clients: count - 1 });
  const topology = readTopology(text).topology as Topology;
  for (const host of hosts)
    await rootScript(
      topology,
      host.name,
      `echo '${apt.key}' >/etc/apt/trusted.gpg.d/test.asc
      echo 'deb ${apt.url}/distribution bookworm stable' >/etc/apt/sources.list`,
    );
  const end = async (): Promise<void> => {
    apt.server.close();
    await rangeDown(name, { engine: false });
  };
  return { apt, text, topology, end };
}
