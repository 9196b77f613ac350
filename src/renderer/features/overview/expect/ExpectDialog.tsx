import { Button, Checkbox, NumberInput, Stack, TextInput } from '@mantine/core';
import { useState } from 'react';
import { countOf } from '../../../../shared/capabilities/registrar/live/running-now.js';
import { firstOf, type Message, msg, plural } from '../../../../shared/text/index.js';
import { siteAddress } from '../../../../shared/topology/expect.js';
import { allNodes } from '../../../../shared/topology/index.js';
import { saveExpectations } from '../../../commands/expect.js';
import { notifyError } from '../../../commands/notify.js';
import { useSay } from '../../../i18n/index.js';
import { useCan } from '../../../stores/connection.js';
import { isDirty, useDocument } from '../../../stores/document.js';
import { useContainersOf } from '../../../stores/host-containers.js';
import { useLive } from '../../../stores/live.js';
import { closeDialog } from '../../../stores/ui.js';
import { useVisit } from '../../../stores/visit.js';
import { ActionButton } from '../../../ui/buttons.js';
import { FormDialog } from '../../../ui/dialogs.js';
import { type Choice, changeOf, choicesOf, chosenEntries, labelOf } from './choices.js';
import styles from './expect.module.css';
import { declineBeyond, useRunning } from './running.js';

type Edit = Partial<Pick<Choice, 'isChosen' | 'instances'>>;

/** People type the name of their site without a scheme. */
const withScheme = (typed: string): string =>
  typed === '' || typed.includes('://') ? typed : `https://${typed}`;

/** Reads the containers of all hosts, and returns what runs, and the hosts that are still being read or cannot be. */
function useAllRunning() {
  const readsContainers = useCan('containers');
  const [hosts] = useState(() => {
    const topology = useDocument.getState().valid?.topology;
    return topology && readsContainers ? allNodes(topology).map(({ host }) => host.name) : [];
  });
  const listings = useContainersOf(hosts);
  const unread = hosts.filter((host) => typeof listings.get(host) !== 'object');
  return { running: useRunning(listings), unread };
}

/** Lists what the document expects together with what runs beyond that, and saves the user's choice. */
export function ExpectDialog() {
  const say = useSay();
  const [typed, setTyped] = useState('');
  const [edits, setEdits] = useState<ReadonlyMap<string, Edit>>(new Map());
  const expect = useDocument(({ valid }) => valid?.topology.expect) ?? [];
  const hasErrors = useDocument(({ model }) => model.topology === undefined);
  const hasOtherEdits = useDocument((document) => document.path !== null && isDirty(document));
  const watching = useLive((live) => live.watching);
  const declined = useVisit((visit) => visit.declined);
  const { running, unread } = useAllRunning();
  const choices = choicesOf(expect, running, declined).map((one) => ({ ...one, ...edits.get(one.key) }));
  const address = withScheme(typed.trim());
  const isRefused = address !== '' && siteAddress(address) !== undefined;
  const canSave = !isRefused && !hasErrors && (address !== '' || choices.length > 0);
  const save = async (): Promise<void> => {
    const change = changeOf(choices);
    const newAddress = address === '' || expect.includes(address) ? [] : [address];
    declineBeyond(chosenEntries(choices), running);
    await saveExpectations({ ...change, add: [...newAddress, ...change.add] });
  };
  const notes = [
    !watching && msg`Connect to see what runs now.`,
    watching && unread.length > 0 && msg`Not read yet: the containers of ${firstOf(unread)}.`,
    hasErrors && msg`Correct the document’s errors first.`,
    hasOtherEdits && !hasErrors && msg`This also saves your other edits of the document.`,
  ].filter((note) => note !== false);
  return (
    <FormDialog title={msg`What must be up`} onClose={closeDialog}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (canSave) save().catch(notifyError);
        }}
      >
        <Stack gap="sm">
          <TextInput
            data-autofocus
            label={say(
              expect.some((entry) => typeof entry === 'string')
                ? msg`Another address`
                : msg`Address of your site`,
            )}
            description={say(
              msg`This computer requests it. Choose an uncached page that uses your database.`,
            )}
            placeholder="https://shop.example/products"
            maxLength={2000}
            value={typed}
            error={isRefused && say(msg`Enter an http or https address without a user or a password.`)}
            onChange={(event) => setTyped(event.currentTarget.value)}
            data-testid="expect-address"
          />
          {choices.length > 0 && (
            <p>{say(msg`It is a problem if one of these stops, or has fewer healthy instances:`)}</p>
          )}
          <div className={styles.entries}>
            {choices.map((choice) => (
              <Row
                key={choice.key}
                choice={choice}
                onEdit={(edit) =>
                  setEdits(new Map(edits).set(choice.key, { ...edits.get(choice.key), ...edit }))
                }
              />
            ))}
          </div>
          {notes.map((note) => (
            <p key={note.template} className="muted" role="status">
              {say(note)}
            </p>
          ))}
        </Stack>
        <div className="dialog-buttons">
          <ActionButton label={msg`Cancel`} onClick={closeDialog} />
          <Button type="submit" disabled={!canSave} data-testid="expect-write">
            {say(msg`Save`)}
          </Button>
        </div>
      </form>
    </FormDialog>
  );
}

/** Says what runs of a service, and what the document has expected so far. */
function factsOf({ entry, index, running }: Choice): Message[] {
  if (typeof entry === 'string') return [];
  const before = index === undefined ? msg`not expected yet` : msg`${countOf(entry)} expected so far`;
  if (running === undefined) return [before];
  const count = countOf(running.entry);
  const runs = running.isWorker
    ? plural(count, msg`1 container without labels`, msg`${count} containers without labels`)
    : plural(count, msg`1 instance`, msg`${count} instances`);
  return [runs, before];
}

function Row({ choice, onEdit }: { readonly choice: Choice; onEdit(edit: Edit): void }) {
  const say = useSay();
  const { entry, isChosen, instances } = choice;
  const label = labelOf(entry);
  return (
    <div className={styles.entry}>
      <Checkbox
        label={label}
        description={factsOf(choice).map(say).join(' · ')}
        checked={isChosen}
        onChange={({ currentTarget }) => onEdit({ isChosen: currentTarget.checked })}
      />
      {typeof entry !== 'string' && (
        <NumberInput
          size="xs"
          aria-label={say(msg`Expected instances of ${label}`)}
          min={1}
          max={9999}
          clampBehavior="strict"
          allowDecimal={false}
          allowNegative={false}
          disabled={!isChosen}
          value={instances}
          onChange={(value) => typeof value === 'number' && onEdit({ instances: value })}
        />
      )}
    </div>
  );
}
