import { CircleAlert, CircleCheck, CircleDashed } from 'lucide-react';
import { pathsText } from '../../../shared/doctor/paths/text.js';
import type { DiagnosisView, RepairView, ShownFinding } from '../../../shared/ipc/doctor.js';
import { notCheckedHints } from '../../../shared/live/remedies.js';
import { msg, plural } from '../../../shared/text/index.js';
import { useSay, useTime } from '../../i18n/index.js';
import { Paged } from '../../ui/Paged.js';
import styles from './doctor.module.css';
import { Fault } from './Fault.js';
import { Notes } from './Notes.js';
import { Risks } from './Risks.js';
import { Sentences } from './Sentences.js';
import { Timeline } from './Timeline.js';

const FAULTS_PER_PAGE = 10;

interface ResultProps {
  readonly diagnosis: DiagnosisView;
  /** It is about the cluster of the open document, whose pages and text it may therefore use. */
  readonly hasDocument: boolean;
  onRepair(finding: ShownFinding): void;
}

/** Shows the verdict, the causes, the last hours, the risks, the notes, and what was not checked. */
export function Result({ diagnosis, ...actions }: ResultProps) {
  const say = useSay();
  const { id, asOf, findings, notes, muted, unchecked, history, paths } = diagnosis;
  const faults = findings.filter(({ severity }) => severity === 'fault');
  return (
    <>
      <Verdict diagnosis={diagnosis} faults={faults.length} />
      <Paged items={faults} step={FAULTS_PER_PAGE}>
        {(fault) => (
          <Fault
            key={`${id}/${faults.indexOf(fault)}`}
            finding={fault}
            asOf={asOf}
            first={fault === faults[0]}
            {...actions}
          />
        )}
      </Paged>
      {history !== undefined && <Timeline history={history} />}
      <Risks
        risks={findings.filter(({ severity }) => severity === 'risk')}
        muted={muted}
        asOf={asOf}
        {...actions}
      />
      <Notes notes={notes} asOf={asOf} hasDocument={actions.hasDocument} />
      {paths !== undefined && (
        <p className="muted" data-testid="doctor-paths">
          {say(pathsText(paths))}
        </p>
      )}
      {unchecked.length > 0 && (
        <section className={styles.section} data-testid="doctor-unchecked">
          <h3>{say(msg`Not checked`)}</h3>
          <Sentences texts={unchecked.map(({ message }) => message)} />
          <Sentences texts={notCheckedHints(unchecked)} muted />
        </section>
      )}
    </>
  );
}

const ICONS = { healthy: CircleCheck, faulty: CircleAlert, unknown: CircleDashed };

function Verdict({
  diagnosis: { health, asOf, apiOnly },
  faults,
}: Pick<ResultProps, 'diagnosis'> & { readonly faults: number }) {
  const say = useSay();
  const time = useTime();
  const Icon = ICONS[health];
  const words = {
    healthy: apiOnly ? msg`No fault is visible through the API` : msg`No fault found`,
    faulty: plural(faults, msg`1 fault found`, msg`${faults} faults found`),
    unknown: msg`Health unknown`,
  };
  return (
    <p className={styles.verdict} role="status" data-health={health} data-testid="doctor-verdict">
      <Icon size={20} aria-hidden />
      <strong>{say(words[health])}</strong>
      <span className="muted">{say(msg`as of ${time(asOf)}`)}</span>
    </p>
  );
}

const OUTCOMES = {
  repaired: msg`Repaired: the new diagnosis no longer has that finding.`,
  remains: msg`The new diagnosis does not confirm the repair.`,
  failed: msg`The repair did not finish.`,
};

/** Says what came of a repair. */
export function Outcome({ outcome: { result } }: { readonly outcome: RepairView }) {
  const say = useSay();
  return (
    <p className={styles.outcome} role="status" data-result={result} data-testid="doctor-outcome">
      {say(OUTCOMES[result])}
    </p>
  );
}
