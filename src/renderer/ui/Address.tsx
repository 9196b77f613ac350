import { Copy } from 'lucide-react';
import type { ServiceAddress } from '../../shared/live/service-address.js';
import { msg } from '../../shared/text/index.js';
import { copyText } from '../commands/notify.js';
import { useSay } from '../i18n/index.js';
import styles from './address.module.css';

interface AddressProps extends ServiceAddress {
  /** A table has little room, and is a single tab stop. */
  readonly inTable?: boolean;
}

const SHOWN_PORTS = 3;

/** Shows the address of a service, with a button that copies it. */
export function Address({ text, ports, assumed, inTable = false }: AddressProps) {
  const say = useSay();
  if (text === null)
    return <span className="muted">{say(msg`The service’s name is not valid in DNS.`)}</span>;
  const copy = say(msg`Copy ${text}`);
  const listed = ports
    ?.slice(0, SHOWN_PORTS + 1)
    .map((port, index) => (index === SHOWN_PORTS ? '…' : port || say(msg`none{#port}`)))
    .join(', ');
  return (
    <span className={styles.address} data-testid="address">
      <span className="mono truncate" title={text}>
        {text}
      </span>
      <button
        type="button"
        aria-label={copy}
        title={copy}
        tabIndex={inTable ? -1 : undefined}
        onClick={() => copyText(text, msg`Copied ${text}`)}
      >
        <Copy size={13} aria-hidden />
      </button>
      {listed !== undefined && (
        <small
          className="warn"
          title={say(
            msg`No single port reaches every instance. Publish the same port on each host, or use SRV records.`,
          )}
        >
          {say(inTable ? msg`Ports differ` : msg`Ports differ: ${listed}`)}
        </small>
      )}
      {assumed && (
        <small
          className="muted"
          title={say(msg`No agent has reported its DNS domain, so this is Consul’s default.`)}
        >
          {say(msg`assumed`)}
        </small>
      )}
    </span>
  );
}
