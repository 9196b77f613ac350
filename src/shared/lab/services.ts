/** Experiments on features that applications use: DNS and locks. */
import { type Message, msg } from '../text/index.js';
import { API, addressOf, consul, failed, kill, on, start, whole } from './steps.js';
import type { Agent, Experiment, LabStep } from './types.js';

const serve = (agent: Agent): LabStep =>
  on(
    agent,
    msg`Start a web server.`,
    'systemd-run --unit lab-web python3 -m http.server -b 127.0.0.1 -d /srv 8080',
  );

/** Source: https://developer.hashicorp.com/consul/docs/discover/service/static */
export const failingCheck: Experiment = {
  title: msg`DNS and a failing check`,
  about: msg`Two hosts run the service web, and their agents check it every second. Applications find it by the name web.service.consul. You stop one of the two web servers.`,
  question: msg`What does DNS return then?`,
  answers: [msg`Only the healthy address`, msg`Both addresses, until one is deregistered`, msg`No address`],
  right: 0,
  why: msg`The agent on the service’s host runs the check and notifies the servers when the result changes. DNS omits instances with a critical check. The instance stays in the catalog, so it returns automatically when the check passes again.`,
  steps: ([asking, staying, failing]) => {
    const lookUp = (says: Message, pattern: string): LabStep =>
      on(asking, says, `docker exec ${asking.container} nslookup -type=a web.service.consul 127.0.0.1:8600`, {
        until: new RegExp(pattern, 's'),
      });
    const both = lookUp(msg`DNS has both addresses.`, `^(?=.*${addressOf(failing)}).*${addressOf(staying)}`);
    return {
      trial: [
        ...[staying, failing].flatMap((agent) => [
          serve(agent),
          on(
            agent,
            msg`Register it with a check.`,
            `curl -fsS -X PUT ${API}/agent/service/register -d '{
  "Name": "web", "Port": 8080,
  "Check": {"HTTP": "http://127.0.0.1:8080", "Interval": "1s"}}'`,
          ),
        ]),
        both,
        on(failing, msg`Stop this web server.`, 'systemctl stop lab-web'),
        lookUp(
          msg`DNS has only the address of ${staying.node}.`,
          `^(?!.*${addressOf(failing)}).*${addressOf(staying)}`,
        ),
        consul(asking, msg`The catalog still has both.`, 'catalog nodes -service web', {
          shows: /(^node\d.*){2}/ms,
        }),
      ],
      repair: [serve(failing), both],
    };
  },
};

const lock = (agent: Agent, verb: string): string =>
  `curl -s -X PUT -d ${agent.node} ${API}/kv/job?${verb}=$(cat /root/session)`;

/** Source: https://developer.hashicorp.com/consul/docs/automate/session */
export const sessionLock: Experiment = {
  title: msg`A lock whose holder fails`,
  about: msg`Two workers compete for a job that only one may run. Each creates a session on its node, and the first uses its session to lock the key job. You kill the lock holder’s agent.`,
  question: msg`When does the other worker get the lock?`,
  answers: [
    msg`As soon as the node is reported as failed`,
    msg`Some time after that`,
    msg`Only when somebody releases it`,
  ],
  right: 1,
  why: msg`A session depends on the health of its node. When gossip reports the node as failed, the leader ends the session and releases its locks. For the lock delay, 15 seconds by default, nobody gets them: the old holder may only be cut off, and needs time to notice and stop.`,
  steps: ([waiting, holder]) => ({
    trial: [
      ...[holder, waiting].map((agent) =>
        on(
          agent,
          msg`Create a session.`,
          `curl -s -X PUT ${API}/session/create | cut -d'"' -f4 | tee /root/session`,
          { until: /^[\da-f-]{36}$/ },
        ),
      ),
      on(holder, msg`${holder.node} gets the lock.`, lock(holder, 'acquire'), { shows: /^true$/ }),
      on(waiting, msg`${waiting.node} does not get it.`, lock(waiting, 'acquire'), { shows: /^false$/ }),
      kill(holder),
      failed(waiting, holder),
      consul(waiting, msg`No session holds the key any more.`, 'kv get -detailed job', {
        until: /^Session +-$/m,
      }),
      on(waiting, msg`The lock is still refused.`, lock(waiting, 'acquire'), { shows: /^false$/ }),
      on(waiting, msg`${waiting.node} gets the lock.`, lock(waiting, 'acquire'), { until: /^true$/ }),
    ],
    repair: [
      on(waiting, msg`Release the lock.`, lock(waiting, 'release'), { shows: /^true$/ }),
      start(holder),
      ...whole(waiting),
    ],
  }),
};
