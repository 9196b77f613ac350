import { Button, Select, TextInput } from '@mantine/core';
import { DatabaseBackup, Replace, Undo2 } from 'lucide-react';
import { useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import { showPlan } from '../../commands/commands.js';
import { useSay } from '../../i18n/index.js';
import { documentName, useDocument } from '../../stores/document.js';
import { useRun } from '../../stores/run.js';
import { closeDialog } from '../../stores/ui.js';
import { DialogButtons, Form, FormDialog } from '../../ui/dialogs.js';
import { PathInput } from '../../ui/PathInput.js';
import styles from './adopt.module.css';

const STAGES = [
  [
    DatabaseBackup,
    msg`A snapshot comes first`,
    msg`Raftyard saves and verifies it before it stops an agent.`,
  ],
  [
    Replace,
    msg`One agent at a time`,
    msg`Each moves into a container, with the same version, name and data.`,
  ],
  [Undo2, msg`You can go back`, msg`The old agents are stopped and disabled, never deleted.`],
] as const;

/** Asks for what an adoption needs from the user, and plans it. */
export function AdoptionDialog() {
  const say = useSay();
  const name = useDocument(documentName);
  const valid = useDocument(({ model }) => model.topology !== undefined);
  const written = useDocument(({ shown }) => shown.draft.hosts.some(({ token }) => token !== undefined));
  const busy = useRun(({ phase }) => phase !== 'idle');
  const last = useRun(({ options }) => options.adoption);
  const [source, setSource] = useState(
    last?.token === undefined ? 'document' : last.token === 'prompt' ? 'prompt' : 'reference',
  );
  const [reference, setReference] = useState(source === 'reference' ? (last?.token ?? '') : '');
  const [caKey, setCaKey] = useState(last?.caKey ?? '');
  const ready = valid && !busy && (source !== 'reference' || /^(env|file):./.test(reference.trim()));
  const plan = (): void => {
    closeDialog();
    showPlan({
      adoption: {
        ...(source === 'document' ? {} : { token: source === 'prompt' ? source : reference.trim() }),
        ...(caKey.trim() === '' ? {} : { caKey: caKey.trim() }),
      },
    });
  };
  return (
    <FormDialog title={msg`Adopt the cluster ${name}`} onClose={closeDialog}>
      <Form ready={ready} onSubmit={plan}>
        <div className={styles.fields}>
          <ul className={styles.stages}>
            {STAGES.map(([Icon, title, text]) => (
              <li key={title.template}>
                <Icon size={18} aria-hidden />
                <strong>{say(title)}</strong>
                <span className="muted">{say(text)}</span>
              </li>
            ))}
          </ul>
          <Select
            label={say(msg`Management token`)}
            description={say(msg`Needed with ACLs. Your tokens and policies stay as they are.`)}
            value={source}
            onChange={(value) => setSource(value ?? source)}
            data={[
              { value: 'document', label: say(written ? msg`Use the document’s token` : msg`No token`) },
              { value: 'prompt', label: say(msg`Enter it in the next step`) },
              { value: 'reference', label: say(msg`Read it from a variable or a file`) },
            ]}
            data-testid="adoption-token"
          />
          {source === 'reference' && (
            <TextInput
              label={say(msg`Reference: env:NAME or file:PATH`)}
              placeholder="env:CONSUL_HTTP_TOKEN"
              value={reference}
              onChange={(event) => setReference(event.currentTarget.value)}
            />
          )}
          <PathInput
            label={say(msg`CA private key`)}
            description={say(
              msg`Optional, for TLS. Without it, you renew the certificates and supply those of new nodes.`,
            )}
            placeholder="consul-agent-ca-key.pem"
            value={caKey}
            onChange={setCaKey}
            data-testid="adoption-ca-key"
          />
          <p className="muted">
            {say(
              valid
                ? msg`Nothing changes until you have reviewed the plan and run it.`
                : msg`Fix the errors in the document to check the hosts and create a plan.`,
            )}
          </p>
        </div>
        <DialogButtons onCancel={closeDialog}>
          <Button type="submit" data-autofocus disabled={!ready} data-testid="plan-adoption">
            {say(msg`Plan the adoption`)}
          </Button>
        </DialogButtons>
      </Form>
    </FormDialog>
  );
}
