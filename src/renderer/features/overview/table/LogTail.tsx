import { msg } from '../../../../shared/text/index.js';
import { useSay } from '../../../i18n/index.js';
import { useLogs } from '../../../lib/use-logs.js';
import styles from './panel.module.css';

const TAIL = 12;

/** Follows the last lines of a container's log. */
export function LogTail({ host, name }: { readonly host: string; readonly name: string }) {
  const say = useSay();
  const { lines, ended } = useLogs([`${host}/${name}`], 'container', TAIL);
  const [error] = ended.values();
  const title = say(msg`Last lines of its log`);
  return (
    <div>
      <h3>{title}</h3>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard */}
      <section className={`mono ${styles.log}`} tabIndex={0} aria-label={title} data-testid="log-tail">
        <div>
          {lines.slice(-TAIL).map(({ number, text, level }) => (
            <div key={number} className={level === 'error' ? 'bad' : undefined}>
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
