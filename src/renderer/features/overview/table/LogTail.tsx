import { useEffect, useState } from 'react';
import { type ErrorEnvelope, toEnvelope } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { useSay } from '../../../i18n/index.js';
import { call, listen, newTask } from '../../../lib/ipc.js';
import { appendLines, levelOf, type NumberedLine } from '../../../lib/log-lines.js';
import styles from './panel.module.css';

const TAIL = 12;

/** Follows the last lines of a container's log. */
export function LogTail({ host, name }: { readonly host: string; readonly name: string }) {
  const say = useSay();
  const [lines, setLines] = useState<readonly NumberedLine[]>([]);
  const [error, setError] = useState<ErrorEnvelope>();
  useEffect(() => {
    const stream = newTask('logs');
    const listeners = [
      listen(
        'logs:lines',
        (more) => more.stream === stream && setLines((before) => appendLines(before, more.lines, TAIL)),
      ),
      listen('logs:ended', (end) => end.stream === stream && setError(end.error)),
    ];
    call('logs:container', { stream, host, container: name, tail: TAIL }).catch((cause: unknown) =>
      setError(toEnvelope(cause)),
    );
    return () => {
      for (const stop of listeners) stop();
      void call('logs:stop', { stream });
    };
  }, [host, name]);
  const title = say(msg`Last lines of its log`);
  return (
    <div>
      <h3>{title}</h3>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard */}
      <section className={`mono ${styles.log}`} tabIndex={0} aria-label={title} data-testid="log-tail">
        <div>
          {lines.map(({ number, text }) => (
            <div key={number} className={levelOf(text) === 'error' ? 'bad' : undefined}>
              {text}
            </div>
          ))}
          {error && <p className="warn">{say(error.message)}</p>}
          {!error && lines.length === 0 && <p className="muted">{say(msg`No lines yet`)}</p>}
        </div>
      </section>
    </div>
  );
}
