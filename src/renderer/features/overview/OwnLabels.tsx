import { containerExample } from '../../../shared/capabilities/registrar/labels/example.js';
import { isClosedByLabels } from '../../../shared/capabilities/registrar/labels/first-service.js';
import type { ListedContainer } from '../../../shared/capabilities/registrar/live/containers.js';
import type { Reach } from '../../../shared/probes/reach.js';
import { firstOf, msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/index.js';
import { useSay } from '../../i18n/index.js';
import { Labels, serviceNameOf } from '../../ui/container/ContainerLabels.js';

interface OwnLabelsProps {
  readonly container: ListedContainer & { readonly host: string };
  readonly topology: Topology;
}

/** A host behind NAT cannot tell that its network's port is forwarded from the internet. */
const mayHaveVisitors = (reach: Reach): boolean => ['internet', 'network', 'unknown'].includes(reach);

/** Shows the labels that register one of the user's containers, and what else they change. */
export function OwnLabels({ container, topology }: OwnLabelsProps) {
  const say = useSay();
  const { name, host, project, composeService, ports = [] } = container;
  const closed = ports.filter(
    ({ port, reach }) => mayHaveVisitors(reach) && isClosedByLabels(topology, port),
  );
  const closedPorts = [...new Set(closed.map(({ port }) => String(port)))];
  return (
    <>
      <p>
        {say(
          project === undefined || composeService === undefined
            ? msg`To register ${name} on ${host}, create it again with these options:`
            : msg`To register ${composeService} on ${host}, add these lines to it in the Compose project ${project}, and create it again:`,
        )}
      </p>
      <Labels
        labels={containerExample(serviceNameOf(name)).labels}
        host={host}
        only={project === undefined ? 'run' : 'compose'}
      />
      {ports.length === 0 && <p>{say(msg`Also publish its port, because its name leads to its host.`)}</p>}
      {closedPorts.length > 0 && (
        <p className="warn">
          {say(
            msg`The labels close port ${firstOf(closedPorts)} to the internet. If visitors use it, first add it to publicPorts in the document, and apply that${suggest('apply')}.`,
          )}
        </p>
      )}
    </>
  );
}
