import { Button, Switch, TextInput } from '@mantine/core';
import { useDeferredValue, useMemo, useState } from 'react';
import { type Message, msg, plural } from '../../../shared/text/index.js';
import { RECOMMENDED } from '../../../shared/versions/index.js';
import { showPlan } from '../../commands/commands.js';
import { show } from '../../commands/files.js';
import { attempt } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { useDocument } from '../../stores/document.js';
import { closeDialog } from '../../stores/ui.js';
import { useVisit } from '../../stores/visit.js';
import { ActionButton } from '../../ui/buttons.js';
import { EmptyPicture, TemplatePicture } from '../../ui/ClusterPictures.js';
import { Form, FormDialog } from '../../ui/dialogs.js';
import type { EnteredHost } from './form.js';
import { HostSource, NOTHING_ENTERED } from './HostSource.js';
import hostStyles from './hosts.module.css';
import { documentOf, imageOf, type Layout, obstacleToDiscovery, previewOf } from './new-cluster.js';
import styles from './new-cluster.module.css';
import { VersionField } from './VersionField.js';

const LAYOUTS = [
  {
    layout: 'automatic',
    picture: <TemplatePicture servers={3} clients={2} />,
    title: msg`Automatic`,
    text: msg`Three hosts store Consul’s data.`,
  },
  {
    layout: 'one',
    picture: <TemplatePicture servers={1} />,
    title: msg`One host`,
    text: msg`No redundancy.`,
  },
  {
    layout: 'empty',
    picture: <EmptyPicture />,
    title: msg`Empty canvas`,
    text: msg`Draw freely.`,
  },
] as const;

/** Creates a cluster from a layout and a list of hosts, and plans it if nothing is missing. */
export function NewClusterDialog() {
  const say = useSay();
  const [layout, setLayout] = useState<Layout>('automatic');
  const [name, setName] = useState('');
  const [version, setVersion] = useState(RECOMMENDED);
  const [secure, setSecure] = useState(true);
  const [wantsDiscovery, setWantsDiscovery] = useState(true);
  const [entered, setEntered] = useState(NOTHING_ENTERED);
  const image = imageOf(version);
  const obstacle = useMemo(() => obstacleToDiscovery(image), [image]);
  const discovery = wantsDiscovery && obstacle === undefined;
  const choice = useMemo(
    () => ({ layout, image, secure, discovery, ...entered }),
    [layout, image, secure, discovery, entered],
  );
  const previewed = useDeferredValue(choice);
  const preview = useMemo(() => previewOf(previewed), [previewed]);
  const valid = image !== undefined && entered.valid;
  const create = (plan: boolean): void =>
    attempt(() => {
      const text = documentOf(name.trim() || say(msg`my cluster`), choice);
      closeDialog();
      show({ path: null, text, layout: {} });
      useVisit.setState({ isNew: true });
      if (plan && useDocument.getState().model.topology !== undefined) showPlan();
    });
  const roleOf = ({ name: host }: EnteredHost) => {
    const role = preview.roles.get(host);
    const datacenter =
      layout === 'automatic' ? entered.hosts.find((one) => one.name === host)?.datacenter : undefined;
    return (
      role && (
        <span className={styles.role} data-role={role}>
          {say(role === 'server' ? msg`server` : msg`client`)}
          {datacenter !== undefined && ` · ${datacenter}`}
        </span>
      )
    );
  };
  return (
    <FormDialog onClose={closeDialog} title={msg`New cluster`} size={940} yOffset={16}>
      <Form ready={valid} onSubmit={() => create(preview.complete)}>
        <div className={styles.columns}>
          <Layouts value={layout} onChange={setLayout} />
          <div className={styles.form}>
            <div className={styles.pair}>
              <TextInput
                label={say(msg`Cluster name`)}
                placeholder={say(msg`my cluster`)}
                value={name}
                onChange={(event) => setName(event.currentTarget.value)}
              />
              <VersionField value={version} onChange={setVersion} />
            </div>
            <HostSource onChange={setEntered} noteOf={roleOf} offersNetwork />
            <div className={styles.pair}>
              <SecureSwitch secure={secure} onChange={setSecure} />
              <DiscoverySwitch obstacle={obstacle} discovery={discovery} onChange={setWantsDiscovery} />
            </div>
          </div>
        </div>
        <div className={hostStyles.foot}>
          <p
            className={styles.next}
            role="status"
            data-wrong={preview.error !== undefined}
            data-testid="new-next"
          >
            {say(
              preview.error ??
                (preview.missing > 0
                  ? plural(
                      preview.missing,
                      msg`1 host is still missing. You can enter it later.`,
                      msg`${preview.missing} hosts are still missing. You can enter them later.`,
                    )
                  : msg`This changes no host.`),
            )}
          </p>
          <ActionButton label={msg`Cancel`} onClick={closeDialog} />
          <Button
            type={preview.complete ? 'button' : 'submit'}
            variant={preview.complete ? 'default' : 'filled'}
            disabled={!valid}
            onClick={preview.complete ? () => create(false) : undefined}
            data-testid="create"
          >
            {say(msg`Create`)}
          </Button>
          {preview.complete && (
            <Button type="submit" disabled={!valid} data-testid="create-and-plan">
              {say(msg`Create and plan`)}
            </Button>
          )}
        </div>
      </Form>
    </FormDialog>
  );
}

function Layouts({ value, onChange }: { readonly value: Layout; onChange(layout: Layout): void }) {
  const say = useSay();
  return (
    <div className={styles.layouts} role="radiogroup" aria-label={say(msg`Template`)}>
      {LAYOUTS.map(({ layout, picture, title, text }) => (
        <label
          key={layout}
          className={styles.layout}
          data-checked={layout === value}
          data-testid={`template-${layout}`}
        >
          <input
            type="radio"
            name="template"
            className="visually-hidden"
            checked={layout === value}
            onChange={() => onChange(layout)}
          />
          {picture}
          <strong>{say(title)}</strong>
          <small>{say(text)}</small>
        </label>
      ))}
    </div>
  );
}

interface SecureSwitchProps {
  readonly secure: boolean;
  onChange(secure: boolean): void;
}

function SecureSwitch({ secure, onChange }: SecureSwitchProps) {
  const say = useSay();
  return (
    <Switch
      label={say(msg`Secure`)}
      description={say(
        secure ? msg`Consul uses encryption and ACLs.` : msg`No encryption or ACLs. You can add them later.`,
      )}
      checked={secure}
      onChange={(event) => onChange(event.currentTarget.checked)}
      data-testid="template-secure"
    />
  );
}

interface DiscoverySwitchProps {
  readonly obstacle: Message | undefined;
  readonly discovery: boolean;
  onChange(discovery: boolean): void;
}

function DiscoverySwitch({ obstacle, discovery, onChange }: DiscoverySwitchProps) {
  const say = useSay();
  return (
    <Switch
      label={say(msg`Service discovery`)}
      description={say(
        obstacle === undefined ? msg`Containers find each other by name.` : msg`Not available: ${obstacle}.`,
      )}
      disabled={obstacle !== undefined}
      checked={discovery}
      onChange={(event) => onChange(event.currentTarget.checked)}
      data-testid="template-discovery"
    />
  );
}
