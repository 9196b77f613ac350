import { CloseButton, TextInput } from '@mantine/core';
import { useReactFlow } from '@xyflow/react';
import { Search as SearchIcon } from 'lucide-react';
import { type KeyboardEvent, useState } from 'react';
import { msg } from '../../../../shared/text/index.js';
import type { Draft, NodeRef } from '../../../../shared/topology/index.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { useUi } from '../../../stores/ui.js';
import styles from '../topology.module.css';
import { currentAreas, idOf, useCanvas } from './state.js';

/** Finds nodes and hosts by name and address, and centres the selected result. */
export function Search() {
  const open = useCanvas((state) => state.searching);
  return open ? <SearchBox /> : null;
}

const optionId = (index: number): string => `found-${index}`;

function SearchBox() {
  const say = useSay();
  const draft = useDocument((state) => state.shown.draft);
  const flow = useReactFlow();
  const [query, setQuery] = useState('');
  const [active, setActive] = useState(0);
  const found = find(draft, query);
  const close = (): void => useCanvas.setState({ searching: false });
  const go = (item: Found | undefined): void => {
    if (item === undefined) return;
    close();
    show(item, (id) => {
      // Treated like a move by the user: the position is kept when the window is resized.
      useCanvas.setState({ moved: true });
      void flow.fitView({ nodes: [{ id }], maxZoom: 1, padding: 1.2, duration: 180 });
    });
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Escape') close();
    else if (event.key === 'Enter') go(found[active]);
    else if (event.key === 'ArrowDown') setActive(Math.min(active + 1, found.length - 1));
    else if (event.key === 'ArrowUp') setActive(Math.max(active - 1, 0));
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  return (
    <search className={styles.search}>
      <TextInput
        autoFocus
        role="combobox"
        aria-expanded={found.length > 0}
        aria-controls="found"
        aria-activedescendant={found.length > 0 ? optionId(active) : undefined}
        aria-label={say(msg`Node, host or address`)}
        placeholder={say(msg`Node, host or address`)}
        leftSection={<SearchIcon size={15} />}
        rightSection={<CloseButton size="sm" aria-label={say(msg`Close the search`)} onClick={close} />}
        value={query}
        onChange={(event) => {
          setQuery(event.currentTarget.value);
          setActive(0);
        }}
        onKeyDown={onKeyDown}
      />
      {query.trim() !== '' && (
        <div className={styles.found} id="found" role="listbox" aria-label={say(msg`Search results`)}>
          {found.map((item, index) => (
            <button
              key={`${item.kind}/${item.kind === 'host' ? item.host : `${item.ref.datacenter}/${item.ref.node}`}`}
              type="button"
              role="option"
              id={optionId(index)}
              aria-selected={index === active}
              tabIndex={-1}
              onClick={() => go(item)}
            >
              <strong>{item.name}</strong>
              {item.kind === 'host' && <span>{say(msg`unassigned host`)}</span>}
              <span className="mono">{item.address}</span>
            </button>
          ))}
          {found.length === 0 && (
            <p className={styles.nothing}>{say(msg`No matching node, host or address.`)}</p>
          )}
        </div>
      )}
    </search>
  );
}

/** Selects a result; expands its datacenter first if the client is hidden. */
function show(item: Found, centre: (id: string) => void): void {
  const { select } = useUi.getState();
  if (item.kind === 'host') {
    select([{ kind: 'host', host: item.host }]);
    document.getElementById(`host-${item.host}`)?.focus();
    return;
  }
  const area = currentAreas()[item.ref.datacenter];
  if (area !== undefined) useCanvas.getState().expand(area.id);
  select([{ kind: 'node', ...item.ref }]);
  const id = idOf(item.ref);
  if (id === undefined) return;
  requestAnimationFrame(() => {
    document
      .querySelector<HTMLElement>(`.react-flow__node[data-id="${CSS.escape(id)}"]`)
      ?.focus({ preventScroll: true });
    centre(id);
  });
}

type Found =
  | { readonly kind: 'node'; readonly name: string; readonly address: string; readonly ref: NodeRef }
  | { readonly kind: 'host'; readonly name: string; readonly address: string; readonly host: number };

const MAX = 8;

/**
 * Returns matching nodes (by name, host and address) and hosts without a node (by name and address). Matches at the beginning come first.
 */
function find(draft: Draft, query: string): Found[] {
  const wanted = query.trim().toLowerCase();
  if (wanted === '') return [];
  const hosts = new Map(draft.hosts.map((host) => [host.name, host]));
  const used = new Set(draft.datacenters.flatMap((dc) => dc.nodes.map((node) => node.host)));
  const scored: { found: Found; first: boolean }[] = [];
  const offer = (found: Found, texts: readonly (string | undefined)[]): void => {
    const lower = texts.map((text) => (text ?? '').toLowerCase());
    if (lower.some((text) => text.includes(wanted)))
      scored.push({ found, first: lower.some((text) => text.startsWith(wanted)) });
  };
  for (const [datacenter, dc] of draft.datacenters.entries())
    for (const [node, entry] of dc.nodes.entries()) {
      const host = entry.host === undefined ? undefined : hosts.get(entry.host);
      const address = host?.advertise ?? host?.address ?? '';
      const name = entry.name ?? '';
      offer({ kind: 'node', name, address, ref: { datacenter, node } }, [
        name,
        entry.host,
        host?.address,
        address,
      ]);
    }
  for (const [index, host] of draft.hosts.entries()) {
    if (used.has(host.name)) continue;
    const name = host.name ?? '';
    const address = host.address ?? '';
    offer({ kind: 'host', name, address, host: index }, [name, address, host.advertise]);
  }
  return [...scored.filter(({ first }) => first), ...scored.filter(({ first }) => !first)]
    .slice(0, MAX)
    .map(({ found }) => found);
}
