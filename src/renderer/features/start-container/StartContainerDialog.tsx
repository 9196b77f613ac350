import { Button, Loader } from '@mantine/core';
import type { ReactNode } from 'react';
import { type NameAnswer, type Rival, titleOf } from '../../../shared/operations/start-container/types.js';
import { type Message, moreSimilar, msg } from '../../../shared/text/index.js';
import { showServiceLog } from '../../commands/pages.js';
import { changeContainers, closeStart, type StartDialog } from '../../commands/start-container.js';
import { useSay } from '../../i18n/index.js';
import { byHost } from '../../lib/by-host.js';
import { cancelTask } from '../../lib/ipc.js';
import { useHosts } from '../../stores/machines.js';
import { ActionButton } from '../../ui/buttons.js';
import { Dialog } from '../../ui/dialogs.js';
import { Dot, ErrorNote, type Tone } from '../../ui/parts.js';
import { useSentence } from '../../ui/problem-text.js';
import { withCode } from '../../ui/with-code.js';
import styles from './start-container.module.css';

const TONES: Readonly<Record<NameAnswer['state'], Tone>> = {
  answers: 'good',
  ended: 'bad',
  silent: 'warn',
  unknown: 'muted',
};

const EFFECT_TONES: Partial<Record<Rival['kind'], Tone>> = { outage: 'bad', effect: 'warn' };

const SHOWN_RIVALS = 6;

const WORDS = {
  start: {
    confirm: msg`Start anyway`,
    working: msg`Looking for other instances, and starting it…`,
    done: msg`The container was started.`,
  },
  restart: {
    confirm: msg`Restart anyway`,
    working: msg`Restarting, one host after another. An instance first leaves DNS if another host can take its requests…`,
    done: msg`The restart has finished.`,
  },
  stop: { confirm: msg`Stop`, working: msg`Working…`, done: msg`The container was stopped.` },
};

/** Shows the start, restart or stop of containers: the question, the wait, and whether the name answers. */
export function StartContainerDialog(dialog: StartDialog) {
  const say = useSay();
  const { request, step, task } = dialog;
  const [{ name }] = request.targets;
  const close = (): void => closeStart(dialog);
  const isBefore = step.at === 'starting' || step.at === 'asking';
  // After a failure, the log to read is that of the host that failed.
  const failed =
    step.at === 'failed' ? request.targets.find((one) => one.host === step.error.host) : undefined;
  const cancel = (): void => {
    cancelTask(task);
    close();
  };
  return (
    <Dialog onClose={close} title={titleOf(request)}>
      <div
        role="status"
        data-testid="start-container"
        data-step={step.at === 'done' ? step.answer.state : step.at}
      >
        <Step {...dialog} />
      </div>
      <div className="dialog-buttons">
        {!isBefore && (
          <ActionButton
            label={msg`Logs`}
            onClick={() => {
              close();
              showServiceLog(failed?.name ?? name, failed ? [failed] : request.targets);
            }}
            data-testid="started-logs"
          />
        )}
        <ActionButton
          label={isBefore ? msg`Cancel` : msg`Close`}
          onClick={isBefore ? cancel : close}
          data-autofocus
          data-testid="close-start"
        />
        {step.at === 'asking' && (
          <Button
            color="red"
            onClick={() => void changeContainers(request, step.rivals)}
            data-testid="start-anyway"
          >
            {say(WORDS[request.change].confirm)}
          </Button>
        )}
      </div>
    </Dialog>
  );
}

function Step({ step, request: { change } }: StartDialog) {
  const words = WORDS[change];
  if (step.at === 'failed') return <ErrorNote error={step.error} />;
  if (step.at === 'asking')
    return change === 'start' ? <Question rivals={step.rivals} /> : <Effects rivals={step.rivals} />;
  if (step.at === 'stopped') return <Line mark={<Dot tone="muted" />} text={words.done} />;
  const busy = <Loader size={14} aria-hidden />;
  if (step.at === 'starting')
    return (
      <>
        <Line mark={step.turn ? <Dot tone="muted" /> : busy} text={words.working} />
        {step.turn && <Line mark={busy} text={step.turn} />}
      </>
    );
  return (
    <>
      <Line
        mark={<Dot tone="muted" />}
        text={step.wasRunning ? msg`The container was already running.` : words.done}
      />
      {step.at === 'waiting' ? (
        <Line
          mark={busy}
          text={step.isWorker ? msg`Checking that it keeps running…` : msg`Waiting until its name answers…`}
        />
      ) : (
        <Line mark={<Dot tone={TONES[step.answer.state]} />} text={step.answer.message} />
      )}
    </>
  );
}

function Line({ mark, text }: { readonly mark: ReactNode; readonly text: Message }) {
  const sentence = useSentence();
  const hosts = useHosts();
  return (
    <div className={styles.line}>
      <div className={styles.mark}>{mark}</div>
      <div>{withCode(sentence(byHost(text, hosts)))}</div>
    </div>
  );
}

function Effects({ rivals }: { readonly rivals: readonly Rival[] }) {
  return rivals.map(({ key, kind, message }) => (
    <Line key={key} mark={<Dot tone={EFFECT_TONES[kind] ?? 'muted'} />} text={message} />
  ));
}

function Question({ rivals }: { readonly rivals: readonly Rival[] }) {
  const own = rivals.find(({ kind }) => kind === 'worker' || kind === 'stopped');
  const others = rivals.filter((rival) => rival !== own);
  return (
    <>
      {own && <Line mark={<Dot tone="warn" />} text={own.message} />}
      {others.length > 0 && <OtherInstances rivals={others} />}
    </>
  );
}

function OtherInstances({ rivals }: { readonly rivals: readonly Rival[] }) {
  const say = useSay();
  const isCertain = rivals.some(({ kind }) => kind === 'instance');
  return (
    <>
      <p className={styles.lead}>
        {say(
          isCertain
            ? msg`Another instance of its service is running.`
            : msg`Another instance of its service may be running.`,
        )}
      </p>
      {rivals.slice(0, SHOWN_RIVALS).map(({ key, kind, message }) => (
        <Line key={key} mark={<Dot tone={kind === 'instance' ? 'warn' : 'muted'} />} text={message} />
      ))}
      {rivals.length > SHOWN_RIVALS && (
        <p className="muted">{say(moreSimilar(rivals.length - SHOWN_RIVALS))}</p>
      )}
      <p>
        {say(
          msg`That is fine for a replica. If this container was a primary that has been replaced, it would get requests again, and could serve or write outdated data.`,
        )}
      </p>
    </>
  );
}
