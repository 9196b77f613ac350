/** The key `unmanaged` of a host: how to reach an imported agent that Raftyard watches and backs up, but never changes. */
import { z } from 'zod';
import { msg } from '../text/message.js';
import * as rule from './fields.js';
import { show } from './text.js';
import { text } from './text-shape.js';

const unitName: rule.Rule = (v) =>
  /^\w[\w:.@\\-]*\.service$/.test(v)
    ? undefined
    : { code: 'bad-unit', message: msg`"${show(v)}" is not a systemd service such as consul.service` };

const absolutePath: rule.Rule = (v) =>
  v.startsWith('/') ? undefined : { code: 'bad-path', message: msg`"${show(v)}" is not an absolute path` };

const path = text(absolutePath, 1024).exactOptional();

export const unmanagedAgent = z.strictObject({
  form: z.enum(['systemd', 'process', 'container']).describe('How the agent runs.'),
  unit: text(unitName).exactOptional().describe('systemd service whose journal has its log.'),
  container: text(rule.containerName).exactOptional().describe('Container in which it runs.'),
  uid: z
    .int()
    .min(0)
    .max(2 ** 32 - 1)
    .exactOptional()
    .meta({ description: 'User ID that must own the port of its API.', default: 0 }),
  logFile: path.describe('Its log file on the host.'),
  inside: z.boolean().exactOptional().describe('`httpApi` is reachable only inside the container.'),
  https: z.boolean().exactOptional().describe('`httpApi` accepts only HTTPS.'),
  certFile: path.describe('Client certificate for `verify_incoming`, on the host or in the container.'),
  keyFile: path.describe('Private key of `certFile`.'),
});

export type UnmanagedAgent = Readonly<z.infer<typeof unmanagedAgent>>;
