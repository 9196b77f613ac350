/** A host's `runtime`: what its agent's container takes from the host. */
import { z } from 'zod';
import { type Message, msg } from '../text/message.js';
import { isIpAddress } from '../values/index.js';
import type { Rule } from './fields.js';
import { show } from './text.js';
import { refuse, text } from './text-shape.js';

/** The default of Linux's `fs.nr_open`. */
export const MAX_OPEN_FILES = 1_048_576;

/** Variables that Go's runtime and libraries read. Others could carry secrets, or change what the image runs. */
export const KEPT_VARIABLES = [
  'SSL_CERT_FILE',
  'SSL_CERT_DIR',
  'HTTP_PROXY',
  'HTTPS_PROXY',
  'NO_PROXY',
  'http_proxy',
  'https_proxy',
  'no_proxy',
  'GODEBUG',
  'GOGC',
  'GOMAXPROCS',
  'GOMEMLIMIT',
] as const;

/** Trees with sockets, devices or programs, those that a reboot empties, and the image's own. */
const RESERVED_TREES =
  /^\/(proc|sys|dev|boot|consul|(var\/)?(run|tmp)|(usr\/(local\/)?)?s?bin|lib(64)?|etc\/(ssh|g?shadow))(\/|$)/;
const RESERVED_DIRECTORIES =
  /^\/(etc|opt|root|home(\/[^/]+)?|usr(\/(lib|local|share))?|var(\/lib(\/docker)?)?)$/;

const bad = (message: Message) => ({ code: 'bad-runtime', message });

export const isWithin = (path: string, directory: string): boolean => `${path}/`.startsWith(`${directory}/`);

const plainPath: Rule = (path) =>
  /^(\/(?!\.\.?(\/|$))[\w.@+=~ -]+)+$/.test(path)
    ? undefined
    : bad(msg`"${show(path)}" is not a plain absolute path such as /etc/ssl/certs`);

/** Splits `PATH` or `SOURCE:TARGET`. */
export function parseMount(mount: string): { readonly source: string; readonly target: string } {
  const [source = '', ...rest] = mount.split(':');
  return { source, target: rest.length === 0 ? source : rest.join(':') };
}

const mountRule: Rule = (mount) => {
  const { source, target } = parseMount(mount);
  const reserved = [source, target].find(
    (path) => RESERVED_TREES.test(path) || RESERVED_DIRECTORIES.test(path),
  );
  return reserved === undefined
    ? (plainPath(source) ?? plainPath(target))
    : bad(msg`${show(reserved)} cannot be mounted; put the files in a directory of their own`);
};

const variable: Rule = (value) =>
  value.includes('@') ? bad(msg`must not contain a user name or password`) : undefined;

const like = (example: string, test: (value: string) => boolean) =>
  text((value) => (test(value) ? undefined : bad(msg`"${show(value)}" is not a value such as ${example}`)));

const several = (item: z.ZodType<string>, description: string) =>
  z.array(item).max(64).optional().describe(description);

const isWord = (value: string): boolean => /^[\w.][\w.:-]*$/.test(value);

function isHostEntry(entry: string): boolean {
  const address = /^\w[\w.-]*:(.+)$/.exec(entry)?.[1] ?? '';
  return address === 'host-gateway' || isIpAddress(address);
}

const id = z
  .int()
  .min(0)
  .max(2 ** 31 - 1);

const runtime = z
  .strictObject({
    openFiles: z
      .int()
      .min(1024)
      .max(MAX_OPEN_FILES)
      .optional()
      .meta({ description: 'How many files the agent may open, if Docker allows it.', default: 65_536 }),
    mounts: several(text(mountRule), 'Host paths to mount read-only, as `PATH` or `SOURCE:TARGET`.'),
    env: z
      .partialRecord(z.enum(KEPT_VARIABLES), text(variable, 4096))
      .optional()
      .describe(
        "Environment variables for the agent. You can set only `SSL_CERT_FILE`, `SSL_CERT_DIR`, proxy variables without passwords, and Go's tuning variables, such as `GOGC`.",
      ),
    user: z
      .strictObject({
        uid: id.describe('User ID.'),
        gid: id.describe('Group ID.'),
        groups: z.array(id).max(64).optional().describe('IDs of additional groups.'),
      })
      .optional()
      .describe('Linux user that runs the agent. Choose one that can read the mounted files.'),
    tls: z
      .strictObject({
        ca: text(plainPath).optional().describe("CA file. Defaults to the cluster's stored CA."),
        certificate: text(plainPath).describe('Certificate file.'),
        key: text(plainPath).describe('Private key file.'),
      })
      .optional()
      .describe(
        'TLS files that another program renews. They must be in a path under `mounts`, and the agent reads them at each reload.',
      ),
    extraHosts: several(
      like('db:192.0.2.5', isHostEntry),
      "Additional entries for the container's `/etc/hosts`, as `NAME:ADDRESS`.",
    ),
    dns: several(like('192.0.2.53', isIpAddress), 'Name servers of the container.'),
    dnsSearch: several(like('example.com', isWord), 'DNS search domains of the container.'),
    dnsOptions: several(like('ndots:2', isWord), 'DNS resolver options of the container, such as `ndots:2`.'),
  })
  .superRefine(({ mounts = [], tls = {} }, context) => {
    const targets = mounts.map((mount) => parseMount(mount).target);
    const twice = targets.find((target, index) => targets.indexOf(target) !== index);
    if (twice !== undefined) refuse(context, bad(msg`${show(twice)} is mounted twice`), ['mounts']);
    for (const [key, path] of Object.entries(tls))
      if (!targets.some((target) => isWithin(String(path), target)))
        refuse(context, bad(msg`add the directory of ${show(String(path))} to mounts`), ['tls', key]);
  });

export type HostRuntime = Readonly<z.infer<typeof runtime>>;

export const runtimeShape = runtime
  .optional()
  .describe(
    "Docker settings for the agent's container. `raftyard adopt` writes them to match the old agent.",
  );

/** Returns whether a document can hold these settings. */
export const isValidRuntime = (value: HostRuntime): boolean => runtime.safeParse(value).success;
