import { ClipboardPaste, Plus, X } from 'lucide-react';
import { useState } from 'react';
import { msg } from '../../../../shared/text/index.js';
import {
  ALL_CHECK_KINDS,
  type AnyCheckKind,
  addCheck,
  addService,
  type DocumentPath,
  type DraftCheck,
  type DraftService,
  type NodeRef,
  removeCheck,
  removeService,
  setCheckKind,
  writtenAt,
} from '../../../../shared/topology/index.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { ActionButton, IconButton } from '../../../ui/buttons.js';
import { change, write } from './edit.js';
import { findingsFor } from './fields.js';
import { ChoiceField, LinesField, MetaField, TextField, useWritten } from './inputs.js';
import styles from './inspector.module.css';
import { OtherKeys } from './OtherKeys.js';
import type { FieldProps } from './Panel.js';
import { PasteServices } from './PasteServices.js';
import { SettingField } from './SettingField.js';

interface ServicesFieldsProps {
  readonly at: NodeRef;
  readonly services: readonly DraftService[];
  /** Its fold has the heading. */
  readonly isFolded: boolean;
}

const kindOf = ({ kind }: DraftCheck): AnyCheckKind => kind ?? 'http';

/** For each kind of check: its name, and the label and help of its target. */
const KINDS = {
  http: [
    msg`HTTP request`,
    msg`URL`,
    msg`Sent by the agent: 127.0.0.1 is the host. 2xx is passing, 429 a warning, anything else critical.`,
  ],
  tcp: [msg`TCP connection`, msg`Address and port`, msg`Passing while it accepts connections.`],
  ttl: [
    msg`Report from the service (TTL)`,
    msg`Time to live`,
    msg`The service must report at least this often, over the agent’s HTTP API.`,
  ],
  docker: [msg`Command in a container`, msg`Container`, msg`Name or ID of a container on this host.`],
  script: [
    msg`Command in Consul’s container`,
    msg`Command`,
    msg`Run inside Consul’s container; one argument per line.`,
  ],
  grpc: [msg`gRPC health check`, msg`Address and port`, msg`Append /NAME to check one gRPC service.`],
  h2ping: [
    msg`HTTP/2 ping`,
    msg`Address and port`,
    msg`Passing while the ping is answered. Uses TLS unless h2ping_use_tls is false.`,
  ],
  udp: [msg`UDP datagram`, msg`Address and port`, msg`Critical if the datagram is refused.`],
  alias: [
    msg`Health of another service`,
    msg`ID of the other service`,
    msg`This check has the same status as that service.`,
  ],
} as const;

/** Optional fields that most services do not need. */
const MORE = ['id', 'address', 'tags', 'meta'];

/** Edits the services that the node's agent registers, and their health checks. */
export function ServicesFields({ at, services, isFolded }: ServicesFieldsProps) {
  const say = useSay();
  const [pasting, setPasting] = useState(false);
  const config = ['datacenters', at.datacenter, 'nodes', at.node, 'config'];
  const inConfig = useDocument(
    ({ shown }) =>
      (shown.draft.scriptChecks && writtenAt(shown.value, config) !== undefined) ||
      findingsFor(shown.findings, config).some(({ code }) => code === 'script-checks'),
  );
  const commands = services.some(({ checks }) =>
    checks.some((check) => /^(docker|script)$/.test(kindOf(check))),
  );
  return (
    <section className={styles.fields} aria-label={say(msg`Services`)} data-testid="services-section">
      {!isFolded && <h3 className={styles.section}>{say(msg`Services`)}</h3>}
      {services.length === 0 && (
        <p className={styles.note}>{say(msg`Add a service here if no container’s labels register it.`)}</p>
      )}
      {services.map((service, index) => (
        <ServiceFields
          // Services are identified by their index, because their names change while typing.
          key={service.path.join('.')}
          service={service}
          onRemove={() => change((text) => removeService(text, at, index))}
        />
      ))}
      {(commands || inConfig) && <SettingField path={['scriptChecks']} />}
      <ActionButton
        label={msg`Add a service`}
        size="xs"
        leftSection={<Plus size={14} />}
        onClick={() => change((text) => addService(text, at))}
      />
      <ActionButton
        label={msg`Paste a service file…`}
        size="xs"
        leftSection={<ClipboardPaste size={14} />}
        onClick={() => setPasting(true)}
        data-testid="paste-services"
      />
      {pasting && <PasteServices at={at} services={services} onClose={() => setPasting(false)} />}
    </section>
  );
}

