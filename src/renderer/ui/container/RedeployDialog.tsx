import { redeployPath } from '../../../shared/capabilities/registrar/desired/paths.js';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { useDocument, validTopology } from '../../stores/document.js';
import { closeDialog } from '../../stores/ui.js';
import { CopyableCode } from '../Code.js';
import { Dialog } from '../dialogs.js';
import styles from './container.module.css';

declare module '../../stores/ui.js' {
  interface FeatureDialogs {
    readonly redeploy: { readonly kind: 'redeploy' };
  }
}

const IN_TURNS = {
  before: msg`To ship a new version without losing requests, run the service on at least two hosts, with a health check. On each host, wrap your usual command, with your service’s name in place of web:`,
  args: 'web docker compose up -d --no-deps web',
  after: msg`The program takes that host’s instances out of DNS, runs your command, and returns when they pass their checks again. Hosts that start together take turns.`,
  limit: msg`For a service that runs on one host only, use the option --start-first, which --help explains.`,
};

const ON_ONE_HOST = {
  before: msg`To ship a new version without losing requests, start its container beside the old one. Run this on the host, with your service’s name in place of web:`,
  args: '--start-first web \\\n  docker compose up -d --no-deps --no-recreate --scale web=2 web',
  after: msg`The old container serves until the new one passes its checks, and is then removed. If the new one fails, it is removed instead.`,
  limit: msg`The service must publish a range of ports, such as 8000-8001:8000, and its callers must find the port by SRV. Two copies run at once, so this is not for a database.`,
};

/** Explains how to ship a new version. The user runs the command on the hosts. */
export function RedeployDialog() {
  const say = useSay();
  const { workdir = '', registerContainers, datacenters = [] } = useDocument(validTopology) ?? {};
  const hasOneNode = datacenters.flatMap(({ nodes }) => nodes).length === 1;
  const { before, args, after, limit } = hasOneNode ? ON_ONE_HOST : IN_TURNS;
  const commands = `docker compose pull web\n${redeployPath(workdir)} ${args}`;
  return (
    <Dialog size={640} onClose={closeDialog} title={msg`Redeploy a service`}>
      <div className={styles.labels}>
        <p>{say(before)}</p>
        <CopyableCode title="sh" text={commands} testId="redeploy-command" />
        <p>{say(after)}</p>
        <p>{say(limit)}</p>
        {registerContainers === undefined && (
          <p className="warn">
            {say(msg`The hosts get this program once the document sets registerContainers.`)}
          </p>
        )}
      </div>
    </Dialog>
  );
}
