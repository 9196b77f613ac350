import { useMemo, useState } from 'react';
import {
  advertiseOffers,
  type InterfaceAddress,
  needsAdvertise,
} from '../../../shared/features/inventory/advertise.js';
import { type EnteredHost, withLogin } from './form.js';
import type { Login } from './login-form.js';
import { type TestState, testKey } from './useHostTests.js';

export interface Advertised {
  readonly hosts: readonly EnteredHost[];
  /** By host name, for the tested hosts that were entered without a usable address. */
  readonly offers: ReadonlyMap<string, readonly InterfaceAddress[]>;
  choose(host: string, address: string): void;
}

/** Completes hosts with an advertise address that their connection test found: the best one, until the user chooses another. */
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
    const complete = (host: EnteredHost): EnteredHost => {
      const own = offers.get(host.name) ?? [];
      const offer = own.find(({ address }) => address === chosen.get(host.name)) ?? own[0];
      return offer === undefined ? host : { ...host, advertise: offer.address };
    };
    return {
      hosts: offers.size === 0 ? entered : entered.map(complete),
      offers,
      choose: (host, address) => setChosen(new Map(chosen).set(host, address)),
    };
  }, [entered, shared, tests, chosen]);
}
