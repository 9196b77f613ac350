import { Loader } from '@mantine/core';
import { CircleAlert, CircleCheck } from 'lucide-react';
import type { ErrorCode } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import type { HostFields } from '../../../shared/topology/index.js';
import { useSay } from '../../i18n/index.js';
import { loginOf, testFacts } from '../../lib/login.js';
import { ERROR_TITLES } from '../../ui/labels.js';
import styles from './hosts.module.css';
import { type TestState, testKey } from './useHostTests.js';

/** Maximum number of hosts listed; the rest is only counted. */
const SHOWN = 100;

interface HostRowsProps {
  readonly hosts: readonly HostFields[];
  readonly tests: ReadonlyMap<string, TestState>;
}

/** Lists the hosts to be added, each with the result of its connection test. */
export function HostRows({ hosts, tests }: HostRowsProps) {
  const say = useSay();
  if (hosts.length === 0) return null;
  return (
    <ul className={styles.rows} aria-label={say(msg`Hosts to add`)} data-testid="host-rows">
      {hosts.slice(0, SHOWN).map((host) => {
        const test = tests.get(testKey(host));
        return (
          <li key={host.name}>
            <div className={styles.row}>
              <strong>{host.name}</strong>
              <span className="mono">{loginOf(host)}</span>
              {host.jump !== undefined && (
                <span className={styles.muted}>{say(msg`through ${host.jump.join(' → ')}`)}</span>
              )}
              {test !== undefined && <Result test={test} />}
            </div>
            {test?.state === 'done' && <Reason test={test} />}
          </li>
        );
      })}
      {hosts.length > SHOWN && <li className={styles.muted}>{say(msg`and ${hosts.length - SHOWN} more`)}</li>}
    </ul>
  );
}

function Result({ test }: { readonly test: TestState }) {
  const say = useSay();
  if (test.state !== 'done')
    return (
      <span className={styles.state} role="status">
        {test.state === 'running' && <Loader size={12} />}
        {say(test.state === 'running' ? msg`connecting…` : msg`waiting`)}
      </span>
    );
  const { result } = test;
  if (!result.ok) return <Failed code={result.error?.code ?? 'internal'} />;
  return (
    <span className={styles.state} data-good="true" data-testid="host-test-ok">
      <CircleCheck size={14} aria-hidden /> {testFacts(result, say(msg`Docker cannot be used`))}
    </span>
  );
}

function Failed({ code }: { readonly code: ErrorCode }) {
  const say = useSay();
  return (
    <span className={styles.state} data-bad="true">
      <CircleAlert size={14} aria-hidden /> {say(ERROR_TITLES[code])}
    </span>
  );
}

function Reason({ test: { result } }: { readonly test: Extract<TestState, { state: 'done' }> }) {
  const say = useSay();
  if (result.error === undefined || result.error.code === 'cancelled') return null;
  const { message, hint } = result.error;
  return (
    <div className={styles.reason}>
      <p>{say(message)}</p>
      {hint !== undefined && <p>{say(hint)}</p>}
    </div>
  );
}
