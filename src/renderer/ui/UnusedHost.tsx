import { Button } from '@mantine/core';
import { msg } from '../../shared/text/index.js';
import { allNodes, removeHost } from '../../shared/topology/index.js';
import { attempt } from '../commands/notify.js';
import { useSay } from '../i18n/index.js';
import { useApplied } from '../stores/applied.js';
import { useDocument } from '../stores/document.js';
import { useLive } from '../stores/live.js';
import { useRun } from '../stores/run.js';

/** Offers to remove a host without a node from the document, unless an apply still needs the host to remove its agent. */
export function UnusedHost({ index }: { readonly index: number }) {
  const say = useSay();
  const name = useDocument(({ model }) => model.draft.hosts[index]?.name);
  const busy = useRun(({ phase }) => phase !== 'idle');
  const applied = useApplied(
    ({ topology, earlier }) =>
      topology != null && earlier === undefined && allNodes(topology).every(({ host }) => host.name !== name),
  );
  const left = useLive(({ liveState }) =>
    liveState?.problems.every(({ code }) => code !== 'not-in-topology'),
  );
  if (name === undefined || !applied || left !== true) return null;
  const remove = () => attempt(() => useDocument.getState().edit((text) => removeHost(text, index)));
  return (
    <Button
      size="compact-xs"
      my={6}
      variant="default"
      disabled={busy}
      onClick={remove}
      data-testid="remove-unused-host"
    >
      {say(msg`Remove ${name} from the document`)}
    </Button>
  );
}
