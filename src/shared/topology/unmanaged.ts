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
  unit: text(unitName)
    .exactOptional()
    .describe("Name of the systemd service whose journal contains the agent's log."),
  container: text(rule.containerName)
    .exactOptional()
    .describe('Name of the container in which the agent runs.'),
  uid: z
    .int()
    .min(0)
    .max(2 ** 32 - 1)
    .exactOptional()
    .meta({ description: "ID of the Linux user that must own the agent's API socket.", default: 0 }),
  logFile: path.describe("Path of the agent's log file on the host."),
  inside: z
    .boolean()
    .exactOptional()
    .describe("Set this if `httpApi` is reachable only from inside the agent's container."),
  https: z.boolean().exactOptional().describe('Set this if `httpApi` accepts only HTTPS.'),
  certFile: path.describe(
    'Path, on the host or in the container, of a client certificate for an agent that requires one.',
  ),
  keyFile: path.describe('Path of the private key that belongs to `certFile`.'),
});

export type UnmanagedAgent = Readonly<z.infer<typeof unmanagedAgent>>;
