import { useMemo, useState } from 'react';
import { diagnosisByHost } from '../../../shared/doctor/by-host.js';
import { isSameFinding } from '../../../shared/doctor/repairs/outcome.js';
import type { ShownFinding } from '../../../shared/ipc/doctor.js';
import { msg } from '../../../shared/text/index.js';
import { notify } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useAction } from '../../lib/tasks.js';
import { useHosts } from '../../stores/machines.js';
import { useIsAsking } from '../../stores/questions.js';
import { ActionButton } from '../../ui/buttons.js';
import { Dialog } from '../../ui/dialogs.js';
import { ErrorNote, TaskProgress } from '../../ui/parts.js';
import styles from './doctor.module.css';
import { planOf, showRepairPlan } from './planned.js';
import { RepairPanel } from './RepairPanel.js';
import { Outcome, Result } from './Result.js';
import { type Subject, useDiagnosis } from './useDiagnosis.js';

/** Diagnoses a cluster, shows the causes and risks, and repairs them. */
export function DoctorDialog({ onClose, ...subject }: Subject & { onClose(): void }) {
  const say = useSay();
  const asking = useIsAsking();
  const { shown, running, note, error, cancel, diagnose, verify, repair } = useDiagnosis(subject);
  const [chosen, setChosen] = useState<{ readonly id: string; readonly index: number } | null>(null);
  const [saveReport, saving] = useAction(async (id: string) => {
    const saved = await call('doctor:save-report', { id });
    if (saved !== null)
      notify(
        msg`Wrote ${saved.path}. It has names, addresses and log lines, so read it before you share it.`,
      );
  });
  const hasDocument = subject.entered === undefined;
  const { diagnosis: read, outcome } = shown ?? {};
  const hosts = useHosts();
  const diagnosis = useMemo(
    () => (read && hasDocument ? diagnosisByHost(read, hosts) : read),
    [read, hasDocument, hosts],
  );
  // A new diagnosis ends the choice.
  const repairing =
    chosen !== null && chosen.id === diagnosis?.id ? diagnosis.findings[chosen.index] : undefined;
  const choose = (finding: ShownFinding): void => {
    if (diagnosis === undefined || finding.repair === undefined) return;
    const ref = { id: diagnosis.id, index: diagnosis.findings.indexOf(finding) };
    const plan = planOf(finding.repair);
    if (plan === undefined) setChosen(ref);
    else showRepairPlan(plan, ref);
  };
  const run = async (gone: readonly string[]): Promise<void> => {
    const after = chosen && (await repair(chosen, gone));
    if (!after?.outcome?.snapshots.length) return;
    // The snapshots of a split cluster only prepare the choice of a side.
    const { id, findings } = after.diagnosis;
    const index = findings.findIndex((one) => repairing !== undefined && isSameFinding(repairing, one));
    setChosen({ id, index });
  };
  const status = (
    <>
      {error !== null && <ErrorNote error={error} testId="doctor-error" />}
      {running && (
        <div className={styles.progress} role="status" data-testid="doctor-progress">
          <div>
            <TaskProgress note={note} title={say(repairing?.repair?.title ?? msg`Diagnosing…`)} />
          </div>
          <ActionButton
            label={msg`Cancel`}
            onClick={shown === null ? onClose : cancel}
            data-testid="doctor-cancel"
          />
        </div>
      )}
    </>
  );
  return (
    <Dialog
      size={780}
      withoutCluster={!hasDocument}
      title={hasDocument || diagnosis === undefined ? msg`Diagnosis` : msg`Diagnosis of ${diagnosis.cluster}`}
      closeOnEscape={!asking}
      closeOnClickOutside={false}
      onClose={running && shown !== null ? cancel : onClose}
      classNames={{ content: styles.dialog ?? '', body: styles.body ?? '' }}
      data-testid="doctor"
    >
      {chosen !== null && repairing?.repair !== undefined ? (
        <RepairPanel
          key={`${chosen.id}/${chosen.index}`}
          id={chosen.id}
          finding={repairing}
          repair={repairing.repair}
          snapshots={outcome?.snapshots ?? []}
          running={running}
          onBack={() => setChosen(null)}
          onRun={(gone) => void run(gone)}
          onVerify={() => void verify(chosen)}
        >
          {status}
        </RepairPanel>
      ) : (
        <>
          {diagnosis !== undefined && (
            <div className={styles.scrolling}>
              {outcome !== undefined && <Outcome outcome={outcome} />}
              <Result diagnosis={diagnosis} hasDocument={hasDocument} onRepair={choose} />
            </div>
          )}
          <div className={styles.foot}>
            {status}
            {!running && shown === null && error === null && <p>{say(msg`The diagnosis was canceled.`)}</p>}
            {!running && (
              <div className={styles.buttons}>
                {diagnosis !== undefined && (
                  <ActionButton
                    label={msg`Save report…`}
                    className="first-button"
                    loading={saving}
                    onClick={() => saveReport(diagnosis.id)}
                    data-testid="doctor-report"
                  />
                )}
                <ActionButton
                  label={msg`Diagnose again`}
                  onClick={() => void diagnose()}
                  data-testid="doctor-again"
                />
                <ActionButton label={msg`Close`} onClick={onClose} data-testid="doctor-close" />
              </div>
            )}
          </div>
        </>
      )}
    </Dialog>
  );
}
