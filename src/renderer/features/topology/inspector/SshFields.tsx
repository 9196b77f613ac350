/** Fields of the SSH login: sources of secrets, private key, jump hosts, connection test. */

import { Button, MultiSelect, Select, TextInput } from '@mantine/core';
import { CircleCheck, PlugZap } from 'lucide-react';
import { useState } from 'react';
import { useTranslation } from 'react-i18next';
import type { HostTest } from '../../../../shared/ipc/index.js';
import type { DocumentPath } from '../../../../shared/topology/index.js';
import { writtenAt } from '../../../../shared/topology/index.js';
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

/** Selects the source of a secret; there is no field for the secret itself. */
export function SecretField({ examples = EXAMPLES, ...field }: SecretFieldProps) {
  const { t } = useTranslation('inspector');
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
            placeholder={t('host.secret.unclear')}
            allowDeselect={false}
            data={REFERENCE_KINDS.map((value) => ({ value, label: t(`host.secret.${value}`) }))}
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
              aria-label={t(kind === 'env' ? 'host.secret.envName' : 'host.secret.filePath')}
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

/** Selects the SSH client that connects to the host. */
export function ClientField({ path }: { readonly path: DocumentPath }) {
  const { t } = useTranslation('inspector');
  const written = useWritten(path);
  const value = written === undefined ? 'usual' : String(written);
  return (
    <ChoiceField
      path={path}
      label={t('host.client')}
      help={value === 'openssh' ? t('host.clientHelp') : undefined}
      value={value}
      data={(['usual', 'builtin', 'openssh'] as const).map((one) => ({
        value: one,
        label: t(`host.clients.${one}`),
      }))}
      onChoose={(next) => write(path, next === 'usual' ? undefined : next)}
    />
  );
}

/** Edits the path of the private key: typed, or selected with a file picker. */
export function Identity({ path }: { readonly path: DocumentPath }) {
  const { t } = useTranslation('inspector');
  return (
    <TextField
      path={path}
      label={t('host.identity')}
      help={t('host.identityHelp')}
      mono
      optional
      placeholder="~/.ssh/id_ed25519"
      rightSection={<ChooseKeyFile onChoose={(chosen) => write(path, chosen)} />}
    />
  );
}

/** Edits the jump hosts of a host, first hop first. */
export function JumpField({ path, host }: { readonly path: DocumentPath; readonly host: string }) {
  const { t } = useTranslation('inspector');
  const hosts = useDocument((state) => state.shown.draft.hosts);
  // A duplicate hop is reported as a finding; the input requires unique values.
  const jump = [...new Set(asList(useWritten(path)))];
  const names = hosts.flatMap(({ name }) =>
    name === undefined || name === '' || name === host ? [] : [name],
  );
  return (
    <Field path={path} label={t('host.jump')} help={t(jump.length === 0 ? 'host.jumpNone' : 'host.jumpHelp')}>
      {(props) => (
        <MultiSelect
          {...props}
          // Names of missing hosts stay visible, so that they can be removed.
          data={[...new Set([...names, ...jump])]}
          value={jump}
          onChange={(next) => write(path, next.length === 0 ? undefined : next)}
          placeholder={jump.length === 0 ? t('host.jumpAdd') : ''}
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
  const { t } = useTranslation('hosts');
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
        {t('test')}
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
                {t('useOpenSsh')}
              </Button>
            )}
          </ErrorNote>
        </div>
      )}
      {result !== null && result.error === undefined && (
        <p className={styles.testPassed} role="status" data-testid="host-test-ok">
          <CircleCheck size={16} aria-hidden /> {t('testOk')} {testFacts(result, t('noDocker'))}
        </p>
      )}
    </div>
  );
}
