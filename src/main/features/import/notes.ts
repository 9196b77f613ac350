/** Import notes: the findings, and each setting that the document cannot represent. */
import { groupBy } from '../../../shared/group-by.js';
import { mergeTexts, msg, type NamedText, patternOf, type Text } from '../../../shared/text/index.js';
import { RPC_PORT } from '../../../shared/values/index.js';
import type { AgentContainer } from '../../probes/agent/containers.js';
import type { RunningAgent } from '../../probes/agent/discovery.js';
import type { AgentAnswers } from './agent.js';
import { clusterSettings } from './cluster-settings.js';
import { answers, type Described } from './describe.js';
import { distinct, hasClassicStyle } from './document.js';

const dataNote = ({ found, name, dataIn }: Described): Text =>
  dataIn === undefined
    ? msg`${found.host.name}: the data of ${name} is not in a volume or directory and is lost with its container`
    : msg`${found.host.name}: the data of ${name} is in ${dataIn}`;

/** Returns what runs an agent: its container, unit or process. */
const runnerOf = ({ container, process, pid }: RunningAgent): string =>
  container?.name ?? process?.unit ?? `PID ${pid}`;

function binaryNotes(described: Described): readonly Text[] {
  const { found, name, dataIn } = described;
  const { host, beyond, running } = found;
  const supervisor = running.process?.supervisor;
  return [
    ...(supervisor === undefined ? [] : [msg`${host.name}: ${name} was started by ${supervisor}`]),
    ...(running.version === undefined
      ? [msg`${host.name}: the Consul version of ${name} is unknown; correct image in the document`]
      : []),
    ...(dataIn === undefined ? [] : [dataNote(described)]),
    ...(beyond.length === 0
      ? []
      : [msg`${host.name}: the document omits these start options of ${name}: ${beyond}`]),
  ];
}

function containerNotes(described: Described, container: AgentContainer): readonly Text[] {
  const { found, name, advertise } = described;
  const { host, beyond } = found;
  const { address, manager, temporary } = container;
  return [
    ...(address === undefined
      ? []
      : [
          msg`${host.name}: ${container.name} does not use the host network; other agents reach ${name} at ${advertise ?? address}`,
        ]),
    ...(manager === undefined
      ? []
      : [
          msg`${host.name}: ${container.name} is managed by ${manager}, which may recreate it under another name; if so, import it again`,
        ]),
    ...(temporary
      ? [msg`${host.name}: ${container.name} was started with --rm and is removed when it stops`]
      : []),
    dataNote(described),
    ...(beyond.length === 0
      ? []
      : [msg`${host.name}: the document omits these start options of ${container.name}: ${beyond}`]),
  ];
}

function configNotes({ found: { host, settings }, name }: Described, classic: boolean): readonly Text[] {
  const keys = Object.keys(settings.config);
  const { leftOut, unread, services, omissions } = settings;
  return [
    ...(services.length === 0
      ? []
      : [
          msg`${host.name}: the document includes these services of ${name}: ${services.map(({ id }) => id)}`,
        ]),
    ...omissions.map((omission) => msg`${host.name}: ${omission}`),
    ...(keys.length === 0
      ? []
      : [
          classic
            ? msg`${host.name}: the classic style does not support config, so the document omits these settings of ${name}: ${keys}`
            : msg`${host.name}: config includes these settings of ${name}: ${keys}`,
        ]),
    ...(leftOut.length === 0
      ? []
      : [
          msg`${host.name}: config omits these settings of ${name} because they are secrets, run commands or are not allowed there: ${leftOut}`,
        ]),
    ...(unread.length === 0
      ? []
      : [msg`${host.name}: the settings of ${name} in ${unread} could not be read`]),
  ];
}

function agentNotes({ found, name, httpApi, unmanaged }: Described): readonly Text[] {
  const { agent, host } = found;
  const key =
    unmanaged?.keyFile === undefined
      ? []
      : [
          msg`${host.name}: ${name} requires a client certificate; Raftyard reads ${unmanaged.keyFile} when it connects, and does not store it`,
        ];
  if (!answers(agent))
    return [
      ...key,
      msg`${host.name}: cannot read the agent’s runtime configuration (${agent.problem}); the document uses its files and start options`,
      ...(unmanaged?.https === true && !agent.denied
        ? [
            msg`${host.name}: if ${name} requires another client certificate, set unmanaged.certFile and unmanaged.keyFile in the document`,
          ]
        : []),
    ];
  const { serverPort, gossipPort } = agent.setup;
  const moved = [
    ...(agent.self.server && serverPort !== RPC_PORT ? [serverPort] : []),
    ...(gossipPort === 8301 ? [] : [gossipPort]),
  ];
  return [
    ...(moved.length === 0
      ? []
      : [msg`${host.name}: ${name} uses the non-default ports ${moved}; the document has no key for them`]),
    ...key,
    ...(httpApi === undefined
      ? []
      : [
          msg`${host.name}: the HTTP API of ${name} listens on ${httpApi}, which is recorded in the document`,
        ]),
  ];
}

