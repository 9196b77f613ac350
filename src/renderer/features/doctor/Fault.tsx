import { Button } from '@mantine/core';
import { ChevronRight } from 'lucide-react';
import type { MouseEvent, ReactNode } from 'react';
import { canRun, runnableHint } from '../../../shared/availability.js';
import type { Observation } from '../../../shared/doctor/types.js';
import type { ShownFinding } from '../../../shared/ipc/doctor.js';
import { besideButtons } from '../../../shared/live/container-advice.js';
import type { LiveProblem, Remedy } from '../../../shared/live/index.js';
import { ownRemedies } from '../../../shared/live/remedies.js';
import { exactTimeText, msg, plural, timeText } from '../../../shared/text/index.js';
import { showPlan } from '../../commands/commands.js';
import { showPlace } from '../../commands/remedies.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { offers } from '../../stores/connection.js';
import { useLive } from '../../stores/live.js';
import { useRun } from '../../stores/run.js';
import { closeDialog, useUi } from '../../stores/ui.js';
import { ActionButton } from '../../ui/buttons.js';
import { EditButtons } from '../../ui/EditButtons.js';
import { HintButtons, RemedyButtons } from '../../ui/HintButtons.js';
import { Paged } from '../../ui/Paged.js';
import { withCode } from '../../ui/with-code.js';
import styles from './doctor.module.css';
import { MuteButton } from './MuteButton.js';
import { Sentence, Sentences } from './Sentences.js';

const EVIDENCE_PER_PAGE = 5;
const HALF_DAY_MS = 43_200_000;

export interface FindingProps {
  readonly finding: ShownFinding;
  /** The time of the diagnosis. */
  readonly asOf: string;
  readonly hasDocument: boolean;
  onRepair(finding: ShownFinding): void;
}

/**
 * Closes the dialog after one of these buttons has acted, because their pages lie behind it. Closing it first would remove the button before it
 * gets the click.
 */
function LeavesDialog({ children }: { readonly children: ReactNode }) {
  const leave = ({ target }: MouseEvent): void => {
    // The button may have opened another dialog.
    if ((target as Element).closest('button') && useUi.getState().dialog?.kind === 'doctor') closeDialog();
  };
  // biome-ignore lint/a11y: the buttons are the controls, and a key press on one is a click too
  return <div onClick={leave}>{children}</div>;
}

/** Shows a cause with its evidence and next step, and its symptoms folded below it. */
export function Fault({ first, ...props }: FindingProps & { readonly first: boolean }) {
  const say = useSay();
  const { finding, hasDocument } = props;
  const { code, likely, message, symptoms, datacenter, repair } = finding;
  const node = finding.node ?? finding.nodes?.[0] ?? finding.links?.[0]?.to;
  const count = new Set(symptoms.map((symptom) => say(symptom.message))).size;
  const kind = code === 'unexplained' ? msg`Cause unknown` : likely ? msg`Likely cause` : msg`Cause`;
  return (
    <section className={styles.fault} data-first={first} data-testid={`fault-${code}`}>
      <header>
        <p className={styles.kind}>
          <strong>{say(kind)}</strong>
        </p>
        <h3>
          <Sentence text={message} />
        </h3>
      </header>
      <Facts {...props} />
      <div className={styles.actions}>
        <RepairButton {...props} main={first} />
        {hasDocument && repair === undefined && (
          <LeavesDialog>
            <HintButtons of={{ message, hint: nextOf(props) }} />
          </LeavesDialog>
        )}
        {hasDocument && node !== undefined && (
          <ActionButton
            label={msg`Show in the topology`}
            size="compact-sm"
            onClick={() => {
              closeDialog();
              showPlace({ datacenter, node });
            }}
            data-testid="doctor-show"
          />
        )}
        {hasDocument && <MuteButton finding={finding} />}
      </div>
      {count > 0 && (
        <details className={styles.folded} open={code === 'unexplained'} data-testid="doctor-symptoms">
          <summary>
            <ChevronRight size={14} aria-hidden />{' '}
            {say(plural(count, msg`1 symptom`, msg`${count} symptoms`))}
          </summary>
          <Sentences texts={symptoms.map((symptom) => symptom.message)} />
        </details>
      )}
    </section>
  );
}

