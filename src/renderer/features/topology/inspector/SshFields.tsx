/** Fields of the SSH login: sources of secrets, private key, jump hosts, connection test. */

import { Button, MultiSelect, Select, TextInput } from '@mantine/core';
import { CircleCheck, PlugZap } from 'lucide-react';
import { useState } from 'react';
import type { HostTest } from '../../../../shared/ipc/index.js';
import { msg } from '../../../../shared/text/index.js';
import type { DocumentPath } from '../../../../shared/topology/index.js';
import { writtenAt } from '../../../../shared/topology/index.js';
import { useSay } from '../../../i18n/index.js';
import { testFacts, testHost } from '../../../lib/login.js';
import { useDocument } from '../../../stores/document.js';
import { noteHostTest } from '../../../stores/host-problems.js';
import { ChooseKeyFile, ErrorNote } from '../../../ui/parts.js';
import { useDraft, write } from './edit.js';
import {
  asList,
  formatReference,
  hostInputOf,
  isReferenceKind,
  parseReference,
  REFERENCE_KINDS,
} from './fields.js';
import { ChoiceField, TextField, useWritten } from './inputs.js';
import styles from './inspector.module.css';
import { Field, type FieldProps } from './Panel.js';

interface SecretFieldProps extends FieldProps {
  /** Placeholders. */
  readonly examples?: { readonly env: string; readonly file: string };
}

const EXAMPLES = { env: 'SSH_PASSWORD', file: '~/.secrets/ssh' };

const SECRET_LABELS = {
  none: msg`None{#option}`,
  prompt: msg`Ask each time`,
  env: msg`From an environment variable`,
  file: msg`From a file`,
};

/** Selects the source of a secret; there is no field for the secret itself. */
export function SecretField({ examples = EXAMPLES, ...field }: SecretFieldProps) {
  const say = useSay();
  const { kind, target } = parseReference(useWritten(field.path));
  const [chosen, setChosen] = useState(false);
  const draft = useDraft(
    target,
    (next) => write(field.path, formatReference({ kind, target: next.trim() })),
    (next) => next.trim(),
  );
  const named = kind === 'env' || kind === 'file';
  return (
    <Field {...field}>
      {({ error, description, ...props }) => (
        <div className={styles.secret}>
          <Select
            {...props}
            description={named ? null : description}
            error={named ? null : error}
            value={kind === 'unclear' ? null : kind}
            placeholder={say(msg`Invalid reference; choose one`)}
            allowDeselect={false}
            data={REFERENCE_KINDS.map((value) => ({ value, label: say(SECRET_LABELS[value]) }))}
            onChange={(next) => {
              if (!isReferenceKind(next) || next === kind) return;
              setChosen(true);
              write(field.path, formatReference({ kind: next, target: '' }));
            }}
          />
          {named && (
            <TextInput
              {...draft}
              onChange={(event) => draft.onChange(event.currentTarget.value)}
              inputWrapperOrder={props.inputWrapperOrder}
              classNames={props.classNames}
              description={description}
              error={error}
              // After selecting the source, the user types its name next.
              autoFocus={chosen}
              className={styles.mono}
              aria-label={say(kind === 'env' ? msg`Variable name` : msg`File path`)}
              placeholder={examples[kind]}
              spellCheck={false}
              autoComplete="off"
            />
          )}
        </div>
      )}
    </Field>
  );
}

const CLIENT_LABELS = {
  usual: msg`Use the app setting`,
  builtin: msg`Built-in`,
  openssh: msg`This computer’s ssh`,
};

/** Selects the SSH client that connects to the host. */
export function ClientField({ path }: { readonly path: DocumentPath }) {
  const say = useSay();
  const written = useWritten(path);
  const value = written === undefined ? 'usual' : String(written);
  return (
    <ChoiceField
      path={path}
      label={say(msg`Client{#ssh}`)}
      help={
        value === 'openssh'
          ? say(
              msg`Uses everything in ~/.ssh/config, as in a terminal. Anyone who opens the document is asked to allow this first.`,
            )
          : undefined
      }
      value={value}
      data={(['usual', 'builtin', 'openssh'] as const).map((one) => ({
        value: one,
        label: say(CLIENT_LABELS[one]),
      }))}
      onChoose={(next) => write(path, next === 'usual' ? undefined : next)}
    />
  );
}

