/**
 * The top-level keys of a document, in the order in which they are written. A declaration here defines the key's schema, its type in
 * `Topology`, its inspector field and its entry in the reference. After a change, run `npm run reference`.
 */

import { z } from 'zod';
import { msg } from '../text/message.js';
import { HOSTS_AT_ONCE, LABELS } from '../values/index.js';
import { firstWith } from '../versions/index.js';
import { configSetting, logLimitSetting } from './agent-config/keys.js';
import { application, applicationsFrom, writeApplication } from './applications.js';
import { effectiveAt } from './defaults.js';
import { expectSetting } from './expect.js';
import * as rule from './fields.js';
import { formatOf } from './format.js';
import { installDockerSetting } from './install-docker.js';
import { keptSecuritySetting } from './kept-security.js';
import { type Fields, fields, list as listOf } from './lenient.js';
import { muteSetting } from './mute.js';
import { privatePortsSetting } from './private-ports.js';
import { publicPortsSetting } from './public-ports.js';
import { pullSetting } from './pull.js';
import { registerContainersSetting } from './register-containers.js';
import { defaultsSetting, ignoredSwitch } from './retired.js';
import { secureOf, secureSetting } from './secure-parts.js';
import { nodeMetaOption } from './service-fields.js';
import {
  choice,
  custom,
  duration,
  flag,
  integer,
  list,
  type Setting,
  string,
  toggle,
} from './setting-kinds.js';
import { autopilotSetting, dnsSetting } from './settings-groups.js';
import { networksSetting } from './settings-networks.js';
import { text } from './text-shape.js';
import { tunnelSetting } from './tunnel.js';

const hasAcl = (document: Fields): boolean => secureOf(document).acl;

/** Returns whether hosts can save daily snapshots: with ACLs they need a token. */
export const allowsSnapshots = (document: Fields): boolean =>
  !hasAcl(document) || effectiveAt(document, ['snapshotToken']) === true;

const clientsAtOnce: Setting<number | string | undefined> = {
  ...string({
    onChange: 'none',
    rule: rule.atOnce,
    mono: true,
    section: 'upkeep',
    position: 1,
    label: msg`Clients updated at once`,
    help: msg`How many clients in a datacenter restart at the same time, for example for a new image. Enter a number (3) or a percentage (20%). Servers always restart first, one at a time.`,
    description:
      'How many clients of a datacenter Raftyard restarts at the same time. Give a number, or a percentage such as `20%`.',
  }),
  default: 1,
  schema: z.union([z.int().min(1).max(999), text(rule.atOnce, 16)]),
  // The inspector writes numbers as text.
  read: (written) =>
    written === undefined ? undefined : String(written).endsWith('%') ? String(written) : Number(written),
};

const dailySnapshots: Setting<number | undefined> = {
  ...integer({
    onChange: 'none',
    min: 0,
    max: 366,
    section: 'data',
    label: msg`Daily snapshots to keep on each server`,
    help: (_, document) =>
      allowsSnapshots(document)
        ? msg`A systemd timer on each server’s host saves Consul’s state once a day. Set to 0 to disable.`
        : msg`With ACLs, no snapshots are saved until you allow a token on the servers’ hosts.`,
    description:
      "Save a snapshot every day on each server's host, and keep this many. Snapshots contain all tokens, which give full access to the cluster. `0` saves none. With ACLs, this needs `snapshotToken`.",
  }),
  read: (written) => (written ? Number(written) : undefined),
};

