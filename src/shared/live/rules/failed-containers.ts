/** Rules on labeled containers that crashed or cannot be registered. */
import { msg } from '../../text/index.js';
import { failureAdvice } from '../container-advice.js';
import { problem } from '../problems.js';
import { downText } from '../service-health.js';
import type { FailedContainer, HostSurvey } from '../survey.js';
import { eachHost, type Rule, rule } from './rule.js';

const subject = msg`labeled containers`;

/** Returns the services that a container's crash is known to have left without a healthy instance. */
const lostWith = ({ kind, services }: FailedContainer, lost: HostSurvey['lostServices']): string[] =>
  kind === 'crash' && lost?.state === 'complete' ? services.filter((one) => lost.value.includes(one)) : [];

export const FAILED_CONTAINER_RULES: readonly Rule[] = [
  rule({
    subject,
    codes: ['service-crashed', 'container-crashed', 'container-unregistered'],
    over: eachHost,
    needs: ({ failedContainers }) => failedContainers && { failedContainers },
    check: ({ failedContainers }, { host, ofNode, lostServices }, { datacenters }) =>
      failedContainers.flatMap((container) => {
        const {
          name,
          kind,
          message,
          services: [first],
        } = container;
        const place = { ...ofNode, host, ...(first !== undefined && { service: first }) };
        if (kind === 'unregistered') return problem('container-unregistered', place, message);
        const [lost, hint] = [lostWith(container, lostServices), failureAdvice(name, container.notStarted)];
        if (lost.length === 0) return problem('container-crashed', place, message, hint);
        return lost.map((service) => {
          const outage = downText({ ...ofNode, name: service }, datacenters.length > 1);
          return problem('service-crashed', { ...place, service }, msg`${outage}: ${message}`, hint);
        });
      }),
  }),
  // A crash whose effect cannot be read leaves the health unknown.
  rule({
    subject,
    codes: ['service-crashed'],
    essential: (datacenter) => msg`the services of ${datacenter} cannot be read`,
    over: eachHost,
    needs: ({ lostServices }) => lostServices && { lostServices },
    check: () => [],
  }),
];