/** Returns notes on the cluster's existing security features, whose keys Raftyard does not manage. */
function secureNotes(agents: readonly Described[]): readonly Text[] {
  const known = agents.flatMap(({ found: { agent } }): AgentAnswers[] => (answers(agent) ? [agent] : []));
  const any = (is: (agent: AgentAnswers) => boolean): boolean => known.some(is);
  const denied = agents.some(({ found: { agent } }) => !answers(agent) && agent.denied);
  const locked = denied || any(({ self }) => self.acl?.enabled === true);
  return [
    ...(any(({ self }) => self.gossip?.encrypted === true)
      ? [msg`gossip is encrypted: Raftyard cannot add agents until adoption takes over the key`]
      : []),
    ...(any(({ self }) => self.tls?.configured === true)
      ? [msg`the agents use TLS: to renew certificates after adoption, Raftyard needs the key of their CA`]
      : []),
    ...(locked ? [msg`ACLs are on: snapshots and adoption need a management token`] : []),
    ...(denied
      ? [
          msg`import again with an ACL token that has read access: use --token env:NAME, file:PATH or prompt on the command line, or the checkbox below the hosts in the app`,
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
        msg`${datacenter} also has ${others}, whose hosts were not specified: add them, or the document will omit these nodes`,
      ];
    return expected > servers
      ? [msg`${datacenter} expects ${expected} servers, but ${servers} were found`]
      : [];
  });
}

/** Returns a note if the datacenters are not joined: Raftyard joins those of a document when it starts an agent. */
function unfederatedNotes(agents: readonly Described[]): readonly Text[] {
  const names = distinct(agents.map(({ datacenter }) => datacenter));
  const apart = agents.some(({ found: { agent } }) => {
    if (!answers(agent) || agent.wan.length === 0) return false;
    const known = new Set(agent.wan.map(({ datacenter }) => datacenter));
    return names.some((name) => !known.has(name));
  });
  return apart
    ? [
        msg`the datacenters ${names} are not joined over WAN gossip, but Raftyard joins the datacenters of a document the next time it starts an agent: import them separately to keep them apart`,
      ]
    : [];
}

/** Returns a note if only some agents serve metrics for Prometheus: the document has one key for all. */
function prometheusNotes(agents: readonly Described[]): readonly Text[] {
  const without = agents.flatMap(({ name, prometheus }) => (prometheus === false ? name : []));
  return without.length > 0 && agents.some(({ prometheus }) => prometheus)
    ? [
        msg`the document enables Prometheus metrics; these agents serve none until they are recreated: ${without}`,
      ]
    : [];
}

/**
 * Returns equal notes once, with their names. Only a note on all agents or hosts may shorten the list to the first and last name.
 * @param total how many agents or hosts there are
 */
export const mergeEqual = (notes: readonly NamedText[], total: number): Text[] =>
  [...groupBy(notes, patternOf).values()].map((equal) =>
    equal.length === total ? mergeTexts(equal) : mergeTexts(equal, equal.length),
  );

/** Returns the notes on agents. */
function notesOnEach(agents: readonly Described[]): readonly Text[] {
  const classic = hasClassicStyle(agents);
  const notes = agents.flatMap((described) => {
    const { found, server, name } = described;
    const { host, running, agent } = found;
    const { container, version = '' } = running;
    const [runner, program] = [runnerOf(running), container?.image ?? `Consul ${version}`.trim()];
    return [
      server
        ? msg`${host.name}: ${runner} (${program}), server`
        : msg`${host.name}: ${runner} (${program}), client`,
      ...agentNotes(described),
      ...(answers(agent) && agent.unread !== undefined
        ? [
            msg`${host.name}: the document may lack nodes or autopilot settings that could not be read: ${agent.unread}`,
          ]
        : []),
      ...(container === undefined ? binaryNotes(described) : containerNotes(described, container)),
      ...configNotes(described, classic),
    ].map((text) => ({ text, own: [host.name, runner, name] }));
  });
  return mergeEqual(notes, agents.length);
}

/** Returns all notes: those on agents, then those on the whole cluster. */
export const notesOn = (agents: readonly Described[]): readonly Text[] => [
  ...notesOnEach(agents),
  ...clusterSettings(agents).notes,
  ...secureNotes(agents),
  ...prometheusNotes(agents),
  ...missingNotes(agents),
  ...unfederatedNotes(agents),
];