export const SETTINGS = {
  name: string({
    onChange: 'none',
    rule: rule.clusterName,
    always: true,
    label: msg`Name`,
    description: 'Name under which Raftyard shows the cluster. It can have up to 64 characters.',
  }),
  label: string({
    onChange: 'none',
    rule: rule.label,
    maxLength: 24,
    suggestions: LABELS,
    label: msg`Label`,
    help: msg`Clusters labeled “production” ask you to type their name before risky changes.`,
    description:
      "Label that sets the window's color: `development`, `staging`, `production` or your own word. With `production`, you must type the cluster's name to confirm a risky change.",
  }),
  defaults: defaultsSetting,
  image: custom({
    onChange: ['restart', 'refused'],
    schema: text(rule.imageReference),
    required: true,
    read: String,
    section: 'image',
    description:
      'Docker image of Consul. If you add a digest (`@sha256:…`), Raftyard verifies the image against it on every host.',
  }),
  pull: pullSetting,
  installDocker: installDockerSetting,
  bootstrap: choice({
    onChange: 'restart',
    default: 'robust',
    always: true,
    section: 'start',
    position: 1,
    term: 'bootstrap-expect',
    label: msg`Bootstrap style`,
    choices: {
      robust: {
        label: msg`Robust`,
        help: msg`Every server gets the same flags and joins the others: any boot order works.`,
      },
      classic: {
        label: msg`Classic`,
        help: msg`One server waits for the others, which join it. After a power failure, the boot order matters.`,
      },
    },
    description:
      'How the servers form a cluster. With `robust`, they can start in any order. With `classic`, they join one bootstrap server, and agents get no configuration file, which implies `secure: false`.',
  }),
  api: choice({
    onChange: 'restart',
    default: 'loopback',
    always: true,
    section: 'network',
    label: msg`HTTP API`,
    choices: {
      loopback: {
        label: msg`On the loopback address only`,
        summary: msg`API over SSH`,
        help: msg`Port 8500 is not reachable from the network; Raftyard and the Consul UI reach it over SSH.`,
      },
      containers: {
        label: msg`On loopback, and for containers`,
        summary: msg`API for containers`,
        help: (_, document) =>
          hasAcl(document)
            ? msg`Containers reach their host’s agent on Docker’s bridge address, and their tokens determine what they can do. Other machines cannot reach it.`
            : msg`Containers reach their host’s agent on Docker’s bridge address. Other machines cannot reach it. Without ACLs, the plan asks you to confirm this.`,
      },
      exposed: {
        label: msg`On all addresses`,
        summary: msg`API exposed`,
        help: (_, document) =>
          hasAcl(document)
            ? msg`Everyone can reach the port; their tokens determine what they can do. With TLS it is 8501, and plain 8500 is not exposed.`
            : msg`Anyone who can reach port 8500 controls the cluster, and through its checks the hosts.`,
      },
    },
    description:
      "Who can reach an agent's HTTP API: only its host (`loopback`), the host and its containers (`containers`), or the whole network (`exposed`).",
  }),
  firewall: choice({
    // Stopping or starting firewalld can flush Docker's chains, which a restart of Docker restores.
    onChange: ['none', 'restart'],
    default: 'open',
    always: true,
    section: 'network',
    term: 'lan-gossip',
    label: msg`Firewall`,
    choices: {
      open: {
        label: msg`Open required ports`,
        summary: msg`cluster only`,
        help: msg`Opens only the ports that each role needs, and only to the cluster’s other addresses. Destroy removes the rules.`,
      },
      disable: {
        label: msg`Stop and disable`,
        summary: msg`firewall off`,
        help: msg`Stops the firewall on every host, which opens all other ports too.`,
      },
      leave: {
        label: msg`Do not change`,
        summary: msg`firewall unchanged`,
        help: msg`Raftyard changes nothing. Gossip needs 8301 (TCP and UDP), and servers need 8300 too.`,
      },
    },
    description:
      "What Raftyard does with each host's firewall: open Consul's ports to the cluster's other hosts (`open`), stop the firewall (`disable`), or leave it unchanged (`leave`).",
  }),
  tunnel: tunnelSetting,
  networks: networksSetting,
  privatePorts: privatePortsSetting,
  publicPorts: publicPortsSetting,
  wanServices: flag({
    onChange: 'restart',
    section: 'network',
    visible: (document) =>
      'wanServices' in document || listOf(document['hosts']).some((host) => 'advertiseWan' in fields(host)),
    label: msg`WAN addresses for services`,
    help: msg`Other datacenters get a host’s WAN address for its services, if their ports are published there. Applies to the whole cluster.`,
    description:
      "Answer lookups from other datacenters with the `advertiseWan` address of a service's host, if the service's port is published on that address. Clients that have `advertiseWan` restart once.",
  }),
  data: choice({
    onChange: 'move',
    default: 'volume',
    always: true,
    section: 'data',
    term: 'data-volume',
    label: msg`Data`,
    choices: {
      volume: {
        label: msg`Named volume`,
        help: msg`Keeps the Raft state and node ID when the container is recreated.`,
      },
      anonymous: {
        label: msg`Anonymous volume`,
        help: msg`Raftyard keeps the data when it recreates the container. It is lost if the container is removed or replaced in any other way.`,
      },
    },
    description:
      'Whether Consul keeps its data in a named Docker volume (`volume`) or in an anonymous one. An agent loses an anonymous volume if you replace its container without Raftyard.',
  }),
  secure: secureSetting,
  keptSecurity: keptSecuritySetting,
  certificateLifetime: duration({
    onChange: 'none',
    min: '1m',
    // The lifetime of a CA that Raftyard creates.
    max: '87600h',
    placeholder: msg`Default`,
    mono: true,
    section: 'security',
    visible: (document) => secureOf(document).tls || 'certificateLifetime' in document,
    label: msg`Certificate lifetime`,
    help: msg`How long the servers’ certificates are valid, such as 2160h for 90 days. An apply renews them without a restart.`,
    description:
      'How long the certificates that Raftyard issues are valid. `longCertificates` determines the default.',
  }),
  longCertificates: toggle({
    onChange: 'none',
    section: 'security',
    visible: (document) => secureOf(document).tls,
    label: msg`Long-lived certificates`,
    help: (on) =>
      on === true
        ? msg`By default, certificates last as long as the CA, or 820 days with an exposed API. An apply renews a shorter one after half its life.`
        : msg`By default, certificates last one year. An apply renews them in the last third of their life, at most 30 days before they expire.`,
    description:
      'Without `certificateLifetime`, let certificates last as long as the CA, or 820 days with `api: exposed`, instead of one year. An apply renews a shorter certificate after half its life, and `status` warns a year before the CA expires.',
  }),
  dns: dnsSetting,
  workdir: string({
    onChange: 'move',
    rule: rule.workingDirectory,
    default: '/opt/consul',
    always: true,
    mono: true,
    section: 'start',
    label: msg`Working directory`,
    help: msg`Holds the start script and configuration on every host.`,
    description: "Directory on every host for the agent's configuration and the script that starts it.",
  }),
  raftMultiplier: integer({
    onChange: 'restart',
    min: 1,
    max: 10,
    default: 1,
    always: true,
    section: 'start',
    position: 2,
    term: 'raft-multiplier',
    label: msg`Raft multiplier`,
    help(value, document) {
      if (document['bootstrap'] === 'classic')
        return msg`Not set in the classic style, which uses Consul’s default of 5.`;
      if (Number(value) <= 2)
        return msg`Detects a failed leader fastest; requires reliable hosts. Recommended for production.`;
      return Number(value) < 5
        ? msg`Balances fast detection and tolerance of slow hosts.`
        : msg`Tolerates slow hosts; detects a failed leader later. 5 is Consul’s default.`;
    },
    description:
      "Value of Consul's setting `performance.raft_multiplier`. It has no effect with `bootstrap: classic`.",
  }),
  agentOptions: list({
    onChange: 'restart',
    rule: (option) => rule.agentOption(option) ?? nodeMetaOption(option),
    maxLength: 1024,
    max: 64,
    default: [],
    always: true,
    section: 'start',
    label: msg`Extra agent options`,
    help: msg`For every node, one per line.`,
    description:
      'Additional options for `consul agent`, written as `-name=value`. Raftyard warns you about an option that it does not know.',
  }),
  logLimit: logLimitSetting,
  config: configSetting('Consul configuration for all agents.'),
  serverConfig: configSetting('Consul configuration for servers. It overrides `config`.'),
  clientConfig: configSetting('Consul configuration for clients. It overrides `config`.'),
  scriptChecks: flag({
    onChange: 'none',
    label: msg`Allow checks that run commands`,
    help: msg`Applies to the whole cluster, and only to checks in files on the hosts, never from the HTTP API. For a check in a container, the Docker socket is mounted into Consul’s container: anyone who controls Consul there has root access to the host. The affected agents are restarted.`,
    description: 'Allow Consul watches and health checks that run commands.',
  }),
  prometheus: flag({
    onChange: 'restart',
    section: 'upkeep',
    label: msg`Metrics for Prometheus`,
    help: msg`Agents also serve their metrics in Prometheus format. No port is opened. The Export page has the Prometheus and Grafana configuration.`,
    description: 'Serve metrics in Prometheus format.',
  }),
  disableUpdateCheck: flag({
    onChange: 'restart',
    section: 'upkeep',
    position: 3,
    label: msg`Disable update checks`,
    help: msg`Sets disable_update_check. Otherwise each agent contacts HashiCorp to check for new versions and known issues, which fails on isolated networks.`,
    description: 'Stop agents from checking with HashiCorp for updates.',
  }),
  serverRejoinAgeMax: string({
    onChange: 'restart',
    rule: rule.rejoinAge,
    maxLength: 16,
    mono: true,
    section: 'upkeep',
    position: 2,
    placeholder: '168h',
    label: msg`Maximum server downtime`,
    help: msg`Sets server_rejoin_age_max in hours (Consul ${firstWith('key', 'server_rejoin_age_max')} and later). A server that was stopped for longer refuses to start because its data is outdated.`,
    description:
      "How long a server can be down and still rejoin the cluster, from `6h` to `87600h`. Consul's default is `168h`.",
  }),
  clientsAtOnce,
  hostsAtOnce: integer({
    onChange: 'none',
    min: 1,
    max: 512,
    section: 'upkeep',
    placeholder: String(HOSTS_AT_ONCE),
    label: msg`Hosts worked on at once`,
    help: msg`How many hosts are checked or changed at the same time. Lower it for a slow link, registry or jump host.`,
    description: `How many hosts Raftyard checks or changes at the same time. Defaults to ${HOSTS_AT_ONCE}.`,
  }),
  autopilot: autopilotSetting,
  dailySnapshots,
  snapshotDays: integer({
    onChange: 'none',
    min: 1,
    max: 3660,
    section: 'data',
    label: msg`Days to keep a daily snapshot`,
    help: msg`The latest snapshot is always kept. Set to 0 to limit by count only.`,
    description:
      'Number of days after which a daily snapshot is deleted. The latest one is always kept, and so is the last one from before a loss of data.',
  }),
  snapshotToken: {
    ...flag({
      onChange: 'none',
      section: 'data',
      visible: (document) => hasAcl(document) || document['snapshotToken'] === true,
      label: msg`Allow a token for snapshots`,
      help: msg`Stored on each server’s host, readable only by root. Anyone who has it can create a token with full permissions.`,
      description:
        "Store a token with `acl:write` on each server's host. Daily snapshots need it if the cluster has ACLs.",
    }),
    default: undefined,
  },
  registerContainers: registerContainersSetting,
  applications: custom({
    onChange: 'none',
    schema: z.array(application).max(200),
    read: applicationsFrom,
    write: (applications) => applications.map(writeApplication),
    description: 'Your applications that get an ACL token and an env file from Raftyard.',
  }),
  hostVariables: toggle({
    onChange: 'none',
    section: 'containers',
    visible: (document) => formatOf(document) === 1,
    label: msg`Host address in env files`,
    help: msg`Adds HOST_ADDRESS and HOST_NAME to the env files of applications.`,
    description:
      "Only for documents with `raftyard: 1`. It adds `HOST_ADDRESS` and `HOST_NAME` to the applications' env files.",
  }),
  confirmUnverified: ignoredSwitch,
  checkSecrets: ignoredSwitch,
  expect: expectSetting,
  mute: muteSetting,
};