function ServiceFields({
  service,
  onRemove,
}: {
  readonly service: DraftService;
  readonly onRemove: () => void;
}) {
  const say = useSay();
  const { path, name, checks } = service;
  const shown = name === undefined || name === '' ? say(msg`(no name)`) : name;
  const written = useWritten(path);
  const [open, setOpen] = useState(() => MORE.some((field) => writtenAt(written, [field]) !== undefined));
  return (
    <fieldset className={styles.card} data-testid={`service-fields-${shown}`}>
      <legend className={styles.cardTitle}>{shown}</legend>
      <IconButton
        className={styles.cardRemove}
        size="sm"
        label={msg`Remove the service ${shown}`}
        onClick={onRemove}
      >
        <X size={14} />
      </IconButton>
      <TextField
        path={[...path, 'name']}
        label={msg`Name`}
        help={msg`Resolves as NAME.service.consul. Changes are applied with a reload; nothing is restarted.`}
      />
      <PortField path={[...path, 'port']} label={msg`Port`} />
      <details open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary className={styles.label}>{say(msg`ID, address, tags, meta`)}</summary>
        <div className={styles.fields}>
          <TextField
            path={[...path, 'id']}
            label={msg`ID`}
            help={msg`Unique on the node. Needed if a service runs here more than once.`}
            placeholder={name}
            mono
            optional
          />
          <TextField
            path={[...path, 'address']}
            label={msg`Address`}
            help={msg`The service’s address, if different from the node’s.`}
            mono
            optional
          />
          <LinesField path={[...path, 'tags']} label={msg`Tags`} help={msg`One per line.`} />
          <MetaField
            path={[...path, 'meta']}
            label={msg`Meta`}
            help={msg`One per line, such as version=1.`}
          />
        </div>
      </details>
      <OtherKeys of={service} shown={['name', 'port', 'checks', 'check', ...MORE]} />
      {checks.length === 0 && (
        <p className={styles.note}>
          {say(msg`Without a check, the service is healthy as long as the node is.`)}
        </p>
      )}
      {checks.map((check, index) => (
        <CheckFields key={check.path.join('.')} check={check} service={path} index={index} />
      ))}
      <ActionButton
        label={msg`Add a check`}
        size="compact-xs"
        leftSection={<Plus size={13} />}
        onClick={() => change((text) => addCheck(text, path))}
      />
    </fieldset>
  );
}

interface CheckFieldsProps {
  readonly check: DraftCheck;
  readonly service: DocumentPath;
  readonly index: number;
}

function CheckFields({ check, service, index }: CheckFieldsProps) {
  const say = useSay();
  const { path, keys } = check;
  const kind = kindOf(check);
  const [, label, help] = KINDS[kind];
  // If the document uses Consul's spelling of a key, edit that key.
  const spelled = (own: string, consul: string): string =>
    keys.includes(consul) && !keys.includes(own) ? consul : own;
  const target =
    kind === 'alias'
      ? 'alias_service'
      : spelled(kind, kind === 'docker' ? 'docker_container_id' : kind === 'script' ? 'args' : kind);
  const command = spelled('command', 'args');
  const timed = kind !== 'ttl' && kind !== 'alias';
  const title = say(msg`Check ${index + 1}`);
  return (
    <fieldset className={styles.check} data-testid={`check-fields-${index}`}>
      <legend className={styles.cardTitle}>{title}</legend>
      <IconButton
        className={styles.cardRemove}
        size="sm"
        label={msg`Remove this check`}
        onClick={() => change((text) => removeCheck(text, service, index))}
      >
        <X size={14} />
      </IconButton>
      <ChoiceField
        path={path}
        itself
        label={msg`Kind`}
        value={kind}
        data={ALL_CHECK_KINDS.map((value) => ({ value, label: say(KINDS[value][0]) }))}
        onChoose={(next) => change((text) => setCheckKind(text, service, index, next as AnyCheckKind))}
      />
      {kind === 'script' ? (
        <LinesField path={[...path, target]} label={label} help={help} />
      ) : (
        <TextField path={[...path, target]} label={label} help={help} mono />
      )}
      {kind === 'docker' && (
        <LinesField
          path={[...path, command]}
          label={msg`Command`}
          help={msg`One argument per line. Exit code 0 is passing, 1 a warning, anything else critical.`}
        />
      )}
      {timed && (
        <div className={styles.pair}>
          <TextField path={[...path, 'interval']} label={msg`Interval`} mono />
          <TextField
            path={[...path, 'timeout']}
            label={msg`Timeout`}
            placeholder={say(msg`Consul default`)}
            mono
            optional
          />
        </div>
      )}
      <OtherKeys
        of={check}
        shown={[target, ...(kind === 'docker' ? [command] : []), ...(timed ? ['interval', 'timeout'] : [])]}
      />
    </fieldset>
  );
}

/** Edits a port: a whole number or empty. Invalid input is written too, and reported as a finding. */
function PortField(field: FieldProps) {
  return (
    <TextField
      {...field}
      mono
      commit={(next) => {
        const number = Number(next);
        write(field.path, next === '' ? undefined : Number.isSafeInteger(number) ? number : next);
      }}
    />
  );
}
