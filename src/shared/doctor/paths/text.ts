/** Says which paths `doctor` tried, for the window and the command line. */
import { type Message, msg, plural } from '../../text/index.js';
import type { PathsSummary } from './index.js';

const SHOWN = 4;

export function pathsText(paths: PathsSummary, verbose = false): Message {
  const { services, servicesTried, instancesTried, dnsFrom, isPartlyRead } = paths;
  if (services === 0 && dnsFrom.length === 0)
    return msg`No service is registered yet, and DNS was not tested.`;
  const untested = isPartlyRead
    ? msg`DNS was not tested, because Raftyard could not read which containers use it.`
    : msg`DNS was not tested, because Raftyard found no host or running container that uses Consul’s DNS.`;
  const dns =
    dnsFrom.length === 0
      ? untested
      : verbose || dnsFrom.length <= SHOWN
        ? msg`DNS was tested from ${dnsFrom}.`
        : msg`DNS was tested from ${dnsFrom.length} hosts and containers.`;
  const connections = plural(instancesTried, msg`1 instance`, msg`${instancesTried} instances`);
  const tried =
    services === 0
      ? msg`No service is registered.`
      : msg`Raftyard tried ${servicesTried} of ${services} services as an application would, and dialed ${connections}.`;
  return msg`${tried} ${dns}`;
}
