import { connect } from 'node:net';

const TIMEOUT_MS = 5000;

/** Returns whether a TCP port accepts a connection, which it closes at once. */
export function connects(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: TIMEOUT_MS });
    const end = (isAccepted: boolean) => () => {
      socket.destroy();
      resolve(isAccepted);
    };
    socket.on('connect', end(true)).on('timeout', end(false)).on('error', end(false));
  });
}
