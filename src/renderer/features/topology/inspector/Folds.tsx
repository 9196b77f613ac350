/** The folds below the containers of a deployed machine. */
import { type ReactNode, useEffect, useState } from 'react';
import { isNewNode } from '../../../../shared/live/deployed.js';
import { nodePresence } from '../../../../shared/live/index.js';
import { firstOf, type Message, msg } from '../../../../shared/text/index.js';
import type { DocumentPath, DraftService } from '../../../../shared/topology/index.js';
import { liveNode, type NodeName } from '../../../commands/nodes.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { useHostFailures } from '../../../stores/host-problems.js';
import { useLive } from '../../../stores/live.js';
import { useUi } from '../../../stores/ui.js';
import { findingsFor } from './fields.js';
import { statusOf } from './LiveFacts.js';
import { Group } from './Section.js';

const isTyping = (): boolean => document.activeElement?.matches('[data-field] :is(input, textarea)') === true;

/** Settings are folded once a node is known to be deployed. The panel keeps its form while the user types, as in the node's name. */
export function useFolding(name: NodeName): { readonly isDeployed: boolean; readonly isFolded: boolean } {
  const isDeployed = useLive((live) => {
    const node = liveNode(live.liveState, name);
    return node !== undefined && nodePresence(live, node) === 'present' && !isNewNode(node);
  });
  const [isFolded, setFolded] = useState(isDeployed);
  useEffect(() => {
    if (!isTyping()) setFolded(isDeployed);
  }, [isDeployed]);
  return { isDeployed, isFolded };
}

interface FoldProps {
  readonly name: 'agent' | 'host' | 'services';
  readonly title: Message;
  readonly summary: string;
  /** The parts of the document that its fields edit. */
  readonly paths: readonly DocumentPath[];
  /** It has something to repair, apart from errors in the document. */
  readonly isNeeded?: boolean;
  readonly children: ReactNode;
}

/** A fold that the user opens stays open for other machines. Its fields always exist, so that another view can go to them. */
function Fold({ name, paths, isNeeded = false, ...group }: FoldProps) {
  const wrong = useDocument(({ shown }) =>
    paths.some((path) => findingsFor(shown.findings, path).some(({ severity }) => severity === 'error')),
  );
  const opens = wrong || isNeeded;
  const [open, setOpen] = useState(() => opens || useUi.getState().sections.includes(name));
  useEffect(() => {
    if (opens) setOpen(true);
  }, [opens]);
  const toggle = (isOpen: boolean): void => {
    // The browser also reports a change that came from here.
    if (isOpen !== open) useUi.getState().openSection(name, isOpen);
    setOpen(isOpen);
  };
  return <Group {...group} {...{ name, open, wrong }} onToggle={toggle} />;
}

type Fields = Pick<FoldProps, 'children'>;

/** It opens by itself for an agent that is down, whose Start is in it. */
export function AgentFold({ datacenter, node, ...fold }: NodeName & Pick<FoldProps, 'paths' | 'children'>) {
  const say = useSay();
  const pool = useLive(({ liveState }) => liveState?.datacenters.find(({ name }) => name === datacenter));
  const found = pool?.nodes.find(({ name }) => name === node);
  const status = pool && found && say(statusOf(found, pool).text);
  return (
    <Fold
      {...fold}
      name="agent"
      title={msg`Consul agent`}
      summary={[node, status, found?.version].filter(Boolean).join(' · ')}
      isNeeded={
        found?.status !== 'alive' ||
        found.maintenance !== undefined ||
        (found.container ?? 'running') !== 'running'
      }
    />
  );
}

export function HostFold({ host, children }: Fields & { readonly host: string }) {
  const entry = useDocument(({ shown }) => shown.draft.hosts.find(({ name }) => name === host));
  return (
    <Fold
      name="host"
      title={msg`Host and SSH`}
      summary={entry?.address ?? ''}
      paths={entry === undefined ? [] : [entry.path]}
      isNeeded={useHostFailures(host).length > 0 || entry === undefined}
    >
      {children}
    </Fold>
  );
}

interface ServicesFoldProps extends Fields {
  readonly services: readonly DraftService[];
  readonly path: DocumentPath;
}

export function ServicesFold({ services, path, children }: ServicesFoldProps) {
  const say = useSay();
  const names = services.flatMap(({ name }) => name || []);
  return (
    <Fold
      name="services"
      title={msg`Services in the document`}
      summary={say(names.length === 0 ? msg`none` : msg`${firstOf(names)}`)}
      paths={[path]}
    >
      {children}
    </Fold>
  );
}
