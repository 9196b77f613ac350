/** The tutorial on which Raftyard is based, with its original commands. */
import { msg } from '../text/index.js';
import { API, leaderless, leads, on } from './steps.js';
import type { Agent, Experiment, LabStep } from './types.js';

const SCRIPT = '/opt/consul/consul-start.sh';

const raise = (agent: Agent, flags: string): LabStep =>
  on(
    agent,
    msg`Write the start script of ${agent.node}, and run it.`,
    `mkdir -p /opt/consul
cat >${SCRIPT} <<'END'
docker rm -f ${agent.container}
docker run -d --restart always -h ${agent.node} --net=host \\
  --name ${agent.container} progrium/consul \\
  -server -advertise ${agent.address} ${flags}
END
chmod +x ${SCRIPT}
${SCRIPT}`,
  );

const webPage = ({ address }: Agent): string =>
  `curl -sS -m 5 -o /dev/null -w '%{http_code}\\n' ${address}:8500/ui/`;

export const tutorial: Experiment = {
  title: msg`Build a cluster manually`,
  about: msg`Three hosts run Docker and firewalld, and nothing else. On each you write a start script for a Consul server: the first one expects three servers, and the others join it. The image progrium/consul on these hosts is a stand-in with the same flags and Consul 1.8.7 inside.`,
  question: msg`When does the cluster have a leader?`,
  answers: [
    msg`As soon as the first server runs`,
    msg`As soon as all three run`,
    msg`Only when the firewalls allow their traffic`,
  ],
  right: 2,
  why: msg`With -bootstrap-expect 3, the first election waits until three servers have met in LAN gossip on port 8301; Raft then uses port 8300. firewalld blocks both, and -retry-join tries again every 30 seconds. Stopping the firewall works, but it also gives everybody on the network the whole API on port 8500. Opening only the ports between agents is enough.`,
  cluster: () => ({ image: 'progrium/consul', bootstrap: 'classic', api: 'exposed', firewall: 'disable' }),
  bare: true,
  steps: (agents) => {
    const [first, second, third] = agents;
    return {
      trial: [
        raise(first, '-bootstrap-expect 3'),
        ...[second, third].map((agent) => raise(agent, `-retry-join ${first.address}`)),
        on(
          third,
          msg`${third.node} cannot join.`,
          `docker logs ${third.container} 2>&1 | grep 'Failed to join' | tail -1`,
          { until: /Failed to join/ },
        ),
        leaderless(first),
        ...agents.map((agent) =>
          on(
            agent,
            msg`Stop the firewall.`,
            'systemctl stop firewalld.service\nsystemctl disable firewalld.service',
          ),
        ),
        leads(first, msg`On their next join attempt, the servers elect a leader.`, ...agents),
        on(second, msg`Other hosts can reach the Consul web UI.`, webPage(first), { until: /^200$/ }),
      ],
      repair: [
        ...agents.map((agent) =>
          on(
            agent,
            msg`Start the firewall, with the ports between agents open.`,
            'firewall-offline-cmd --add-port=8300-8302/tcp --add-port=8301-8302/udp\nsystemctl enable --now firewalld.service',
          ),
        ),
        on(second, msg`Other hosts no longer reach the API.`, webPage(first), { until: /^000$/m }),
        on(
          third,
          msg`Restart ${third.node}, so that it needs new connections.`,
          `docker restart ${third.container}`,
        ),
        on(third, msg`Writes succeed.`, `curl -s -X PUT -d blue ${API}/kv/colour`, { until: /^true$/ }),
      ],
    };
  },
};
