/** `connection`: a cluster that is reached at the address of its HTTP API, without hosts. */
import { z } from 'zod';
import { msg } from '../text/message.js';
import { isOnThisComputer } from '../values/index.js';
import { type Rule, SECRET_VALUE, uuid } from './fields.js';
import { refuse, secret, text } from './text-shape.js';

const MAX_PATH = 4096;

/** Messages never repeat the address, which may contain a password or a token. */
const address: Rule = (value) => {
  if (!/^https?:\/\/[^\s/\\][^\s\\]*$/i.test(value) || !URL.canParse(value))
    return { code: 'bad-address', message: msg`must be a URL such as https://consul.example.com:8501` };
  return /[@?#]/.test(value)
    ? { code: SECRET_VALUE, message: msg`must not contain a user, a password, a query or a fragment` }
    : undefined;
};

/** A network path is refused, because Windows logs in to its server to read it. */
const localFile: Rule = (value) =>
  /^(~\/|\/(?![/\\?])|[A-Za-z]:[/\\])/.test(value)
    ? undefined
    : { code: 'bad-path', message: msg`must be the absolute path of a local file, or begin with ~/` };

const serverName: Rule = (value) =>
  /^[\w.:-]+$/.test(value)
    ? undefined
    : { code: 'bad-name', message: msg`must be a name such as server.dc1.consul` };

/** The value of `proxy` that selects it by this computer's variables. */
export const ENVIRONMENT = 'environment';

const proxy: Rule = (value) => {
  if (value.includes('@'))
    return { code: SECRET_VALUE, message: msg`must not contain a user or a password; use proxyAuth` };
  return value === ENVIRONMENT || (/^https?:\/\/[^\s/\\?#]+\/?$/i.test(value) && URL.canParse(value))
    ? undefined
    : {
        code: 'bad-address',
        message: msg`must be “environment” or a URL such as http://proxy.example.com:3128`,
      };
};

export const SECRET_KEYS = ['token', 'basicAuth', 'proxyAuth'] as const;
export type SecretKey = (typeof SECRET_KEYS)[number];

export const TLS_KEYS = ['caFile', 'certFile', 'keyFile', 'serverName'] as const;

export const connectionSchema = z
  .strictObject({
    address: text(address, 2048).describe(
      'URL of an agent or a load balancer, optionally with a path prefix.',
    ),
    token: secret.optional().describe('Where to get the ACL token: `env:NAME`, `file:PATH` or `prompt`.'),
    basicAuth: secret
      .optional()
      .describe('Where to get `USER:PASSWORD` for HTTP basic authentication, written like `token`.'),
    proxy: text(proxy, 2048)
      .optional()
      .describe(
        'URL of an HTTP proxy, or the word `environment` to follow `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. Raftyard never uses a proxy for a loopback address.',
      ),
    proxyAuth: secret
      .optional()
      .describe('Where to get `USER:PASSWORD` for the proxy, written like `token`.'),
    caFile: text(localFile, MAX_PATH)
      .optional()
      .describe(
        "Path of a PEM file, or a directory of such files, with the CA that signed the server's certificate.",
      ),
    certFile: text(localFile, MAX_PATH).optional().describe('Path of a client certificate in PEM format.'),
    keyFile: text(localFile, MAX_PATH).optional().describe('Private key of the client certificate.'),
    serverName: text(serverName)
      .optional()
      .describe("Name to expect in the server's certificate, if it differs from the host name in `address`."),
    serverIds: z
      .array(text(uuid))
      .optional()
      .describe(
        "Node IDs of the cluster's servers. When a computer connects for the first time, Raftyard uses them to verify that `address` leads to the right cluster.",
      ),
  })
  .superRefine((written, context) => {
    if ((written.certFile === undefined) !== (written.keyFile === undefined))
      refuse(
        context,
        { code: 'missing', message: msg`a client certificate needs both certFile and keyFile` },
        [written.certFile === undefined ? 'keyFile' : 'certFile'],
      );
    if (written.proxyAuth !== undefined && written.proxy === undefined)
      refuse(context, { code: 'missing', message: msg`proxyAuth requires proxy` }, ['proxyAuth']);
    for (const key of TLS_KEYS)
      if (written[key] !== undefined && /^http:/i.test(written.address))
        refuse(context, { code: 'invalid', message: msg`${key} requires an https:// address` }, [key]);
  });

export type Connection = Readonly<z.infer<typeof connectionSchema>>;

/** Returns a valid address as it is requested, shown and consented to: with an ASCII host name, and without a trailing slash. */
export const baseUrl = (written: string): string => new URL(written).href.replace(/\/+$/, '');

/** Returns whether requests to a valid address leave this computer unencrypted. */
export const isPlainHttp = (written: string): boolean =>
  new URL(written).protocol === 'http:' && !isOnThisComputer(written);
