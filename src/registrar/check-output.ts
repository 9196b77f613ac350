/**
 * Keeps the one character that an HTTP check stores of a body whole. Consul cuts by bytes, and cannot stream an output that is not UTF-8:
 * on 1.16.3, blocking queries then find no instance of the service at all.
 */
import { byteLength } from '../shared/capabilities/registrar/labels/meta.js';
import { labelCheckId } from '../shared/capabilities/registrar/labels/ownership.js';
import type { ServiceDefinition } from '../shared/capabilities/registrar/labels/types.js';

/** The agent's API shows each byte of a partial character as this one. */
const PARTIAL = '\uFFFD';

const AT_MOST_ONE_CHARACTER = / Output: [^\uFFFD]?$/u;

/**
 * The agent delays a new output by minutes before it tells the catalog, but not if the notes change. A check therefore has these until its
 * output is right. That also clears the bodies that an earlier registrar's checks have stored.
 */
const NOTES = 'The registrar is adjusting the size of this output.';

/** Returns the bytes of an output's last character, or the next size to try if that is cut. It is never more than 4. */
function sizeFor(output: string): number {
  if (output.endsWith(PARTIAL.repeat(3))) return 4;
  if (output.endsWith(PARTIAL)) return 3;
  return byteLength([...output.slice(-2)].at(-1) ?? '');
}

/** Returns a service whose check fits its latest output; the same object if it already does. */
export function withWholeOutput(service: ServiceDefinition, output = ''): ServiceDefinition {
  const limited = service.Checks.find(({ CheckID }) => CheckID === labelCheckId(service.ID));
  if (limited?.OutputMaxSize === undefined || !output.startsWith('HTTP ')) return service;
  const size = sizeFor(output);
  const isRight = AT_MOST_ONE_CHARACTER.test(output);
  if (isRight && size === limited.OutputMaxSize) return service;
  const fitted = { ...limited, OutputMaxSize: size, ...(isRight ? {} : { Notes: NOTES }) };
  return { ...service, Checks: service.Checks.map((check) => (check === limited ? fitted : check)) };
}
