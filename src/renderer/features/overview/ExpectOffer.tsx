/** Offers to write the document's `expect`, for as long as it has none. */
import { Button, Checkbox, Stack, TextInput } from '@mantine/core';
import { useState } from 'react';
import { runningNow } from '../../../shared/capabilities/registrar/live/running-now.js';
import { firstOf, msg, plural } from '../../../shared/text/index.js';
import { siteAddress } from '../../../shared/topology/expect.js';
import { allNodes, setField } from '../../../shared/topology/index.js';
import { attempt, notify } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { useCan } from '../../stores/connection.js';
import { useDocument } from '../../stores/document.js';
import { useContainersOf } from '../../stores/host-containers.js';
import { useLive } from '../../stores/live.js';
import { ActionButton } from '../../ui/buttons.js';
import { FormDialog } from '../../ui/dialogs.js';
import styles from './expect-offer.module.css';

export function ExpectOffer() {
  const say = useSay();
  const [isOpen, setOpen] = useState(false);
  const lacksExpect = useDocument(({ valid }) => valid !== null && valid.topology.expect === undefined);
  const hasServices = useLive(({ liveState }) => liveState?.services.some(({ name }) => name !== 'consul'));
  if (!lacksExpect || !(hasServices || isOpen)) return null;
  return (
    <div className={styles.offer} data-testid="expect-offer">
      <span className="muted">{say(msg`Raftyard does not know yet what must be up.`)}</span>
      <ActionButton
        label={msg`Expect what runs now`}
        size="compact-sm"
        onClick={() => setOpen(true)}
        data-testid="expect-running"
      />
      {isOpen && <ExpectDialog onClose={() => setOpen(false)} />}
    </div>
  );
}

/** People type the name of their site without a scheme. */
const withScheme = (typed: string): string =>
  typed === '' || typed.includes('://') ? typed : `https://${typed}`;

/** Returns what runs, and how many hosts are still being read or cannot be. */
function useRunning() {
  const readsContainers = useCan('containers');
  const [hosts] = useState(() => {
    const topology = useDocument.getState().valid?.topology;
    return topology && readsContainers ? allNodes(topology).map(({ host }) => host.name) : [];
  });
  const listings = useContainersOf(hosts);
  const services = useLive(({ liveState }) => liveState?.services);
  const containers = [...listings.values()].flatMap((one) => (one === 'failed' ? [] : one.containers));
  const unread = hosts.filter((host) => typeof listings.get(host) !== 'object');
  return { proposals: runningNow(services ?? [], containers), unread };
}

function ExpectDialog({ onClose }: { onClose(): void }) {
  const say = useSay();
  const [typed, setTyped] = useState('');
  const [leftOut, setLeftOut] = useState<readonly string[]>([]);
  const { proposals, unread } = useRunning();
  const address = withScheme(typed.trim());
  const refusal = address === '' ? undefined : siteAddress(address);
  const chosen = proposals.flatMap(({ entry }) => (leftOut.includes(entry.service) ? [] : { ...entry }));
  const entries = [...(address === '' ? [] : [address]), ...chosen];
  const isValid = refusal === undefined && entries.length > 0;
  const write = (): void =>
    attempt(() => {
      if (!isValid) return;
      useDocument.getState().edit((text) => setField(text, ['expect'], entries));
      notify(msg`Added expect to the document. It takes effect at once.`);
      onClose();
    });
  return (
    <FormDialog title={msg`Expect what runs now`} onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          write();
        }}
      >
        <Stack gap="sm">
          <TextInput
            data-autofocus
            label={say(msg`Address of your site`)}
            description={say(
              msg`This computer requests it. Choose an uncached page that uses your database.`,
            )}
            placeholder="https://shop.example/products"
            maxLength={2000}
            value={typed}
            error={refusal && say(msg`Enter an http or https address without a user or a password.`)}
            onChange={(event) => setTyped(event.currentTarget.value)}
            data-testid="expect-address"
          />
          <p>{say(msg`It is a problem if one of these stops, or has fewer healthy instances:`)}</p>
          <div className={styles.entries}>
            {proposals.map(({ entry: { service, instances = 1 }, isWorker }) => (
              <Checkbox
                key={service}
                label={service}
                description={say(
                  isWorker
                    ? plural(
                        instances,
                        msg`1 container without labels`,
                        msg`${instances} containers without labels`,
                      )
                    : plural(instances, msg`1 instance`, msg`${instances} instances`),
                )}
                checked={!leftOut.includes(service)}
                onChange={({ currentTarget: { checked } }) =>
                  setLeftOut(checked ? leftOut.filter((one) => one !== service) : [...leftOut, service])
                }
              />
            ))}
          </div>
          {unread.length > 0 && (
            <p className="muted" role="status">
              {say(msg`Not read yet: the containers of ${firstOf(unread)}.`)}
            </p>
          )}
        </Stack>
        <div className="dialog-buttons">
          <ActionButton label={msg`Cancel`} onClick={onClose} />
          <Button type="submit" disabled={!isValid} data-testid="expect-write">
            {say(msg`Add to the document`)}
          </Button>
        </div>
      </form>
    </FormDialog>
  );
}
