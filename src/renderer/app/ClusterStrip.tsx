import { LayoutGrid, MessageCircleQuestion, Pencil, X } from 'lucide-react';
import { useEffect, useRef } from 'react';
import type { TabList } from '../../shared/ipc/index.js';
import { msg } from '../../shared/text/index.js';
import { labelKind } from '../../shared/values/index.js';
import { showAllClusters } from '../commands/start-cluster.js';
import { useSay } from '../i18n/index.js';
import { call } from '../lib/ipc.js';
import { distinction } from '../lib/namesakes.js';
import { showTab, useIsShown, useTabs } from '../stores/tabs.js';
import { Dot, Label } from '../ui/parts.js';
import styles from './strip.module.css';

/** Shows the open clusters with their health and label, as soon as there is another one to switch to. */
export function ClusterStrip() {
  const say = useSay();
  const { listed, own } = useTabs();
  const strip = useRef<HTMLElement>(null);
  const isShown = useIsShown();
  // Otherwise a key that is pressed after the return would lead to the other cluster again.
  useEffect(() => {
    if (isShown && strip.current?.contains(document.activeElement) === true)
      strip.current.querySelector<HTMLElement>('[aria-current="true"]')?.focus();
  }, [isShown]);
  const isAlone = listed.every(({ id }) => id === own);
  useEffect(() => (isAlone || strip.current === null ? undefined : publishHeight(strip.current)), [isAlone]);
  if (isAlone) return null;
  return (
    <nav
      ref={strip}
      // A click leaves the focus where the user is typing.
      onMouseDown={(event) => event.preventDefault()}
      className={styles.strip}
      aria-label={say(msg`Open clusters`)}
      data-testid="cluster-strip"
    >
      <button
        type="button"
        className={styles.all}
        aria-current={listed.every(({ id }) => id !== own)}
        aria-label={say(msg`All clusters`)}
        title={say(msg`All clusters`)}
        onClick={showAllClusters}
      >
        <LayoutGrid size={15} aria-hidden />
      </button>
      {listed.map((tab) => (
        <Entry key={tab.id} tab={tab} isOwn={tab.id === own} />
      ))}
    </nav>
  );
}

/** Keeps `--ry-strip` at the strip's height, so that dialogs stay below it. Returns a function that stops this. */
function publishHeight(strip: HTMLElement): () => void {
  const { style } = document.documentElement;
  const observer = new ResizeObserver(() => style.setProperty('--ry-strip', `${strip.offsetHeight}px`));
  observer.observe(strip);
  return () => {
    observer.disconnect();
    style.removeProperty('--ry-strip');
  };
}

function Entry({ tab, isOwn }: { readonly tab: TabList['listed'][number]; readonly isOwn: boolean }) {
  const say = useSay();
  const { id, kind, path, label, health, unsaved, waiting } = tab;
  const name = kind === 'lab' ? say(msg`Lab`) : tab.name || say(msg`my cluster`);
  const place = useTabs(({ listed }) => distinction(id, listed));
  return (
    <div className={styles.tab} data-label={label && labelKind(label)} data-testid="cluster-tab">
      <button
        type="button"
        className={styles.show}
        aria-current={isOwn}
        title={[name, health?.text, path, tab.address].filter(Boolean).join('\n')}
        onClick={() => showTab(id)}
      >
        {health !== undefined && <Dot tone={health.tone} size={8} />}
        <span className={styles.name}>{name}</span>
        {label !== undefined && <Label label={label} testId="tab-label" />}
        {place !== undefined && <span className={styles.place}>{place}</span>}
        {health !== undefined && (
          <span
            className={health.tone === 'good' ? 'visually-hidden' : styles.health}
            data-tone={health.tone}
          >
            {health.text}
          </span>
        )}
        {unsaved === true && <Pencil size={12} role="img" aria-label={say(msg`not saved`)} />}
        {waiting === true && !isOwn && (
          <MessageCircleQuestion
            size={14}
            className={styles.waiting}
            role="img"
            aria-label={say(msg`Waiting for your answer`)}
          />
        )}
      </button>
      {kind === 'cluster' && (
        <button
          type="button"
          className={styles.close}
          aria-label={say(msg`Close ${name}`)}
          title={say(msg`Close ${name}`)}
          onClick={() => void call('tabs:request-close', { id })}
        >
          <X size={13} aria-hidden />
        </button>
      )}
    </div>
  );
}
