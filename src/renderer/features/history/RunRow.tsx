import type { Operation } from '../../../shared/plan/operation.js';
import { endOf, type NamedRun } from '../../../shared/run/history.js';
import { changesIn, dateTimeText, durationText, msg } from '../../../shared/text/index.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { Dot } from '../../ui/parts.js';
import styles from './history.module.css';

const TONES = { done: 'good', partial: 'warn', failed: 'bad', cancelled: 'muted' } as const;

const HISTORY_OPERATION_LABELS = {
  apply: msg`Apply`,
  destroy: msg`Destroy`,
  recovery: msg`Recovery`,
  upgrade: msg`Upgrade`,
  images: msg`Image transfer`,
  'key-rotation': msg`Key rotation`,
  adoption: msg`Adoption`,
  abandon: msg`Change abandoned`,
  'adoption-undo': msg`Adoption undone`,
  'docker-install': msg`Docker installation`,
  'ca-replacement': msg`CA replacement`,
  'secret-replacement': msg`Replacement of all secrets`,
  'token-reset': msg`Token reset`,
  restore: msg`Restore`,
  start: msg`Start`,
  stop: msg`Stop`,
  restart: msg`Restart`,
  maintenance: msg`Maintenance`,
  token: msg`Management token`,
  consul: msg`Consul command`,
  deregister: msg`Instance removal`,
  keys: msg`Key/value`,
  leadership: msg`Transfer leadership`,
};

/** Operations whose title already names them. */
const TITLED: ReadonlySet<Operation> = new Set([
  'restore',
  'start',
  'stop',
  'restart',
  'leadership',
  'maintenance',
]);

/** Shows what a run did, who started it, and its result. */
export function RunRow({ past }: { readonly past: NamedRun }) {
  const say = useSay();
  const { at, who, plan, image, operation, titles, request, end } = past;
  const details = (request === undefined ? titles : [request]).map(say).join(' · ');
  const facts = [
    say(endOf(past)),
    ...(end === undefined
      ? []
      : [
          ...(plan === '' || request !== undefined ? [] : [say(changesIn(end.changed))]),
          durationText(Date.parse(end.at) - Date.parse(at)),
        ]),
    who,
    ...(plan === '' ? [] : [say(msg`plan ${plan.slice(0, 8)}`), image]),
  ];
  return (
    <li>
      <When at={at} />
      <Dot tone={end === undefined ? 'warn' : TONES[end.result]} />
      <span className={styles.what}>
        {request !== undefined || (TITLED.has(operation) && titles.length > 0) ? (
          <strong>{details}</strong>
        ) : (
          <>
            <strong>{say(HISTORY_OPERATION_LABELS[operation])}</strong> {details}
          </>
        )}
        <span className={styles.facts}>{facts.join(' · ')}</span>
      </span>
    </li>
  );
}

export function When({ at }: { readonly at: string }) {
  const language = useLanguage();
  return (
    <time dateTime={at} className={styles.time}>
      {dateTimeText(at, language)}
    </time>
  );
}
