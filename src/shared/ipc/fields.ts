/** Schemas of common request fields. */

import { z } from 'zod';
import { MAX_DATACENTERS, MAX_HOSTS, MAX_TEXT } from '../values/limits.js';

export const documentText = z.string().max(MAX_TEXT);
export const path = z.string().min(1).max(4096);
export const name = z.string().min(1).max(255);
/** Chosen by the renderer; identifies a running task for progress and cancellation. */
export const task = z.string().regex(/^[\w-]{1,64}$/);
const number = z.number().finite();
const position = z.strictObject({ x: number, y: number });
export const layout = z.record(z.string().max(300), position);
export const bounds = z.strictObject({ x: number, y: number, width: number.min(0), height: number.min(0) });
export const options = z.strictObject({
  adopt: z.boolean().optional(),
  adoption: z
    .strictObject({ token: path.optional(), caKey: path.optional(), undo: z.boolean().optional() })
    .optional(),
  imageArchive: path.optional(),
  rotate: z.boolean().optional(),
  rotateCa: z.boolean().optional(),
  rotation: z.strictObject({ application: name, step: z.enum(['begin', 'finish']) }).optional(),
  restart: z
    .strictObject({
      node: name.optional(),
      anyway: z.boolean().optional(),
      fromStart: z.boolean().optional(),
    })
    .optional(),
  resetAcl: z.boolean().optional(),
  replaceAll: z.strictObject({ revoke: z.array(name).max(100_000).readonly() }).optional(),
  installDocker: z.boolean().optional(),
  minQuorum: z.boolean().optional(),
  keepData: z.boolean().optional(),
  snapshot: z.boolean().optional(),
  withoutLeader: z.string().max(255).optional(),
  recover: z.array(name).max(100).readonly().optional(),
  abandon: z.boolean().optional(),
  image: z.string().min(1).max(512).optional(),
  upgrade: z.boolean().optional(),
  overwrite: z.boolean().optional(),
  limit: z.array(name).max(MAX_HOSTS).readonly().optional(),
  startEmpty: z.array(name).max(MAX_DATACENTERS).readonly().optional(),
});
export const sshClient = z.enum(['builtin', 'openssh']);
export const host = z.strictObject({
  name,
  address: name,
  client: sshClient.optional(),
  user: z.string().max(255).optional(),
  port: z.number().int().min(1).max(65535).optional(),
  identity: path.optional(),
  password: z.string().max(4096).optional(),
  sudoPassword: z.string().max(4096).optional(),
  passphrase: z.string().max(4096).optional(),
  agent: z.boolean().optional(),
  /** Pinned public keys, as in the document. */
  hostKeys: z.array(z.string().max(16_384)).max(16).optional(),
  jump: z.array(name).max(8).optional(),
});
export type HostInput = z.infer<typeof host>;
export const bucket = z.strictObject({
  url: path,
  accessKeyId: name,
  secretAccessKey: name,
  sessionToken: z.string().min(1).max(8192).exactOptional(),
  region: name.exactOptional(),
});
/** A snapshot, by its name in the cluster's list, or by the ID of a file that the user chose: never a path. */
export const snapshot = { task, text: documentText, name: name.regex(/^[^/\\]+$/), file: task.optional() };
export const prefix = z.string().max(4096);
/** Consul's largest value, in base64. */
export const value = z.string().max(700_000).nullable();
/** Consul image or binary files for practice hosts. */
export const consul = z.array(path).max(8).readonly().optional();
export const cells = z.number().int().min(1).max(2000);
export const nothing = z.undefined();
