import { Button, Checkbox, PasswordInput, type PasswordInputProps, TextInput } from '@mantine/core';
import { TriangleAlert } from 'lucide-react';
import { type ClipboardEvent, useEffect, useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import { plainHttpWarning } from '../../../shared/features/connect/consent.js';
import type { EnteredConnection } from '../../../shared/ipc/connect.js';
import { english, msg } from '../../../shared/text/index.js';
import { baseUrl, isPlainHttp, TLS_KEYS } from '../../../shared/topology/connection.js';
import { reconnect } from '../../commands/connection.js';
import { diagnoseEntered } from '../../commands/doctor.js';
import { show } from '../../commands/files.js';
import { notifyError } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useTask } from '../../lib/tasks.js';
import { useApp } from '../../stores/app.js';
import { useIsDiagnosingEntered } from '../../stores/doctor.js';
import { useDocument, validText } from '../../stores/document.js';
import { closeDialog } from '../../stores/ui.js';
import { DiagnoseButton } from '../../ui/DiagnoseButton.js';
import { DialogButtons, Form, FormDialog } from '../../ui/dialogs.js';
import { Fold } from '../../ui/Fold.js';
import { PathInput } from '../../ui/PathInput.js';
import { ErrorNote } from '../../ui/parts.js';
import styles from './connect.module.css';
import { formOf, isReference, requestOf, urlOf, withField, withPasted } from './form.js';
import { useNaming } from './Naming.js';

const EMPTY = formOf({ address: '' });

/**
 * Opens a cluster at the address of its HTTP API; with `edit`, changes the connection of the open one.
 *
 * Confirming it allows Raftyard to send credentials to that address, so it shows every token reference and client certificate that will be
 * used. If the user changes the address, it drops those that came from the environment or the document.
 */
