import { Switch, Tabs } from '@mantine/core';
import { PlugZap } from 'lucide-react';
import { type ReactNode, useCallback, useEffect, useMemo, useRef, useState } from 'react';
import { firstOf, msg, plural } from '../../../shared/text/index.js';
import type { DraftHost } from '../../../shared/topology/index.js';
import { decodeText, FILE_KINDS, tooLarge } from '../../../shared/user-files.js';
import { notifyError } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { inputOf } from '../../lib/login.js';
import { ActionButton } from '../../ui/buttons.js';
import { type EnteredHost, withLogin } from './form.js';
import { HostForm } from './HostForm.js';
import { HostRows } from './HostRows.js';
import styles from './hosts.module.css';
import { LoginFields } from './LoginFields.js';
import { EMPTY_LOGIN, type Login, type LoginField, readLogin } from './login-form.js';
import { PasteList, selectLine } from './PasteList.js';
import { SshConfigList } from './SshConfigList.js';
import { useAdvertise } from './useAdvertise.js';
import { useDroppedFile } from './useDroppedFile.js';
import { testKey, useHostTests } from './useHostTests.js';
import { usePrivateNetwork } from './usePrivateNetwork.js';

const SOURCES = { paste: msg`Paste a list`, 'ssh-config': msg`From SSH config`, form: msg`Manually` };
export type SourceName = keyof typeof SOURCES;

/** What the user has entered. */
export interface Entered {
  /** Each with its own settings only. */
  readonly hosts: readonly EnteredHost[];
  readonly shared: Login;
  /** False while a shared setting is invalid. */
  readonly valid: boolean;
}

export const NOTHING_ENTERED: Entered = { hosts: [], shared: {}, valid: true };

interface HostSourceProps {
  readonly first?: SourceName;
  /** The list to begin with. */
  readonly list?: string;
  /** Hosts that the document already contains. */
  readonly taken?: readonly DraftHost[];
  /** The document's SSH settings for all hosts. */
  readonly inherited?: Login;
  /** Renders what becomes of a host, after its login. */
  readonly noteOf?: (host: EnteredHost) => ReactNode;
  /** The hosts are all that a new cluster has, so they can advertise the addresses of a private network. */
  readonly offersNetwork?: true;
  onChange(entered: Entered): void;
}

const NO_HOSTS = [] as const;

/** Lets the user enter hosts as a list, from the SSH configuration or in a form, and test the connection to them. */
export function HostSource(props: HostSourceProps) {
  const { first = 'paste', taken = NO_HOSTS, inherited = NOTHING_ENTERED.shared, noteOf, onChange } = props;
  const say = useSay();
  const root = useRef<HTMLDivElement>(null);
  const [source, setSource] = useState(first);
  const [text, setText] = useState(props.list ?? '');
  const [form, setForm] = useState(EMPTY_LOGIN);
  const [entered, setHosts] = useState<readonly EnteredHost[]>(NO_HOSTS);
  const { states, running, start, stop } = useHostTests();
  const { login, wrong } = useMemo(() => readLogin(source === 'form' ? EMPTY_LOGIN : form), [source, form]);
  const valid = !wrong.user && !wrong.port;
  const shared = useMemo(() => ({ ...inherited, ...login }), [inherited, login]);
  const advertised = useAdvertise(entered, shared, states);
  const network = usePrivateNetwork(advertised.hosts, shared, states, props.offersNetwork === true);
  const { hosts } = network;
  useEffect(() => onChange({ hosts, shared: login, valid }), [hosts, login, valid, onChange]);
  const load = useCallback((file: File): void => {
    if (file.size > FILE_KINDS.hostList.maxBytes) notifyError(tooLarge(file.name, FILE_KINDS.hostList));
    else
      file
        .arrayBuffer()
        .then((bytes) => {
          setText(decodeText(file.name, new Uint8Array(bytes), FILE_KINDS.hostList));
          setSource('paste');
        })
        .catch(notifyError);
  }, []);
  useDroppedFile(load);
  const change = (next: string | null): void => {
    if (next === null || next === source) return;
    setHosts(NO_HOSTS);
    setSource(next as SourceName);
  };
  const complete = hosts.map((host) => withLogin(shared, host));
  const failed = complete.filter((host) => {
    const test = states.get(testKey(host));
    return test?.state === 'done' && !test.result.ok && test.result.error?.code !== 'cancelled';
  }).length;
  const jumpHosts = taken.flatMap(({ name, address, port, jump }) =>
    name && address
      ? [inputOf({ ...inherited, name, address, port, jump: jump.flatMap((hop) => hop ?? []) })]
      : [],
  );
  /** A setting that the host has of its own is in its line of the list; those of the SSH configuration cannot be edited here. */
  const focusOf = (index: number, field: LoginField): (() => void) | undefined => {
    const host = hosts[index];
    const find = <T extends HTMLElement>(selector: string) => root.current?.querySelector<T>(selector);
    if (source === 'form' || host?.[field] === undefined)
      return () => find(`[data-field="${field}"]`)?.focus();
    const { line } = host;
    if (line === undefined) return undefined;
    return () => {
      const area = find<HTMLTextAreaElement>('textarea');
      if (area) selectLine(area, line);
    };
  };
  return (
    <div ref={root}>
      <Tabs value={source} onChange={change} keepMounted={false}>
        <Tabs.List mb="sm">
          {Object.entries(SOURCES).map(([name, label]) => (
            <Tabs.Tab key={name} value={name}>
              {say(label)}
            </Tabs.Tab>
          ))}
        </Tabs.List>
        <Tabs.Panel value="paste">
          <PasteList text={text} taken={taken} onText={setText} onFile={load} onHosts={setHosts} />
        </Tabs.Panel>
        <Tabs.Panel value="ssh-config">
          <SshConfigList taken={taken} onHosts={setHosts} />
        </Tabs.Panel>
        <Tabs.Panel value="form">
          <HostForm taken={taken} inherited={inherited} onHosts={setHosts} />
        </Tabs.Panel>
      </Tabs>
      {source !== 'form' && <LoginFields form={form} inherited={inherited} onChange={setForm} />}
      <div className={styles.preview}>
        <div className={styles.previewHead}>
          <span aria-live="polite">
            {say(
              hosts.length === 0
                ? msg`No hosts yet`
                : plural(hosts.length, msg`1 host`, msg`${hosts.length} hosts`),
            )}
            {failed > 0 && <strong className={styles.failed}>{say(msg`${failed} failed the test`)}</strong>}
          </span>
          <ActionButton
            label={running ? msg`Stop testing` : msg`Test connection`}
            size="compact-sm"
            leftSection={<PlugZap size={14} aria-hidden />}
            disabled={!running && (hosts.length === 0 || !valid)}
            onClick={() => (running ? stop() : start(complete, jumpHosts))}
            data-testid="test-hosts"
          />
        </div>
        <HostRows hosts={complete} tests={states} advertised={advertised} noteOf={noteOf} focusOf={focusOf} />
      </div>
      {network.addresses !== undefined && (
        <Switch
          mt="sm"
          label={say(msg`Use the private network`)}
          description={say(msg`The hosts also reach each other at ${firstOf(network.addresses, 5)}.`)}
          checked={network.isUsed}
          onChange={(event) => network.use(event.currentTarget.checked)}
          data-testid="private-network"
        />
      )}
    </div>
  );
}
