/** The document's `mute`: risks that `doctor` counts instead of listing. */
import { z } from 'zod';
import { FAULT_CODES, MUTABLE_CODES } from '../doctor/codes.js';
import { msg } from '../text/message.js';
import type { Rule } from './fields.js';
import { custom } from './setting-kinds.js';
import { show, suggest } from './text.js';
import { text } from './text-shape.js';

const riskCode: Rule = (code) => {
  if (MUTABLE_CODES.includes(code)) return undefined;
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
    .describe(`Mute the risk only for this ${what}.`);

export const mutedRisk = z.strictObject({
  code: text(riskCode).meta({
    description: "The risk's [code](codes.md). A fault with the same code is still reported.",
    examples: [...MUTABLE_CODES],
  }),
  datacenter: place('datacenter'),
  node: place('node'),
  host: place('host'),
  service: place('service'),
});

export const muteSetting = custom({
  onChange: 'none',
  schema: z.array(mutedRisk).max(1000),
  read: (written): readonly Readonly<z.infer<typeof mutedRisk>>[] | undefined => written,
  description:
    'Risks that you have accepted. `doctor` counts them, but does not describe them. `status` leaves out a muted `service-public`.',
});
