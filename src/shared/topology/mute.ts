/** The document's `mute`: the risks, and the states of names, instances and nodes, that its owner accepts. */
import { z } from 'zod';
import { FAULT_CODES, MUTABLE_CODES } from '../doctor/codes.js';
import { type Message, msg } from '../text/message.js';
import { INSTANCE_CODES, MUTED_STATES, type Mute } from '../values/mutes.js';
import type { Rule } from './fields.js';
import { custom } from './setting-kinds.js';
import { show, suggest } from './text.js';
import { refuse, text } from './text-shape.js';

const riskCode: Rule = (code) => {
  if (code === 'name-down')
    return { code: 'mute-invalid', message: msg`to mute a name, write state: down instead of this code` };
  if (code === 'node-failed')
    return {
      code: 'mute-invalid',
      message: msg`to mute a node, write its name and state: down instead of this code`,
    };
  if (MUTABLE_CODES.includes(code) || INSTANCE_CODES.includes(code)) return undefined;
  if (Object.hasOwn(FAULT_CODES, code))
    return { code: 'mute-fault', message: msg`${code} is a fault, and only risks can be muted` };
  const meant = suggest(code, MUTABLE_CODES);
  return {
    code: 'mute-unknown',
    message:
      meant === undefined
        ? msg`"${show(code)}" is not the code of a risk`
        : msg`"${show(code)}" is not the code of a risk; did you mean ${meant}?`,
  };
};

/** The document need not have the name: it may describe no nodes at all. */
const place = (what: string) =>
  text(() => undefined)
    .exactOptional()
    .describe(`Mute it only for this ${what}.`);

const tagName: Rule = (tag) =>
  /^[\w-]{1,63}$/.test(tag)
    ? undefined
    : {
        code: 'mute-invalid',
        message: msg`"${show(tag)}" is not a DNS label, so this tag has no state to mute`,
      };

function misfitOfCode({ code = '', tag, instance }: Mute): Message | undefined {
  if (tag !== undefined) return msg`a mute with a tag needs a state instead of a code`;
  if (instance !== undefined)
    return INSTANCE_CODES.includes(code)
      ? undefined
      : msg`a mute with an instance needs a state, or one of the codes ${INSTANCE_CODES}`;
  return INSTANCE_CODES.includes(code) && !MUTABLE_CODES.includes(code)
    ? msg`${code} is a fault, so its mute needs a service, a node and an instance`
    : undefined;
}

/** Returns why the keys of an entry do not fit together. */
function misfit(mute: Mute): Message | undefined {
  const { code, state, node, host, service, tag, instance, check } = mute;
  if ((code === undefined) === (state === undefined))
    return msg`a mute needs either the code of a risk, or a state: down or degraded`;
  if (check !== undefined && (instance === undefined || state !== 'degraded'))
    return msg`check: warning needs an instance and state: degraded`;
  if (instance !== undefined && (service === undefined || node === undefined))
    return msg`a mute with an instance needs its service and its node`;
  if (host !== undefined && (state ?? instance) !== undefined)
    return msg`a mute with a state or an instance cannot have a host; name the node instead`;
  if (code !== undefined) return misfitOfCode(mute);
  if ((service ?? tag) !== undefined)
    return node === undefined || instance !== undefined
      ? undefined
      : msg`the mute of a name cannot have a node without an instance; add the ID of the instance, or remove the node`;
  if (node === undefined) return msg`a mute with a state needs a service or a tag, or a node`;
  return state === 'down' ? undefined : msg`a node can only be muted with state: down`;
}

export const muteEntry = z
  .strictObject({
    code: text(riskCode)
      .exactOptional()
      .meta({
        description:
          'The [code](codes.md) of a risk. A fault with the same code is still reported, unless the entry has `instance`, or [only some hosts are blocked](names.md#what-must-be-up).',
        examples: [...MUTABLE_CODES],
      }),
    state: z
      .enum(MUTED_STATES)
      .exactOptional()
      .describe('The [state](names.md#mutes) of a name, or `down` for a node, instead of a code.'),
    datacenter: place('datacenter'),
    node: place('node'),
    host: place('host'),
    service: place('service'),
    tag: text(tagName)
      .exactOptional()
      .describe('With `state`, mute the name of this tag instead of the service itself.'),
    instance: text(() => undefined)
      .exactOptional()
      .describe('With `service` and `node`, accept only the instance with this ID, until it recovers.'),
    check: z.enum(['warning']).exactOptional().describe('With `instance`, accept it only while it warns.'),
  })
  .superRefine((entry, context) => {
    const message = misfit(entry);
    if (message !== undefined) refuse(context, { code: 'mute-invalid', message });
  });

export const MAX_MUTES = 1000;

export const muteSetting = custom({
  onChange: 'none',
  schema: z.array(muteEntry).max(MAX_MUTES),
  read: (written): readonly Mute[] | undefined => written,
  description:
    'Risks, and states of names, instances and nodes, that you have accepted. A muted state holds in every command. `doctor` counts muted risks, but does not describe them. `status` leaves out a muted `service-public` or `service-shared`, and `watch` a muted `worker-failed`.',
});
