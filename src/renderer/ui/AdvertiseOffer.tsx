import { Button, Group } from '@mantine/core';
import type { InterfaceAddress } from '../../shared/features/inventory/advertise.js';
import { msg } from '../../shared/text/index.js';
import { useSay } from '../i18n/index.js';

interface AdvertiseOfferProps {
  readonly host: string;
  readonly offers: readonly InterfaceAddress[];
  readonly chosen?: string | undefined;
  onChoose(address: string): void;
}

/** Offers the addresses of a host's interfaces as its advertise address. */
export function AdvertiseOffer({ host, offers, chosen, onChoose }: AdvertiseOfferProps) {
  const say = useSay();
  return (
    <Group gap={6} mt={4} fz={12} data-testid="advertise-offer">
      <span className="muted">
        {say(
          offers.length === 0
            ? msg`${host} has no address that other hosts can reach. Give it a private network.`
            : msg`Advertise address`,
        )}
      </span>
      {offers.map(({ address, interface: name }) => (
        <Button
          key={address}
          size="compact-xs"
          variant={address === chosen ? 'filled' : 'default'}
          aria-pressed={address === chosen}
          onClick={() => onChoose(address)}
        >
          {name === '' ? address : `${address} · ${name}`}
        </Button>
      ))}
    </Group>
  );
}
