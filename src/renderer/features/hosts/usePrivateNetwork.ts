import { useMemo, useState } from 'react';
import { privateCandidates } from '../../../shared/features/inventory/advertise.js';
import { datacenterOf } from '../../../shared/features/inventory/new-document.js';
import { isIpAddress, isLoopback } from '../../../shared/values/index.js';
import { call } from '../../lib/ipc.js';
import { inputOf } from '../../lib/login.js';
import { useRead } from '../../lib/queries.js';
import { type EnteredHost, withLogin } from './form.js';
import type { Login } from './login-form.js';
import { type TestState, testKey } from './useHostTests.js';

export interface PrivateNetwork {
  /** With its addresses, unless the user declines it. */
  readonly hosts: readonly EnteredHost[];
  /** Undefined while no such network is known. */
  readonly addresses: readonly string[] | undefined;
  readonly isUsed: boolean;
  use(isUsed: boolean): void;
}

/** Looks for a private network of hosts that would advertise their SSH addresses, once all have passed their connection test. */
export function usePrivateNetwork(
  entered: readonly EnteredHost[],
  shared: Login,
  tests: ReadonlyMap<string, TestState>,
  isOffered: boolean,
): PrivateNetwork {
  const [isUsed, use] = useState(true);
  const inputs = useMemo(() => {
    const members = entered.filter(({ jumpOnly }) => jumpOnly !== true);
    const isPlain = members.every(
      ({ address, advertise }) => !advertise && isIpAddress(address) && !isLoopback(address),
    );
    if (!isOffered || !isPlain || members.length < 2 || new Set(members.map(datacenterOf)).size > 1)
      return undefined;
    const read = members.map((host) => {
      const test = tests.get(testKey(withLogin(shared, host)));
      return { address: host.address, addresses: (test?.state === 'done' && test.result.addresses) || [] };
    });
    if (privateCandidates(read).some((own) => own.length === 0)) return undefined;
    const inputsOf = (hosts: readonly EnteredHost[]) => hosts.map((host) => inputOf(withLogin(shared, host)));
    return {
      hosts: inputsOf(members),
      others: inputsOf(entered.filter(({ jumpOnly }) => jumpOnly === true)),
    };
  }, [entered, shared, tests, isOffered]);
  const { data } = useRead(
    ['private-network', JSON.stringify(inputs ?? null)],
    (task) =>
      call('hosts:private-network', { task, hosts: inputs?.hosts ?? [], others: inputs?.others ?? [] }),
    { enabled: inputs !== undefined },
  );
  const addresses = (inputs && data?.addresses) ?? undefined;
  const hosts = useMemo(() => {
    if (addresses === undefined || !isUsed) return entered;
    const byName = new Map(inputs?.hosts.map(({ name }, index) => [name, addresses[index]]));
    return entered.map((host) => {
      const advertise = byName.get(host.name);
      return advertise === undefined ? host : { ...host, advertise };
    });
  }, [entered, inputs, addresses, isUsed]);
  return { hosts, addresses, isUsed, use };
}
