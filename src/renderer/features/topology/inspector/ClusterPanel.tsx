import { Autocomplete } from '@mantine/core';
import { useState } from 'react';
import { useTranslation } from 'react-i18next';
import { msg } from '../../../../shared/text/index.js';
import {
  DEFAULT_SEARCH,
  DEFAULT_WORKDIR,
  SECURE_PARTS,
  writtenAt,
} from '../../../../shared/topology/index.js';
import { LABELS } from '../../../../shared/values/index.js';
import { useSay } from '../../../i18n/index.js';
import { documentName, useDocument } from '../../../stores/document.js';
import { useUi } from '../../../stores/ui.js';
import { Autopilot } from './Autopilot.js';
import { ClusterConfigFields } from './ConfigFields.js';
import { API_CHOICES, ApiField, RegistrarFields, registrationSummary } from './ContainerFields.js';
import { useDraft, write } from './edit.js';
import { asText, multiplierKind } from './fields.js';
import { ImageField } from './ImageField.js';
import { ImageSource } from './ImageSource.js';
import { ChoiceField, LinesField, NumberField, SwitchField, TextField, useWritten } from './inputs.js';
import { Field, Panel } from './Panel.js';
import { Section, Settings } from './Section.js';
import { SecureFields } from './SecureFields.js';
import { Snapshots } from './Snapshots.js';
import { isChanged, SECTIONS } from './settings.js';
import { Upgrade } from './Upgrade.js';

const FIELDS = [
  'name',
  'label',
  ...Object.values(SECTIONS).flat(),
  // Shown on the canvas and in their own panels.
  'datacenters',
  'hosts',
].map((field) => [field]);

const UPKEEP = {
  clientsAtOnce: 'cluster.atOnce',
  serverRejoinAgeMax: 'cluster.rejoinAge',
  disableUpdateCheck: 'cluster.updateCheck',
  prometheus: 'cluster.prometheus',
} as const;

/** Returns the value of a choice field, or its default if none is written. */
function useChoice<T extends string>(
  field: string,
  values: readonly [T, ...T[]],
): [value: T, written: string] {
  const written = asText(useWritten([field]));
  return [values.find((value) => value === written) ?? values[0], written === '' ? values[0] : written];
}

/** Offers the known labels, and takes any other. */
function LabelField() {
  const { t } = useTranslation('inspector');
  const draft = useDraft(
    asText(useWritten(['label'])),
    (next) => write(['label'], next.trim() || undefined),
    (next) => next.trim(),
  );
  return (
    <Field path={['label']} label={t('cluster.label')} help={t('cluster.labelHelp')}>
      {(input) => <Autocomplete {...input} {...draft} data={LABELS} filter={({ options }) => options} />}
    </Field>
  );
}

