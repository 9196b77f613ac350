/** The document's `registerContainers`: a registrar on every host registers labelled containers as services. */
import { z } from 'zod';
import * as rule from '../../topology/fields.js';
import { text } from '../../topology/text-shape.js';

export interface RegisterContainers {
  /** The only service names that containers may claim; absent: any name. */
  readonly services?: readonly string[];
  /** Node.js image that runs the registrar; absent: the official one. */
  readonly image?: string;
}

export const registrarOptions = z.strictObject({
  services: z.array(z.string()).min(1).max(100).optional(),
  image: text(rule.imageReference).optional(),
});

export const registerContainers = z.union([z.boolean(), registrarOptions]);

/** Returns the registrar's settings; no key if it is off. */
export function registerContainersFrom(written: z.infer<typeof registerContainers> = false): {
  readonly registerContainers?: RegisterContainers;
} {
  if (written === false) return {};
  const { services, image } = written === true ? {} : written;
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
