import { ActionIcon, Button } from '@mantine/core';
import { ClipboardPaste, Plus, X } from 'lucide-react';
import { useState } from 'react';
import { useTranslation } from 'react-i18next';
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
import { change, write } from './edit.js';
import { findingsFor } from './fields.js';
import { ChoiceField, LinesField, MetaField, SwitchField, TextField, useWritten } from './inputs.js';
import styles from './inspector.module.css';
import { OtherKeys } from './OtherKeys.js';
import { PasteServices } from './PasteServices.js';

interface ServicesFieldsProps {
  readonly at: NodeRef;
  readonly services: readonly DraftService[];
}

const kindOf = ({ kind }: DraftCheck): AnyCheckKind => kind ?? 'http';

/** Names and help of the kinds whose target is `address:port` or another service. */
const TARGETS = {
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

const hasTarget = (kind: AnyCheckKind): kind is keyof typeof TARGETS => kind in TARGETS;

/** Optional fields that most services do not need. */
const MORE = ['id', 'address', 'tags', 'meta'];

/** Edits the services that the node's agent registers, and their health checks. */
export function ServicesFields({ at, services }: ServicesFieldsProps) {
  const { t } = useTranslation('inspector');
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
    <section className={styles.fields} aria-label={t('services.title')} data-testid="services-section">
      <h3 className={styles.section}>{t('services.title')}</h3>
      {services.length === 0 && <p className={styles.note}>{t('services.none')}</p>}
      {services.map((service, index) => (
        <ServiceFields
          // Services are identified by their index, because their names change while typing.
          key={service.path.join('.')}
          service={service}
          onRemove={() => change((text) => removeService(text, at, index))}
        />
      ))}
      {(commands || inConfig) && <ScriptChecksField />}
      <Button
        variant="default"
        size="xs"
        leftSection={<Plus size={14} />}
        onClick={() => change((text) => addService(text, at))}
      >
        {t('services.add')}
      </Button>
      <Button
        variant="default"
        size="xs"
        leftSection={<ClipboardPaste size={14} />}
        onClick={() => setPasting(true)}
        data-testid="paste-services"
      >
        {say(msg`Paste a service file…`)}
      </Button>
      {pasting && <PasteServices at={at} services={services} onClose={() => setPasting(false)} />}
    </section>
  );
}

/** Allows checks and watches that run commands, in the whole cluster. */
export function ScriptChecksField() {
  const { t } = useTranslation('inspector');
  const consent = useDocument((state) => state.shown.draft.scriptChecks);
  return (
    <SwitchField
      path={['scriptChecks']}
      label={t('services.consent')}
      help={t('services.consentHelp')}
      checked={consent}
      onSwitch={(on) => write(['scriptChecks'], on ? true : undefined)}
    />
  );
}

function ServiceFields({
  service,
  onRemove,
}: {
  readonly service: DraftService;
  readonly onRemove: () => void;
}) {
  const { t } = useTranslation('inspector');
  const { path, name, checks } = service;
  const shown = name === undefined || name === '' ? t('services.unnamed') : name;
  const written = useWritten(path);
  const [open, setOpen] = useState(() => MORE.some((field) => writtenAt(written, [field]) !== undefined));
  return (
    <fieldset className={styles.card} data-testid={`service-fields-${shown}`}>
      <legend className={styles.cardTitle}>{shown}</legend>
      <ActionIcon
        className={styles.cardRemove}
        variant="subtle"
        color="gray"
        size="sm"
        aria-label={t('services.remove', { name: shown })}
        title={t('services.remove', { name: shown })}
        onClick={onRemove}
      >
        <X size={14} />
      </ActionIcon>
      <TextField path={[...path, 'name']} label={t('services.name')} help={t('services.nameHelp')} />
      <PortField path={[...path, 'port']} label={t('services.port')} />
      <details open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary className={styles.label}>{t('services.more')}</summary>
        <div className={styles.fields}>
          <TextField
            path={[...path, 'id']}
            label={t('services.id')}
            help={t('services.idHelp')}
            placeholder={name}
            mono
            optional
          />
          <TextField
            path={[...path, 'address']}
            label={t('services.address')}
            help={t('services.addressHelp')}
            mono
            optional
          />
          <LinesField path={[...path, 'tags']} label={t('services.tags')} help={t('services.tagsHelp')} />
          <MetaField path={[...path, 'meta']} label={t('services.meta')} help={t('services.metaHelp')} />
        </div>
      </details>
      <OtherKeys of={service} shown={['name', 'port', 'checks', 'check', ...MORE]} />
      {checks.length === 0 && <p className={styles.note}>{t('services.noChecks')}</p>}
      {checks.map((check, index) => (
        <CheckFields key={check.path.join('.')} check={check} service={path} index={index} />
      ))}
      <Button
        variant="default"
        size="compact-xs"
        leftSection={<Plus size={13} />}
        onClick={() => change((text) => addCheck(text, path))}
      >
        {t('services.addCheck')}
      </Button>
    </fieldset>
  );
}

