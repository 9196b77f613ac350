/** The labels that register a container, or give its service a check. */
import { useState } from 'react';
import { containerExample } from '../../../shared/capabilities/registrar/labels/example.js';
import { type ListedContainer, shownStatus } from '../../../shared/capabilities/registrar/live/containers.js';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { ActionButton } from '../../ui/buttons.js';
import { CopyableCode } from '../../ui/Code.js';
import { Dialog } from '../../ui/dialogs.js';
import styles from './containers.module.css';

/** Returns a service name that is valid in DNS. It drops the replica number that Compose appends, so that replicas share the name. */
const serviceNameOf = (container: string): string =>
  container
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/-\d*$/, '');

/** Shows a button for the labels that a container lacks; nothing if it lacks none. */
export function ContainerLabels({ container }: { readonly container: ListedContainer }) {
  const say = useSay();
  const [isOpen, setOpen] = useState(false);
  const { name, state, services, refused, own } = container;
  const needsCheck = services.some((service) => shownStatus(service) === 'none');
  const needsName = services.length === 0 && state === 'running' && !refused && own !== true;
  if (!needsCheck && !needsName) return null;
  const labels = containerExample(serviceNameOf(name)).labels.filter(
    (label) => needsName || label.startsWith('SERVICE_CHECK_'),
  );
  const title = needsName ? msg`Register ${name} as a service` : msg`Add a health check to ${name}`;
  return (
    <>
      <ActionButton
        label={needsName ? msg`Register…` : msg`Add a check…`}
        size="compact-xs"
        mt={4}
        aria-label={say(title)}
        onClick={() => setOpen(true)}
        data-testid="show-labels"
      />
      {isOpen && (
        <Dialog size={560} onClose={() => setOpen(false)} title={title}>
          <div className={styles.labels}>
            <p>
              {say(
                needsName
                  ? msg`Create the container again with these labels, and publish its port. Docker cannot change the labels of an existing container.`
                  : msg`Without a check, DNS returns this instance even if its program hangs. Create the container again with this label.`,
              )}
            </p>
            <Labels labels={labels} />
          </div>
        </Dialog>
      )}
    </>
  );
}

/** Shows labels in the forms of `docker run` and of Compose. */
export function Labels({ labels }: { readonly labels: readonly string[] }) {
  const say = useSay();
  return (
    <>
      <CopyableCode
        title="docker run"
        text={labels.map((label) => `-l ${label}`).join(' ')}
        testId="labels-run"
      />
      <CopyableCode
        title="compose.yaml"
        text={`labels:\n${labels.map((label) => `  - ${label}\n`).join('')}`}
        testId="labels-compose"
      />
      <p className="muted">
        {say(
          msg`Replace / with a path that returns status 200 while the application is healthy. If it does not use HTTP, set SERVICE_CHECK_TCP=true instead.`,
        )}
      </p>
    </>
  );
}
