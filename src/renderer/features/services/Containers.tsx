import { Button, Checkbox } from '@mantine/core';
import { useDebouncedValue, useDocumentVisibility } from '@mantine/hooks';
import { RefreshCw } from 'lucide-react';
import { useState } from 'react';
import {
  failuresFirst,
  type HostContainers,
  type ListedContainer,
  type RegistrarState,
  type StaleInstance,
} from '../../../shared/capabilities/registrar/live/containers.js';
import { gatewayNotes } from '../../../shared/capabilities/registrar/live/ports.js';
import type { LiveState } from '../../../shared/live/index.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { endpoint } from '../../../shared/values/index.js';
import { runCommand } from '../../commands/commands.js';
import { lacksDiscovery, SET_UP_DISCOVERY, setUpDiscovery } from '../../commands/discovery.js';
import { notify } from '../../commands/notify.js';
import { useSay, useTime } from '../../i18n/index.js';
import { byHost } from '../../lib/by-host.js';
import { call } from '../../lib/ipc.js';
import { useRead } from '../../lib/queries.js';
import { matching } from '../../lib/search.js';
import { useTask } from '../../lib/tasks.js';
import { can } from '../../stores/connection.js';
import { useDocument, validText } from '../../stores/document.js';
import { machineOf } from '../../stores/machines.js';
import { useApplyWaits } from '../../stores/problems.js';
import { useUi } from '../../stores/ui.js';
import { ActionButton } from '../../ui/buttons.js';
import { Dialog, DialogButtons } from '../../ui/dialogs.js';
import { Dot, ErrorNote, TaskProgress, type Tone } from '../../ui/parts.js';
import { SearchInput } from '../../ui/SearchInput.js';
import { ContainerRow } from './ContainerRow.js';
import styles from './containers.module.css';

/** Each refresh inspects every container on every host. */
const AGAIN_MS = 10_000;
const SETTLE_MS = 1000;

const REGISTRAR: Readonly<Record<RegistrarState, readonly [Tone, Message]>> = {
  off: ['muted', msg`No registrar`],
  running: ['good', msg`Registrar running`],
  lagging: ['warn', msg`Registrar lagging`],
  stopped: ['bad', msg`Registrar stopped`],
  missing: ['bad', msg`Registrar missing`],
  unknown: ['muted', msg`Registrar state unknown`],
};

interface Removal {
  readonly node: string;
  readonly instance: StaleInstance;
}

/** Lists every container of every host with its services, or with the reason it has none. */
export function Containers({ liveState }: { readonly liveState: LiveState }) {
  const say = useSay();
  const time = useTime();
  const [query, setQuery] = useState('');
  const [all, setAll] = useState(false);
  const [removal, setRemoval] = useState<Removal | null>(null);
  const text = useDocument(validText);
  const registers = useDocument((state) => state.valid?.topology.registerContainers !== undefined);
  const incomplete = useDocument((state) => lacksDiscovery(state.valid?.topology));
  const applyWaits = useApplyWaits();
  const instances = liveState.services.reduce((sum, service) => sum + service.instances.length, 0);
  // Changes to the catalog or the problems trigger an early, debounced refresh.
  const [changes] = useDebouncedValue(`${instances}/${liveState.problems.length}`, SETTLE_MS);
  const visible = useDocumentVisibility() === 'visible';
  const {
    data: read = null,
    error,
    again,
  } = useRead(
    ['containers', text, changes, visible],
    async (task) => ({ ...(await call('containers:list', { task, text })), at: new Date().toISOString() }),
    { enabled: visible, pollMs: AGAIN_MS, keepPrevious: true },
  );
  return (
    <section className={styles.page} aria-label={say(msg`Containers`)} data-testid="containers">
      <div className={styles.tools}>
        <SearchInput w={280} label={msg`Search containers and services`} value={query} onChange={setQuery} />
        <Checkbox
          label={say(msg`Show Raftyard’s containers`)}
          checked={all}
          onChange={(event) => setAll(event.currentTarget.checked)}
          data-testid="show-own-containers"
        />
        <span className={`muted ${styles.end}`}>{read !== null && say(msg`As of ${time(read.at)}`)}</span>
        <ActionButton
          label={msg`Refresh`}
          leftSection={<RefreshCw size={13} />}
          onClick={() => void again()}
          data-testid="refresh-containers"
        />
      </div>
      {(incomplete || !registers) && can('apply') && !applyWaits && (
        <div className={styles.notice}>
          <span>
            {say(
              registers
                ? msg`Containers cannot reliably find each other by name in this cluster.`
                : msg`Containers do not register themselves in this cluster.`,
            )}
          </span>
          <ActionButton
            label={incomplete ? SET_UP_DISCOVERY : msg`Open the setting`}
            size="compact-sm"
            onClick={incomplete ? setUpDiscovery : () => useUi.getState().goToField(['registerContainers'])}
          />
        </div>
      )}
      {error !== null && <ErrorNote error={error} />}
      {read === null && error === null && (
        <div role="status">
          <TaskProgress note={null} title={say(msg`Reading the containers of all hosts`)} />
        </div>
      )}
      {failuresFirst(read?.hosts ?? [], all).map((host) => (
        <Host
          key={host.host}
          host={host}
          liveState={liveState}
          query={query}
          onRemove={(instance) => setRemoval({ node: host.node, instance })}
        />
      ))}
      {removal !== null && (
        <RemoveInstance
          {...removal}
          onClose={() => {
            setRemoval(null);
            void again();
          }}
        />
      )}
    </section>
  );
}

