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
import { useDocument } from '../../stores/document.js';
import { FormDialog } from '../../ui/FormDialog.js';
import { defaultTarget, type ServiceForm, withService } from './new-service.js';

/** Adds a service with a health check to the document, and opens the plan. */
export function AddServiceDialog({ topology, onClose }: { readonly topology: Topology; onClose(): void }) {
  const say = useSay();
  const nodes = allNodes(topology).map(({ node }) => node);
  const first = nodes.find(({ role }) => role === 'client') ?? nodes[0];
  const [form, setForm] = useState<ServiceForm>({
    name: '',
    port: '',
    nodes: first === undefined ? [] : [first.name],
    tags: [],
    check: 'tcp',
    target: '',
  });
  const [refused, setRefused] = useState<ReturnType<typeof withService> | null>(null);
  const change = (next: Partial<ServiceForm>): void => {
    setForm({ ...form, ...next });
    setRefused(null);
  };
  const errorOf = (field: string): string | undefined =>
    refused !== null && 'field' in refused && refused.field === field ? say(refused.error) : undefined;
  const submit = (): void => {
    const document = useDocument.getState();
    const added = withService(document.text, form);
    if ('error' in added) {
      setRefused(added);
      return;
    }
    document.change(added);
    onClose();
    showPlan();
  };
  return (
    <FormDialog title={say(msg`Add a service`)} onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          attempt(submit);
        }}
      >
        <Stack gap="sm">
          <Group gap="sm" align="start" wrap="nowrap">
            <TextInput
              data-autofocus
              flex={1}
              label={say(msg`Name`)}
              placeholder="web"
              value={form.name}
              error={errorOf('name')}
              onChange={(event) => change({ name: event.currentTarget.value })}
            />
            <TextInput
              w={130}
              inputMode="numeric"
              label={say(msg`Port`)}
              value={form.port}
              error={errorOf('port')}
              onChange={(event) => change({ port: event.currentTarget.value })}
            />
          </Group>
          <MultiSelect
            searchable
            limit={50}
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
              onChange={(check) => change({ check: check as ServiceForm['check'], target: '' })}
              data={[
                { value: 'tcp', label: say(msg`TCP connection`) },
                { value: 'http', label: say(msg`HTTP request`) },
                { value: 'none', label: say(msg`No check`) },
              ]}
            />
          </Input.Wrapper>
          {form.check === 'none' ? (
            <span className="muted">
              {say(msg`Without a check, the service is healthy as long as the node is.`)}
            </span>
          ) : (
            <TextInput
              label={say(form.check === 'http' ? msg`URL` : msg`Address and port`)}
              description={say(msg`Checked by the agent every ten seconds. 127.0.0.1 is the host.`)}
              placeholder={defaultTarget(form)}
              value={form.target}
              error={errorOf('target')}
              onChange={(event) => change({ target: event.currentTarget.value })}
            />
          )}
        </Stack>
        <div className="dialog-buttons">
          <Button variant="default" onClick={onClose}>
            {say(msg`Cancel`)}
          </Button>
          <Button type="submit" data-testid="add-service-submit">
            {say(msg`Add and plan`)}
          </Button>
        </div>
      </form>
    </FormDialog>
  );
}