interface CheckFieldsProps {
  readonly check: DraftCheck;
  readonly service: DocumentPath;
  readonly index: number;
}

function CheckFields({ check, service, index }: CheckFieldsProps) {
  const { t } = useTranslation('inspector');
  const say = useSay();
  const { path, keys } = check;
  const kind = kindOf(check);
  // Consul's spelling is edited where it is written.
  const spelled = (own: string, consul: string): string =>
    keys.includes(consul) && !keys.includes(own) ? consul : own;
  const target =
    kind === 'alias'
      ? 'alias_service'
      : spelled(kind, kind === 'docker' ? 'docker_container_id' : kind === 'script' ? 'args' : kind);
  const command = spelled('command', 'args');
  const timed = kind !== 'ttl' && kind !== 'alias';
  const title = t('services.check', { number: index + 1 });
  return (
    <fieldset className={styles.check} data-testid={`check-fields-${index}`}>
      <legend className={styles.cardTitle}>{title}</legend>
      <ActionIcon
        className={styles.cardRemove}
        variant="subtle"
        color="gray"
        size="sm"
        aria-label={t('services.removeCheck')}
        title={t('services.removeCheck')}
        onClick={() => change((text) => removeCheck(text, service, index))}
      >
        <X size={14} />
      </ActionIcon>
      <ChoiceField
        path={path}
        itself
        label={t('services.kind')}
        value={kind}
        data={ALL_CHECK_KINDS.map((value) => ({
          value,
          label: hasTarget(value) ? say(TARGETS[value][0]) : t(`services.kinds.${value}`),
        }))}
        onChoose={(next) => change((text) => setCheckKind(text, service, index, next as AnyCheckKind))}
      />
      {kind === 'script' ? (
        <LinesField path={[...path, target]} label={t('services.script')} help={t('services.scriptHelp')} />
      ) : hasTarget(kind) ? (
        <TextField path={[...path, target]} label={say(TARGETS[kind][1])} help={say(TARGETS[kind][2])} mono />
      ) : (
        <TextField
          path={[...path, target]}
          label={t(`services.${kind}`)}
          help={t(`services.${kind}Help`)}
          mono
        />
      )}
      {kind === 'docker' && (
        <LinesField
          path={[...path, command]}
          label={t('services.command')}
          help={t('services.commandHelp')}
        />
      )}
      {timed && (
        <div className={styles.pair}>
          <TextField path={[...path, 'interval']} label={t('services.interval')} mono />
          <TextField
            path={[...path, 'timeout']}
            label={t('services.timeout')}
            placeholder={t('services.timeoutDefault')}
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

interface PlainField {
  readonly path: DocumentPath;
  readonly label: string;
  readonly help?: string;
}

/** Edits a port: a whole number or empty. Invalid input is written too, and reported as a finding. */
function PortField(field: PlainField) {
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
