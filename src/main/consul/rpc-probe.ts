/** Finds out whether a server lets a certificate call its RPC port. */
import type { X509Certificate } from 'node:crypto';
import { connect } from 'node:tls';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { RPC_PORT } from '../../shared/values/index.js';
import type { HostConnection } from '../host/types.js';
import type { KeyPair } from './certificates.js';

const ANSWER_MS = 10_000;
const METHOD = 'Status.Ping';

/** The first byte of a connection selects its protocol. Source: agent/pool/conn.go of Consul 1.16. */
const [PLAIN_RPC, TLS] = [0, 3];

/** https://github.com/msgpack/msgpack/blob/master/spec.md#str-format-family */
const packed = (text: string): number[] => [0xa0 + text.length, ...Buffer.from(text)];

/** In MessagePack, a header with the method and a sequence number, then empty arguments. The method needs no token, and changes nothing. */
const PING = Buffer.from([
  PLAIN_RPC,
  0x82,
  ...packed('ServiceMethod'),
  ...packed(METHOD),
  ...packed('Seq'),
  0,
  0x80,
]);

export interface RpcProbe {
  /** False if the server closed the connection instead. */
  readonly answered: boolean;
  /** The server's certificate, which is not verified; undefined if the handshake failed. */
  readonly presented: X509Certificate | undefined;
}

/** Calls the server on a host with a client certificate. @throws RaftyardError consul-api if it stays silent, and connection errors */
export async function probeRpc(connection: HostConnection, { certificate, key }: KeyPair): Promise<RpcProbe> {
  const { name, listen, advertise } = connection.host;
  const channel = await connection
    .forward(listen?.bind ?? '127.0.0.1', RPC_PORT)
    .catch(() => connection.forward(advertise, RPC_PORT));
  channel.on('error', () => undefined);
  channel.write(Buffer.from([TLS]));
  const socket = connect({ socket: channel, cert: certificate, key, rejectUnauthorized: false });
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise<RpcProbe>((resolve, reject) => {
      let presented: X509Certificate | undefined;
      timer = setTimeout(
        () => reject(new RaftyardError('consul-api', msg`the RPC port does not respond`, { host: name })),
        ANSWER_MS,
      );
      socket.once('secureConnect', () => {
        presented = socket.getPeerX509Certificate();
        socket.write(PING);
      });
      socket.once('data', () => resolve({ answered: true, presented }));
      // With TLS 1.3, a refusal arrives only after the handshake.
      for (const event of ['error', 'end', 'close'])
        socket.on(event, () => resolve({ answered: false, presented }));
    });
  } finally {
    clearTimeout(timer);
    socket.destroy();
    channel.destroy();
  }
}
