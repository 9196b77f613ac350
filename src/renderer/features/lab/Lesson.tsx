/** The text of an experiment: what it is about, a guess, its steps with what the hosts answered, and why. */
import { ActionIcon, Button, Loader, Radio } from '@mantine/core';
import { ArrowRight, Check, Play, SquareTerminal, Wrench, X } from 'lucide-react';
import { useEffect, useRef } from 'react';
import { useTranslation } from 'react-i18next';
import { useShallow } from 'zustand/react/shallow';
import {
  DIFFERS,
  EXPERIMENTS,
  type Experiment,
  experimentNamed,
  type LabPart,
  type LabStep,
} from '../../../shared/lab/index.js';
import { useSay } from '../../i18n/index.js';
import styles from './lab.module.css';
import { begin, run, useLab } from './store.js';

/** Scrolls to an element when it appears. */
const reveal = (element: HTMLElement | null): void => void element?.scrollIntoView({ block: 'center' });

export function Lesson() {
  const { t } = useTranslation('lab');
  const say = useSay();
  const { name, guess, parts, setup } = useLab(
    useShallow(({ name, guess, parts, setup }) => ({ name, guess, parts, setup })),
  );
  const experiment = experimentNamed(name);
  const answered = parts.trial === 'seen' || parts.trial === 'by-hand';
  const names = [...EXPERIMENTS.keys()];
  const next = names[names.indexOf(name) + 1];
  return (
    <article className={styles.lesson}>
      <h2>{say(experiment.title)}</h2>
      <p>{say(experiment.about)}</p>
      <h3>{t('guess')}</h3>
      <Radio.Group
        label={say(experiment.question)}
        value={String(guess)}
        readOnly={parts.trial !== undefined}
        onChange={(value) => useLab.setState({ guess: Number(value) })}
      >
        {experiment.answers.map((answer, index) => (
          <Radio key={answer.template} mt={8} value={String(index)} label={say(answer)} />
        ))}
      </Radio.Group>
      <Part experiment={experiment} part="trial" />
      {setup !== null && guess !== null && parts.trial === undefined && (
        <Button variant="default" onClick={() => useLab.setState({ parts: { trial: 'by-hand' } })}>
          {t('showAnswer')}
        </Button>
      )}
      {answered && (
        <>
          <section className={styles.why} ref={reveal} role="status" data-testid="lab-why">
            <h3>{t(parts.trial === 'seen' ? 'happened' : 'expected')}</h3>
            <strong>{say(experiment.answers[experiment.right] ?? '')}</strong>
            {guess !== null && (
              <p className="muted">
                {t(guess === experiment.right ? 'right' : 'wrong', {
                  guess: say(experiment.answers[guess] ?? ''),
                })}
              </p>
            )}
            <p>{say(experiment.why)}</p>
          </section>
          <Part experiment={experiment} part="repair" />
        </>
      )}
      {parts.repair === 'seen' && (
        <div className={styles.partHead} ref={reveal} role="status" data-testid="lab-whole">
          <strong>{t('whole')}</strong>
          {next !== undefined && (
            <Button rightSection={<ArrowRight size={15} aria-hidden />} onClick={() => begin(next)}>
              {t('next')}
            </Button>
          )}
        </div>
      )}
    </article>
  );
}

function Part({ experiment, part }: { readonly experiment: Experiment; readonly part: LabPart }) {
  const { t } = useTranslation('lab');
  const setup = useLab((state) => state.setup);
  const outcome = useLab((state) => state.parts[part]);
  // The steps give the answer away.
  const hidden = useLab(({ guess, parts }) => guess === null && parts.trial === undefined);
  const Icon = part === 'trial' ? Play : Wrench;
  return (
    <section>
      <div className={styles.partHead}>
        <h3>{t(`${part}.title`)}</h3>
        <Button
          leftSection={<Icon size={15} aria-hidden />}
          disabled={setup === null || outcome !== undefined}
          onClick={() => void run(part)}
          data-testid={`lab-${part}`}
        >
          {t(`${part}.run`)}
        </Button>
      </div>
      {part === 'trial' && (
        <p className="muted">{t(hidden ? 'guessFirst' : setup === null ? 'noSteps' : 'byHand')}</p>
      )}
      {setup !== null && !hidden && (
        <ol className={styles.steps}>
          {[...experiment.steps(setup.agents, setup.image)[part].entries()].map(([place, step]) => (
            <Step key={place} step={step} part={part} index={place} />
          ))}
        </ol>
      )}
    </section>
  );
}

function Step({
  step,
  part,
  index,
}: {
  readonly step: LabStep;
  readonly part: LabPart;
  readonly index: number;
}) {
  const { t } = useTranslation('lab');
  const say = useSay();
  const result = useLab((state) => state.steps[`${part} ${index}`]);
  const row = useRef<HTMLLIElement>(null);
  const { state, output = '', ms = 0 } = result ?? {};
  useEffect(() => {
    if (state !== undefined) row.current?.scrollIntoView({ block: 'nearest' });
  }, [state]);
  const { host, command, says } = step;
  const Icon = state && { running: Loader, seen: Check, differs: X }[state];
  return (
    <li ref={row} data-testid="lab-step">
      <span className={styles.mark} data-state={state}>
        {state && Icon ? <Icon size={13} role="img" aria-label={t(`state.${state}`)} /> : index + 1}
      </span>
      <span>
        {say(says)}{' '}
        {ms >= 1000 && <span className="muted">{t('seconds', { seconds: Math.round(ms / 1000) })}</span>}
      </span>
      <ActionIcon
        variant="subtle"
        color="gray"
        size="sm"
        title={t('type', { host })}
        aria-label={t('type', { host })}
        onClick={() => useLab.setState({ tab: host, typing: command })}
      >
        <SquareTerminal size={16} />
      </ActionIcon>
      <div className={styles.shell}>
        <pre>
          {[...command.split('\n').entries()].map(([place, line]) => (
            <div key={place}>
              {place === 0 && <span className={styles.prompt}>{host}# </span>}
              {line}
            </div>
          ))}
        </pre>
        {output !== '' && (
          // biome-ignore lint/a11y/noNoninteractiveTabindex: wide output scrolls, also by keyboard
          <samp tabIndex={0} data-table={output.includes('\n')}>
            {output}
          </samp>
        )}
      </div>
      {state === 'differs' && <p role="alert">{say(DIFFERS)}</p>}
    </li>
  );
}
