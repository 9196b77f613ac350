/** Says what was found, and item by item what the document does not carry. */
import { groupBy } from '../../../shared/group-by.js';
import { folded, msg, patternOf, type Text, type Told, together } from '../../../shared/text/index.js';
import type { AgentAnswers } from './agent.js';
import { answers, type Described } from './describe.js';
import { distinct, hasClassicStyle } from './document.js';

const dataNote = ({ found, name, dataIn }: Described): Text =>
  dataIn === undefined
    ? msg`${found.host.name}: the data of ${name} is lost with its container: no volume or directory keeps it`
    : msg`${found.host.name}: the data of ${name} is in ${dataIn}`;

function containerNotes(described: Described): readonly Text[] {
  const { found, name, advertise } = described;
  const { container, host, beyond } = found;
  const { address, manager, temporary } = container;
  return [
    ...(address === undefined
      ? []
      : [
          msg`${host.name}: ${container.name} does not use the host’s network; other agents know ${name} as ${advertise ?? address}`,
        ]),
    ...(manager === undefined
      ? []
      : [
          msg`${host.name}: ${container.name} belongs to ${manager}, which may re-create it under another name: import it again then`,
        ]),
    ...(temporary
      ? [msg`${host.name}: ${container.name} was started with --rm and is removed when it stops`]
      : []),
    dataNote(described),
    ...(beyond.length === 0
      ? []
      : [msg`${host.name}: the document does not carry what ${container.name} was started with: ${beyond}`]),
  ];
}

function configNotes({ found: { host, settings }, name }: Described, classic: boolean): readonly Text[] {
  const keys = Object.keys(settings.config);
  const { leftOut, unread } = settings;
  return [
    ...(keys.length === 0
      ? []
      : [
          classic
            ? msg`${host.name}: the classic style has no config, so the document lacks these settings of ${name}: ${keys}`
            : msg`${host.name}: config has these settings of ${name}: ${keys}`,
        ]),
    ...(leftOut.length === 0
      ? []
      : [
          msg`${host.name}: config lacks these settings of ${name}, which are secrets, run commands or have no place there: ${leftOut}`,
        ]),
    ...(unread.length === 0
      ? []
      : [msg`${host.name}: the settings of ${name} in ${unread} could not be read`]),
  ];
}

function agentNotes({ found, name, httpApi }: Described): readonly Text[] {
  const { agent, host } = found;
  if (!answers(agent))
    return [
      msg`${host.name}: the agent does not say how it runs (${agent.problem}); the document has what its container was started with`,
    ];
  const { serverPort, gossipPort } = agent.setup;
  const moved = [
    ...(agent.self.server && serverPort !== 8300 ? [serverPort] : []),
    ...(gossipPort === 8301 ? [] : [gossipPort]),
  ];
  return [
    ...(moved.length === 0
      ? []
      : [
          msg`${host.name}: ${name} uses the ports ${moved} instead of Consul’s own; the document has no key for them`,
        ]),
    ...(httpApi === undefined
      ? []
      : [msg`${host.name}: the HTTP API of ${name} answers at ${httpApi}, which the document contains`]),
  ];
}

/** Returns notes on what protects the cluster with keys of its own. */
function secureNotes(agents: readonly Described[]): readonly Text[] {
  const known = agents.flatMap(({ found: { agent } }): AgentAnswers[] => (answers(agent) ? [agent] : []));
  const any = (is: (agent: AgentAnswers) => boolean): boolean => known.some(is);
  const denied = agents.some(({ found: { agent } }) => !answers(agent) && agent.denied);
  const locked = denied || any(({ self }) => self.acl?.enabled === true);
  return [
    ...(any(({ self }) => self.gossip?.encrypted === true)
      ? [msg`gossip is encrypted, and Raftyard does not have the key: containers that it creates cannot join`]
      : []),
    ...(any(({ self }) => self.tls?.configured === true)
      ? [
          msg`the agents use TLS, and Raftyard does not have their CA: containers that it creates get no certificate`,
        ]
      : []),
    ...(locked ? [msg`ACLs are on: containers that Raftyard creates have no token and cannot register`] : []),
    ...(denied
      ? [
          msg`import again with an ACL token that may read: --token env:NAME, file:PATH or prompt on the command line, the checkbox below the hosts in the app`,
        ]
      : []),
  ];
}