/** Edits the path of the private key: typed, or selected with a file picker. */
export function Identity({ path }: { readonly path: DocumentPath }) {
  const say = useSay();
  return (
    <TextField
      path={path}
      label={say(msg`Private key`)}
      help={say(msg`A path on this computer. The key itself is never written to the document.`)}
      mono
      optional
      placeholder="~/.ssh/id_ed25519"
      rightSection={<ChooseKeyFile onChoose={(chosen) => write(path, chosen)} />}
    />
  );
}

/** Edits the jump hosts of a host, first hop first. */
export function JumpField({ path, host }: { readonly path: DocumentPath; readonly host: string }) {
  const say = useSay();
  const hosts = useDocument((state) => state.shown.draft.hosts);
  // A duplicate hop is reported as a finding; the input requires unique values.
  const jump = [...new Set(asList(useWritten(path)))];
  const names = hosts.flatMap(({ name }) =>
    name === undefined || name === '' || name === host ? [] : [name],
  );
  return (
    <Field
      path={path}
      label={say(msg`Jump hosts`)}
      help={say(jump.length === 0 ? msg`Connected directly.` : msg`In order, starting with the first hop.`)}
    >
      {(props) => (
        <MultiSelect
          {...props}
          // Names of missing hosts stay visible, so that they can be removed.
          data={[...new Set([...names, ...jump])]}
          value={jump}
          onChange={(next) => write(path, next.length === 0 ? undefined : next)}
          placeholder={jump.length === 0 ? say(msg`Add a jump host`) : ''}
          maxValues={8}
          // Searchable only for longer lists, because the search input takes a line of its own.
          searchable={names.length > 10}
          hidePickedOptions
        />
      )}
    </Field>
  );
}

/** Tests the login to a host with the document's settings; the result is shown below the button. */
export function TestConnection({ index }: { readonly index: number }) {
  const say = useSay();
  const [result, setResult] = useState<HostTest | null>(null);
  const [testing, setTesting] = useState(false);
  const written = useDocument((state) => writtenAt(state.shown.value, ['hosts']));
  const hosts = Array.isArray(written) ? written : [];
  const host = hostInputOf(hosts[index]);
  const run = async (): Promise<void> => {
    if (host === undefined) return;
    setTesting(true);
    setResult(null);
    const { key } = useDocument.getState();
    const tested = await testHost(
      host,
      hosts.flatMap((entry) => hostInputOf(entry) ?? []),
    );
    setResult(tested);
    if (useDocument.getState().key === key) noteHostTest(tested);
    setTesting(false);
  };
  return (
    <div>
      <Button
        variant="default"
        size="xs"
        fullWidth
        leftSection={<PlugZap size={14} />}
        disabled={host === undefined}
        loading={testing}
        onClick={() => void run()}
        data-testid="test-connection"
      >
        {say(msg`Test connection`)}
      </Button>
      {result?.error !== undefined && (
        <div className={styles.testFailed}>
          <ErrorNote error={result.error}>
            {result.error.remedy === 'openssh' && (
              <Button
                variant="default"
                size="xs"
                data-testid="use-openssh"
                onClick={() => {
                  write(['hosts', index, 'ssh', 'client'], 'openssh');
                  setResult(null);
                }}
              >
                {say(msg`Use this computer’s ssh`)}
              </Button>
            )}
          </ErrorNote>
        </div>
      )}
      {result !== null && result.error === undefined && (
        <p className={styles.testPassed} role="status" data-testid="host-test-ok">
          <CircleCheck size={16} aria-hidden /> {say(msg`Connected:`)}{' '}
          {testFacts(result, say(msg`Docker cannot be used`))}
        </p>
      )}
    </div>
  );
}
