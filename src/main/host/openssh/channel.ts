/** One channel of a connection that OpenSSH holds, as a stream. */
import { Duplex, Readable } from 'node:stream';
import { CLOSED_BY_HOST, type SshChannel } from '../ssh/client.js';
import { encoded, type Fields, MESSAGE } from './packets.js';

/** Bytes that the host may send before this side has read them. */
export const WINDOW = 2 * 1024 * 1024;
/** Bytes in one packet. */
export const PACKET = 32 * 1024;

/** Where a channel sends its messages. */
export interface Line {
  /** @param drained called when there is room for more */
  send(type: number, payload: Buffer, drained?: () => void): void;
  /** The host's side is closed too. */
  gone(): void;
}

/** Flow control and closing follow RFC 4254, sections 5.2 and 5.3. */
export class MuxChannel extends Duplex implements SshChannel {
  readonly stdin = this;
  readonly stderr = new Readable({ read: () => this.#resume('stderr') });
  /** The host's number of this channel. */
  #peer = 0;
  /** Remaining send window, in bytes. */
  #room = 0;
  #most = PACKET;
  #waiting: (() => void) | undefined;
  /** Bytes consumed from the receive window and not yet returned to the host. */
  #taken = 0;
  readonly #full = new Set<'stdout' | 'stderr'>();
  #sentClose = false;
  #gone = false;

  /** @param session a command runs in the channel, which has an error output as well */
  constructor(
    readonly line: Line,
    readonly session: boolean,
  ) {
    // Reading and writing end independently: a command may continue after its input has ended.
    super({ autoDestroy: false });
    // An error without a listener would end the process.
    this.on('error', () => undefined);
  }

  /** Takes the host's confirmation. */
  confirmed(fields: Fields): void {
    this.#peer = fields.number();
    this.#room = fields.number();
    this.#most = Math.min(fields.number(), PACKET);
  }

  /** Requests to run a command in the channel. */
  run(command: string): void {
    this.#send(MESSAGE.request, Buffer.concat([encoded('exec'), Buffer.from([1]), encoded(command)]));
  }

  /** Handles a message other than the answers to opening it. */
  receive(type: number, fields: Fields): void {
    if (type === MESSAGE.windowAdjust) {
      this.#room += fields.number();
      const write = this.#waiting;
      this.#waiting = undefined;
      write?.();
    } else if (type === MESSAGE.data) this.#took('stdout', fields.bytes());
    else if (type === MESSAGE.extendedData) {
      fields.number();
      this.#took('stderr', fields.bytes());
    } else if (type === MESSAGE.eof) this.#endReading();
    else if (type === MESSAGE.request) this.#told(fields);
    else if (type === MESSAGE.close) this.#closed();
  }

  /** The connection is lost: nothing can be sent any more. */
  lost(): void {
    this.#sentClose = true;
    this.#gone = true;
    this.emit(CLOSED_BY_HOST);
    this.destroy();
  }

  close(): void {
    if (this.#sentClose) return;
    this.#sentClose = true;
    this.#send(MESSAGE.close);
  }

  override _read(): void {
    this.#resume('stdout');
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    // A command that exits without reading its input: not an error, which would keep its output from being read.
    if (this.#sentClose || this.#gone) {
      done();
      return;
    }
    if (this.#room === 0) {
      this.#waiting = () => this._write(chunk, _encoding, done);
      return;
    }
    const size = Math.min(chunk.length, this.#room, this.#most);
    this.#room -= size;
    const rest = chunk.subarray(size);
    this.#send(MESSAGE.data, encoded(chunk.subarray(0, size)), () =>
      rest.length === 0 ? done() : this._write(rest, _encoding, done),
    );
  }

  override _final(done: () => void): void {
    if (!this.#sentClose && !this.#gone) this.#send(MESSAGE.eof);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.close();
    this.stderr.destroy();
    done(error);
  }

  #send(type: number, payload: Buffer = Buffer.alloc(0), drained?: () => void): void {
    this.line.send(type, Buffer.concat([encoded(this.#peer), payload]), drained);
  }

  #took(from: 'stdout' | 'stderr', bytes: Buffer): void {
    this.#taken += bytes.length;
    const stream = from === 'stdout' ? this : this.stderr;
    // Of a channel that was closed here, the rest is dropped.
    if (!stream.destroyed && !stream.readableEnded && !stream.push(bytes)) this.#full.add(from);
    this.#giveBack();
  }

  #resume(from: 'stdout' | 'stderr'): void {
    this.#full.delete(from);
    this.#giveBack();
  }

  #giveBack(): void {
    if (this.#full.size > 0 || this.#taken < WINDOW / 4 || this.#sentClose) return;
    this.#send(MESSAGE.windowAdjust, encoded(this.#taken));
    this.#taken = 0;
  }

  #told(fields: Fields): void {
    const what = fields.text();
    fields.byte();
    if (what === 'exit-status') this.emit('exit', fields.number());
    if (what === 'exit-signal') this.emit('exit', null, fields.text());
  }

  #endReading(): void {
    for (const stream of [this, this.stderr])
      if (!stream.destroyed && !stream.readableEnded) stream.push(null);
  }

  #closed(): void {
    this.#endReading();
    this.close();
    this.#gone = true;
    this.line.gone();
    this.emit(CLOSED_BY_HOST);
    const write = this.#waiting;
    this.#waiting = undefined;
    write?.();
    // `close` comes after the last output is read.
    const unread = (this.session ? [this, this.stderr] : [this]).filter(
      (stream) => !stream.readableEnded && !stream.destroyed,
    );
    if (unread.length === 0) this.destroy();
    let left = unread.length;
    for (const stream of unread)
      stream.once('end', () => {
        left -= 1;
        if (left === 0) this.destroy();
      });
  }
}
