/** The document's `registerContainers`: a registrar on every host registers labelled containers as services. */
import { z } from 'zod';
import { msg } from '../../text/message.js';
import * as rule from '../../topology/fields.js';
import { show } from '../../topology/text.js';
import { refuse, text } from '../../topology/text-shape.js';

export interface RegisterContainers {
  /** The only service names that containers may claim; absent: any name. */
  readonly services?: readonly string[];
  /** Node.js image that runs the registrar; absent: the official one. */
  readonly image?: string;
}

/** Accepts the names that a label can give. They are safe inside an ACL rule. */
const claimableName: rule.Rule = (value) => {
  if (value.toLowerCase() === 'consul')
    return {
      code: 'reserved-service',
      message: msg`containers cannot claim consul, the service of Consul's servers`,
    };
  return /^[A-Za-z0-9][\w.-]*$/.test(value)
    ? undefined
    : {
        code: 'bad-service-name',
        message: msg`"${show(value)}" is not a name that a container can claim: use letters, digits and . _ -, without wildcards`,
      };
};

export const registrarOptions = z.strictObject({
  services: z.array(text(claimableName)).min(1).max(100).optional(),
  image: text(rule.imageReference).optional(),
});

/** Not a union, which would hide what is wrong inside the mapping. */
export const registerContainers = z.preprocess((written, context) => {
  if (typeof written === 'boolean') return written ? {} : undefined;
  if (written === undefined || (typeof written === 'object' && !Array.isArray(written))) return written;
  refuse(context, {
    code: 'wrong-type',
    message: msg`must be true, false, or a mapping such as { services: [web, api] }`,
  });
  return undefined;
}, registrarOptions.optional());

/** Returns the registrar's settings; no key if it is off. */
export function registerContainersFrom(written: z.infer<typeof registerContainers>): {
  readonly registerContainers?: RegisterContainers;
} {
  if (written === undefined) return {};
  const { services, image } = written;
  return {
    registerContainers: {
      ...(services === undefined ? {} : { services }),
      ...(image === undefined ? {} : { image }),
    },
  };
}

/** Returns the settings as written in a document. */
export const writeRegisterContainers = (settings: RegisterContainers): RegisterContainers | true =>
  Object.keys(settings).length === 0 ? true : settings;
