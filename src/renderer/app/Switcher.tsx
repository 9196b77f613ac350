import { Menu } from '@mantine/core';
import { Check, ChevronDown, FolderOpen, LayoutGrid, Plus, Tag, X } from 'lucide-react';
import { stateOf } from '../../shared/live/index.js';
import { msg } from '../../shared/text/index.js';
import { runCommand } from '../commands/commands.js';
import { openFile } from '../commands/files.js';
import { useSay } from '../i18n/index.js';
import { useKnownClusters } from '../lib/known-clusters.js';
import { documentName, useDocument } from '../stores/document.js';
import { setMenuOpened, useUi } from '../stores/ui.js';
import { Dot, Label, Logo } from '../ui/parts.js';
import styles from './App.module.css';

const COMMANDS = [
  ['new', Plus, msg`New cluster…`],
  ['open', FolderOpen, msg`Open…`],
  ['all-clusters', LayoutGrid, msg`All clusters`],
  ['close-document', X, msg`Close Cluster`],
] as const;

const setOpened = (opened: boolean): void => setMenuOpened('switcher', opened);

/** Shows the cluster's name, which opens a menu of the other clusters. */
export function Switcher() {
  const say = useSay();
  const name = useDocument(documentName);
  const opened = useUi(({ dialog }) => dialog?.kind === 'switcher');
  return (
    <Menu
      opened={opened}
      onChange={setOpened}
      position="bottom-start"
      width={380}
      shadow="md"
      radius={10}
      withInitialFocusPlaceholder={false}
    >
      <Menu.Target>
        <button
          type="button"
          className={styles.home}
          title={say(msg`Switch cluster…`)}
          data-testid="switcher"
        >
          <Logo />
          <span className={styles.name}>{name}</span>
          <ChevronDown size={14} className={styles.fixed} aria-hidden />
        </button>
      </Menu.Target>
      <Menu.Dropdown className={styles.switcher}>
        <Clusters />
        <Menu.Item
          leftSection={<Tag size={15} />}
          onClick={() => useUi.getState().openDialog({ kind: 'naming' })}
        >
          {say(msg`Name and label…`)}
        </Menu.Item>
        {COMMANDS.map(([command, Icon, label]) => (
          <Menu.Item key={command} leftSection={<Icon size={15} />} onClick={() => runCommand(command)}>
            {say(label)}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}

function Clusters() {
  const say = useSay();
  const open = useDocument((state) => state.path);
  const clusters = useKnownClusters();
  const previous = clusters.find(({ path }) => path !== open)?.path;
  return (
    <>
      {clusters.map((cluster) => {
        const { path, name, label, watch, error } = cluster;
        const { tone, text } = stateOf(cluster);
        return (
          <Menu.Item
            key={path}
            aria-current={path === open}
            autoFocus={path === previous}
            data-autofocus={path === previous || undefined}
            leftSection={<Check size={15} visibility={path === open ? 'visible' : 'hidden'} />}
            onClick={() => path !== open && openFile({ path, resume: true, connect: watch !== 'off' })}
          >
            <span className={styles.known}>
              <strong>{name}</strong>
              <Label label={label} />
              {(watch !== 'off' || error !== null) && (
                <small>
                  <Dot tone={tone} size={7} /> {say(text)}
                </small>
              )}
            </span>
            <span className={styles.knownPath} title={path}>
              <bdi>{path}</bdi>
            </span>
          </Menu.Item>
        );
      })}
      {clusters.length > 0 && <Menu.Divider />}
    </>
  );
}
