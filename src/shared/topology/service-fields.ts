/** Validation rules for the values of services and checks. */
import { z } from 'zod';
import { type Message, msg } from '../text/message.js';
import {
  durationMs,
  isContainerName,
  isHostName,
  isIpAddress,
  isNotOneHost,
  isPort,
  isUnspecified,
  parseEndpoint,
} from '../values/index.js';
import { isUnprintable } from './agent-config/secrets.js';
import { type Problem, type Rule, SECRET_VALUE } from './fields.js';
import { hasControlCharacters, show, tooMany } from './text.js';
import { refuse } from './text-shape.js';

const problem = (code: string, message: Message): Problem => ({ code, message });

/** Anything printable. */
export const anyText: Rule = () => undefined;

/** Consul has no limit for one text; the whole definition has to fit into a Raft entry of 512 KiB. */
const MAX_TEXT_BYTES = 65_536;

const withinBytes =
  (most: number): Rule =>
  (v) => {
    const bytes = new TextEncoder().encode(v).length;
    return bytes <= most
      ? undefined
      : problem(
          'too-long',
          msg`must not be longer than ${most} bytes in UTF-8, but is ${bytes} (a Chinese character takes 3)`,
        );
  };

/** Returns the schema of a text that may be empty; with `lines`, it may also contain line breaks and tabs. */
export const freeText = ({ lines = false, bytes = MAX_TEXT_BYTES } = {}) =>
  z.string().superRefine((value, context) => {
    const found = (lines ? isUnprintable(value) : hasControlCharacters(value))
      ? problem(
          'control-character',
          msg`contains a line break, a control character or an invisible character`,
        )
      : withinBytes(bytes)(value);
    if (found !== undefined) refuse(context, found);
  });

const NAME = /^[A-Za-z0-9]([A-Za-z0-9._/-]{0,126}[A-Za-z0-9])?$/;

/** Any ID but that of the servers' own service. */
export const serviceId: Rule = (v) =>
  v.toLowerCase() === 'consul'
    ? problem('reserved-service', msg`"${show(v)}" is registered by the servers themselves; use another name`)
    : undefined;

/** Consul accepts any text as a name; those that do not work in policies or URLs are rejected here. */
export const serviceName: Rule = (v) =>
  NAME.test(v)
    ? serviceId(v)
    : problem(
        'bad-service-name',
        msg`"${show(v)}" is not a valid service name: use letters, digits and inner . _ / -, at most 128 characters`,
      );

/** An IP address or host name that clients of a service can connect to. */
export const serviceAddress: Rule = (v) =>
  !isIpAddress(v) && !isHostName(v)
    ? problem('bad-service-address', msg`"${show(v)}" is neither an IP address nor a host name`)
    : isUnspecified(v) || isNotOneHost(v)
      ? problem('bad-service-address', msg`"${show(v)}" is not an address that clients can connect to`)
      : undefined;

/** Returns whether a text is an IP address or host name, with or without a port. */
function isPlace(text: string): boolean {
  const { address = '', port } = parseEndpoint(text) ?? {};
  return (isIpAddress(address) || isHostName(address)) && (port === undefined || isPort(port));
}

/** https://developer.hashicorp.com/consul/docs/register/health-check/vm#http-checks */
export const httpUrl: Rule = (v) => {
  const authority = /^https?:\/\/([^/?#]*)([/?#]\S*)?$/i.exec(v)?.[1] ?? '';
  if (authority.includes('@'))
    return problem(
      SECRET_VALUE,
      msg`a URL must not contain a user or password: they would be stored in the document`,
    );
  return isPlace(authority)
    ? undefined
    : problem('bad-url', msg`"${show(v)}" is not a URL such as http://127.0.0.1:80/health`);
};

/** A host with a port, as in `127.0.0.1:80`. */
export const tcpAddress: Rule = (v) =>
  isPlace(v) && parseEndpoint(v)?.port !== undefined
    ? undefined
    : problem('bad-tcp', msg`"${show(v)}" is not an address with a port such as 127.0.0.1:80`);

/** A host with a port, and optionally the name of a gRPC service: `127.0.0.1:50051/shop.Cart`. */
export const grpcTarget: Rule = (v) => tcpAddress(v.split('/')[0] ?? '');

/** The method of an HTTP request. */
export const httpMethod: Rule = (v) =>
  /^[A-Za-z-]+$/.test(v)
    ? undefined
    : problem('bad-method', msg`"${show(v)}" is not an HTTP method such as GET or POST`);

/** The name or id of a container. */
export const containerReference: Rule = (v) =>
  isContainerName(v)
    ? undefined
    : problem('bad-container', msg`"${show(v)}" is neither the name nor the id of a container`);

/** A duration above zero as Go writes it, as in `1m30s`. */
export const duration: Rule = (v) => {
  const ms = durationMs(v);
  return ms !== undefined && ms > 0
    ? undefined
    : problem('bad-duration', msg`"${show(v)}" is not a duration such as 10s, 1m30s or 500ms`);
};

const META_KEY = /^[a-zA-Z0-9_-]{1,128}$/;
const MAX_META = 64;
/** Consul's documentation and error message say characters, but it counts bytes. */
export const META_VALUE_BYTES = 512;

const isMetaKey = (key: string): boolean => META_KEY.test(key) && !key.startsWith('consul-');

const badMetaKey = (key: string): Problem =>
  problem(
    'bad-meta',
    hasControlCharacters(key)
      ? msg`the key contains a line break, a control character or an invisible character`
      : msg`Consul does not accept the key "${show(key)}": use letters, digits, _ and -, and do not begin with consul-`,
  );

/** An agent option; for `-node-meta=key:value`, the limits of service metadata apply. */
export const nodeMetaOption: Rule = (v) => {
  const [, key, value = ''] = /^--?node-meta=([^:]*)(?::(.*))?$/.exec(v) ?? [];
  if (key === undefined) return undefined;
  return isMetaKey(key) ? withinBytes(META_VALUE_BYTES)(value) : badMetaKey(key);
};

/** https://developer.hashicorp.com/consul/docs/reference/service#meta */
export function metaKeys(meta: Readonly<Record<string, string>>, context: z.RefinementCtx): void {
  const keys = Object.keys(meta);
  if (keys.length > MAX_META) refuse(context, problem('too-many', tooMany(MAX_META)));
  for (const key of keys) if (!isMetaKey(key)) refuse(context, badMetaKey(key), [key]);
}
