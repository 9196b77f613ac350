import { Button, Checkbox, Modal, PasswordInput, TextInput } from '@mantine/core';
import { ChevronRight, TriangleAlert } from 'lucide-react';
import { type ClipboardEvent, useEffect, useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import { plainHttpWarning } from '../../../shared/features/connect/consent.js';
import { english, msg } from '../../../shared/text/index.js';
import { baseUrl, isPlainHttp, TLS_KEYS } from '../../../shared/topology/connection.js';
import { guarded, show } from '../../commands/files.js';
import { notifyError } from '../../commands/notify.js';
import { watchAnew } from '../../commands/watch.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useTask } from '../../lib/tasks.js';
import { useApp } from '../../stores/app.js';
import { useDocument, validText } from '../../stores/document.js';
import { useIsAsking } from '../../stores/questions.js';
import { useUi } from '../../stores/ui.js';
import { PathInput } from '../../ui/PathInput.js';
import { ErrorNote } from '../../ui/parts.js';
import styles from './connect.module.css';
import { type Form, formOf, isReference, requestOf, urlOf, withField, withPasted } from './form.js';

const EMPTY = formOf({ address: '' });

/** Replaces the open document's connection. What was read with the previous one is discarded. */
async function reconnect(text: string): Promise<void> {
  const restarted = watchAnew();
  useDocument.getState().change({ text });
  await restarted;
}

/** Opens a cluster at the address of its HTTP API; with `edit`, changes the connection of the open one. */
export function ConnectDialog({ edit }: { readonly edit: boolean }) {
  const say = useSay();
  const closeDialog = useUi((state) => state.closeDialog);
  const asking = useIsAsking();
  const canKeep = useApp(({ info }) => info?.secrets === 'keyring');
  const current = useDocument(({ valid }) => (edit ? valid?.topology.connection : undefined));
  const [form, setForm] = useState(current === undefined ? EMPTY : formOf(current));
  const [keep, setKeep] = useState(false);
  const [revealed, setRevealed] = useState(false);
  const [tried, setTried] = useState(false);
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
  const request = requestOf(form, keep);
  const connect = async (): Promise<void> => {
    setTried(true);
    if (url === null) return;
    const { key } = useDocument.getState();
    const opened = await run((task) =>
      call('connect:open', { task, ...request, plainHttp, ...(edit ? { text: validText() } : {}) }),
    );
    // The dialog may have been closed meanwhile.
    if (opened === null || address.current === null || useDocument.getState().key !== key) return;
    closeDialog();
    if (edit) await reconnect(opened.text);
    else guarded(() => show({ path: null, text: opened.text, layout: {}, connect: true }));
  };
  const paste = (event: ClipboardEvent): void => {
    const pasted = withPasted(form, event.clipboardData.getData('text'));
    if (pasted === null) return;
    event.preventDefault();
    setForm(pasted);
  };
  return (
    <Modal
      opened
      size={560}
      closeOnEscape={!asking}
      closeOnClickOutside={false}
      onClose={closeDialog}
      title={<strong>{say(edit ? msg`Edit the connection` : msg`Connect to a cluster`)}</strong>}
    >
      <form
        onPaste={paste}
        onSubmit={(event) => {
          event.preventDefault();
          void connect();
        }}
      >
        <fieldset className={styles.fields} disabled={running}>
          <TextInput
            ref={address}
            data-autofocus
            label={say(msg`Address`)}
            description={say(
              msg`An agent or a load balancer. You can also paste your CONSUL_… variables here.`,
            )}
            placeholder="https://consul.example.com:8501"
            spellCheck={false}
            value={form.address}
            error={
              tried &&
              url === null &&
              say(msg`Enter a URL such as https://consul.example.com:8501, without a user or a query.`)
            }
            onChange={(event) => setForm(withField(form, 'address', event.currentTarget.value))}
            data-testid="connect-address"
          />
          <PasswordInput
            label={say(msg`ACL token`)}
            description={say(msg`Sent only to this address, and never written to the document.`)}
            placeholder={say(msg`Optional: the token, env:NAME or file:PATH`)}
            autoComplete="off"
            value={form.token}
            // The user must see which secret of this computer is sent.
            visible={revealed || isReference(form.token)}
            onVisibilityChange={setRevealed}
            visibilityToggleButtonProps={{ 'aria-label': say(msg`Show or hide`) }}
            onFocus={(event) => event.currentTarget.select()}
            onChange={(event) => setForm(withField(form, 'token', event.currentTarget.value))}
            data-testid="connect-token"
          />
          {canKeep && request.typed !== undefined && (
            <Checkbox
              label={say(msg`Save in the system keyring`)}
              checked={keep}
              onChange={(event) => setKeep(event.currentTarget.checked)}
            />
          )}
          <TlsFields form={form} onChange={setForm} failed={error !== null && /^https:/i.test(url ?? '')} />
          {[...form.notes, ...(plainHttp ? [plainHttpWarning(baseUrl(url))] : [])].map((note) => (
            <p key={english(note)} className={styles.warning} data-testid="connect-warning">
              <TriangleAlert size={16} aria-hidden /> {say(note)}
            </p>
          ))}
          {error !== null && <ErrorNote error={error} testId="connect-error" />}
        </fieldset>
        <div className="dialog-buttons">
          <Button variant="default" onClick={running ? cancel : closeDialog}>
            {say(msg`Cancel`)}
          </Button>
          <Button
            // Enter in a field must not accept plain HTTP.
            type={plainHttp ? 'button' : 'submit'}
            onClick={plainHttp ? () => void connect() : undefined}
            loading={running}
            data-testid="connect-go"
          >
            {say(plainHttp ? msg`Connect without encryption` : msg`Connect`)}
          </Button>
        </div>
      </form>
    </Modal>
  );
}

interface TlsFieldsProps {
  readonly form: Form;
  /** An attempt over HTTPS has failed, which these fields may correct. */
  readonly failed: boolean;
  onChange(form: Form): void;
}

function TlsFields({ form, failed, onChange }: TlsFieldsProps) {
  const say = useSay();
  const [open, setOpen] = useState(false);
  const needed = failed || TLS_KEYS.some((key) => form[key] !== '');
  useEffect(() => {
    if (needed) setOpen(true);
  }, [needed]);
  const file = (key: (typeof TLS_KEYS)[number]) => ({
    value: form[key],
    onChange: (path: string) => onChange(withField(form, key, path)),
  });
  return (
    <details className={styles.tls} open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <ChevronRight size={14} aria-hidden /> {say(msg`TLS settings`)}
      </summary>
      <div className={styles.grid}>
        <PathInput label={say(msg`CA certificate`)} {...file('caFile')} />
        <TextInput
          label={say(msg`Server name`)}
          placeholder="server.dc1.consul"
          spellCheck={false}
          value={form.serverName}
          onChange={(event) => onChange(withField(form, 'serverName', event.currentTarget.value))}
        />
        <PathInput label={say(msg`Client certificate`)} {...file('certFile')} />
        <PathInput label={say(msg`Client key`)} {...file('keyFile')} />
      </div>
    </details>
  );
}
