/** The document's `pull` section: registry mirror and login for pulling the image. */
import { z } from 'zod';
import { msg } from '../text/message.js';
import { defined } from '../values/defined.js';
import { isImageReference } from '../values/index.js';
import { type Rule, SECRET_VALUE } from './fields.js';
import { fields, text } from './lenient.js';
import type { Report } from './report.js';
import { custom } from './setting-kinds.js';
import { show } from './text.js';
import { text as line, secret } from './text-shape.js';

/** Registry mirror and login for pulling the image. */
export interface PullOptions {
  /** Registry that mirrors the image, without a scheme: `registry.example:5000`; absent: the image's own registry. */
  readonly mirror?: string;
  readonly user?: string;
  /** Secret reference, never the secret itself: `env:NAME`, `file:PATH` or `prompt`. */
  readonly password?: string;
}

/** Validates a registry with an optional path: `registry.example:5000`, `registry.example/hub`. */
const registryMirror: Rule = (value) => {
  const [head = '', ...path] = value.split('/');
  const isHost = head.includes('.') || head.includes(':') || head === 'localhost';
  // With a name appended, it must be a valid image reference.
  if (isHost && path.every((part) => part !== '') && isImageReference(`${value}/consul`)) return undefined;
  // The value is not shown: it may contain a password.
  if (value.includes('@'))
    return {
      code: SECRET_VALUE,
      message: msg`a registry address must not include a user; set user and password as separate keys`,
    };
  const scheme = /^[a-z]+:\/\//i.test(value);
  return {
    code: 'bad-mirror',
    message: scheme
      ? msg`"${show(value)}" must be written without https://, as in registry.example:5000`
      : msg`"${show(value)}" is not a registry such as registry.example:5000 or registry.example/hub`,
  };
};

/** Validates a registry user: one word without a colon. */
const registryUser: Rule = (value) =>
  /^[^\s:]+$/.test(value)
    ? undefined
    : { code: 'bad-registry-user', message: msg`"${show(value)}" is not a valid user name for a registry` };

export const pullSetting = custom({
  onChange: 'none',
  schema: z.strictObject({
    mirror: line(registryMirror)
      .optional()
      .describe("Registry to use instead of the image's own, without `https://`."),
    user: line(registryUser)
      .optional()
      .describe('User name for the registry. You must also set `pull.password`.'),
    password: secret
      .optional()
      .describe('Where to get the registry password: `env:NAME`, `file:PATH` or `prompt`.'),
  }),
  read(written): PullOptions | undefined {
    const { mirror, user, password } = written ?? {};
    if (mirror === undefined && user === undefined) return undefined;
    return {
      ...defined({ mirror, user }),
      ...(user === undefined || password === undefined ? {} : { password }),
    };
  },
  section: 'image',
  description: "Registry and login that the hosts use to pull Consul's image.",
});

/** Checks that user and password are both given. */
export function checkPull(value: unknown, report: Report): void {
  const pull = fields(fields(value)['pull']);
  const user = text(pull['user']);
  const password = text(pull['password']);
  if (user !== undefined && password === undefined)
    report.add(
      'pull-password',
      ['pull', 'user'],
      msg`a registry needs a password for the user: add password: prompt, env:NAME or file:PATH`,
    );
  if (user === undefined && password !== undefined)
    report.add('pull-user', ['pull', 'password'], msg`password requires user: add user`);
}
