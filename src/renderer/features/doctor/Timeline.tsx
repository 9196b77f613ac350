import { ChevronRight } from 'lucide-react';
import type { ReactNode } from 'react';
import type { Episode } from '../../../shared/doctor/history/episodes.js';
import type { HistorySummary } from '../../../shared/doctor/history/index.js';
import { newestFirst, operationLabel, quietText, reachTexts } from '../../../shared/doctor/history/texts.js';
import { dateTimeText, exactTimeText, msg, shortTimeText, timeText } from '../../../shared/text/index.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { Paged } from '../../ui/Paged.js';
import styles from './doctor.module.css';
import { Sentence, Sentences } from './Sentences.js';
import own from './timeline.module.css';

const ROWS_PER_PAGE = 6;
/** The axis of a cluster that has just started still shows so much time. */
const SHORTEST_MS = 180_000;

interface Span {
  readonly first: string;
  readonly last: string;
}

/** Returns the time that the axis shows: the period, without its first part if nothing is known about that. */
function axisOf({ since, asOf, episodes, operations, logs }: HistorySummary): readonly [number, number] {
  const end = Date.parse(asOf);
  const known = [...episodes, ...operations].map(({ first }) => first).concat(logs.map(({ from }) => from));
  const earliest = known.reduce((least, at) => Math.min(least, Date.parse(at)), end - SHORTEST_MS);
  return [Math.max(earliest, Date.parse(since)), end];
}

/** What has ended is no warning. */
const markOf = ({ operation, ongoing }: Episode) => (operation ? 'own' : ongoing ? 'ongoing' : 'ended');

/** Shows the episodes of the last day and Raftyard's own operations on one axis. */
export function Timeline({ history }: { readonly history: HistorySummary }) {
  const say = useSay();
  const language = useLanguage();
  const { asOf, logs } = history;
  const episodes = newestFirst(history.episodes);
  const operations = history.operations.filter(({ deployment }) => !deployment);
  const [start, end] = axisOf(history);
  const isToday = (at: string | number): boolean =>
    new Date(at).toDateString() === new Date(asOf).toDateString();
  const timeOf = (at: string): string => (isToday(at) ? timeText : exactTimeText)(at, language);
  const tickOf = (at: number): string => (isToday(at) ? shortTimeText : dateTimeText)(at, language);
  const percent = (at: string): number =>
    Math.min(100, Math.max(0, (100 * (Date.parse(at) - start)) / (end - start)));
  const track = (mark: 'ongoing' | 'ended' | 'own', spans: readonly Span[]): ReactNode => (
    <span className={own.track} aria-hidden>
      {spans.map(({ first, last }) => (
        <span
          key={first}
          className={own.mark}
          data-mark={mark}
          style={{ left: `${percent(first)}%`, width: `${percent(last) - percent(first)}%` }}
        />
      ))}
    </span>
  );
  return (
    <section className={styles.section} data-testid="doctor-history">
      <h3>{say(msg`The last 24 hours`)}</h3>
      {episodes.length === 0 && <p data-testid="doctor-quiet">{say(quietText(history))}</p>}
      {logs.length > 0 && (
        <div>
          {episodes.length + operations.length > 0 && (
            <p className={own.row} aria-hidden>
              <span />
              <span className={own.axis}>
                <span>{tickOf(start)}</span>
                <span>{tickOf(end)}</span>
              </span>
            </p>
          )}
          <ul>
            <Paged items={episodes} step={ROWS_PER_PAGE} as="li">
              {(episode) => (
                <EpisodeRow key={episodes.indexOf(episode)} episode={episode} timeOf={timeOf}>
                  {track(markOf(episode), episode.occurrences ?? [episode])}
                </EpisodeRow>
              )}
            </Paged>
            <Paged items={operations.toReversed()} step={ROWS_PER_PAGE} as="li">
              {(run) => (
                <li key={`${run.first}/${run.who}`} className={own.row} data-testid="doctor-operation">
                  <span className={own.minor}>
                    {timeOf(run.first)} · {say(operationLabel(run))}
                  </span>
                  {track('own', [run])}
                </li>
              )}
            </Paged>
          </ul>
          <details
            className={styles.folded}
            open={logs.some(({ endedBy }) => endedBy === 'failure')}
            data-testid="doctor-reach"
          >
            <summary className="muted">
              <ChevronRight size={14} aria-hidden /> {say(msg`How far back the logs were read`)}
            </summary>
            <Sentences texts={reachTexts(history, timeOf)} muted />
          </details>
        </div>
      )}
    </section>
  );
}

interface EpisodeRowProps {
  readonly episode: Episode;
  readonly children: ReactNode;
  timeOf(at: string): string;
}

function EpisodeRow({ episode, timeOf, children }: EpisodeRowProps) {
  const say = useSay();
  const { node, first, last, ongoing, count, operation, message, details, evidence } = episode;
  const until = ongoing ? say(msg`now`) : timeOf(last);
  return (
    <li className={own.row} data-episode data-testid={`episode-${episode.kind}`}>
      <div className={own.episode}>
        <p className={own.minor}>
          <strong>{node}</strong> · <time dateTime={first}>{timeOf(first)}</time>
          {until !== timeOf(first) && `–${until}`}
          {count > 1 && ` · ${count}×`}
          {operation !== undefined && <span className={own.label}>{say(operationLabel(operation))}</span>}
        </p>
        <p>
          <Sentence text={message} />
        </p>
        {details.length + evidence.length > 0 && (
          <details className={styles.folded}>
            <summary className="muted">
              <ChevronRight size={14} aria-hidden /> {say(msg`Details`)}
            </summary>
            <Sentences texts={details} />
            {evidence.length > 0 && (
              <ul className={styles.sentences}>
                {evidence.map((seen) => (
                  <li key={evidence.indexOf(seen)}>
                    <span className={styles.source}>
                      {seen.host} · {timeOf(seen.at)}
                    </span>{' '}
                    <code>{say(seen.text)}</code>
                  </li>
                ))}
              </ul>
            )}
          </details>
        )}
      </div>
      {children}
    </li>
  );
}
