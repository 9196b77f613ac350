import { Menu } from '@mantine/core';
import { ChevronDown } from 'lucide-react';
import { useRef, useState } from 'react';
import {
  type HostPort,
  type ReachAction,
  reachChoices,
  reachWord,
  widestReach,
} from '../../../shared/probes/reach-summary.js';
import {
  CLOSED_BY_LABEL,
  containerReachNotes,
  hostReachNotes,
  reachText,
} from '../../../shared/probes/reach-text.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { portOfEntry } from '../../../shared/topology/private-ports.js';
import {
  askForAddress,
  closeAgain,
  KEEP_PRIVATE,
  keepPrivate,
  makePublic,
  openAgain,
} from '../../commands/private-ports.js';
import { useSay } from '../../i18n/index.js';
import { useCan } from '../../stores/connection.js';
import { useDocument, validTopology } from '../../stores/document.js';
import { useApplyWaits } from '../../stores/problems.js';
import styles from './container.module.css';

const ACTIONS: Readonly<Record<ReachAction, { label: Message; run(port: string): void }>> = {
  'make-public': { label: msg`Open to the internet`, run: makePublic },
  'close-again': { label: msg`Close to the internet`, run: closeAgain },
  'keep-private': { label: KEEP_PRIVATE, run: (port) => keepPrivate([port]) },
  'allow-address': { label: msg`Allow an address…`, run: askForAddress },
  'open-again': { label: msg`Open again`, run: openAgain },
};

interface ReachMenuProps {
  /** The service, container or port. */
  readonly name: string;
  readonly ports: readonly HostPort[];
  /** Says it in a phrase instead of a word, where there is room. */
  readonly isDetailed?: true;
  readonly tabIndex?: number | undefined;
}

/** Says who can connect to some ports, and offers to change that. A table has hundreds of these, so the menu exists only while it is open. */
export function ReachMenu({ name, ports, isDetailed, tabIndex }: ReachMenuProps) {
  const say = useSay();
  const button = useRef<HTMLButtonElement>(null);
  const [isOpen, setOpen] = useState(false);
  const canApply = useCan('apply');
  if (ports.length === 0)
    return (
      <span className="muted" data-testid={`reach-${name}`} data-reach="none">
        {say(msg`no port`)}
      </span>
    );

  const summary = widestReach(ports);
  const details = say(reachText(summary.reach, summary.admitted));
  const text = isDetailed ? details : say(reachWord(summary));
  const shown = {
    className: summary.reach === 'internet' ? 'warn' : 'muted',
    title: details,
    'data-testid': `reach-${name}`,
    'data-reach': summary.reach,
  };
  const hasKnownPort = ports.some(({ port }) => port > 0);
  if (!canApply || !hasKnownPort) return <span {...shown}>{text}</span>;

  // Speech input finds a button by the words that it shows.
  const spoken = details.includes(text) ? details : msg`${text} (${details})`;
  const close = (): void => {
    setOpen(false);
    button.current?.focus();
  };
  return (
    <span className={styles.reachMenu}>
      <button
        {...shown}
        ref={button}
        type="button"
        tabIndex={tabIndex}
        aria-label={say(msg`Who can connect to ${name}: ${spoken}`)}
        aria-haspopup="menu"
        aria-expanded={isOpen}
        onClick={() => setOpen(true)}
      >
        <span>{text}</span>
        <ChevronDown size={12} aria-hidden />
      </button>
      {isOpen && <Choices ports={ports} onClose={close} />}
    </span>
  );
}

/** By default a key outside closes a menu too, such as the Enter with which a table has just opened it. */
const POINTER_EVENTS = ['mousedown', 'touchstart'];

function Choices({ ports, onClose }: Pick<ReachMenuProps, 'ports'> & { onClose(): void }) {
  const say = useSay();
  const applyWaits = useApplyWaits();
  const { privatePorts = [], publicPorts } = useDocument(validTopology) ?? {};
  const isClosedByLabel = ports.some(({ closedToInternet }) => closedToInternet);
  const notes = [
    ...(isClosedByLabel ? [CLOSED_BY_LABEL] : []),
    ...containerReachNotes(ports),
    ...hostReachNotes(ports),
  ];
  return (
    <Menu
      opened
      onClose={onClose}
      position="bottom-start"
      returnFocus={false}
      withInitialFocusPlaceholder={false}
      clickOutsideEvents={POINTER_EVENTS}
    >
      <Menu.Target>
        <span className={styles.reachAnchor} aria-hidden>
          <span className="visually-hidden">{say(msg`Who can connect`)}</span>
        </span>
      </Menu.Target>
      {/* The keys of the menu must not also move through the table around it. */}
      <Menu.Dropdown className={styles.reachChoices} onKeyDown={(event) => event.stopPropagation()}>
        {reachChoices(ports, privatePorts.map(portOfEntry), publicPorts).map(
          ({ entry, reach, admitted, actions }) => {
            const heading = say(msg`Port ${entry}: ${reachText(reach, admitted)}`);
            return (
              // biome-ignore lint/a11y/useSemanticElements: a menu may contain groups, but no fieldset
              <div key={entry} role="group" aria-label={heading} data-testid={`port-${entry}`}>
                <Menu.Label>{heading}</Menu.Label>
                {actions.map((action) => (
                  <Menu.Item
                    key={action}
                    disabled={applyWaits}
                    onClick={() => ACTIONS[action].run(entry)}
                    data-testid={action}
                  >
                    {say(ACTIONS[action].label)}
                  </Menu.Item>
                ))}
              </div>
            );
          },
        )}
        {notes.map((note) => (
          <Menu.Label key={say(note)}>{say(note)}</Menu.Label>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}
