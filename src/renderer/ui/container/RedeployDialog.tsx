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

/** Explains how to ship a new version. The user runs the command on the hosts. */
export function RedeployDialog() {
  const say = useSay();
  const { workdir = '', registerContainers } = useDocument(validTopology) ?? {};
  const commands = `docker compose pull web\n${redeployPath(workdir)} web docker compose up -d --no-deps web`;
  return (
    <Dialog size={640} onClose={closeDialog} title={msg`Redeploy a service`}>
      <div className={styles.labels}>
        <p>
          {say(
            msg`To ship a new version without losing requests, run the service on at least two hosts, with a health check. On each host, wrap your usual command, with your service’s name in place of web:`,
          )}
        </p>
        <CopyableCode title="sh" text={commands} testId="redeploy-command" />
        <p>
          {say(
            msg`The program takes that host’s instances out of DNS, runs your command, and returns when they pass their checks again. Hosts that start together take turns.`,
          )}
        </p>
        {registerContainers === undefined && (
          <p className="warn">
            {say(msg`The hosts get this program once the document sets registerContainers.`)}
          </p>
        )}
      </div>
    </Dialog>
  );
}