interface FactsProps extends Pick<FindingProps, 'asOf' | 'hasDocument'> {
  readonly finding: Pick<ShownFinding, 'code' | 'host' | 'service' | 'evidence' | 'next'>;
}

const nextOf = ({ finding: { next }, hasDocument }: FactsProps) =>
  hasDocument ? (runnableHint(next, offers()) ?? next) : next;

/** Returns Start and Logs if a finding is about a container that is still down. Several containers are told apart on their own page. */
function crashRemedies(
  { code, host, service }: FactsProps['finding'],
  problems: readonly LiveProblem[] = [],
): readonly Remedy[] {
  const [first, ...others] = problems.filter(
    (one) => one.container !== undefined && one.code === code && one.host === host && one.service === service,
  );
  if (first === undefined) return [];
  const isOnly = others.every(({ container }) => container?.id === first.container?.id);
  return isOnly ? ownRemedies(first) : [{ kind: 'containers' }];
}

/** Shows the evidence of a finding, and its next step. */
export function Facts(props: FactsProps) {
  const say = useSay();
  const language = useLanguage();
  const { evidence } = props.finding;
  const problems = useLive(({ watching, liveState }) => (watching ? liveState?.problems : undefined));
  const remedies = props.hasDocument ? crashRemedies(props.finding, problems) : [];
  const timeOf = ({ at }: Observation): string =>
    (Math.abs(Date.parse(props.asOf) - Date.parse(at)) < HALF_DAY_MS ? timeText : exactTimeText)(
      at,
      language,
    );
  return (
    <dl className={styles.facts}>
      {evidence.length > 0 && (
        <>
          <dt>{say(msg`Evidence`)}</dt>
          <dd>
            <ul className={styles.evidence} data-testid="doctor-evidence">
              <Paged items={evidence} step={EVIDENCE_PER_PAGE} as="li">
                {(seen) => (
                  <li key={evidence.indexOf(seen)}>
                    <span className={styles.source}>
                      {seen.host} · <time dateTime={seen.at}>{timeOf(seen)}</time>
                    </span>{' '}
                    {typeof seen.text === 'string' ? <code>{seen.text}</code> : withCode(say(seen.text))}
                  </li>
                )}
              </Paged>
            </ul>
          </dd>
        </>
      )}
      <dt>{say(msg`Next step`)}</dt>
      <dd>
        <Sentence text={remedies.length > 0 ? besideButtons(nextOf(props)) : nextOf(props)} />
        {props.hasDocument && canRun('apply', offers()) && (
          <LeavesDialog>
            <EditButtons hint={nextOf(props)} plan={showPlan} />
          </LeavesDialog>
        )}
        {remedies.length > 0 && (
          <LeavesDialog>
            <RemedyButtons remedies={remedies} />
          </LeavesDialog>
        )}
      </dd>
      <dt>{say(msg`Code{#finding}`)}</dt>
      <dd>
        <code className={styles.code}>{props.finding.code}</code>
      </dd>
    </dl>
  );
}

export function RepairButton({
  finding,
  onRepair,
  main = false,
}: FindingProps & { readonly main?: boolean }) {
  const say = useSay();
  const busy = useRun(({ phase }) => phase !== 'idle');
  if (finding.repair === undefined) return null;
  return (
    <Button
      variant={main ? 'filled' : 'default'}
      size="compact-sm"
      title={say(busy ? msg`Another task is running` : finding.repair.title)}
      disabled={busy}
      onClick={() => onRepair(finding)}
      data-testid="doctor-repair"
    >
      {say(msg`Repair…`)}
    </Button>
  );
}
