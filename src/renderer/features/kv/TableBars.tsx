/** The parts around the table: where it is, what can be done with keys, and the edits that are not written yet. */
import { Anchor, Breadcrumbs, Button } from '@mantine/core';
import { Copy, FolderInput, PencilLine, Trash2 } from 'lucide-react';
import { useEffect } from 'react';
import { isFolder } from '../../../shared/live/key-paths.js';
import { keyCountText } from '../../../shared/snapshots/label.js';
import { msg, numberText, plural } from '../../../shared/text/index.js';
import { registerCommand } from '../../commands/commands.js';
import { openKey, startKvTask } from '../../commands/pages.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { useKeyDrafts } from '../../stores/key-drafts.js';
import { ActionButton } from '../../ui/buttons.js';
import styles from './kv.module.css';
import { crumbs, shownName } from './kv-paths.js';
import type { Counts, Listing } from './reads.js';
import { type KeyDialog, reviewOfDrafts } from './requests.js';

interface LocationProps {
  readonly prefix: string;
  readonly listing: Listing | undefined;
  readonly counts: Counts | undefined;
  onOpen(path: string): void;
}

export function Location({ prefix, listing, counts, onOpen }: LocationProps) {
  const say = useSay();
  const language = useLanguage();
  const complete = listing?.notes.length === 0;
  // Without folders, the rows are more recent than the counts.
  const total =
    complete && (listing.search !== '' || !listing.rows.some(({ key }) => isFolder(key)))
      ? listing.rows.length
      : listing?.search === ''
        ? counts?.total
        : undefined;
  return (
    <>
      <Breadcrumbs separator="/" separatorMargin={4} className={styles.crumbs}>
        {[{ name: say(msg`All keys`), prefix: '' }, ...crumbs(prefix)].map((crumb) => (
          <Anchor key={crumb.prefix} component="button" type="button" onClick={() => onOpen(crumb.prefix)}>
            {shownName(crumb.name)}
          </Anchor>
        ))}
      </Breadcrumbs>
      {total !== undefined && (
        <span className={styles.count}>
          {(listing?.complete === false || counts?.complete === false) && '≥ '}
          {say(keyCountText(total, language))}
        </span>
      )}
    </>
  );
}

const PATH_ACTIONS = [
  { action: 'copy', label: msg`Copy to…`, Icon: Copy },
  { action: 'move', label: msg`Move or rename…`, Icon: FolderInput },
  { action: 'delete', label: msg`Delete…`, Icon: Trash2 },
] as const;

/** @param target the number of selected rows, or the only path that the actions apply to */
export function PathActions({ target }: { readonly target: number | string | undefined }) {
  const say = useSay();
  const language = useLanguage();
  return (
    <>
      {target !== undefined && (
        <>
          <strong className={styles.target}>
            {typeof target === 'number'
              ? say(msg`${numberText(target, language)} selected`)
              : shownName(target)}
          </strong>
          {PATH_ACTIONS.map(({ action, label, Icon }) => (
            <ActionButton
              label={label}
              key={action}
              size="compact-sm"
              leftSection={<Icon size={14} />}
              onClick={() => startKvTask(`${action}-keys`)}
            />
          ))}
        </>
      )}
      <span className={styles.hint}>{say(msg`Enter opens · E edits · Space selects · F2 renames`)}</span>
    </>
  );
}

interface DraftsProps {
  readonly datacenter: string;
  /** The open key, whose editor has its own button. */
  readonly current: string | null;
  open(dialog: KeyDialog): void;
}

export function Drafts({ datacenter, current, open }: DraftsProps) {
  const say = useSay();
  const drafts = useKeyDrafts((state) => state.drafts).toSorted((a, b) =>
    a.key.localeCompare(b.key, 'en', { numeric: true }),
  );
  const here = drafts.filter((draft) => draft.datacenter === datacenter);
  const review = (): void => open(reviewOfDrafts(here));
  useEffect(() => (here.length === 0 ? undefined : registerCommand('save', review)));
  if (drafts.length === 0) return null;
  return (
    <section className={styles.drafts} aria-label={say(msg`Not written yet`)}>
      <h2>{say(msg`Not written yet`)}</h2>
      {here.some(({ key }) => key !== current) && (
        <Button size="compact-sm" onClick={review} data-testid="kv-review-all">
          {say(plural(here.length, msg`Review 1 change`, msg`Review ${here.length} changes`))}
        </Button>
      )}
      <div>
        {drafts.map((draft) => (
          <button
            key={`${draft.datacenter} ${draft.key}`}
            type="button"
            className="list-button"
            onClick={() => openKey(draft.key, draft.datacenter)}
          >
            <PencilLine size={14} aria-hidden />
            <span className={styles.text}>{shownName(draft.key)}</span>
            {draft.datacenter !== datacenter && <span className={styles.count}>{draft.datacenter}</span>}
          </button>
        ))}
      </div>
    </section>
  );
}
