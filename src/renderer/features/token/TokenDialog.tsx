import { Button, Group, SegmentedControl, Stack } from '@mantine/core';
import { Copy } from 'lucide-react';
import { useState } from 'react';
import type { TemporaryToken } from '../../../shared/consul/temporary-token.js';
import { TOKEN_TTL, tokenWarning } from '../../../shared/operations/token/index.js';
import { dateTimeText, msg } from '../../../shared/text/index.js';
import { copyText } from '../../commands/notify.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useTask } from '../../lib/tasks.js';
import { documentName, useDocument, validText } from '../../stores/document.js';
import { closeDialog } from '../../stores/ui.js';
import { ActionButton } from '../../ui/buttons.js';
import { Code, RevealButton } from '../../ui/Code.js';
import { DialogButtons, FormDialog } from '../../ui/dialogs.js';
import { ErrorNote } from '../../ui/parts.js';

const LIFETIMES = [
  [900_000, msg`15 minutes`],
  [TOKEN_TTL.defaultMs, msg`1 hour`],
  [28_800_000, msg`8 hours`],
  [TOKEN_TTL.maxMs, msg`24 hours`],
] as const;

/** Creates a short-lived management token after confirmation. The window forgets it when the dialog closes. */
export function TokenDialog() {
  const say = useSay();
  const cluster = useDocument(documentName);
  const { running, error, run, cancel } = useTask('token');
  const [ttlMs, setTtlMs] = useState<number>(TOKEN_TTL.defaultMs);
  const [created, setCreated] = useState<TemporaryToken | null>(null);
  const create = async (): Promise<void> =>
    setCreated(await run((task) => call('token:create', { task, text: validText(), ttlMs })));
  const close = running ? cancel : closeDialog;
  return (
    <FormDialog title={msg`Temporary management token`} onClose={close}>
      {created === null ? (
        <>
          <Stack gap="sm">
            <span>{say(tokenWarning(cluster))}</span>
            <Group gap={8}>
              <span aria-hidden>{say(msg`Valid for`)}</span>
              <SegmentedControl
                aria-label={say(msg`Valid for`)}
                value={String(ttlMs)}
                onChange={(next) => setTtlMs(Number(next))}
                data={LIFETIMES.map(([ms, label]) => ({ value: String(ms), label: say(label) }))}
              />
            </Group>
            {error !== null && <ErrorNote error={error} />}
          </Stack>
          <DialogButtons onCancel={close} focusCancel>
            <Button loading={running} onClick={() => void create()} data-testid="create-token">
              {say(msg`Create token`)}
            </Button>
          </DialogButtons>
        </>
      ) : (
        <Created token={created} />
      )}
    </FormDialog>
  );
}

function Created({ token: { token, expiresAt } }: { readonly token: TemporaryToken }) {
  const say = useSay();
  const language = useLanguage();
  const [revealed, setRevealed] = useState(false);
  const expires = dateTimeText(expiresAt, language);
  return (
    <>
      <Stack gap="sm">
        <span role="status">
          {say(msg`The token expires on ${expires}. Copy it now: Raftyard does not store it.`)}
        </span>
        <Code
          title="CONSUL_HTTP_TOKEN"
          text={revealed ? token : token.replace(/./g, '•')}
          testId="temporary-token"
        >
          <RevealButton revealed={revealed} onReveal={setRevealed} />
          <ActionButton
            label={msg`Copy`}
            autoFocus
            size="compact-xs"
            leftSection={<Copy size={12} />}
            onClick={() => copyText(token, msg`Copied the token`)}
            data-testid="copy-token"
          />
        </Code>
      </Stack>
      <div className="dialog-buttons">
        <Button onClick={closeDialog}>{say(msg`Close`)}</Button>
      </div>
    </>
  );
}
