/** Steps shared by several experiments. Their values come from practice hosts, never from user input. */
import { type Message, msg } from '../text/index.js';
import type { Agent, Agents, LabStep } from './types.js';

type Expected = Pick<LabStep, 'shows' | 'until'>;

export const API = 'localhost:8500/v1';

/** Returns a step on an agent's host. */
export const on = ({ host }: Agent, says: Message, command: string, expected: Expected = {}): LabStep => ({
  says,
  host,
  command,
  ...expected,
});

/** Returns a step that runs Consul's own command line. */
export const consul = (agent: Agent, says: Message, text: string, expected?: Expected): LabStep =>
  on(agent, says, `docker exec ${agent.container} consul ${text}`, expected);

/** Writes the key `colour` as soon as that is possible. */
export const write = (agent: Agent, value: string, says = msg`Write a key.`): LabStep =>
  consul(agent, says, `kv put colour ${value}`, { until: /^Success/ });

/** Waits until a server's own copy of the key has a value. */
export const holds = (agent: Agent, value: string, says = msg`${agent.node} has the new value.`): LabStep =>
  consul(agent, says, 'kv get -stale colour', { until: new RegExp(`^${value}$`) });

/** Kills an agent without a graceful leave. */
export const kill = (agent: Agent): LabStep =>
  on(agent, msg`Kill ${agent.node}.`, `docker kill ${agent.container}`);

/** Starts a stopped agent with its data. */
export const start = (agent: Agent): LabStep =>
  on(agent, msg`Start ${agent.node} again.`, `docker start ${agent.container}`);

/** Returns a pattern for a part of the output that is the address of one of these agents. */
export const addressOf = (...agents: readonly Agent[]): string =>
  `(${agents.map(({ address }) => address.replaceAll('.', '\\.')).join('|')})`;

/** Waits until an agent reports one of the candidates as leader. */
export const leads = (asked: Agent, says: Message, ...candidates: readonly Agent[]): LabStep =>
  on(asked, says, `curl -s ${API}/status/leader`, {
    until: new RegExp(`"${addressOf(...candidates)}:8300"`),
  });

/** Waits until an agent reports no leader. */
export const leaderless = (agent: Agent): LabStep =>
  on(agent, msg`${agent.node} reports no leader.`, `curl -s ${API}/status/leader`, { until: /^""$/ });

/** Tries to write without a leader. Consul waits 7 seconds for one (`rpc_hold_timeout`). */
export const refuses = (agent: Agent): LabStep =>
  consul(agent, msg`${agent.node} waits for a leader, then refuses to write.`, 'kv put colour red', {
    shows: /No cluster leader/,
  });

/** Waits until LAN gossip marks a member as failed. */
export const failed = (asked: Agent, { node }: Agent): LabStep =>
  consul(asked, msg`LAN gossip reports ${node} as failed.`, 'members', {
    until: new RegExp(`^${node} .* failed `, 'm'),
  });

/** Waits for text to appear in an agent's log. */
export const logs = (agent: Agent, text: string): LabStep =>
  on(
    agent,
    msg`The log of ${agent.node} shows the cause.`,
    `docker logs ${agent.container} 2>&1 | grep '${text}' | tail -1`,
    { until: new RegExp(text) },
  );

/** Returns the steps that cut a host off from the two others, and that connect it again. */
export function cutOff([agent, ...others]: Agents): readonly [cut: LabStep, mend: LabStep] {
  const addresses = others.map(({ address }) => address).join();
  const rules = (how: string): string =>
    `iptables ${how} INPUT -s ${addresses} -j DROP\niptables ${how} OUTPUT -d ${addresses} -j DROP`;
  return [
    on(agent, msg`Drop all packets between ${agent.node} and the others.`, rules('-I')),
    on(agent, msg`Allow the packets again.`, rules('-D')),
  ];
}

/** Waits until all servers are alive and vote, and one of them leads. */
export const whole = (asked: Agent, servers = 3): readonly LabStep[] => [
  consul(asked, msg`All members are alive.`, 'members', {
    until: new RegExp(`( alive .*){${servers}}`, 's'),
  }),
  consul(asked, msg`All servers are voters, and one is the leader.`, 'operator raft list-peers', {
    until: new RegExp(`(?=.* leader ).*( true .*){${servers}}`, 's'),
  }),
];
