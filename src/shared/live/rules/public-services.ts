/** The rule about services that are open on a public address. */
import { groupBy } from '../../group-by.js';
import { type Message, msg, suggest } from '../../text/index.js';
import { problem } from '../problems.js';
import type { PublicService } from '../survey.js';
import { eachHost, type Rule, rule } from './rule.js';

/** Returns one finding for each service of a host, whose instances may have several ports. */
export function publicFindings(host: string, instances: readonly PublicService[]) {
  return [...groupBy(instances, ({ service }) => service)].map(([service, own]) => {
    const privatePorts = [...new Set(own.flatMap(({ ports }) => ports))];
    const mute = `{ code: service-public, service: ${service} }`;
    const message: Message =
      service === 'consul'
        ? msg`Consul’s own ports are open on a public address of ${host}`
        : msg`${service} is open on a public address of ${host}, at port ${privatePorts}`;
    const hint = msg`To keep it private, add ${privatePorts} to privatePorts, and apply the document${suggest('apply')}. If it should be public, add ${mute} to mute.`;
    return { service, privatePorts, message, hint };
  });
}

export const PUBLIC_SERVICES_RULE: Rule = rule({
  subject: msg`services on public addresses`,
  codes: ['service-public'],
  over: eachHost,
  needs: ({ publicServices }) => publicServices && { publicServices },
  acceptsPartial: true,
  check: ({ publicServices }, { host, ofNode }) =>
    publicFindings(
      host,
      publicServices.filter(({ muted }) => !muted),
    ).map(({ service, privatePorts, message, hint }) => ({
      ...problem('service-public', { ...ofNode, host, service }, message, hint),
      privatePorts,
    })),
});
