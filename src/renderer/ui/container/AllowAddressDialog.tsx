import { Button, TextInput } from '@mantine/core';
import { useState } from 'react';
import { toEnvelope } from '../../../shared/errors.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { allowAddresses } from '../../commands/private-ports.js';
import { useSay } from '../../i18n/index.js';
import { closeDialog } from '../../stores/ui.js';
import { DialogButtons, Form, FormDialog } from '../dialogs.js';

/** Asks which machines outside the cluster may connect to a port. */
export function AllowAddressDialog({ port }: { readonly port: string }) {
  const say = useSay();
  const [typed, setTyped] = useState('');
  const [problem, setProblem] = useState<Text | null>(null);
  const sources = typed.split(/[\s,，]+/).filter(Boolean);
  const submit = (): void => {
    try {
      allowAddresses(port, sources);
    } catch (error) {
      setProblem(toEnvelope(error).message);
    }
  };
  return (
    <FormDialog title={msg`Allow an address at port ${port}`} onClose={closeDialog}>
      <Form ready={sources.length > 0} onSubmit={submit}>
        <TextInput
          label={say(msg`IP address or network`)}
          description={say(
            msg`For all other machines outside the cluster, this port is closed on every host.`,
          )}
          placeholder="192.0.2.50"
          value={typed}
          error={problem && say(problem)}
          onChange={(event) => {
            setTyped(event.currentTarget.value);
            setProblem(null);
          }}
          data-autofocus
          data-testid="allowed-address"
        />
        <DialogButtons onCancel={closeDialog}>
          <Button type="submit" disabled={sources.length === 0} data-testid="confirm-address">
            {say(msg`Show the plan`)}
          </Button>
        </DialogButtons>
      </Form>
    </FormDialog>
  );
}
