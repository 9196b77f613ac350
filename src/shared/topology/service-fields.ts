/** Validation rules for the values of services and checks. */
import type { z } from 'zod';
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
import { type Problem, type Rule, SECRET_VALUE } from './fields.js';
import { hasControlCharacters, show, tooMany } from './text.js';
import { refuse } from './text-shape.js';

const problem = (code: string, message: Message): Problem => ({ code, message });

/** Anything printable. */
export const anyText: Rule = () => undefined;

const NAME = /^[A-Za-z0-9]([A-Za-z0-9._/-]{0,126}[A-Za-z0-9])?$/;

/** Validates a service name or ID. Consul accepts any text; names that do not work in DNS, policies or URLs are rejected here. */
const named =
  (wrong: (shown: string) => Message): Rule =>
  (v) =>
    !NAME.test(v)
      ? problem('bad-service-name', wrong(show(v)))
      : v.toLowerCase() === 'consul'
        ? problem(
            'reserved-service',
            msg`"${show(v)}" is registered by the servers themselves; use another name`,
          )
        : undefined;

export const serviceName = named(
  (v) =>
    msg`"${v}" is not a valid service name: use letters, digits and inner . _ / -, at most 128 characters`,
);
export const serviceId = named(
  (v) => msg`"${v}" is not a valid service id: use letters, digits and inner . _ / -, at most 128 characters`,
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
const MOST_META = 64;
/** Consul's documentation and error message say characters, but it counts bytes. */
const META_VALUE_BYTES = 512;

/** A value of service or node metadata. */
export const metaValue: Rule = (v) => {
  const bytes = new TextEncoder().encode(v).length;
  return bytes <= META_VALUE_BYTES
    ? undefined
    : problem(
        'too-long',
        msg`must not be longer than ${META_VALUE_BYTES} bytes in UTF-8, and has ${bytes} (a Chinese character takes 3)`,
      );
};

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
  return isMetaKey(key) ? metaValue(value) : badMetaKey(key);
};

/** https://developer.hashicorp.com/consul/docs/reference/service#meta */
export function metaKeys(meta: Readonly<Record<string, string>>, context: z.RefinementCtx): void {
  const keys = Object.keys(meta);
  if (keys.length > MOST_META) refuse(context, problem('too-many', tooMany(MOST_META)));
  for (const key of keys) if (!isMetaKey(key)) refuse(context, badMetaKey(key), [key]);
}
