/** The inspector for agents that Raftyard does not manage. */
import { msg } from '../../../../shared/text/index.js';
import type { UnmanagedAgent } from '../../../../shared/topology/unmanaged.js';
import { importOverSsh } from '../../../commands/connection.js';
import type { NodeName } from '../../../commands/nodes.js';
import { useSay } from '../../../i18n/index.js';
import { documentName, useDocument } from '../../../stores/document.js';
import { useLive } from '../../../stores/live.js';
import { useDrawnDraft } from '../../../stores/members.js';
import type { Selected } from '../../../stores/ui.js';
import { ActionButton } from '../../../ui/buttons.js';
import { CatalogServices } from './CatalogServices.js';
import { TextField } from './inputs.js';
import styles from './inspector.module.css';
import { Fact, LiveFacts } from './LiveFacts.js';
import { Panel } from './Panel.js';

/** Shows a node or a datacenter of a cluster that is connected by address; without one, the connection. */
export function ObservedPanel({ item }: { readonly item: Selected | undefined }) {
  const { datacenters } = useDrawnDraft();
  if (item === undefined || item.kind === 'host') return <Cluster />;
  const { name = '', nodes = [] } = datacenters[item.datacenter] ?? {};
  if (item.kind === 'datacenter') return <Datacenter name={name} />;
  return <Member datacenter={name} node={nodes[item.node]?.name ?? ''} />;
}

function Cluster() {
  const say = useSay();
  const name = useDocument(documentName);
  const address = useDocument(({ valid }) => valid?.topology.connection?.address);
  const agent = useLive(({ liveState }) => liveState?.connection?.agent);
  return (
    <Panel title={name}>
      <section className={styles.state}>
        <dl className={styles.facts}>
          <Fact label={msg`Address`} value={address ?? '–'} />
          <Fact label={msg`Agent queried`} value={agent ?? '–'} />
        </dl>
      </section>
      <TextField path={['name']} label={msg`Name`} />
      <TextField path={['label']} label={msg`Label`} optional />
      <p className={styles.note}>
        {say(
          msg`The nodes come from the cluster and stay current. To change them, import the cluster over SSH, then adopt it.`,
        )}
      </p>
      <ActionButton label={msg`Import over SSH…`} size="xs" onClick={importOverSsh} />
    </Panel>
  );
}

function Datacenter({ name }: { readonly name: string }) {
  const live = useLive(({ liveState }) => liveState?.datacenters.find((one) => one.name === name));
  const count = (role: string): string =>
    String(live?.nodes.filter((node) => node.role === role).length ?? 0);
  return (
    <Panel title={name}>
      <dl className={styles.facts}>
        <Fact label={msg`Leader`} value={(live?.staleSince === null && live.leader) || '–'} />
        <Fact label={msg`Servers`} value={count('server')} />
        <Fact label={msg`Clients`} value={count('client')} />
      </dl>
    </Panel>
  );
}

function Member({ datacenter, node }: NodeName) {
  const say = useSay();
  return (
    <Panel title={node}>
      <CatalogServices datacenter={datacenter} node={node} />
      <LiveFacts datacenter={datacenter} node={node} />
      <p className={styles.note}>{say(msg`Restarts and maintenance mode need SSH access to the host.`)}</p>
    </Panel>
  );
}

/** Says how an imported agent runs, and that edits do not reach it yet. */
export function Unmanaged({
  agent: { form, unit = '', container = '' },
}: {
  readonly agent: UnmanagedAgent;
}) {
  const say = useSay();
  const forms = {
    systemd: msg`Runs as the systemd service ${unit}.`,
    process: msg`Runs as a process without a systemd service.`,
    container: msg`Runs in the container ${container}.`,
  };
  return (
    <section className={styles.state} data-testid="unmanaged">
      <strong>{say(msg`Not adopted yet`)}</strong>
      <p className={styles.note}>
        {say(forms[form])} {say(msg`Changes to these settings have no effect until you adopt it.`)}
      </p>
    </section>
  );
}