/** Shows the cluster's settings while nothing is selected. Each setting explains its trade-offs. */
export function ClusterPanel() {
  const { t } = useTranslation('inspector');
  const say = useSay();
  const name = useDocument(documentName);
  const [bootstrap, bootstrapWritten] = useChoice('bootstrap', ['robust', 'classic']);
  const [api, apiWritten] = useChoice('api', API_CHOICES);
  const guarded = useWritten(['secure', 'acl']) === true;
  const [firewall, firewallWritten] = useChoice('firewall', ['open', 'disable', 'leave']);
  const [data, dataWritten] = useChoice('data', ['volume', 'anonymous']);
  const multiplier = Number(asText(useWritten(['raftMultiplier'])) || '1');
  const quiet = useWritten(['disableUpdateCheck']) === true;
  const scraped = useWritten(['prometheus']) === true;
  const image = useWritten(['image']);
  const daily = Number(asText(useWritten(['dailySnapshots'])) || '0');
  const token = useWritten(['snapshotToken']) === true;
  const saves = !guarded || token;
  const secure = useWritten(['secure']);
  const dns = useWritten(['dns']);
  const secured = SECURE_PARTS.filter((part) => writtenAt(secure, [part]) === true);
  const resolved = PARTS.filter((part) => writtenAt(dns, [part]) === true);
  const document = useDocument((state) => state.shown.value);
  const upkept = SECTIONS.upkeep.filter((key) => isChanged(document, [key]));
  const configured = SECTIONS.config.filter((key) => isChanged(document, [key]));
  const listed = (words: readonly string[]): string =>
    words.length === 0 ? t('settings.off') : words.join(' · ');
  // A search ends when another part of the window asks for a field, which it may hide.
  const focused = useUi((state) => state.focusField);
  const [search, setSearch] = useState({ words: '', focused });
  const words = search.focused === focused ? search.words : '';
  const set = (field: string) => (value: string) => write([field], value);
  return (
    <Panel
      title={t('kind.cluster', { name: name === '' ? t('kind.unnamed') : name })}
      path={[]}
      fields={FIELDS}
    >
      <TextField path={['name']} label={t('cluster.name')} />
      <LabelField />
      <Settings words={words} onSearch={(next) => setSearch({ words: next, focused })}>
        <Section name="image" summary={asText(image)}>
          <ImageField />
          <ImageSource />
        </Section>
        <Section name="start" summary={t(`cluster.bootstraps.${bootstrap}`)}>
          <ChoiceField
            path={['bootstrap']}
            label={t('cluster.bootstrap')}
            term="bootstrap-expect"
            value={bootstrapWritten}
            data={(['robust', 'classic'] as const).map((value) => ({
              value,
              label: t(`cluster.bootstraps.${value}`),
            }))}
            help={t(`cluster.bootstrapHelp.${bootstrap}`)}
            onChoose={set('bootstrap')}
          />
          <NumberField
            path={['raftMultiplier']}
            label={t('cluster.multiplier')}
            term="raft-multiplier"
            min={1}
            max={10}
            fallback={1}
            help={t(`cluster.multiplierHelp.${multiplierKind(multiplier, bootstrap)}`)}
          />
          <TextField
            path={['workdir']}
            label={t('cluster.workdir')}
            help={t('cluster.workdirHelp')}
            mono
            optional
            placeholder={DEFAULT_WORKDIR}
          />
          <LinesField path={['agentOptions']} label={t('cluster.options')} help={t('cluster.optionsHelp')} />
        </Section>
        <Section
          name="network"
          summary={`${api === 'containers' ? say(msg`API for containers`) : t(`settings.api.${api}`)} · ${t(`settings.firewall.${firewall}`)}`}
        >
          <ApiField api={api} written={apiWritten} />
          <ChoiceField
            path={['firewall']}
            label={t('cluster.firewall')}
            term="lan-gossip"
            value={firewallWritten}
            data={(['open', 'disable', 'leave'] as const).map((value) => ({
              value,
              label: t(`cluster.firewalls.${value}`),
            }))}
            help={t(`cluster.firewallHelp.${firewall}`)}
            onChoose={set('firewall')}
          />
        </Section>
        <Section name="security" summary={listed(secured.map((part) => t(`settings.part.${part}`)))}>
          <SecureFields style={bootstrap} />
        </Section>
        <Section name="dns" summary={listed(resolved.map((part) => t(`settings.part.${part}`)))}>
          <DnsFields />
        </Section>
        <Section name="containers" summary={say(registrationSummary(document['registerContainers']))}>
          <RegistrarFields />
        </Section>
        <Section
          name="config"
          summary={configured.length === 0 ? t('settings.standard') : configured.join(' · ')}
        >
          <ClusterConfigFields />
        </Section>
        <Section
          name="data"
          summary={[
            t(`cluster.dataKinds.${data}`),
            ...(daily > 0 && saves ? [t('settings.daily', { count: daily })] : []),
          ].join(' · ')}
        >
          <ChoiceField
            path={['data']}
            label={t('cluster.data')}
            term="data-volume"
            value={dataWritten}
            data={(['volume', 'anonymous'] as const).map((value) => ({
              value,
              label: t(`cluster.dataKinds.${value}`),
            }))}
            help={t(`cluster.dataHelp.${data}`)}
            onChoose={set('data')}
          />
          <NumberField
            path={['dailySnapshots']}
            label={t('cluster.daily')}
            min={0}
            max={366}
            fallback={0}
            help={t(`cluster.dailyHelp.${saves ? 'open' : 'guarded'}`)}
          />
          <NumberField
            path={['snapshotDays']}
            label={t('cluster.days')}
            min={0}
            max={3660}
            fallback={0}
            help={t('cluster.daysHelp')}
          />
          {(guarded || token) && (
            <SwitchField
              path={['snapshotToken']}
              label={t('cluster.token')}
              help={t('cluster.tokenHelp')}
              checked={token}
              onSwitch={(on) => write(['snapshotToken'], on ? true : undefined)}
            />
          )}
          <Snapshots />
        </Section>
        <Section
          name="autopilot"
          summary={t(isChanged(document, ['autopilot']) ? 'autopilot.own' : 'autopilot.unchanged')}
        >
          <Autopilot />
        </Section>
        <Section
          name="upkeep"
          summary={upkept.length === 0 ? t('settings.standard') : listed(upkept.map((key) => t(UPKEEP[key])))}
        >
          <Upgrade />
          <TextField
            path={['clientsAtOnce']}
            label={t('cluster.atOnce')}
            help={t('cluster.atOnceHelp')}
            mono
            optional
            placeholder="1"
          />
          <TextField
            path={['serverRejoinAgeMax']}
            label={t('cluster.rejoinAge')}
            help={t('cluster.rejoinAgeHelp')}
            mono
            optional
            placeholder="168h"
          />
          <SwitchField
            path={['disableUpdateCheck']}
            label={t('cluster.updateCheck')}
            help={t('cluster.updateCheckHelp')}
            checked={quiet}
            onSwitch={(on) => write(['disableUpdateCheck'], on ? true : undefined)}
          />
          <SwitchField
            path={['prometheus']}
            label={t('cluster.prometheus')}
            help={t('cluster.prometheusHelp')}
            checked={scraped}
            onSwitch={(on) => write(['prometheus'], on ? true : undefined)}
          />
        </Section>
      </Settings>
    </Panel>
  );
}

const PARTS = ['containers', 'hosts'] as const;

/** Configures who uses Consul for DNS, and the upstream servers for all other names; each setting explains its trade-offs. */
function DnsFields() {
  const { t } = useTranslation('inspector');
  const written = useWritten(['dns']);
  const given = typeof written === 'object' && written !== null ? (written as Record<string, unknown>) : {};
  return (
    <>
      {PARTS.map((part) => (
        <SwitchField
          key={part}
          path={['dns', part]}
          label={t(`cluster.dns.${part}`)}
          term="dns"
          checked={given[part] === true}
          help={t(`cluster.dns.${part}Help.${given[part] === true ? 'on' : 'off'}`)}
          onSwitch={(checked) => write(['dns', part], checked ? true : undefined)}
        />
      ))}
      {Object.keys(given).length > 0 && (
        <>
          <LinesField
            path={['dns', 'upstream']}
            label={t('cluster.dns.upstream')}
            help={t('cluster.dns.upstreamHelp')}
            placeholder={t('cluster.dns.upstreamNone')}
          />
          <LinesField
            path={['dns', 'search']}
            label={t('cluster.dns.search')}
            help={t('cluster.dns.searchHelp')}
            placeholder={DEFAULT_SEARCH.join('\n')}
          />
        </>
      )}
    </>
  );
}
