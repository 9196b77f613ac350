import { Button } from '@mantine/core';
import { Search } from 'lucide-react';
import { clusterPresence } from '../../shared/live/index.js';
import { msg, plural } from '../../shared/text/index.js';
import { runCommand } from '../commands/commands.js';
import { askAdoption } from '../commands/connection.js';
import { useSay } from '../i18n/index.js';
import { useAdoptable } from '../stores/adoption.js';
import { useApp } from '../stores/app.js';
import { useOffers } from '../stores/connection.js';
import { documentLabel, fileName, isDirty, useDocument } from '../stores/document.js';
import { useLive } from '../stores/live.js';
import { canApply, useRun } from '../stores/run.js';
import { useUi } from '../stores/ui.js';
import { useVisit } from '../stores/visit.js';
import { ActionButton } from '../ui/buttons.js';
import { useHealth } from '../ui/health.js';
import { useLastKnown } from '../ui/last-known.js';
import { Connect, Dot, EditConnection, Label } from '../ui/parts.js';
import styles from './App.module.css';
import { PendingChanges, usePendingChanges } from './PendingChanges.js';
import { Switcher } from './Switcher.js';

const NO_GROUPS: readonly never[] = [];

/** Shows the cluster's name, save state and health, and the next action. */
export function TopBar() {
  const say = useSay();
  const path = useDocument((state) => state.path);
  const label = useDocument(documentLabel);
  const dirty = useDocument(isDirty);
  const pending = usePendingChanges();
  const file = useDocument(fileName);
  const changed = useDocument(({ disk }) => disk?.kind === 'changed');
  const hasHosts = useOffers('hosts');
  const saved =
    path === null
      ? say(msg`never saved`)
      : dirty
        ? say(changed ? msg`changed on disk` : msg`not saved`)
        : say(msg`saved`);
  return (
    <header className={styles.bar}>
      <Switcher />
      <Label label={label} />
      <span className={styles.file}>
        {path !== null && <span className={styles.fileName}>{file}</span>}
        {path === null ? saved : ` · ${saved}`}
      </span>
      <Health />
      {pending.length > 0 && hasHosts ? <PendingChanges changes={pending} /> : <DriftNote />}
      <SearchButton />
      {!hasHosts ? (
        <div className={styles.actions}>
          <EditConnection variant="default" />
          {dirty && (
            <Button onClick={() => runCommand('save')}>{say(path === null ? msg`Save…` : msg`Save`)}</Button>
          )}
        </div>
      ) : (
        <Actions edited={pending.length > 0} />
      )}
    </header>
  );
}

/** Renders Plan or Adopt, then Review; the next step is the filled button. A plan is run only from its own page. */
function Actions({ edited }: { readonly edited: boolean }) {
  const say = useSay();
  const run = useRun();
  const text = useDocument((state) => state.text);
  const valid = useDocument((state) => state.model.topology !== undefined);
  const onPlanPage = useUi((state) => state.view === 'plan');
  const busy = run.phase !== 'idle';
  const ready = canApply(run, text);
  const running = useVisit(({ state }) => state !== null);
  const adoptable = useAdoptable();
  // The plan of an adoption has its own button.
  const showsAdoption = onPlanPage && run.view?.operation === 'adoption' && run.summary === null;
  if (run.phase === 'applying') {
    return (
      <div className={styles.actions}>
        <ActionButton
          label={run.view?.operation === 'destroy' ? msg`Destroying…` : msg`Applying…`}
          onClick={() => useUi.getState().show('plan')}
        />
        <Button color="red" variant="light" loading={run.cancelling} onClick={() => void run.cancel()}>
          {say(msg`Cancel`)}
        </Button>
      </div>
    );
  }
  return (
    <div className={styles.actions}>
      {adoptable && !showsAdoption && (
        <Button
          variant={ready ? 'default' : 'filled'}
          loading={run.phase === 'planning'}
          disabled={!valid || busy}
          onClick={askAdoption}
          data-testid="adopt"
        >
          {say(msg`Adopt…`)}
        </Button>
      )}
      {!adoptable && (
        <Button
          variant={ready || (running && !edited) ? 'default' : 'filled'}
          loading={run.phase === 'planning'}
          disabled={!valid || busy}
          onClick={() => runCommand('plan')}
          data-testid="make-plan"
        >
          {say(msg`Plan{#verb}`)}
        </Button>
      )}
      {ready && !onPlanPage && (
        <Button onClick={() => runCommand('view-plan')} data-testid="review-plan">
          {say(msg`Review plan`)}
        </Button>
      )}
    </div>
  );
}

/** Shows the cluster's health and when it was read, or its last known state with its age. Leads to the Overview. */
function Health() {
  const say = useSay();
  const { tone, text, details = [], asOf } = useHealth();
  const lastKnown = useLastKnown();
  const watching = useLive((live) => live.watching);
  const absent = useLive((live) => clusterPresence(live) === 'absent');
  const age = watching ? asOf : lastKnown?.age;
  const isShown = watching || lastKnown === null;
  const rest = isShown ? details.join(' · ') : '';
  return (
    <>
      <button
        type="button"
        className={styles.health}
        title={`${rest}\n${say(msg`Show the Overview`)}`.trim()}
        onClick={() => runCommand('view-overview')}
        data-testid="health"
      >
        <Dot tone={tone} />
        <span className={styles.healthText} aria-live="polite">
          {isShown ? text : say(msg`not connected`)}
          {rest !== '' && <span className="visually-hidden">{` · ${rest}`}</span>}
          {age !== undefined && (
            <span className={styles.asOf} aria-live="off">
              {` · ${age}`}
            </span>
          )}
        </span>
      </button>
      {!absent && !watching && <Connect size="compact-sm" variant="subtle" className={styles.fixed} />}
    </>
  );
}

/** Opens the command palette. */
function SearchButton() {
  const say = useSay();
  const mac = useApp((state) => state.info?.platform === 'darwin');
  return (
    <button
      type="button"
      className={styles.search}
      title={say(msg`Search and run commands`)}
      aria-keyshortcuts={mac ? 'Meta+K' : 'Control+K'}
      onClick={() => runCommand('find')}
      data-testid="open-palette"
    >
      <Search size={15} aria-hidden />
      <span>{say(msg`Search`)}</span>
      <kbd aria-hidden>{mac ? '⌘K' : 'Ctrl+K'}</kbd>
    </button>
  );
}

/** Reports configuration drift and links to the plan that shows it. */
function DriftNote() {
  const say = useSay();
  const groups = useLive((state) => state.drift?.groups ?? NO_GROUPS);
  const count = groups.reduce((sum, { differences }) => sum + differences.length, 0);
  if (count === 0) return null;
  const what = groups.map(({ title }) => say(title)).join(' · ');
  return (
    <button
      type="button"
      className={styles.health}
      title={what}
      data-testid="drift"
      onClick={() => runCommand('plan')}
    >
      <Dot tone="warn" />
      <span className={styles.healthText}>
        {say(plural(count, msg`1 difference from the document`, msg`${count} differences from the document`))}
      </span>
    </button>
  );
}
