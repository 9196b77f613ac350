import { useHosts } from '../stores/machines.js';

/** Names a machine by its host. The node's name, which the document and Consul use, is its tooltip. */
export function Machine({ node }: { readonly node: string }) {
  const host = useHosts().get(node) ?? node;
  if (host === node) return node;
  return <span title={node}>{host}</span>;
}

/** Shows a node's name after a title that names its host, unless they are the same. */
export function NodeNote({ node }: { readonly node: string }) {
  const host = useHosts().get(node) ?? node;
  return host !== node && <small className="muted">{node}</small>;
}
