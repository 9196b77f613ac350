import { useState } from 'react';
import { msg, plural } from '../../../../shared/text/index.js';
import { type DocumentPath, renameHost } from '../../../../shared/topology/index.js';
import { isIpAddress } from '../../../../shared/values/index.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { useUi } from '../../../stores/ui.js';
import { AddressField } from './AddressField.js';
import { Containers } from './Containers.js';
import { rename, write } from './edit.js';
import { FailedChecks } from './FailedChecks.js';
import { HostFold, useFolding } from './Folds.js';
import { asList, fieldKey, isFreeName } from './fields.js';
import { TextField, useWritten } from './inputs.js';
import styles from './inspector.module.css';
import { GroupNote, LabelRow, LinkButton, Panel, RemoveButton, useNotes } from './Panel.js';
import { SettingField } from './SettingField.js';
import { LoginFields } from './SshFields.js';

const SSH = [
  'client',
  'user',
  'port',
  'identity',
  'agent',
  'password',
  'passphrase',
  'sudoPassword',
  'jump',
  'hostKeys',
];

const CHECKED_FIELDS = ['address', 'advertise', ...SSH.map((key) => `ssh.${key}`)];

export function HostPanel({ index }: { readonly index: number }) {
  const say = useSay();
  const draft = useDocument((state) => state.shown.draft);
  const host = draft.hosts[index];
  const own = (field: string): DocumentPath => ['hosts', index, field];
  const ssh = (field: string): DocumentPath => ['hosts', index, 'ssh', field];
  const name = host?.name ?? '';
  const node = draft.datacenters
    .flatMap((datacenter) => datacenter.nodes.map((one) => ({ ...one, datacenter: datacenter.name })))
    .find((entry) => name !== '' && entry.host === name);
  const place = { datacenter: node?.datacenter ?? '', node: node?.name ?? '' };
  const { isDeployed, isFolded } = useFolding(place);
  if (host === undefined) return null;
  const address = host.address ?? '';
  const settings = (
    <>
      <p className={styles.note}>
        {node === undefined ? say(msg`No node runs here yet.`) : say(msg`Runs ${node.name ?? ''}`)}
      </p>
      {node?.grouped && <GroupNote />}
      <FailedChecks host={name} except={CHECKED_FIELDS} />
      <HostName index={index} />
      <AddressField index={index} />
      <TextField
        path={own('advertise')}
        label={msg`Advertise address`}
        term="advertise"
        help={
          address === '' || isIpAddress(address)
            ? msg`If empty, Consul advertises the address above.`
            : msg`Required because the address is a host name.`
        }
        mono
        optional
        placeholder={isIpAddress(address) ? address : undefined}
      />
      {(draft.datacenters.length > 1 || host.advertiseWan !== undefined) && (
        <TextField
          path={own('advertiseWan')}
          label={msg`WAN address`}
          help={msg`The address that servers in other datacenters use to reach this host, if different.`}
          mono
          optional
          placeholder={host.advertise ?? (isIpAddress(address) ? address : undefined)}
        />
      )}
      {host.advertiseWan !== undefined && <SettingField path={['wanServices']} />}
      <h3 className={styles.section}>{say(msg`SSH`)}</h3>
      <LinkButton
        label={msg`Edit the settings shared by all hosts`}
        onClick={() => useUi.getState().goToField(['ssh', 'user'])}
        data-testid="edit-shared-ssh"
      />
      <LoginFields path={own('ssh')} host={name} />
      <HostKeys path={ssh('hostKeys')} />
    </>
  );
  return (
    <Panel
      title={say(msg`${name === '' ? say(msg`unnamed`) : name} · host`)}
      path={host.path}
      fields={[...['name', 'address', 'advertise', 'advertiseWan'].map(own), ...SSH.map(ssh)]}
    >
      {isDeployed && <Containers {...place} host={name} />}
      {isFolded ? (
        <div className={styles.sections}>
          <HostFold host={name}>{settings}</HostFold>
        </div>
      ) : (
        settings
      )}
      <div className={styles.buttons}>
        <RemoveButton label={msg`Remove the host`} />
      </div>
    </Panel>
  );
}

/**
 * Edits the host's name, which nodes use to refer to it. An empty name or the name of another host is not written, because the nodes of
 * both hosts would be merged.
 */
function HostName({ index }: { readonly index: number }) {
  const say = useSay();
  const hosts = useDocument((state) => state.shown.draft.hosts);
  const [taken, setTaken] = useState(false);
  const others = hosts.filter((_, i) => i !== index).map((host) => host.name);
  return (
    <TextField
      path={['hosts', index, 'name']}
      label={msg`Name`}
      help={msg`The name used for this host in the document.`}
      onLeave={() => setTaken(false)}
      problem={taken ? say(msg`A host with this name already exists.`) : undefined}
      commit={(next) => {
        const free = isFreeName(next, others);
        setTaken(!free && next !== '');
        if (free) rename(['hosts', index, 'name'], (text) => renameHost(text, index, next));
      }}
    />
  );
}

function HostKeys({ path }: { readonly path: DocumentPath }) {
  const say = useSay();
  const count = asList(useWritten(path)).length;
  const { error } = useNotes(path, {});
  return (
    <div className={styles.field} data-field={fieldKey(path)}>
      <LabelRow label={msg`Pinned host keys`} />
      <div className={styles.note}>
        {say(
          count === 0
            ? msg`None. The fingerprint is shown on the first connection.`
            : plural(
                count,
                msg`1 key in the document; any other key is rejected.`,
                msg`${count} keys in the document; any other key is rejected.`,
              ),
        )}
      </div>
      {error !== null && <div className={styles.error}>{error}</div>}
      {count > 0 && <LinkButton label={msg`Remove them{#keys}`} onClick={() => write(path, undefined)} />}
    </div>
  );
}
