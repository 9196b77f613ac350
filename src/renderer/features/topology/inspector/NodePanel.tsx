import { ActionIcon, Button } from '@mantine/core';
import { Copy, Trash2 } from 'lucide-react';
import { useMemo } from 'react';
import { useTranslation } from 'react-i18next';
import { type DesiredNode, desiredNodes } from '../../../../shared/desired/index.js';
import { commandLine } from '../../../../shared/shell/index.js';
import { msg } from '../../../../shared/text/index.js';
import {
  assignHost,
  type DocumentPath,
  type NodeRef,
  renameNode,
  setBootstrap,
  setRole,
  type Topology,
  writtenAt,
} from '../../../../shared/topology/index.js';
import { isIpAddress } from '../../../../shared/values/index.js';
import { runCommand } from '../../../commands/commands.js';
import { copyText } from '../../../commands/notify.js';
import { useDocument } from '../../../stores/document.js';
import { useUi } from '../../../stores/ui.js';
import { ConfigField } from './ConfigFields.js';
import { change, rename, write } from './edit.js';
import { asText, commandLines } from './fields.js';
import { type Choice, ChoiceField, LinesField, SwitchField, TextField, useWritten } from './inputs.js';
import styles from './inspector.module.css';
import { LiveFacts } from './LiveFacts.js';
import { Glossary, Panel } from './Panel.js';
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

/** Shows one agent: its host, role, start options and current state. */
export function NodePanel({ at }: { readonly at: NodeRef }) {
  const { t } = useTranslation('inspector');
  const draft = useDocument((state) => state.shown.draft);
  const datacenter = draft.datacenters[at.datacenter];
  const node = datacenter?.nodes[at.node];
  const configured = useWritten([...(node?.path ?? []), 'config']) !== undefined;
  if (datacenter === undefined || node === undefined) return null;
  const path = (field: (typeof FIELDS)[number]): DocumentPath => [...node.path, field];
  const name = node.name === undefined || node.name === '' ? t('kind.unnamed') : node.name;
  const style = draft.bootstrap === 'classic' ? 'classic' : 'robust';
  // The bootstrap flag can only be moved to another server, not removed, unless several servers have it.
  const keeps =
    node.bootstrap &&
    node.role === 'server' &&
    !datacenter.nodes.some((other) => other !== node && other.role === 'server' && other.bootstrap);
  return (
    <Panel title={t(`kind.${node.role}`, { name })} path={node.path} fields={FIELDS.map(path)}>
      <TextField
        path={path('name')}
        label={t('name')}
        term="agent"
        commit={(next) => rename(path('name'), (text) => renameNode(text, at, next))}
      />
      <HostOfNode at={at} host={node.host ?? ''} path={path('host')} />
      <ChoiceField
        path={path('role')}
        label={t('role')}
        term={node.role === 'client' ? 'client' : 'server'}
        value={node.role}
        data={[
          { value: 'server', label: t('roles.server') },
          { value: 'client', label: t('roles.client') },
        ]}
        onChoose={(role) => change((text) => setRole(text, [at], role === 'client' ? 'client' : 'server'))}
      />
      <SwitchField
        path={path('bootstrap')}
        label={t('node.bootstrap')}
        term="bootstrap-expect"
        help={t(node.role === 'client' ? 'node.bootstrapClient' : `node.bootstrapHelp.${style}`)}
        hint={keeps ? t('node.bootstrapKeep') : undefined}
        checked={node.bootstrap}
        disabled={keeps || (node.role !== 'server' && !node.bootstrap)}
        onSwitch={(on) =>
          on ? change((text) => setBootstrap(text, at)) : write(path('bootstrap'), undefined)
        }
      />
      <TextField
        path={path('container')}
        label={t('node.container')}
        help={t('node.containerHelp')}
        mono
        optional
        placeholder={node.container}
      />
      <LinesField path={path('agentOptions')} label={t('node.options')} help={t('node.optionsHelp')} />
      {(style === 'robust' || configured) && (
        <ConfigField
          path={path('config')}
          label={msg`Configuration`}
          help={msg`Consul’s own keys for this agent, as YAML or JSON. Overrides those of the cluster and the role.`}
        />
      )}
      <ServicesFields at={at} services={node.services} />
      <Command datacenter={datacenter.name ?? ''} node={node.name ?? ''} />
      <LiveFacts datacenter={datacenter.name ?? ''} node={node.name ?? ''} />
      <div className={styles.buttons}>
        <Button
          variant="default"
          size="xs"
          leftSection={<Copy size={14} />}
          onClick={() => runCommand('duplicate')}
        >
          {t('node.duplicate')}
        </Button>
        <Button
          variant="default"
          size="xs"
          leftSection={<Trash2 size={14} />}
          onClick={() => runCommand('delete')}
        >
          {t('node.remove')}
        </Button>
      </div>
    </Panel>
  );
}

