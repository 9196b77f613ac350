import { Copy } from 'lucide-react';
import { useMemo } from 'react';
import { commandLine } from '../../../../shared/shell/index.js';
import { msg } from '../../../../shared/text/index.js';
import {
  type DocumentPath,
  type NodeRef,
  renameNode,
  setBootstrap,
  setRole,
  writtenAt,
} from '../../../../shared/topology/index.js';
import { isIpAddress } from '../../../../shared/values/index.js';
import { runCommand } from '../../../commands/commands.js';
import { moveToHost, replaceableClients } from '../../../commands/drawn-nodes.js';
import { copyText } from '../../../commands/notify.js';
import { useSay } from '../../../i18n/index.js';
import { offers, unmanagedAgentOf } from '../../../stores/connection.js';
import { useDocument } from '../../../stores/document.js';
import { useUi } from '../../../stores/ui.js';
import { ActionButton, IconButton } from '../../../ui/buttons.js';
import { useBootstrapHelp } from '../bootstrap-help.js';
import { AddressField } from './AddressField.js';
import { agentCommand } from './agent-command.js';
import { ConfigField } from './ConfigFields.js';
import { Containers } from './Containers.js';
import { change, rename, write } from './edit.js';
import { FailedChecks } from './FailedChecks.js';
import { AgentFold, HostFold, ServicesFold, useFolding } from './Folds.js';
import { asText, commandLines } from './fields.js';
import { type Choice, ChoiceField, LinesField, SwitchField, TextField, useWritten } from './inputs.js';
import styles from './inspector.module.css';
import { LiveFacts } from './LiveFacts.js';
import { Unmanaged } from './ObservedPanel.js';
import { Glossary, GroupNote, LinkButton, Panel, RemoveButton } from './Panel.js';
import { ServicesFields } from './Services.js';

const FIELDS = [
  'name',
  'host',
  'role',
  'bootstrap',
  'container',
  'agentOptions',
  'config',
  'services',
] as const;

const kindLabels = (name: string) => ({
  server: msg`${name} · server`,
  client: msg`${name} · client`,
  unclear: msg`${name} · unknown role`,
});

/** Shows one machine: its containers, and its agent's state and settings. */
export function NodePanel({ at }: { readonly at: NodeRef }) {
  const say = useSay();
  const draft = useDocument((state) => state.shown.draft);
  const datacenter = draft.datacenters[at.datacenter];
  const node = datacenter?.nodes[at.node];
  const agent = useDocument((state) =>
    offers().agents ? undefined : unmanagedAgentOf(node?.name ?? '', state),
  );
  const bootstrapHelp = useBootstrapHelp();
  const configured = useWritten([...(node?.path ?? []), 'config']) !== undefined;
  const place = { datacenter: datacenter?.name ?? '', node: node?.name ?? '' };
  const { isDeployed, isFolded } = useFolding(place);
  if (datacenter === undefined || node === undefined) return null;
  const path = (field: (typeof FIELDS)[number]): DocumentPath => [...node.path, field];
  const machine = node.host || node.name || say(msg`unnamed`);
  // The bootstrap flag can only be moved to another server, not removed, unless several servers have it.
  const keeps =
    node.bootstrap &&
    node.role === 'server' &&
    !datacenter.nodes.some((other) => other !== node && other.role === 'server' && other.bootstrap);
  const status = (
    <>
      <LiveFacts {...place} />
      {agent !== undefined && <Unmanaged agent={agent} />}
      {node.grouped && <GroupNote />}
      <TextField
        path={path('name')}
        label={msg`Name`}
        term="agent"
        commit={(next) => rename(path('name'), (text) => renameNode(text, at, next))}
      />
    </>
  );
  const host = <HostOfNode at={at} host={node.host ?? ''} path={path('host')} />;
  const settings = (
    <>
      <ChoiceField
        path={path('role')}
        label={msg`Role`}
        term={node.role === 'client' ? 'client' : 'server'}
        value={node.role}
        data={[
          { value: 'server', label: say(msg`Server — stores state, votes in Raft`) },
          { value: 'client', label: say(msg`Client — forwards requests`) },
        ]}
        onChoose={(role) => change((text) => setRole(text, [at], role === 'client' ? 'client' : 'server'))}
      />
      <SwitchField
        path={path('bootstrap')}
        label={msg`Bootstrap server`}
        term="bootstrap-expect"
        help={node.role === 'client' ? msg`Only servers take part in the first election.` : bootstrapHelp}
        hint={keeps ? say(msg`To change this, make another server the bootstrap server.`) : undefined}
        checked={node.bootstrap}
        disabled={keeps || (node.role !== 'server' && !node.bootstrap)}
        onSwitch={(on) =>
          on ? change((text) => setBootstrap(text, at)) : write(path('bootstrap'), undefined)
        }
      />
      <TextField
        path={path('container')}
        label={msg`Container name`}
        help={msg`As shown by docker ps. A new name recreates the container.`}
        mono
        optional
        placeholder={node.container}
      />
      <LinesField
        path={path('agentOptions')}
        label={msg`Extra agent options`}
        help={msg`One per line, such as -log-level=debug.`}
      />
      {(draft.bootstrap !== 'classic' || configured) && (
        <ConfigField
          path={path('config')}
          label={msg`Configuration`}
          help={msg`Consul configuration keys for this agent, as YAML or JSON. Overrides the cluster and role settings.`}
        />
      )}
    </>
  );
  const services = <ServicesFields at={at} services={node.services} isFolded={isFolded} />;
  const command = agent === undefined && <Command datacenter={at.datacenter} host={node.host} />;
  return (
    <Panel title={say(kindLabels(machine)[node.role])} path={node.path} fields={FIELDS.map(path)}>
      {isDeployed && <Containers {...place} host={node.host ?? ''} />}
      {isFolded ? (
        <div className={styles.sections}>
          <AgentFold
            {...place}
            paths={FIELDS.filter((one) => one !== 'host' && one !== 'services').map(path)}
          >
            {status}
            {settings}
            {command}
          </AgentFold>
          <HostFold host={node.host ?? ''}>{host}</HostFold>
          <ServicesFold services={node.services} path={path('services')}>
            {services}
          </ServicesFold>
        </div>
      ) : (
        <>
          {status}
          {host}
          {settings}
          {services}
          {command}
        </>
      )}
      <div className={styles.buttons}>
        <ActionButton
          label={msg`Duplicate`}
          size="xs"
          leftSection={<Copy size={14} />}
          onClick={() => runCommand('duplicate')}
        />
        <RemoveButton label={msg`Remove the node`} />
      </div>
    </Panel>
  );
}

