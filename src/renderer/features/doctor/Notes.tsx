import { ChevronRight, Info } from 'lucide-react';
import type { Note } from '../../../shared/doctor/types.js';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { Paged } from '../../ui/Paged.js';
import styles from './doctor.module.css';
import { Facts, type FindingProps } from './Fault.js';
import { MuteButton } from './MuteButton.js';
import { Sentence } from './Sentences.js';

const NOTES_PER_PAGE = 8;

interface NotesProps extends Pick<FindingProps, 'asOf' | 'hasDocument'> {
  readonly notes: readonly Note[];
}

/** Lists what is worth knowing and has no effect on the health, a line each. */
export function Notes({ notes, ...shared }: NotesProps) {
  const say = useSay();
  if (notes.length === 0) return null;
  return (
    <section className={styles.section}>
      <h3>{say(msg`Notes{#doctor}`)}</h3>
      <ul>
        <Paged items={notes} step={NOTES_PER_PAGE} as="li">
          {(note) => (
            <li key={notes.indexOf(note)} className={styles.risk} data-testid={`note-${note.code}`}>
              <Info size={15} className="muted" aria-hidden />
              <details className={styles.folded}>
                <summary>
                  <span>
                    <Sentence text={note.likely ? msg`Likely: ${note.message}` : note.message} />
                  </span>
                  <ChevronRight size={14} aria-hidden />
                </summary>
                <Facts finding={note} {...shared} />
              </details>
              {shared.hasDocument && note.prune && <MuteButton finding={note} />}
            </li>
          )}
        </Paged>
      </ul>
    </section>
  );
}
