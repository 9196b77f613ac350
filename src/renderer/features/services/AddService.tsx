import { Select, TextInput } from '@mantine/core';
import { useState } from 'react';
import { containerExample } from '../../../shared/capabilities/registrar/labels/example.js';
import { isResolvableLabel } from '../../../shared/live/index.js';
import { msg, nameList } from '../../../shared/text/index.js';
import { allNodes, type Topology } from '../../../shared/topology/index.js';
import { isHostName } from '../../../shared/values/index.js';
import { useSay } from '../../i18n/index.js';
import { useLive } from '../../stores/live.js';
import { useUi } from '../../stores/ui.js';
import { ActionButton } from '../../ui/buttons.js';
import { Labels } from '../../ui/container/ContainerLabels.js';
import { FormDialog } from '../../ui/dialogs.js';
import { ServiceDialog } from './ServiceDialog.js';

/** Shows the labels of a new service if containers register themselves; otherwise, or on request, the form that adds one to the document. */
export function AddService({ topology, onClose }: { readonly topology: Topology; onClose(): void }) {
  const say = useSay();
  const [name, setName] = useState('');
  const [publicName, setPublicName] = useState('');
  const [isContainer, setContainer] = useState(topology.registerContainers !== undefined);
  const busyHost = useLive(({ liveState }) => liveState?.optInHosts?.[0]?.host);
  const [chosenHost, setHost] = useState<string | null>(null);
  const host = chosenHost ?? busyHost ?? '';
  if (!isContainer) return <ServiceDialog topology={topology} name={name} onClose={onClose} />;
  const allowed = topology.registerContainers?.services;
  const isValid = isResolvableLabel(name);
  const hostLabel = isHostName(publicName) ? [`SERVICE_CHECK_HTTP_HOST=${publicName}`] : [];
  const showPrivatePorts = (): void => {
    onClose();
    useUi.getState().goToField(['privatePorts']);
  };
  return (
    <FormDialog title={msg`Add a service`} onClose={onClose}>
      <div>
        <p>{say(msg`Start a container with these labels and a published port, and it registers itself.`)}</p>
        <TextInput
          data-autofocus
          label={say(msg`Name`)}
          description={allowed && say(msg`The document allows only these names: ${nameList(allowed)}.`)}
          value={name}
          error={name !== '' && !isValid && say(msg`The service’s name is not valid in DNS.`)}
          onChange={(event) => setName(event.currentTarget.value.trim())}
        />
        <TextInput
          label={say(msg`Public host name (optional)`)}
          description={say(msg`Django, Rails and others reject a check without their site’s name.`)}
          placeholder="shop.example.com"
          value={publicName}
          error={
            publicName !== '' &&
            hostLabel.length === 0 &&
            say(msg`Enter only a host name, without https:// or a path.`)
          }
          onChange={(event) => setPublicName(event.currentTarget.value.trim())}
        />
        {busyHost !== undefined && (
          <Select
            label={say(msg`Host`)}
            data={allNodes(topology).map((one) => one.host.name)}
            value={host}
            onChange={setHost}
          />
        )}
        <Labels host={host} labels={[...containerExample(isValid ? name : undefined).labels, ...hostLabel]} />
        <p className="muted">
          {say(
            msg`Anyone who reaches the host can use a published port. To prevent that, first add it to the private ports.`,
          )}
        </p>
      </div>
      <div className="dialog-buttons">
        <ActionButton
          label={msg`Add without labels…`}
          className="first-button"
          onClick={() => setContainer(false)}
          data-testid="without-labels"
        />
        <ActionButton label={msg`Private ports…`} onClick={showPrivatePorts} />
        <ActionButton label={msg`Close`} onClick={onClose} />
      </div>
    </FormDialog>
  );
}