interface HostOfNodeProps {
  readonly at: NodeRef;
  readonly host: string;
  readonly path: DocumentPath;
}

/** The host's fields that a node's panel has too. */
const NODE_HOST_FIELDS = ['address', 'advertise'];

/** With more hosts than this, unavailable ones are not listed. */
const MAX_LISTED = 100;

/** Edits where a node runs: the host, its SSH address, and the address that Consul advertises. */
function HostOfNode({ at, host, path }: HostOfNodeProps) {
  const say = useSay();
  const draft = useDocument((state) => state.shown.draft);
  const value = useDocument((state) => state.shown.value);
  const select = useUi((state) => state.select);
  const index = draft.hosts.findIndex((entry) => entry.name === host);
  const running = new Map<string | undefined, string>();
  const replaceable = replaceableClients(at);
  for (const { nodes } of draft.datacenters)
    for (const node of nodes)
      if (node.host !== host && !replaceable.has(node.host)) running.set(node.host, node.name ?? '');
  const listed =
    draft.hosts.length > MAX_LISTED ? draft.hosts.filter(({ name }) => !running.has(name)) : draft.hosts;
  const choices = listed.flatMap((entry): Choice[] => {
    if (entry.name === undefined || entry.name === '') return [];
    if (replaceable.has(entry.name))
      return [{ value: entry.name, label: say(msg`${entry.name} · replaces its new client`) }];
    const other = running.get(entry.name);
    const user =
      asText(writtenAt(value, [...entry.path, 'ssh', 'user']) ?? writtenAt(value, ['ssh', 'user'])) || 'root';
    const address = entry.address ?? '';
    const label =
      other !== undefined
        ? say(msg`${entry.name} · runs ${other}`)
        : address === ''
          ? entry.name
          : `${entry.name} · ${user}@${address}`;
    return [{ value: entry.name, label, disabled: other !== undefined }];
  });
  const unknown = index < 0 && host !== '';
  const address = draft.hosts[index]?.address ?? '';
  return (
    <>
      <ChoiceField
        path={path}
        label={msg`Host`}
        value={host}
        data={
          // A duplicate host name is reported as a finding; the select requires unique values.
          [
            ...new Map(choices.map((choice) => [choice.value, choice])).values(),
            ...(unknown ? [{ value: host, label: say(msg`${host} · not in the list of hosts`) }] : []),
          ]
        }
        onChoose={(next) => change((text) => moveToHost(text, at, next))}
      />
      {index >= 0 && (
        <>
          <AddressField key={index} index={index} />
          <FailedChecks host={host} except={NODE_HOST_FIELDS} />
          <TextField
            path={['hosts', index, 'advertise']}
            label={msg`Advertise address`}
            term="advertise"
            mono
            optional
            placeholder={isIpAddress(address) ? address : undefined}
          />
          <LinkButton
            label={msg`SSH settings of ${host}`}
            onClick={() => select([{ kind: 'host', host: index }])}
          />
        </>
      )}
    </>
  );
}

/** Shows the exact agent command of a node, from the same source as the plan. */
function Command({ datacenter, host }: { readonly datacenter: number; readonly host: string | undefined }) {
  const say = useSay();
  const topology = useDocument((state) => state.model.topology);
  // Found by its host: the topology of a large document has a new name only after the validation.
  const command = useMemo(() => {
    const node = topology?.datacenters[datacenter]?.nodes.find((entry) => entry.host === host);
    return topology && node && agentCommand(topology, node.name);
  }, [topology, datacenter, host]);
  return (
    <div>
      <div className={styles.commandRow}>
        <span className={styles.labelRow} style={{ margin: 0 }}>
          <span className={styles.label}>{say(msg`Command`)}</span>
          <Glossary term="retry-join" />
        </span>
        {command !== undefined && (
          <IconButton
            size="sm"
            label={msg`Copy the command`}
            onClick={() => copyText(commandLine(command), msg`Copied the command.`)}
          >
            <Copy size={14} />
          </IconButton>
        )}
      </div>
      {command === undefined ? (
        <p className={styles.note}>{say(msg`Shown once the document has no errors.`)}</p>
      ) : (
        <pre className={styles.command} data-testid="agent-command">
          {commandLines(command).join('\n')}
        </pre>
      )}
    </div>
  );
}
