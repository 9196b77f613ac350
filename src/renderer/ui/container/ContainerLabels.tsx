/** The labels that register a container, or give its service a check. */
import { useState } from 'react';
import { containerExample } from '../../../shared/capabilities/registrar/labels/example.js';
import type { ListedContainer } from '../../../shared/capabilities/registrar/live/containers.js';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { useLive } from '../../stores/live.js';
import { ActionButton } from '../buttons.js';
import { CopyableCode } from '../Code.js';
import { Dialog } from '../dialogs.js';
import styles from './container.module.css';
import { labelForms } from './label-forms.js';

/** Returns a service name that is valid in DNS. It drops the replica number that Compose appends, so that replicas share the name. */
export const serviceNameOf = (container: string): string =>
  container
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/-\d*$/, '');

/** Shows a button for the labels that a container lacks; nothing if it lacks none. */
export function ContainerLabels({
  container,
  host,
}: {
  readonly container: ListedContainer;
  readonly host: string;
}) {
  const say = useSay();
  const [isOpen, setOpen] = useState(false);
  const { name, state, services, refused, own, crash } = container;
  const needsCheck = services.some(({ checkCount }) => checkCount === 0);
  const needsName = services.length === 0 && state === 'running' && !refused && !crash && own !== true;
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
            <Labels labels={labels} host={host} />
          </div>
        </Dialog>
      )}
    </>
  );
}

interface LabelsProps {
  readonly labels: readonly string[];
  readonly host: string;
  /** Default: both forms. */
  readonly only?: 'run' | 'compose';
}

/** Shows labels in the forms of `docker run` and of Compose, with the DNS option that the host requires. */
export function Labels({ labels, host, only }: LabelsProps) {
  const dns = useLive(({ liveState }) => liveState?.optInHosts?.find((one) => one.host === host)?.address);
  const { run, compose } = labelForms(labels, dns);
  const say = useSay();
  return (
    <>
      {only !== 'compose' && <CopyableCode title="docker run" text={run} testId="labels-run" />}
      {only !== 'run' && <CopyableCode title="compose.yaml" text={compose} testId="labels-compose" />}
      {dns !== undefined && (
        <p>{say(msg`On ${host}, a container needs this DNS option to find other services by name.`)}</p>
      )}
      <p className="muted">
        {say(
          msg`Replace / with a path that returns status 200 while the application is healthy. If it does not use HTTP, set SERVICE_CHECK_TCP=true instead.`,
        )}
      </p>
    </>
  );
}
