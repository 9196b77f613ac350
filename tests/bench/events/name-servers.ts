/** The two upstream name servers of a range. They are containers beside the hosts, so that no event on a host affects them. */
import { readFileSync } from 'node:fs';
import Docker from 'dockerode';
import type { Machine } from '../../lifecycle/machine.js';
import { OUTSIDE_ADDRESS, OUTSIDE_NAME } from '../../lookups/upstream.mjs';

const PROGRAM = readFileSync(new URL('../../lookups/upstream.py', import.meta.url), 'utf8');
const LABEL = 'raftyard.test.name-server';
/** The last bytes of the addresses of two pairs, above those of any host. */
const ADDRESSES = [201, 202, 203, 204];

export class NameServers {
  readonly #docker: Docker;

  constructor(private readonly machines: readonly [Machine, ...Machine[]]) {
    this.#docker = new Docker({ socketPath: machines[0].range.engine.socket });
  }

  async #existing(): Promise<{ readonly byte: number; readonly container: Docker.Container }[]> {
    const filters = { label: [LABEL], network: [this.machines[0].range.network] };
    return (await this.#docker.listContainers({ all: true, filters }))
      .map(({ Id, Labels }) => ({ byte: Number(Labels[LABEL]), container: this.#docker.getContainer(Id) }))
      .sort((a, b) => a.byte - b.byte);
  }

  /** Starts a server, and returns its address. It has a host's labels, so it is removed with the range. */
  async #start(byte: number): Promise<string> {
    const [{ host, range }] = this.machines;
    const { Image, Config } = await this.#docker.getContainer(host.container).inspect();
    const address = host.address.replace(/\d+$/, `${byte}`);
    const container = await this.#docker.createContainer({
      Image,
      Labels: { ...Config.Labels, [LABEL]: `${byte}` },
      Cmd: ['python3', '-c', PROGRAM, address, '/dev/null', `${OUTSIDE_NAME}=${OUTSIDE_ADDRESS}`],
      HostConfig: { NetworkMode: range.network },
      NetworkingConfig: { EndpointsConfig: { [range.network]: { IPAMConfig: { IPv4Address: address } } } },
    });
    await container.start();
    return address;
  }

  /** Starts two servers at new addresses, names them in each host's resolv.conf, and removes any former ones. */
  async replace(): Promise<void> {
    const former = await this.#existing();
    const free = ADDRESSES.filter((byte) => !former.some((server) => server.byte === byte));
    const addresses = await Promise.all(free.slice(0, 2).map((byte) => this.#start(byte)));
    // A practice host restores its resolv.conf from the second file when it boots.
    const write = `printf 'nameserver %s\\n' ${addresses.join(' ')} | tee /etc/resolv.conf /etc/raftyard-resolv.conf`;
    await Promise.all(this.machines.map((machine) => machine.run(write)));
    await Promise.all(former.map(({ container }) => container.remove({ force: true })));
  }

  async signalFirst(signal: 'STOP' | 'CONT' | 'USR1'): Promise<void> {
    const [first] = await this.#existing();
    if (first === undefined) throw new Error('the range has no name server');
    await first.container.kill({ signal });
  }
}