export function ConnectDialog({ edit }: { readonly edit: boolean }) {
  const say = useSay();
  const diagnosing = useIsDiagnosingEntered();
  const canKeep = useApp(({ info }) => info?.secrets === 'keyring');
  const current = useDocument(({ valid }) => (edit ? valid?.topology.connection : undefined));
  const [form, setForm] = useState(current === undefined ? EMPTY : formOf(current));
  const naming = useNaming();
  const [keep, setKeep] = useState(false);
  const [tried, setTried] = useState(false);
  /** What the user last sent. The form may have changed since. */
  const [attempt, setAttempt] = useState<EnteredConnection | null>(null);
  const { running, error, run, cancel } = useTask('connect');
  const address = useRef<HTMLInputElement>(null);
  useEffect(() => cancel, [cancel]);
  useEffect(() => {
    if (edit) return;
    call('connect:defaults').then(({ connection, notes }) => {
      if (address.current?.value !== '') return;
      flushSync(() => setForm((now) => (now === EMPTY ? formOf(connection, notes) : now)));
      // A paste replaces the default.
      address.current.setSelectionRange(0, connection.address.length);
    }, notifyError);
  }, [edit]);
  const url = urlOf(form);
  const plainHttp = url !== null && isPlainHttp(url);
  const request = requestOf(form);
  const field = (key: Parameters<typeof withField>[1]) => ({
    value: form[key],
    onChange: (value: string) => setForm(withField(form, key, value)),
    'data-testid': `connect-${key}`,
  });
  const connect = async (): Promise<void> => {
    setTried(true);
    if (url === null || !naming.valid) return;
    const { key } = useDocument.getState();
    setAttempt({ ...request, plainHttp });
    const opened = await run((task) =>
      call('connect:open', { task, ...request, keep, plainHttp, ...(edit ? { text: validText() } : {}) }),
    );
    // The dialog may have been closed meanwhile.
    if (opened === null || address.current === null || useDocument.getState().key !== key) return;
    closeDialog();
    const text = naming.write(opened.text);
    if (edit) await reconnect(text);
    else show({ path: null, text, layout: {}, connect: true });
  };
  const paste = (event: ClipboardEvent): void => {
    const pasted = withPasted(form, event.clipboardData.getData('text'));
    if (pasted === null) return;
    event.preventDefault();
    setForm(pasted);
  };
  return (
    <FormDialog
      size={560}
      closeOnEscape={!diagnosing}
      onClose={closeDialog}
      title={edit ? msg`Edit the connection` : msg`Connect to a cluster`}
    >
      <Form onPaste={paste} onSubmit={() => void connect()}>
        <fieldset className={styles.fields} disabled={running}>
          <TextInput
            ref={address}
            data-autofocus
            label={say(msg`Address`)}
            description={say(
              msg`An agent or a load balancer. You can also paste your CONSUL_… variables here.`,
            )}
            placeholder="https://consul.example.com:8501"
            value={form.address}
            error={
              tried &&
              url === null &&
              say(msg`Enter a URL such as https://consul.example.com:8501, without a user or a query.`)
            }
            onChange={(event) => setForm(withField(form, 'address', event.currentTarget.value))}
            data-testid="connect-address"
          />
          <SecretInput
            label={say(msg`ACL token`)}
            description={say(msg`Sent only to this cluster, and never written to the document.`)}
            placeholder={say(msg`Optional: the token, env:NAME or file:PATH`)}
            {...field('token')}
          />
          {naming.fields}
          <Fold
            className={styles.grid}
            title={msg`TLS settings`}
            needed={
              (error !== null && error.code !== 'auth-failed' && /^https:/i.test(url ?? '')) ||
              TLS_KEYS.some((key) => form[key] !== '')
            }
          >
            <PathInput
              label={say(msg`CA certificate`)}
              placeholder={say(msg`A file or a directory`)}
              {...field('caFile')}
            />
            <TextInput
              label={say(msg`Server name`)}
              placeholder="server.dc1.consul"
              value={form.serverName}
              onChange={(event) => setForm(withField(form, 'serverName', event.currentTarget.value))}
            />
            <PathInput label={say(msg`Client certificate`)} {...field('certFile')} />
            <PathInput label={say(msg`Client key`)} {...field('keyFile')} />
          </Fold>
          <Fold
            className={styles.grid}
            title={msg`Proxy and basic authentication`}
            needed={error?.code === 'auth-failed' || `${form.basicAuth}${form.proxy}${form.proxyAuth}` !== ''}
          >
            <TextInput
              className={styles.wide}
              label={say(msg`HTTP proxy`)}
              description={say(msg`A URL, or “environment” to use HTTPS_PROXY, HTTP_PROXY and NO_PROXY.`)}
              placeholder="http://proxy.example.com:3128"
              {...field('proxy')}
              onChange={(event) => setForm(withField(form, 'proxy', event.currentTarget.value))}
            />
            <SecretInput label={say(msg`Proxy login`)} placeholder="USER:PASSWORD" {...field('proxyAuth')} />
            <SecretInput
              label={say(msg`Basic authentication`)}
              placeholder="USER:PASSWORD"
              {...field('basicAuth')}
            />
          </Fold>
          {canKeep && request.typed !== undefined && (
            <Checkbox
              label={say(msg`Save in the system keyring`)}
              checked={keep}
              onChange={(event) => setKeep(event.currentTarget.checked)}
            />
          )}
          {[...form.notes, ...(plainHttp ? [plainHttpWarning(baseUrl(url))] : [])].map((note) => (
            <p key={english(note)} className={styles.warning} data-testid="connect-warning">
              <TriangleAlert size={16} aria-hidden /> {say(note)}
            </p>
          ))}
          {error !== null && <ErrorNote error={error} testId="connect-error" />}
        </fieldset>
        <DialogButtons onCancel={running ? cancel : closeDialog}>
          {error !== null && error.code !== 'usage' && attempt !== null && (
            <DiagnoseButton onClick={() => diagnoseEntered({ kind: 'address', ...attempt })} />
          )}
          <Button
            // Enter in a field must not accept plain HTTP.
            type={plainHttp ? 'button' : 'submit'}
            onClick={plainHttp ? () => void connect() : undefined}
            loading={running}
            data-testid="connect-go"
          >
            {say(plainHttp ? msg`Connect without encryption` : msg`Connect`)}
          </Button>
        </DialogButtons>
      </Form>
    </FormDialog>
  );
}

interface SecretInputProps extends Omit<PasswordInputProps, 'onChange'> {
  readonly value: string;
  onChange(value: string): void;
}

/** A field for a secret or a reference to one. */
function SecretInput({ onChange, ...input }: SecretInputProps) {
  const say = useSay();
  const [revealed, setRevealed] = useState(false);
  return (
    <PasswordInput
      {...input}
      autoComplete="off"
      // The user must see which secret of this computer is sent.
      visible={revealed || isReference(input.value)}
      onVisibilityChange={setRevealed}
      visibilityToggleButtonProps={{ 'aria-label': say(msg`Show or hide`) }}
      onFocus={(event) => event.currentTarget.select()}
      onChange={(event) => onChange(event.currentTarget.value)}
    />
  );
}
