/** Chooses where a lookup begins. */
import { Select } from '@mantine/core';
import type { PathOrigin } from '../../../shared/live/lookup-path.js';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useRead } from '../../lib/queries.js';
import { useCan } from '../../stores/connection.js';
import { useDocument, validTopology } from '../../stores/document.js';
import { usePages } from '../../stores/pages.js';
import styles from './lookup.module.css';

/** No container can have this name. */
const HOST_ITSELF = '/';

/** Returns the user's choice, unless the document no longer has its host. */
export function useChosenOrigin() {
  const chosen = usePages(({ lookupFrom }) => lookupFrom);
  const exists = useDocument(validTopology)?.hosts.some(({ name }) => name === chosen?.host);
  return useCan('lookup --from') && exists ? chosen : null;
}

/** By default a lookup begins in a container, because a host often does not use Consul's DNS while its containers do. */
export function useOrigin() {
  const chosen = useChosenOrigin();
  const host = chosen?.host ?? '';
  const containers = useRead(
    ['lookup-containers', host],
    (task) => call('live:lookup-containers', { task, host }),
    { enabled: chosen !== null },
  );
  const isDefault = chosen !== null && chosen.container === undefined;
  const container = isDefault ? containers.data?.preferred : chosen?.container;
  const from: PathOrigin | undefined =
    chosen === null ? undefined : { host, ...(container && { container }) };
  return { from, containers, undecided: isDefault && containers.data === undefined };
}

export function OriginFields({ from, containers, undecided }: ReturnType<typeof useOrigin>) {
  const say = useSay();
  const hosts = useDocument(validTopology)?.hosts ?? [];
  const { data, error, again } = containers;
  return (
    <div className={styles.origin}>
      <span aria-hidden>{say(msg`From{#origin}`)}</span>
      <Select
        aria-label={say(msg`From host`)}
        placeholder={say(msg`Host (optional)`)}
        w={160}
        searchable
        clearable
        clearButtonProps={{ 'aria-label': say(msg`Clear`) }}
        value={from?.host ?? null}
        data={hosts.map(({ name }) => name)}
        onChange={(host) => usePages.setState({ lookupFrom: host === null ? null : { host } })}
        data-testid="lookup-host"
      />
      {from !== undefined && (
        <Select
          aria-label={say(msg`From container`)}
          placeholder={say(undecided && error === null ? msg`Loading…` : msg`Container`)}
          w={180}
          searchable
          allowDeselect={false}
          value={undecided ? null : (from.container ?? HOST_ITSELF)}
          data={[
            ...new Set([...(data?.names ?? []), ...(from.container === undefined ? [] : [from.container])]),
            { value: HOST_ITSELF, label: say(msg`The host itself`) },
          ]}
          error={undecided && error !== null && say(error.message)}
          nothingFoundMessage={say(error?.message ?? msg`No running container matches.`)}
          // Containers come and go.
          onDropdownOpen={() => void again()}
          onChange={(name) =>
            usePages.setState({
              lookupFrom: { host: from.host, container: name === HOST_ITSELF ? null : name },
            })
          }
        />
      )}
    </div>
  );
}
