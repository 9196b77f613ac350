import {
  Button,
  Group,
  Input,
  MultiSelect,
  SegmentedControl,
  Stack,
  TagsInput,
  TextInput,
} from '@mantine/core';
import { useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import { allNodes, type Topology } from '../../../shared/topology/index.js';
import { showPlan } from '../../commands/commands.js';
import { attempt } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import type { Definition } from '../../lib/service-definitions.js';
import { useDocument } from '../../stores/document.js';
import { DialogButtons, Form, FormDialog } from '../../ui/dialogs.js';
import { AliasWarning } from './Definitions.js';
import { formOf, hiddenParts, targetOnPort, withEditedService } from './edit-service.js';
import { defaultTarget, type Outcome, type ServiceForm, withService } from './new-service.js';

interface ServiceDialogProps {
  readonly topology: Topology;
  /** Absent: a new service. */
  readonly definition?: Definition;
  /** The name of a new service, if it has been entered already. */
  readonly name?: string;
  onClose(): void;
}

/** Adds a service to the document or edits one, and opens the plan. */
export function ServiceDialog({ topology, definition, name: entered = '', onClose }: ServiceDialogProps) {
  const say = useSay();
  const nodes = allNodes(topology).map(({ node }) => node);
  const first = nodes.find(({ role }) => role === 'client') ?? nodes[0];
  const before = definition && formOf(definition);
  const { keys = [], checks = [] } = definition ? hiddenParts(definition) : {};
  const [form, setForm] = useState<ServiceForm>(
    before ?? {
      name: entered,
      port: '',
      nodes: first === undefined ? [] : [first.name],
      tags: [],
      check: 'tcp',
      target: '',
    },
  );
  const [refused, setRefused] = useState<Outcome | null>(null);
  const change = (next: Partial<ServiceForm>): void => {
    setForm({ ...form, ...next });
    setRefused(null);
  };
  const changePort = (port: string): void => {
    const follows = before?.check === form.check && form.target === targetOnPort(before, form.port);
    change({ port, ...(follows && { target: targetOnPort(before, port) }) });
  };
  const changeCheck = (check: ServiceForm['check']): void =>
    change({ check, target: before?.check === check ? targetOnPort(before, form.port) : '' });
  const getsNewId = definition?.service.written['id'] === undefined && form.name.trim() !== before?.name;
  const errorOf = (field: string): string | undefined =>
    refused !== null && 'field' in refused && refused.field === field ? say(refused.error) : undefined;
  const submit = (): void => {
    const document = useDocument.getState();
    const outcome = definition
      ? withEditedService(document.text, definition, form)
      : withService(document.text, form);
    if ('error' in outcome) {
      setRefused(outcome);
      return;
    }
    document.change(outcome);
    onClose();
    showPlan();
  };
  return (
    <FormDialog
      title={definition ? msg`Edit the service ${definition.name}` : msg`Add a service`}
      onClose={onClose}
    >
      <Form onSubmit={() => attempt(submit)}>
        <Stack gap="sm">
          {!definition && topology.registerContainers === undefined && (
            <span className="muted">
              {say(msg`With service discovery, containers register themselves through labels instead.`)}
            </span>
          )}
          <Group gap="sm" align="start" wrap="nowrap">
            <TextInput
              data-autofocus={entered === '' || undefined}
              flex={1}
              label={say(msg`Name`)}
              placeholder="web"
              value={form.name}
              error={errorOf('name')}
              onChange={(event) => change({ name: event.currentTarget.value })}
            />
            <TextInput
              data-autofocus={entered !== '' || undefined}
              w={130}
              inputMode="numeric"
              label={say(msg`Port`)}
              value={form.port}
              error={errorOf('port')}
              onChange={(event) => changePort(event.currentTarget.value)}
            />
          </Group>
          <MultiSelect
            label={say(msg`Nodes`)}
            description={say(msg`The nodes on whose hosts the service runs.`)}
            data={nodes.map(({ name }) => name)}
            value={[...form.nodes]}
            error={errorOf('nodes')}
            onChange={(chosen) => change({ nodes: chosen })}
          />
          <TagsInput label={say(msg`Tags`)} value={[...form.tags]} onChange={(tags) => change({ tags })} />
          <Input.Wrapper label={say(msg`Health check`)} labelElement="div">
            <SegmentedControl
              fullWidth
              mt={4}
              aria-label={say(msg`Health check`)}
              value={form.check}
              onChange={(check) => changeCheck(check as ServiceForm['check'])}
              data={[
                { value: 'tcp', label: say(msg`TCP connection`) },
                { value: 'http', label: say(msg`HTTP request`) },
                { value: 'none', label: say(checks.length === 0 ? msg`No check` : msg`Other checks only`) },
              ]}
            />
          </Input.Wrapper>
          {form.check === 'none' ? (
            checks.length === 0 && (
              <span className="muted">
                {say(msg`Without a check, the service is healthy as long as the node is.`)}
              </span>
            )
          ) : (
            <TextInput
              label={say(form.check === 'http' ? msg`URL` : msg`Address and port`)}
              description={say(
                definition
                  ? msg`Checked by the agent. 127.0.0.1 is the host.`
                  : msg`Checked by the agent every ten seconds. 127.0.0.1 is the host.`,
              )}
              placeholder={defaultTarget(form)}
              value={form.target}
              error={errorOf('target')}
              onChange={(event) => change({ target: event.currentTarget.value })}
            />
          )}
          {keys.length + checks.length > 0 && (
            <span className="muted">
              {say(msg`Kept as they are: ${[...keys, ...checks.map((kind) => msg`${kind} check`)]}.`)}
            </span>
          )}
          {definition && before && (
            <AliasWarning
              definition={definition}
              nodes={before.nodes.filter((node) => getsNewId || !form.nodes.includes(node))}
            />
          )}
        </Stack>
        <DialogButtons onCancel={onClose}>
          <Button
            type="submit"
            disabled={JSON.stringify(form) === JSON.stringify(before)}
            data-testid="add-service-submit"
          >
            {say(definition ? msg`Change and plan` : msg`Add and plan`)}
          </Button>
        </DialogButtons>
      </Form>
    </FormDialog>
  );
}
