import { endpointText, type LiveServiceInstance } from '../../../shared/live/index.js';
import { oncePer } from '../../../shared/memo.js';
import { allNodes, type Topology } from '../../../shared/topology/index.js';
import { useDocument } from '../../stores/document.js';

const hostsByNode = oncePer(
  (topology: Topology) => new Map(allNodes(topology).map(({ node }) => [node.name, node.host])),
);

/** Shows an instance's address and published port, and its host if the document names it. */
export function Endpoint({ instance }: { readonly instance: LiveServiceInstance }) {
  const host = useDocument(({ valid }) => valid && hostsByNode(valid.topology).get(instance.node));
  const text = endpointText(instance);
  return (
    <span className="muted" title={text}>
      <span className="mono">{text}</span>
      {host && host !== instance.node && ` · ${host}`}
    </span>
  );
}
