/** Gossip datagrams for the port test: a message type, then a MessagePack map. Source: hashicorp/memberlist, `net.go` and `security.go`. */
import { createCipheriv, randomBytes } from 'node:crypto';
import { addressBytes } from '../../shared/values/address.js';

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');
/** Encodes a string of at most 31 bytes. */
const short = (text: string): string => String.fromCharCode(0xa0 + text.length) + text;

/** Returns a ping. Every agent answers one without a node name; with another node's name, it logs that name instead. */
export const ping = (node = ''): Buffer => bytes(`\0\x82\xa5SeqNo\x01\xa4Node${short(node)}`);

/** Returns a request to ping another agent over UDP. The recipient answers only if that agent does. */
export function indirectPing(address: string, port: number): Buffer {
  const target = short(String.fromCharCode(...addressBytes(address)));
  return bytes(
    `\x01\x83\xa5SeqNo\x01\xa6Target${target}\xa4Port\xcd${String.fromCharCode(port >> 8, port & 0xff)}`,
  );
}

/** Returns a packet encrypted with a gossip key, if there is one: version 1, a nonce, then AES-GCM over the message. */
export function sealed(packet: Buffer, key: string | undefined): Buffer {
  if (key === undefined) return packet;
  const secret = Buffer.from(key, 'base64');
  const nonce = randomBytes(12);
  const cipher = createCipheriv(`aes-${secret.length * 8}-gcm` as 'aes-256-gcm', secret, nonce);
  return Buffer.concat([Buffer.from([1]), nonce, cipher.update(packet), cipher.final(), cipher.getAuthTag()]);
}