interface HostOfNodeProps {
  readonly at: NodeRef;
  readonly host: string;
  readonly path: DocumentPath;
}

/** Among more hosts than this, those that cannot be chosen are not listed. */
const MOST_LISTED = 100;

/** Edits where a node runs: the host, its SSH address, and the address that Consul advertises. */
function HostOfNode({ at, host, path }: HostOfNodeProps) {
  const { t } = useTranslation('inspector');
  const { draft, value } = useDocument((state) => state.shown);
  const select = useUi((state) => state.select);
  const index = draft.hosts.findIndex((entry) => entry.name === host);
  const running = new Map(
    draft.datacenters.flatMap(({ nodes }) => nodes.map((node) => [node.host, node.name ?? ''])),
  );
  const choices = draft.hosts.flatMap((entry, i): Choice[] => {
    if (entry.name === undefined || entry.name === '') return [];
    const other = entry.name === host ? undefined : running.get(entry.name);
    if (other !== undefined && draft.hosts.length > MOST_LISTED) return [];
    const user = asText(writtenAt(value, ['hosts', i, 'ssh', 'user'])) || 'root';
    const address = entry.address ?? '';
    const label =
      other !== undefined
        ? t('node.hostUsed', { host: entry.name, node: other })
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
        label={t('node.host')}
        value={host}
        data={
          // A duplicate host name is reported as a finding; the select requires unique values.
          [
            ...new Map(choices.map((choice) => [choice.value, choice])).values(),
            ...(unknown ? [{ value: host, label: t('node.hostUnknown', { host }) }] : []),
          ]
        }
        onChoose={(next) => change((text) => assignHost(text, at, next))}
      />
      {index >= 0 && (
        <>
          <TextField path={['hosts', index, 'address']} label={t('node.address')} mono />
          <TextField
            path={['hosts', index, 'advertise']}
            label={t('node.advertise')}
            term="advertise"
            mono
            optional
            placeholder={isIpAddress(address) ? address : undefined}
          />
          <button
            type="button"
            className={styles.link}
            onClick={() => select([{ kind: 'host', host: index }])}
          >
            {t('node.openHost', { host })}
          </button>
        </>
      )}
    </>
  );
}

function desiredOf(
  topology: Topology | undefined,
  datacenter: string,
  node: string,
): DesiredNode | undefined {
  if (topology === undefined) return undefined;
  try {
    return desiredNodes(topology).find((entry) => entry.node === node && entry.datacenter === datacenter);
  } catch {
    // The plan reports why a document cannot be applied; here no command is shown.
    return undefined;
  }
}

/** Shows the exact agent command of a node, from the same source as the plan. */
function Command({ datacenter, node }: { readonly datacenter: string; readonly node: string }) {
  const { t } = useTranslation('inspector');
  const topology = useDocument((state) => state.model.topology);
  const desired = useMemo(() => desiredOf(topology, datacenter, node), [topology, datacenter, node]);
  return (
    <div>
      <div className={styles.commandRow}>
        <span className={styles.labelRow} style={{ margin: 0 }}>
          <span className={styles.label}>{t('node.startsWith')}</span>
          <Glossary term="retry-join" />
        </span>
        {desired !== undefined && (
          <ActionIcon
            variant="subtle"
            color="gray"
            size="sm"
            aria-label={t('node.copyCommand')}
            title={t('node.copyCommand')}
            onClick={() => copyText(commandLine(desired.container.command), t('node.copied'))}
          >
            <Copy size={14} />
          </ActionIcon>
        )}
      </div>
      {desired === undefined ? (
        <p className={styles.note}>{t('node.startsWithInvalid')}</p>
      ) : (
        <pre className={styles.command} data-testid="agent-command">
          {commandLines(desired.container.command).join('\n')}
        </pre>
      )}
    </div>
  );
}
