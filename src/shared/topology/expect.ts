/** The document's `expect`: the addresses and services that must be up. */
import { z } from 'zod';
import { msg } from '../text/message.js';
import { type Expectation, expectedAddresses } from '../values/expected.js';
import { type Rule, SECRET_VALUE } from './fields.js';
import { custom } from './setting-kinds.js';
import { show } from './text.js';
import { refuse, text } from './text-shape.js';

const MAX_ADDRESSES = 20;
const MAX_ENTRIES = 1000;

/** Messages never repeat the address, which may contain a password. */
export const siteAddress: Rule = (value) => {
  if (/^[^/]*(\/\/)?[^/?#]*@/.test(value))
    return { code: SECRET_VALUE, message: msg`must not contain a user or a password` };
  return /^https?:\/\/[^\s/\\][^\s\\]*$/i.test(value) && URL.canParse(value)
    ? undefined
    : {
        code: 'bad-address',
        message: msg`must be a URL such as https://shop.example/products, or a service such as ${'{ service: web }'}`,
      };
};

const serviceName: Rule = (name) =>
  name.toLowerCase() === 'consul'
    ? { code: 'expect-invalid', message: msg`Raftyard always checks Consul itself, so remove this entry` }
    : undefined;

const tagName: Rule = (tag) =>
  /^[\w-]{1,63}$/.test(tag)
    ? undefined
    : { code: 'expect-invalid', message: msg`"${show(tag)}" is not a DNS label, so it cannot be expected` };

export const expectedService = z.strictObject({
  service: text(serviceName).describe('A service, or an unlabeled container.'),
  tag: text(tagName).exactOptional().describe('Count only instances with this tag.'),
  instances: z.int().min(1).exactOptional().meta({ description: 'How many must be healthy.', default: 1 }),
  datacenter: text(() => undefined)
    .exactOptional()
    .describe('Count only instances in this datacenter.'),
});

/** A number is refused as an address, which says what an entry looks like. */
const entry = z.preprocess(
  (written) => (typeof written === 'object' ? written : String(written)),
  z.union([text(siteAddress, 2048), expectedService]),
);

export const expectSetting = custom({
  onChange: 'none',
  schema: z
    .array(entry)
    .max(MAX_ENTRIES)
    .superRefine((entries, context) => {
      if (expectedAddresses(entries).length > MAX_ADDRESSES)
        refuse(context, { code: 'too-many', message: msg`can have at most ${MAX_ADDRESSES} addresses` });
    }),
  read: (written): readonly Expectation[] | undefined => written,
  description: 'The URLs and services that [must be up](names.md#what-must-be-up).',
});
