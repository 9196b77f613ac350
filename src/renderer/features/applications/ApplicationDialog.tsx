import { Button, Checkbox, type InputWrapperProps, Textarea, TextInput } from '@mantine/core';
import { useMemo, useState } from 'react';
import {
  type Preset,
  presetApplication,
  snippetsOf,
} from '../../../shared/capabilities/applications/desired/presets.js';
import { servesContainers } from '../../../shared/capabilities/port-guard/desired/api-endpoint.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Draft, Topology } from '../../../shared/topology/index.js';
import { runCommand } from '../../commands/commands.js';
import { useSay } from '../../i18n/index.js';
import { useDocument } from '../../stores/document.js';
import { ActionButton } from '../../ui/buttons.js';
import { Form, FormDialog } from '../../ui/dialogs.js';
import styles from './applications.module.css';
import { PresetChoice, Snippets } from './Code.js';
import { type ApplicationForm, applicationOf, type FormField, formOf, propose } from './form.js';
import { HostChoice } from './HostChoice.js';

interface ApplicationDialogProps {
  readonly topology: Topology;
  /** Position of the application to edit; absent: a new one. */
  readonly index?: number | undefined;
  /** @param name of the application, if it was written into the document */
  onClose(name?: string): void;
}

const SUGGESTED_NAMES: Readonly<Record<Preset, string>> = {
  spring: 'app',
  traefik: 'traefik',
  prometheus: 'prometheus',
  patroni: 'postgres',
  vault: 'vault',
  nomad: 'nomad',
  generic: 'app',
};

const EXAMPLE_RULE = 'event "deploy" { policy = "write" }';

const nodeHosts = ({ datacenters }: Draft): string[] =>
  datacenters.flatMap(({ nodes }) => nodes.flatMap(({ host }) => host ?? []));

