/** A TCP relay on loopback that delays both directions, and counts sequential round trips. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/** Returns a function that runs actions in their order, each no earlier than its delay. */
function delayLine() {
  const due = [];
  const next = () => {
    while (due.length > 0 && due[0].at <= performance.now()) due.shift().action();
    if (due.length > 0) setTimeout(next, Math.max(0, due[0].at - performance.now()));
  };
  return (ms, action) => {
    if (due.push({ at: performance.now() + ms, action }) === 1) next();
  };
}

/** Relays to ports of 127.0.0.1. TCP's own handshake and slow start are not delayed. */
export class Relay {
  /** Can be changed at any time. */
  roundTripMs = 0;
  /**
   * The longest chain of requests and responses so far, over all connections: what the client sends is taken to depend on everything that
   * it has received. Unlike a time, this leaves out waiting for a processor, but it includes polling.
   */
  depth = 0;
  #servers = [];
  #sockets = new Set();

  /** Returns a new port that leads to `port`. */
  async to(port) {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (near) => this.#join(near, port));
    this.#servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return server.address().port;
  }

  #join(near, port) {
    const far = connect({ host: '127.0.0.1', port, allowHalfOpen: true, noDelay: true });
    const host = { depth: this.depth };
    this.#carry(near, far, () => this.depth + 1, host);
    this.#carry(far, near, () => host.depth, this);
  }

  #carry(from, to, depthNow, receiver) {
    const line = delayLine();
    const later = (action) => line(this.roundTripMs / 2, action);
    this.#sockets.add(from);
    from.on('data', (chunk) => {
      const depth = depthNow();
      later(() => {
        if (!to.writable) return;
        receiver.depth = Math.max(receiver.depth, depth);
        to.write(chunk);
      });
    });
    from.on('end', () => later(() => to.end()));
    from.on('error', () => later(() => to.destroy()));
    from.on('close', () => this.#sockets.delete(from));
  }

  close() {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
