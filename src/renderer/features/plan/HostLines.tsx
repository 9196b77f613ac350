import { Fragment, type PropsWithChildren, useMemo } from 'react';
import type { Plan } from '../../../shared/plan/types.js';
import { msg, nameList } from '../../../shared/text/index.js';
import { useRun } from '../../stores/run.js';
import { Dot } from '../../ui/parts.js';
import { withCode } from '../../ui/with-code.js';
import { useSayByHost } from './by-host.js';
import { TONE } from './HostFilter.js';
import { type HostLine, hostLines, optInHosts } from './host-lines.js';
import styles from './plan.module.css';
import { SettingButtons } from './SettingButtons.js';
import { laneState, STEP_STATES } from './steps.js';

/** Says what a plan does to each host, and offers the alternatives for busy ones. */
export function HostLines({ plan }: { readonly plan: Plan }) {
  const say = useSayByHost();
  const lines = useMemo(() => hostLines(plan), [plan]);
  const [optInHost] = useMemo(() => optInHosts(plan), [plan]);
  const optIn = plan.issues.find(({ code }) => code === 'dns-opt-in');
  const firstOptIn = lines.find(({ hosts }) => hosts.some((host) => host === optInHost));
  return (
    <ul className={styles.hostLines} aria-label={say(msg`Hosts`)} data-testid="host-lines">
      {lines.map((line) => (
        <Line key={line.hosts[0]} {...line}>
          {optIn !== undefined && line === firstOptIn && <SettingButtons issue={optIn} mt={0} />}
        </Line>
      ))}
    </ul>
  );
}

/** During the run, a line shows its host's failed or current step instead. A host without changes has a line only then. */
function Line({ hosts, changes, steps, children }: PropsWithChildren<HostLine>) {
  const say = useSayByHost();
  const state = useRun((run) => laneState(steps, run.steps));
  const shown = state === 'failed' ? 'failed' : 'running';
  const current = useRun((run) => steps.find(({ id }) => run.steps[id]?.state === shown));
  const message = useRun((run) => current && run.steps[current.id]?.message);
  if (changes.length === 0 && current === undefined) return null;
  return (
    <li data-state={state}>
      <Dot tone={TONE[state]} size={8} />
      <strong>{say(msg`${nameList(hosts)}`)}</strong>{' '}
      {state !== 'planned' && <span className="visually-hidden">{`${say(STEP_STATES[state])}: `}</span>}
      <span className={styles.changes}>
        {current === undefined
          ? changes.map(({ text, risk }, index) => (
              <Fragment key={index}>
                {index > 0 && ' · '}
                <span data-risk={risk}>{withCode(say(text))}</span>
              </Fragment>
            ))
          : say(current.title)}
        {message !== undefined && <span className="muted"> {withCode(say(message))}</span>}
      </span>
      {children}
    </li>
  );
}