/** Adds an application to the document, or edits one. A new one follows its preset and name until the user changes a grant. */
export function ApplicationDialog({ topology, index, onClose }: ApplicationDialogProps) {
  const say = useSay();
  const text = useDocument((state) => state.text);
  const draft = useDocument((state) => state.shown.draft);
  const { applications = [], secure } = topology;
  const edited = index === undefined ? undefined : applications[index];
  const [preset, setPreset] = useState<Preset>('generic');
  const [typed, setTyped] = useState<Partial<ApplicationForm>>({});
  const unreachable = !servesContainers(topology) && topology.api === 'loopback' && edited === undefined;
  const [serve, setServe] = useState(secure.acl);
  const serveContainers = unreachable && serve;
  const name = (typed.name ?? edited?.name ?? SUGGESTED_NAMES[preset]).trim();
  const form = useMemo(
    () => ({ ...formOf(edited ?? presetApplication(preset, name)), ...typed }),
    [edited, preset, name, typed],
  );
  const at = index ?? applications.length;
  const proposal = useMemo(
    () => propose(text, applicationOf(form), { index: at, added: edited === undefined, serveContainers }),
    [text, form, at, edited, serveContainers],
  );
  const findings = (field: FormField | 'other', severity: 'error' | 'warning'): string[] => [
    ...new Set(
      (proposal.findings.get(field) ?? []).flatMap((one) =>
        one.severity === severity ? [say(one.message)] : [],
      ),
    ),
  ];
  const set = (change: Partial<ApplicationForm>): void => setTyped({ ...typed, ...change });
  const notes = (field: FormField, label: Message, help?: Message) => {
    const warnings = findings(field, 'warning');
    return {
      label: say(label),
      description:
        warnings.length > 0 ? (
          <span className={styles.warning}>{warnings.join(' ')}</span>
        ) : (
          help && say(help)
        ),
      error: findings(field, 'error')[0],
      inputWrapperOrder: [
        'label',
        'input',
        'description',
        'error',
      ] satisfies InputWrapperProps['inputWrapperOrder'],
      'data-testid': `application-${field}`,
    };
  };
  const lines = (field: 'services' | 'read' | 'write' | 'rules', label: Message, help: Message) => (
    <Textarea
      {...notes(field, label, help)}
      classNames={{ input: styles.lines ?? '' }}
      autosize
      maxRows={5}
      value={form[field]}
      onChange={(event) => set({ [field]: event.currentTarget.value })}
    />
  );
  const choosePreset = (next: Preset): void => {
    const { services: _s, read: _r, write: _w, locks: _l, readAgent: _a, ...kept } = typed;
    setPreset(next);
    setTyped(kept);
  };
  const save = (plan: boolean): void => {
    if (!proposal.valid) return;
    useDocument.getState().change({ text: proposal.text });
    onClose(name);
    if (plan) runCommand('plan');
  };
  // A listed host that has lost its node stays, so that it can be cleared.
  const hosts = [...new Set([...nodeHosts(draft), ...(edited?.hosts ?? [])])];
  const renamed = edited !== undefined && edited.name !== name;
  return (
    <FormDialog
      onClose={() => onClose()}
      size={edited === undefined ? 960 : 560}
      // Not centred: its height changes with the preset, and the presets would move under the pointer.
      centered={false}
      yOffset={20}
      title={edited === undefined ? msg`Connect an application` : msg`Edit ${edited.name}`}
    >
      <Form onSubmit={() => save(true)}>
        {edited === undefined && <PresetChoice value={preset} onChoose={choosePreset} />}
        <div className={styles.columns} data-single={edited !== undefined}>
          <div className={styles.form}>
            <div className={styles.pair}>
              <TextInput
                {...notes(
                  'name',
                  msg`Name`,
                  renamed ? msg`A new name gets a new token and env file.` : undefined,
                )}
                data-autofocus
                autoComplete="off"
                value={form.name}
                onFocus={(event) => event.currentTarget.select()}
                onChange={(event) => set({ name: event.currentTarget.value })}
              />
              <TextInput
                {...notes('group', msg`Group that may read the env file`)}
                placeholder={say(msg`Only root`)}
                autoComplete="off"
                value={form.group}
                onChange={(event) => set({ group: event.currentTarget.value })}
              />
            </div>
            <HostChoice
              {...notes('hosts', msg`Hosts that get the env file`)}
              hosts={hosts}
              value={[...form.hosts]}
              onChange={(hosts) => set({ hosts })}
            />
            {!secure.acl && (
              <p className={styles.warning}>
                {say(
                  msg`This cluster has no ACLs, so the grants below are not enforced and the env file has no token.`,
                )}
              </p>
            )}
            {lines(
              'services',
              msg`Services it may register`,
              msg`One name per line. Every application can read the catalog.`,
            )}
            <div className={styles.pair}>
              {lines('read', msg`Keys it may read`, msg`One prefix per line, such as config/`)}
              {lines('write', msg`Keys it may write`, msg`Includes reading. / means all keys.`)}
            </div>
            <Checkbox
              label={say(msg`May take locks and elect a leader`)}
              description={
                form.locks && !form.readAgent
                  ? say(msg`The consul lock command also needs the next permission.`)
                  : undefined
              }
              checked={form.locks}
              onChange={(event) => set({ locks: event.currentTarget.checked })}
            />
            <Checkbox
              label={say(msg`May read the settings and metrics of agents`)}
              checked={form.readAgent}
              onChange={(event) => set({ readAgent: event.currentTarget.checked })}
            />
            {unreachable && (
              <Checkbox
                label={say(msg`Serve the API to containers`)}
                description={say(
                  secure.acl
                    ? msg`Running agents restart one at a time. Without this, the application must use the host network.`
                    : msg`Without ACLs, every container on a host can then change the cluster.`,
                )}
                checked={serve}
                onChange={(event) => setServe(event.currentTarget.checked)}
                data-testid="serve-containers"
              />
            )}
            {lines('rules', msg`Further ACL rules`, msg`HCL or JSON, such as ${EXAMPLE_RULE}`)}
            {(['error', 'warning'] as const).flatMap((severity) =>
              findings('other', severity).map((words) => (
                <p key={words} className={styles[severity]} role={severity === 'error' ? 'alert' : undefined}>
                  {words}
                </p>
              )),
            )}
          </div>
          {edited === undefined && (
            <div className={styles.form}>
              <p className="muted">
                {say(
                  form.hosts.length === 0
                    ? msg`Choose at least one host: these examples need the env file there.`
                    : msg`After you apply, start the application like this. Replace the uppercase placeholders.`,
                )}
              </p>
              <Snippets
                snippets={snippetsOf(
                  preset,
                  serveContainers ? { ...topology, api: 'containers' } : topology,
                  name,
                )}
              />
            </div>
          )}
        </div>
        <div className={`dialog-buttons ${styles.footer}`}>
          <ActionButton label={msg`Cancel`} onClick={() => onClose()} />
          <ActionButton
            label={edited === undefined ? msg`Add to document` : msg`Update document`}
            disabled={!proposal.valid}
            onClick={() => save(false)}
            data-testid="save-application"
          />
          <Button type="submit" disabled={!proposal.valid} data-testid="plan-application">
            {say(edited === undefined ? msg`Add and plan` : msg`Update and plan`)}
          </Button>
        </div>
      </Form>
    </FormDialog>
  );
}
