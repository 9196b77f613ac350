/** A root shell on a host of the lab. */
import { FitAddon } from '@xterm/addon-fit';
import { Terminal } from '@xterm/xterm';
import '@xterm/xterm/css/xterm.css';
import { useEffect, useRef, useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import { notifyError } from '../../commands/notify.js';
import { sayNow, useSay } from '../../i18n/index.js';
import { call, listen, newTask } from '../../lib/ipc.js';
import { cssNonce } from '../../ui/theme.js';
import { useLab } from './store.js';

/** Shows a shell in an element, until the returned function is called. */
function attach(host: string, element: HTMLElement): () => void {
  const { color, backgroundColor, fontFamily } = getComputedStyle(element);
  const screen = new Terminal({
    fontFamily,
    fontSize: 12,
    theme: { foreground: color, background: backgroundColor },
  });
  const fit = new FitAddon();
  screen.loadAddon(fit);
  screen.open(element);
  // xterm.js has no nonce option, so the CSP has blocked its styles. Reinserting them triggers a new check.
  for (const style of element.querySelectorAll('style'))
    style.parentNode?.append(Object.assign(style, { nonce: cssNonce }));
  let terminal: string | null = null;
  let opened: Promise<unknown> = Promise.resolve();
  const send = (input: { keys: string } | { size: { columns: number; rows: number } }): void =>
    void opened.then(() => terminal !== null && call('lab:input', { terminal, ...input })).catch(notifyError);
  const resize = (): void => {
    if (element.clientWidth > 0) fit.fit();
    send({ size: { columns: screen.cols, rows: screen.rows } });
  };
  const ended = (): void => {
    terminal = null;
    screen.writeln(`\r\n${sayNow(msg`The shell has exited. Press any key to start a new one.`)}`);
  };
  const connect = (): void => {
    terminal = newTask('terminal');
    opened = call('lab:open-terminal', { terminal, host }).catch((error: unknown) => {
      notifyError(error);
      ended();
    });
    resize();
  };
  // Pasted text waits for Enter only at a shell prompt.
  const type = (): void => {
    const { tab, typing } = useLab.getState();
    if (tab !== host || typing === null || !screen.modes.bracketedPasteMode) return;
    useLab.setState({ typing: null });
    // Ctrl+E and Ctrl+U clear any pending input.
    screen.input('\x05\x15');
    screen.paste(typing);
    requestAnimationFrame(() => screen.focus());
  };
  screen.onData((keys) => (terminal === null ? connect() : send({ keys })));
  // The window handles keyboard navigation out of the terminal, paste, and copying a selection.
  screen.attachCustomKeyEventHandler(
    ({ key, shiftKey, ctrlKey }) =>
      !((key === 'Tab' && shiftKey) || (ctrlKey && (key === 'v' || (key === 'c' && screen.hasSelection())))),
  );
  const sizes = new ResizeObserver(resize);
  sizes.observe(element);
  const subscriptions = [
    useLab.subscribe(type),
    listen('lab:output', (output) => {
      if (output.terminal !== terminal) return;
      if (output.base64 === null) ended();
      else
        screen.write(
          Uint8Array.from(atob(output.base64), (byte) => byte.charCodeAt(0)),
          type,
        );
    }),
  ];
  connect();
  return () => {
    for (const stop of subscriptions) stop();
    sizes.disconnect();
    screen.dispose();
  };
}

/** Starts its shell when its tab is first shown. */
export function HostTerminal({ host }: { readonly host: string }) {
  const say = useSay();
  const element = useRef<HTMLElement>(null);
  const shown = useLab((state) => state.tab === host);
  const [wanted, setWanted] = useState(false);
  if (shown && !wanted) setWanted(true);
  useEffect(
    () => (wanted && element.current !== null ? attach(host, element.current) : undefined),
    [wanted, host],
  );
  return (
    <section
      ref={element}
      aria-label={say(msg`Terminal of ${host}. Press Shift+Tab to leave it.`)}
      data-testid={`terminal-${host}`}
    />
  );
}
