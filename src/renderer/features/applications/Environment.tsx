import { Select } from '@mantine/core';
import { Copy } from 'lucide-react';
import { useEffect, useState } from 'react';
import { envPath } from '../../../shared/capabilities/applications/desired/env.js';
import type { ApplicationEnv } from '../../../shared/capabilities/applications/desired/results.js';
import { msg, nameList } from '../../../shared/text/index.js';
import type { Application } from '../../../shared/topology/applications.js';
import { allNodes, type Topology } from '../../../shared/topology/index.js';
import { copyText } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useTask } from '../../lib/tasks.js';
import { validText } from '../../stores/document.js';
import { ActionButton } from '../../ui/buttons.js';
import { Code, RevealButton } from '../../ui/Code.js';
import styles from './applications.module.css';
import { Part, TaskState } from './Part.js';

interface EnvironmentProps {
  readonly topology: Topology;
  readonly application: Application;
}

/** Shows or copies an application's environment on one host. The token reaches the window only to be revealed or copied. */
export function Environment({ topology, application: { name, hosts, group } }: EnvironmentProps) {
  const say = useSay();
  const task = useTask('env');
  const choices = [...new Set([...hosts, ...allNodes(topology).map((node) => node.host.name)])];
  const [host, setHost] = useState(choices[0] ?? '');
  const [shown, setShown] = useState<{ readonly env: ApplicationEnv; readonly masked: string } | null>(null);
  useEffect(() => task.cancel, [task.cancel]);
  const read = (reveal: boolean): Promise<ApplicationEnv | null> =>
    task.run((id) => call('applications:env', { task: id, text: validText(), name, host, reveal }));
  const show = async (): Promise<void> => {
    const env = await read(false);
    if (env !== null) setShown({ env, masked: env.content });
  };
  const reveal = async (on: boolean): Promise<void> => {
    if (shown === null) return;
    const env = on ? await read(true) : { ...shown.env, content: shown.masked };
    if (env !== null) setShown({ ...shown, env });
  };
  const copy = async (): Promise<void> => {
    const env = await read(true);
    if (env !== null) copyText(env.content, msg`Copied the environment of ${name}`);
  };
  const path = envPath(topology.workdir, name);
  const current = shown?.env.host === host ? shown : null;
  return (
    <Part
      title={msg`Environment`}
      actions={
        <>
          <Select
            size="xs"
            w={140}
            aria-label={say(msg`Host`)}
            data={choices}
            searchable={choices.length > 10}
            limit={100}
            value={host}
            onChange={(next) => {
              setHost(next ?? host);
              setShown(null);
            }}
          />
          <ActionButton label={msg`Show`} size="xs" onClick={() => void show()} data-testid="show-env" />
          <ActionButton
            label={msg`Copy`}
            size="xs"
            leftSection={<Copy size={13} />}
            onClick={() => void copy()}
            data-testid="copy-env"
          />
        </>
      }
    >
      <p className="muted">
        {say(
          hosts.length === 0
            ? msg`No host gets an env file. Add hosts to the application, or copy its environment from here.`
            : group === undefined
              ? msg`Apply writes ${path} on ${nameList(hosts)}. Only root can read it.`
              : msg`Apply writes ${path} on ${nameList(hosts)}. Root and the group ${group} can read it.`,
        )}
      </p>
      {current !== null && (
        <Code title={`${name}.env · ${host}`} text={current.env.content} testId="env">
          {topology.secure.acl && (
            <RevealButton
              revealed={current.env.content !== current.masked}
              onReveal={(on) => void reveal(on)}
            />
          )}
        </Code>
      )}
      {current?.env.bridged === false && (
        <p className={styles.warning}>
          {say(
            msg`Only programs on the host network can reach this address. Start containers with --network host.`,
          )}
        </p>
      )}
      <TaskState task={task} title={msg`Reading from ${host}`} />
    </Part>
  );
}
