/**
 * Parses the unencrypted start of an SSH server's output: any preceding text, its version, and its algorithms (RFC 4253, sections 4.2 and
 * 7.1).
 */
import type { Duplex } from 'node:stream';
import { oneLine } from '../../../shared/clean.js';
import type { Offer } from './algorithms.js';
import { fieldsOf } from './wire.js';

const MAX_BYTES = 64 * 1024;
const VERSION = /^SSH-[^\n]*\n/m;
const KEXINIT = 20;

/** Observes the stream until the server has sent its algorithms. */
export class ServerHello {
  #data = Buffer.alloc(0);
  /** null until the server has sent its list. */
  offer: Offer | null = null;

  /** @param stream must be paused, or earlier data is missed */
  listenTo(stream: Duplex): void {
    const listen = (chunk: Buffer): void => {
      this.#data = Buffer.concat([this.#data, chunk]);
      this.offer = this.#read();
      if (this.offer !== null || this.#data.length > MAX_BYTES) stream.removeListener('data', listen);
    };
    stream.on('data', listen);
  }

  /** true if it is an SSH server, not only something that accepts connections. */
  get identified(): boolean {
    return VERSION.test(this.#data.toString('latin1'));
  }

  /** Text from a server that closes the connection instead of identifying itself: `Exceeded MaxStartups`. */
  get words(): string {
    return this.identified ? '' : oneLine(this.#data.toString('utf8'));
  }

  #read(): Offer | null {
    const version = VERSION.exec(this.#data.toString('latin1'));
    if (version === null) return null;
    const packet = this.#data.subarray(version.index + version[0].length);
    if (packet.length < 6 || packet.length < 4 + packet.readUInt32BE(0) || packet[5] !== KEXINIT) return null;
    // Length, padding length, message number and a cookie of 16 bytes come first.
    // Markers of protocol extensions are no algorithms.
    const [kex = [], serverHostKey = [], cipher = [], , hmac = []] = fieldsOf(packet.subarray(22)).map(
      (list) =>
        list
          .toString('latin1')
          .split(',')
          .filter((name) => !/^(ext-info|kex-strict)-/.test(name)),
    );
    return { kex, serverHostKey, cipher, hmac };
  }
}
