/** The SSH client interface of a host connection, implemented by the ssh2 library and by OpenSSH through its control socket. */
import type { Duplex, Readable } from 'node:stream';

type Opened<T> = (error: Error | undefined, channel: T) => void;

/** A channel in which a command runs: its input and output; `exit` carries the exit code, or null and the name of a signal. */
export interface SshChannel extends Duplex {
  readonly stdin: Duplex;
  readonly stderr: Readable;
  close(): void;
}

/** The event of a channel that the host has closed. `close` may come earlier, or wait for its output to be read. */
export const CLOSED_BY_HOST = 'closed-by-host';

/** An authenticated connection. Errors of refused channels have the `reason` of RFC 4254, section 5.1. */
export interface SshClient {
  exec(command: string, done: Opened<SshChannel>): unknown;
  forwardOut(
    fromAddress: string,
    fromPort: number,
    address: string,
    port: number,
    done: Opened<Duplex>,
  ): unknown;
  openssh_forwardOutStreamLocal(path: string, done: Opened<Duplex>): unknown;
  /** Emitted once, when the connection is lost or closed. */
  once(event: 'close', listener: () => void): unknown;
  removeListener(event: 'close', listener: () => void): unknown;
  end(): unknown;
  destroy(): unknown;
}
