/** Packets between OpenSSH's control socket and its clients. Source: PROTOCOL.mux of OpenSSH, and RFC 4254 */

/** Message numbers of the connection protocol. Source: RFC 4250, section 4.1.2 */
export const MESSAGE = {
  open: 90,
  openConfirmation: 91,
  openFailure: 92,
  windowAdjust: 93,
  data: 94,
  extendedData: 95,
  eof: 96,
  close: 97,
  request: 98,
  success: 99,
  failure: 100,
} as const;

/** Longer packets are a fault of the other side; OpenSSH sends at most 256 KB. */
const LONGEST = 1024 * 1024;

const number = (value: number): Buffer => {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
};

/** Returns numbers as uint32, and texts and bytes as SSH strings. */
export function encoded(...values: readonly (number | string | Buffer)[]): Buffer {
  return Buffer.concat(
    values.flatMap((value) => {
      if (typeof value === 'number') return [number(value)];
      const bytes = Buffer.from(value);
      return [number(bytes.length), bytes];
    }),
  );
}

/** Returns a message of the connection protocol, in the frame of the control socket: length, no padding, type. */
export const framed = (type: number, payload: Buffer): Buffer =>
  Buffer.concat([number(payload.length + 2), Buffer.from([0, type]), payload]);

/** Splits incoming data into length-prefixed packets. */
export class PacketReader {
  #rest: Buffer = Buffer.alloc(0);

  /** @throws Error for an invalid packet length */
  *take(chunk: Buffer): Generator<Buffer> {
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    while (this.#rest.length >= 4) {
      const length = this.#rest.readUInt32BE(0);
      if (length > LONGEST) throw new Error(`a packet of ${length} bytes`);
      if (this.#rest.length < 4 + length) return;
      const packet = this.#rest.subarray(4, 4 + length);
      this.#rest = this.#rest.subarray(4 + length);
      yield packet;
    }
  }
}

/** Reads the fields of a packet in order. Throws a RangeError where it is too short. */
export class Fields {
  #at = 0;

  constructor(readonly packet: Buffer) {}

  byte(): number {
    this.#at += 1;
    return this.packet.readUInt8(this.#at - 1);
  }

  number(): number {
    this.#at += 4;
    return this.packet.readUInt32BE(this.#at - 4);
  }

  bytes(): Buffer {
    const length = this.number();
    if (this.#at + length > this.packet.length) throw new RangeError('a field longer than its packet');
    this.#at += length;
    return this.packet.subarray(this.#at - length, this.#at);
  }

  text(): string {
    return this.bytes().toString('utf8');
  }
}
