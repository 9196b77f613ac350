import { Button } from '@mantine/core';
import { KeyRound, Plug, Plus } from 'lucide-react';
import { useEffect } from 'react';
import { create } from 'zustand';
import { hostsIn, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/index.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useRead } from '../../lib/queries.js';
import { useDocument } from '../../stores/document.js';
import { useQuestions } from '../../stores/questions.js';
import { useRun } from '../../stores/run.js';
import { useUi } from '../../stores/ui.js';
import { Dot, EmptyState } from '../../ui/parts.js';
import { ApplicationDetail } from './ApplicationDetail.js';
import { ApplicationDialog } from './ApplicationDialog.js';
import styles from './access.module.css';
import { RemoveDialog } from './RemoveDialog.js';
import { TokenDialog } from './TokenDialog.js';

/** The selected application. Kept across visits to the plan page, which most actions here open. */
const useSelected = create<{ readonly name: string | null }>(() => ({ name: null }));

/** Shows who can use the cluster: the document's applications, and temporary tokens for operators. */
export function AccessView() {
  const say = useSay();
  const topology = useDocument((state) => state.model.topology);
  if (topology !== undefined) return <Access key={topology.id} topology={topology} />;
  const showProblems = (): void => {
    useUi.getState().show('topology');
    useUi.getState().openDrawer('problems');
  };
  return (
    <EmptyState
      icon={<KeyRound size={26} />}
      title={say(msg`The document has errors`)}
      text={say(msg`Fix them to connect applications and create tokens.`)}
    >
      <Button onClick={showProblems}>{say(msg`Show problems`)}</Button>
    </EmptyState>
  );
}

/** Returns the applications whose previous token is still valid. Asks again after a run, and after a question that may unlock the vault. */
function useOverlaps({ secure, applications }: Topology): readonly string[] {
  const summary = useRun((state) => state.summary);
  const questions = useQuestions((state) => state.queue.length);
  const possible = secure.acl && applications !== undefined;
  // Errors are not shown: the plan of a rotation reports what is wrong with the vault.
  const { data: names = [] } = useRead(
    ['token-overlaps', summary, questions],
    () => call('applications:in-overlap', { text: useDocument.getState().text }),
    { enabled: possible, keepPrevious: true },
  );
  return possible ? names : [];
}

function Access({ topology }: { readonly topology: Topology }) {
  const say = useSay();
  const { applications = [], secure } = topology;
  const selected = useSelected((state) => state.name);
  const overlaps = useOverlaps(topology);
  const { dialog, openDialog, closeDialog } = useUi();
  const open = dialog?.kind === 'access' ? dialog.which : null;
  const show = (which: NonNullable<typeof open>) => (): void => openDialog({ kind: 'access', which });
  // The menu can replace the view beneath a dialog.
  useEffect(() => () => void (useUi.getState().dialog?.kind === 'access' && closeDialog()), [closeDialog]);
  const index = Math.max(
    0,
    applications.findIndex(({ name }) => name === selected),
  );
  const application = applications[index];
  const written = (name?: string): void => {
    if (name !== undefined) useSelected.setState({ name });
    closeDialog();
  };
  return (
    <div className="view">
      <div className={styles.bar}>
        <h1>{say(msg`Applications`)}</h1>
        {secure.acl && (
          <Button
            variant="default"
            leftSection={<KeyRound size={14} />}
            onClick={show('token')}
            data-testid="management-token"
          >
            {say(msg`Management token…`)}
          </Button>
        )}
        <Button
          variant="default"
          leftSection={<Plus size={14} />}
          onClick={show('add')}
          data-testid="connect-application"
        >
          {say(msg`Connect an application…`)}
        </Button>
      </div>
      {application === undefined ? (
        <EmptyState
          icon={<Plug size={26} />}
          title={say(msg`No applications yet`)}
          text={say(
            secure.acl
              ? msg`Each application gets a token with only the grants it needs, and an env file for docker run and Compose.`
              : msg`Each application gets an env file with its agent’s address, for docker run and Compose. Without ACLs it needs no token.`,
          )}
        >
          <Button onClick={show('add')}>{say(msg`Connect an application…`)}</Button>
        </EmptyState>
      ) : (
        <div className={styles.split}>
          <ul className={styles.list} aria-label={say(msg`Applications`)}>
            {applications.map(({ name, hosts }) => (
              <li key={name}>
                <button
                  type="button"
                  className="list-button"
                  aria-current={name === application.name ? 'true' : undefined}
                  onClick={() => useSelected.setState({ name })}
                  data-testid={`application-row-${name}`}
                >
                  <span className={styles.name}>{name}</span>
                  {overlaps.includes(name) && <Dot tone="warn" size={7} />}
                  <span className="muted">
                    {say(overlaps.includes(name) ? msg`2 tokens` : hostsIn(hosts.length))}
                  </span>
                </button>
              </li>
            ))}
          </ul>
          <ApplicationDetail
            key={application.name}
            topology={topology}
            application={application}
            overlap={overlaps.includes(application.name)}
            onEdit={show('edit')}
            onRemove={show('remove')}
          />
        </div>
      )}
      {open === 'add' && <ApplicationDialog topology={topology} onClose={written} />}
      {open === 'edit' && application !== undefined && (
        <ApplicationDialog topology={topology} index={index} onClose={written} />
      )}
      {open === 'remove' && application !== undefined && (
        <RemoveDialog name={application.name} index={index} onClose={closeDialog} />
      )}
      {open === 'token' && <TokenDialog cluster={topology.name} onClose={closeDialog} />}
    </div>
  );
}
