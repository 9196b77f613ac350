/** Confirms a TCP check at the container's own address, because docker-proxy accepts connections for a container that listens nowhere. */
import { isOnLocalBridge } from '../../shared/capabilities/registrar/labels/bridges.js';
import { networkOwner } from '../../shared/capabilities/registrar/labels/ports.js';
import type { InspectedContainer } from '../../shared/capabilities/registrar/labels/types.js';
import { connects } from '../connects.js';
import { readInterfaces } from '../interfaces.js';
import { type Instance, subjectOf } from './instances.js';

/** A port of a container, at the addresses from which Docker may serve its published port. */
interface OwnPort {
  readonly port: number;
  readonly addresses: readonly string[];
}

const isOnBridgeHere = (address: string): boolean => isOnLocalBridge(address, readInterfaces());

export class Listeners {
  readonly #confirmed = new Set<string>();
  readonly #connecting = new Set<string>();

  /** @param isBridged whether a container's IPv4 address is on a bridge of this host */
  constructor(private readonly isBridged = isOnBridgeHere) {}

  /** Returns why instances are not confirmed yet, and connects to each of them until it has accepted once. */
  unconfirmed(instances: readonly Instance[], running: readonly InspectedContainer[]): string[] {
    return instances.flatMap((instance) => {
      const key = `${instance.key} ${instance.service.ID}`;
      const own = this.#confirmed.has(key) ? undefined : this.#ownPortOf(instance, running);
      if (own === undefined) return [];
      if (!this.#connecting.has(key)) void this.#connect(key, own);
      return `${subjectOf(instance)} accepts no connection on its own port ${own.port}. It must listen on 0.0.0.0.`;
    });
  }

  async #connect(key: string, { port, addresses }: OwnPort): Promise<void> {
    this.#connecting.add(key);
    for (const address of addresses)
      if (!this.#confirmed.has(key) && (await connects(address, port))) this.#confirmed.add(key);
    this.#connecting.delete(key);
  }

  /** From this host, an address in an overlay or macvlan network leads nowhere, or to another machine. The agent's check must then do. */
  #ownPortOf({ service, container }: Instance, running: readonly InspectedContainer[]): OwnPort | undefined {
    const target = service.Checks.find(({ TCP }) => TCP !== undefined)?.TCP;
    const found = running.find(({ Id }) => Id === container.id);
    if (target === undefined || found === undefined) return undefined;
    const { Ports, Networks } = networkOwner(found, running)?.NetworkSettings ?? {};
    const [published] =
      Object.entries(Ports ?? {}).find(
        ([port, bindings]) =>
          port.endsWith('/tcp') && bindings?.some(({ HostPort }) => target.endsWith(`:${HostPort}`)),
      ) ?? [];
    const addresses = Object.values(Networks ?? {}).flatMap((network) =>
      network?.IPAddress && this.isBridged(network.IPAddress)
        ? [network.IPAddress, network.GlobalIPv6Address || []].flat()
        : [],
    );
    if (published === undefined || addresses.length === 0) return undefined;
    return { port: Number.parseInt(published, 10), addresses };
  }
}