interface HostProps {
  readonly host: HostContainers;
  readonly liveState: LiveState;
  readonly query: string;
  onRemove(instance: StaleInstance): void;
}

const searched = ({ name, image, services, ports = [] }: ListedContainer): string =>
  [
    name,
    image,
    ...services.flatMap((service) => [service.name, ...service.tags]),
    ...ports.map(({ port }) => port),
  ].join(' ');

function Host({
  host: { host, node, datacenter, registrar, problem, containers, stale },
  liveState,
  query,
  onRemove,
}: HostProps) {
  const say = useSay();
  const [tone, state] = REGISTRAR[registrar];
  const shown = matching(containers, query, searched);
  const leftovers = matching(stale, query, ({ id, name }) => `${id} ${name}`);
  return (
    <article className={styles.host} data-testid={`containers-${host}`} data-registrar={registrar}>
      <header>
        <h2>{host}</h2>
        <span className="muted">{node}</span>
        <span className={`${styles.state} ${styles.end}`}>
          <Dot tone={tone} /> {say(state)}
        </span>
        {tone === 'bad' && (
          <ActionButton label={msg`Plan to start it`} size="compact-xs" onClick={() => runCommand('plan')} />
        )}
      </header>
      {problem !== undefined && (
        <p className={styles.problem}>{say(byHost(problem, new Map([[node, host]])))}</p>
      )}
      {gatewayNotes({ containers }).map((note) => (
        <p key={say(note)} className={styles.problem} data-testid="gateway-note">
          {say(note)}
        </p>
      ))}
      {shown.length + leftovers.length > 0 ? (
        <table>
          <thead>
            <tr>
              {[msg`Container`, msg`Service`, msg`Resolves services`].map((column) => (
                <th key={column.template} scope="col">
                  {say(column)}
                </th>
              ))}
              <th scope="col">
                <span className="visually-hidden">{say(msg`Actions`)}</span>
              </th>
            </tr>
          </thead>
          <tbody>
            {shown.map((container) => (
              <ContainerRow key={container.id} {...{ container, host, node, datacenter, liveState }} />
            ))}
            {leftovers.map((instance) => (
              <tr key={instance.id} data-testid={`stale-${instance.name}`}>
                <th scope="row">
                  <span className="warn">{say(msg`Stale instance`)}</span>{' '}
                  <span className="mono muted">{instance.id}</span>
                </th>
                <td colSpan={3}>
                  <div className={styles.state}>
                    <Dot tone="warn" size={7} />
                    <strong>{instance.name}</strong>
                    <span className="mono">{endpoint(instance.address, instance.port)}</span>
                    <ActionButton
                      label={msg`Remove…`}
                      className={styles.end}
                      size="compact-xs"
                      aria-label={say(msg`Remove the instance ${instance.id}`)}
                      onClick={() => onRemove(instance)}
                    />
                  </div>
                  <div className="muted">{say(instance.reason)}</div>
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      ) : (
        problem === undefined && (
          <p className="muted">
            {say(
              containers.length === 0 ? msg`No application containers` : msg`No container matches the search`,
            )}
          </p>
        )
      )}
    </article>
  );
}

/** Deregisters an instance at its agent, after confirmation. */
function RemoveInstance({ node, instance: { id, name }, onClose }: Removal & { onClose(): void }) {
  const say = useSay();
  const { running, error, run, cancel } = useTask('remove-instance');
  const remove = async (): Promise<void> => {
    const text = validText();
    const result = await run((task) => call('containers:remove-instance', { task, text, node, id }));
    if (result === null) return;
    notify(
      result.removed
        ? msg`Removed ${id} from ${machineOf(node)}`
        : msg`${id} was already gone from ${machineOf(node)}`,
    );
    onClose();
  };
  const close = running ? cancel : onClose;
  return (
    <Dialog size={520} onClose={close} title={msg`Remove this instance of ${name}?`}>
      <p className={styles.question}>
        {say(
          msg`The agent on ${machineOf(node)} deregisters ${id}. DNS and the catalog no longer return it, unless a program registers it again.`,
        )}
      </p>
      {error !== null && <ErrorNote error={error} />}
      <DialogButtons onCancel={close} focusCancel>
        <Button color="red" loading={running} onClick={() => void remove()} data-testid="remove-instance">
          {say(msg`Remove instance`)}
        </Button>
      </DialogButtons>
    </Dialog>
  );
}