/** Returns notes on agents of the cluster whose hosts were not given. */
function missingNotes(agents: readonly Described[]): readonly Text[] {
  const names = new Set(agents.map(({ name }) => name));
  return distinct(agents.map(({ datacenter }) => datacenter)).flatMap((datacenter) => {
    const group = agents.filter((entry) => entry.datacenter === datacenter);
    const members = group.flatMap(({ found: { agent } }) => (answers(agent) ? agent.members : []));
    const missing = members.filter(({ name, status }) => !names.has(name) && status !== 'left');
    const others = distinct(missing.map(({ name, address }) => `${name} (${address})`));
    const servers = group.filter(({ server }) => server).length;
    const expected = Math.max(...group.map(({ expect }) => expect));
    if (others.length > 0)
      return [
        msg`${datacenter} also has ${others}, whose hosts were not given: add them, or the document lacks these nodes`,
      ];
    return expected > servers
      ? [msg`the servers of ${datacenter} expect to be ${expected}, and ${servers} were found`]
      : [];
  });
}

/** Returns a note if the datacenters are not joined: Raftyard joins those of a document when it starts an agent. */
function apartNotes(agents: readonly Described[]): readonly Text[] {
  const names = distinct(agents.map(({ datacenter }) => datacenter));
  const apart = agents.some(({ found: { agent } }) => {
    if (!answers(agent) || agent.wan.length === 0) return false;
    const known = new Set(agent.wan.map(({ datacenter }) => datacenter));
    return names.some((name) => !known.has(name));
  });
  return apart
    ? [
        msg`the datacenters ${names} are not joined over WAN gossip, and Raftyard joins those of one document when it next starts an agent: import them separately if they are to stay apart`,
      ]
    : [];
}

/** Returns a note if only some agents serve metrics for Prometheus: the document has one key for all. */
function prometheusNotes(agents: readonly Described[]): readonly Text[] {
  const without = agents.flatMap(({ name, prometheus }) => (prometheus === false ? name : []));
  return without.length > 0 && agents.some(({ prometheus }) => prometheus)
    ? [
        msg`the document turns on metrics for Prometheus; these agents have none until they are re-created: ${without}`,
      ]
    : [];
}

/** Returns notes agent by agent; what holds for all of many agents is said once. */
function notesOnEach(agents: readonly Described[]): readonly Text[] {
  const classic = hasClassicStyle(agents);
  const notes = agents.flatMap((described) => {
    const { found, server, name } = described;
    const { host, container } = found;
    return [
      server
        ? msg`${host.name}: ${container.name} (${container.image}), server`
        : msg`${host.name}: ${container.name} (${container.image}), client`,
      ...agentNotes(described),
      ...containerNotes(described),
      ...configNotes(described, classic),
    ].map((text) => ({ text, own: [host.name, container.name, name] }));
  });
  const alike = groupBy(notes, patternOf);
  // Many names are shortened to the first and the last, which would hide whom a note on some agents is about.
  const keyOf = (note: Told): string =>
    alike.get(patternOf(note))?.length === agents.length ? patternOf(note) : JSON.stringify(note);
  return folded(notes, keyOf).map(together);
}

/** Returns all notes: those on agents, then those on the whole cluster. */
export const notesOn = (agents: readonly Described[]): readonly Text[] => [
  ...notesOnEach(agents),
  ...secureNotes(agents),
  ...prometheusNotes(agents),
  ...missingNotes(agents),
  ...apartNotes(agents),
];
