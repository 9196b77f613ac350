import { Button, Select } from '@mantine/core';
import { ArrowLeft, ArrowRight, ExternalLink, House, PanelsTopLeft, RotateCw, X } from 'lucide-react';
import { useCallback, useEffect, useState } from 'react';
import { type ErrorEnvelope, toEnvelope } from '../../../shared/errors.js';
import type { Bounds, ConsulUiState } from '../../../shared/ipc/index.js';
import { clusterPresence } from '../../../shared/live/index.js';
import { msg } from '../../../shared/text/index.js';
import { runCommand } from '../../commands/commands.js';
import { notifyError } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call, listen } from '../../lib/ipc.js';
import { offers } from '../../stores/connection.js';
import { useDocument, validText, validTopology } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { useIsAsking } from '../../stores/questions.js';
import { useIsShown } from '../../stores/tabs.js';
import { useUi } from '../../stores/ui.js';
import { ActionButton, IconButton } from '../../ui/buttons.js';
import { AllowChanges, EmptyState, ErrorNote, NotWatching } from '../../ui/parts.js';
import styles from './consul-ui.module.css';

/**
 * Shows the cluster's own web UI. The main process lays a native view with the page over the empty area of this view. It connects through
 * SSH or to the document's address; no port is opened for it.
 */
export function ConsulUiView() {
  const say = useSay();
  const topology = useDocument(validTopology);
  const absent = useLive((state) => clusterPresence(state) === 'absent');
  const [node, setNode] = useState<string | null>(null);
  const [choosing, setChoosing] = useState(false);
  const dialog = useUi((ui) => ui.dialog !== null);
  const asked = useIsAsking();
  const shown = useIsShown();
  // Native views paint above the page.
  const covered = dialog || asked || choosing || !shown;
  const { place, state, error, retry } = useConsulUi(topology !== undefined && !absent && !covered, node);
  // The page finds another server only with its next request.
  const serving = useLive(({ liveState }) =>
    liveState?.datacenters.some(({ nodes }) =>
      nodes.some(({ name, reachable }) => name === state?.node && reachable === false),
    )
      ? null
      : state?.node,
  );
  const servers =
    topology?.datacenters.flatMap((dc) =>
      dc.nodes.filter(({ role }) => role === 'server').map(({ name }) => `${dc.name}/${name}`),
    ) ?? [];
  if (topology === undefined || (servers.length === 0 && offers().hosts))
    return (
      <EmptyState
        icon={<PanelsTopLeft size={26} />}
        title={say(msg`No server`)}
        text={say(msg`The Consul UI appears here once the document is valid and has a server.`)}
      >
        <Button onClick={() => runCommand('view-topology')}>{say(msg`Open the topology`)}</Button>
      </EmptyState>
    );
  if (absent) return <NotWatching />;
  const go = (where: 'back' | 'forward' | 'reload' | 'home') => () => {
    call('consul-ui:go', where).catch(notifyError);
  };
  return (
    <div className="view">
      <div className={styles.bar} role="toolbar" aria-label={say(msg`Consul UI`)}>
        <IconButton label={msg`Back{#browser}`} disabled={state?.canGoBack !== true} onClick={go('back')}>
          <ArrowLeft size={17} />
        </IconButton>
        <IconButton label={msg`Forward`} disabled={state?.canGoForward !== true} onClick={go('forward')}>
          <ArrowRight size={17} />
        </IconButton>
        <IconButton label={msg`Reload`} onClick={go('reload')}>
          <RotateCw size={16} className={state?.loading === true ? styles.turning : undefined} />
        </IconButton>
        <IconButton label={msg`Start page`} onClick={go('home')}>
          <House size={16} />
        </IconButton>
        <span className={styles.address} title={state?.title}>
          {pathOf(state?.url)}
        </span>
        {servers.length > 0 && (
          <Select
            aria-label={say(msg`Server`)}
            className={styles.server}
            value={node ?? 'auto'}
            onChange={(value) => setNode(value === 'auto' ? null : value)}
            onDropdownOpen={() => setChoosing(true)}
            onDropdownClose={() => setChoosing(false)}
            data={[
              {
                value: 'auto',
                label: serving == null ? say(msg`Any server`) : say(msg`Any server · ${serving}`),
              },
              ...servers.map((name) => ({ value: name, label: name })),
            ]}
          />
        )}
        <AllowChanges
          until={state?.changesUntil ?? null}
          onAllow={(allow) => call('consul-ui:changes', { allow })}
          testId="consul-ui-changes"
        />
        <IconButton
          label={msg`Open in the system browser, through a local tunnel that only this computer can use`}
          onClick={() => call('consul-ui:open-in-browser').catch(notifyError)}
        >
          <ExternalLink size={16} />
        </IconButton>
      </div>
      <div role="status">
        {state?.refusal !== undefined && (
          <div className={styles.refusal} data-testid="consul-ui-refusal">
            <p>{say(state.refusal)}</p>
            <IconButton label={msg`Close`} onClick={() => call('consul-ui:dismiss').catch(notifyError)}>
              <X size={16} />
            </IconButton>
          </div>
        )}
      </div>
      <div className={styles.place} ref={place} data-testid="consul-ui-place">
        {error !== null ? (
          <div className={styles.error}>
            <ErrorNote error={error}>
              <ActionButton label={msg`Try again`} mt="sm" size="compact-sm" onClick={retry} />
            </ErrorNote>
          </div>
        ) : (
          <p className="muted">
            {say(covered ? msg`The Consul UI is hidden while a menu or dialog is open.` : msg`Connecting…`)}
          </p>
        )}
      </div>
    </div>
  );
}

