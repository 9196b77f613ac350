import { useMemo, useState } from 'react';
import {
  advertiseOffers,
  type InterfaceAddress,
  needsAdvertise,
} from '../../../shared/features/inventory/advertise.js';
import { isIpAddress } from '../../../shared/values/index.js';
import { type EnteredHost, withLogin } from './form.js';
import type { Login } from './login-form.js';
import { type TestState, testKey } from './useHostTests.js';

export interface Advertised {
  readonly hosts: readonly EnteredHost[];
  /** By host name, for the tested hosts that were entered without a usable address. */
  readonly offers: ReadonlyMap<string, readonly InterfaceAddress[]>;
  /** The text of the address field, by name, for every host that needs one. */
  readonly fields: ReadonlyMap<string, string>;
  choose(host: string, address: string): void;
}

/** Generated names shift when a line is removed from the list, so a choice belongs to the SSH address. */
const machineOf = ({ address, port, jump }: EnteredHost): string => JSON.stringify([address, port, jump]);

/** Completes hosts with an advertise address that their connection test found: the best one, until the user chooses or types another. */
export function useAdvertise(
  entered: readonly EnteredHost[],
  shared: Login,
  tests: ReadonlyMap<string, TestState>,
): Advertised {
  const [chosen, setChosen] = useState<ReadonlyMap<string, string>>(new Map());
  return useMemo(() => {
    const tested = entered.flatMap((host) => {
      const test =
        needsAdvertise(host) && host.jumpOnly !== true
          ? tests.get(testKey(withLogin(shared, host)))
          : undefined;
      const addresses = test?.state === 'done' ? test.result.addresses : undefined;
      return addresses === undefined ? [] : { name: host.name, addresses };
    });
    const lists = advertiseOffers(tested.map(({ addresses }) => addresses));
    const offers = new Map(tested.map(({ name }, index) => [name, lists[index] ?? []]));
    const lacking = entered.filter((host) => needsAdvertise(host) && host.jumpOnly !== true);
    const fields = new Map(
      lacking.map((host) => [
        host.name,
        chosen.get(machineOf(host)) ?? offers.get(host.name)?.[0]?.address ?? '',
      ]),
    );
    const complete = (host: EnteredHost): EnteredHost => {
      const advertise = fields.get(host.name)?.trim() ?? '';
      return isIpAddress(advertise) ? { ...host, advertise } : host;
    };
    return {
      hosts: fields.size === 0 ? entered : entered.map(complete),
      offers,
      fields,
      choose: (name, address) => {
        const host = lacking.find((one) => one.name === name);
        if (host !== undefined) setChosen(new Map(chosen).set(machineOf(host), address));
      },
    };
  }, [entered, shared, tests, chosen]);
}