/** Returns the path inside Consul's UI, without the local address. */
function pathOf(url: string | undefined): string {
  if (url === undefined || url === '') return '';
  return URL.canParse(url) ? new URL(url).pathname : url;
}

function boundsOf(element: HTMLElement): Bounds {
  const { x, y, width, height } = element.getBoundingClientRect();
  return { x, y, width, height };
}

interface ConsulUi {
  /** Ref of the element that the native view covers. */
  readonly place: (element: HTMLElement | null) => void;
  readonly state: ConsulUiState | null;
  readonly error: ErrorEnvelope | null;
  retry(): void;
}

/**
 * Keeps the native view positioned over an element while that element is mounted and the view is enabled.
 *
 * @param wanted `datacenter/node`, or null for any server that responds
 */
function useConsulUi(enabled: boolean, wanted: string | null): ConsulUi {
  const [element, place] = useState<HTMLElement | null>(null);
  const [state, setState] = useState<ConsulUiState | null>(null);
  const [error, setError] = useState<ErrorEnvelope | null>(null);
  const [round, setRound] = useState(0);
  useEffect(() => listen('consul-ui:state', setState), []);
  useEffect(() => {
    // Incrementing `round` retries after an error.
    if (element === null || !enabled || round < 0) return;
    const [datacenter, node] = wanted?.split('/') ?? [];
    let gone = false;
    setError(null);
    call('consul-ui:show', {
      text: validText(),
      bounds: boundsOf(element),
      ...(datacenter === undefined || node === undefined ? {} : { datacenter, node }),
    }).then(
      (shown) => {
        if (!gone) setState(shown);
      },
      (cause) => {
        if (!gone) setError(toEnvelope(cause));
      },
    );
    const observer = new ResizeObserver(() => void call('consul-ui:bounds', { bounds: boundsOf(element) }));
    observer.observe(element);
    return () => {
      gone = true;
      observer.disconnect();
      void call('consul-ui:hide');
    };
  }, [element, enabled, wanted, round]);
  const retry = useCallback(() => setRound((n) => n + 1), []);
  return { place, state, error: error ?? state?.error ?? null, retry };
}
