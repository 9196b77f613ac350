/** Measures the key/value page on a real Consul with 100,000 keys, beside plain requests for the same data. */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, Stop } from '../../../scripts/lib/run.mjs';
import { withCluster } from './cluster.mjs';
import { electron, painted } from './electron.mjs';
import { transact } from './local-server.mjs';
import { addPauseMeter } from './pauses.mjs';
import { atMost, median, row, series, within } from './report.mjs';

const KEYS = 100_000;
const FOLDERS = 100;
/** In the value of every 200th key. */
const NEEDLE = 'db-7.service';

/** Writes small JSON values through a transaction endpoint. */
export async function fill(url, count) {
  const operations = Array.from({ length: count }, (_, index) => ({
    KV: {
      Verb: 'set',
      Key: `service-${index % FOLDERS}/setting-${index}`,
      Value: btoa(JSON.stringify({ id: index, host: `db-${index % 200}.service.consul`, pool: 20 })),
    },
  }));
  await transact(url, operations);
}

/** Returns the times to read all names, to read and search all values, and of that the part that blocks. */
async function plainRequests(hosts) {
  const began = performance.now();
  const { length } = await (await fetch(hosts.url(0, 'kv/?keys'))).json();
  if (length !== KEYS) throw new Stop(`Consul has ${length} keys.`);
  const listed = performance.now();
  const text = await (await fetch(hosts.url(0, 'kv/?recurse'))).text();
  const read = performance.now();
  const matches = JSON.parse(text).filter(({ Value }) =>
    Buffer.from(Value, 'base64').toString().toLowerCase().includes(NEEDLE),
  ).length;
  const ended = performance.now();
  return { names: listed - began, values: ended - listed, parsing: ended - read, matches };
}

/** Runs in the page. Opens the key/value page for the first time, plans a move of all keys, searches all values, and selects all keys. */
async function browse(needle) {
  const part = (id, inside = '') => document.querySelector(`[data-testid="${id}"] ${inside}`);
  const button = (text) => [...document.querySelectorAll('button')].find((one) => one.textContent === text);
  const alert = () =>
    [...document.querySelectorAll('[role="alert"]')]
      .map((one) => one.textContent)
      .find((text) => !text.includes('too large to be atomic'));
  const until = async (isShown) => {
    do await new Promise(requestAnimationFrame);
    while (!isShown() && alert() === undefined);
    await new Promise((done) => setTimeout(done));
    return performance.now();
  };
  /** Returns the time until the result of an action is shown, the longest pause of the page, and that of the page or the main process. */
  const measure = async (act, isShown) => {
    const stop = window.meterPauses();
    const began = performance.now();
    act();
    const took = (await until(isShown)) - began;
    return [took, ...(await stop())];
  };
  const clicked = performance.now();
  button('Key/value').click();
  const tree = (await until(() => part('kv-list', 'tbody tr'))) - clicked;
  const counts = (await until(() => part('kv-count'))) - clicked;
  if (alert() !== undefined) return { error: alert() };

  part('kv-list', 'thead input').click();
  await until(() => button('Move or rename…'));
  button('Move or rename…').click();
  await until(() => document.activeElement.matches('[role="dialog"] input'));
  document.execCommand('insertText', false, 'moved');
  await until(() => !button('Review change').disabled);
  const [move, movePage, moveBlocked] = await measure(
    () => button('Review change').click(),
    () => part('kv-write'),
  );
  if (alert() !== undefined) return { error: alert() };
  const moved = Number(part('kv-write').textContent.replace(/\D/g, ''));
  document.querySelector('[role="dialog"] header button').click();
  await until(() => document.querySelector('[role="dialog"]') === null);

  part('kv-in-values').click();
  document.querySelector('main input[type="search"]').focus();
  const [search, page, blocked] = await measure(
    () => document.execCommand('insertText', false, needle),
    () => part('kv-list', 'mark'),
  );
  if (alert() !== undefined) return { error: alert() };
  const found = part('kv-list').ariaRowCount - 1;

  document.querySelector('main input[type="search"]').select();
  document.execCommand('delete');
  part('kv-in-values').click();
  await until(() => part('kv-count'));
  const [, , listBlocked] = await measure(
    () => document.execCommand('insertText', false, 'setting'),
    () => part('kv-list', 'mark'),
  );
  const listed = part('kv-list').ariaRowCount - 1;
  const [, , selectBlocked] = await measure(
    () => part('kv-list', 'thead input').click(),
    () => button('Move or rename…'),
  );
  if (alert() !== undefined) return { error: alert() };
  return {
    tree,
    counts,
    search,
    page,
    blocked,
    found,
    move,
    movePage,
    moveBlocked,
    moved,
    listed,
    listBlocked,
    selectBlocked,
  };
}

/** The part `keys` of the bench. */
export async function keysPart(hosts, text, rounds) {
  const { version, withApp } = await electron();
  const document = join(hosts.folder, 'keys.raftyard');
  const { origin } = new URL(hosts.url(0, ''));
  writeFileSync(
    document,
    `raftyard: 1\nid: ${randomUUID()}\nname: keys\nconnection:\n  address: ${origin}\n`,
  );
  const runs = [];
  const consul = await withCluster(hosts, text, async () => {
    await fill(hosts.url(0, 'txn'), KEYS);
    for (let round = 1; round <= rounds; round++) {
      const plain = await plainRequests(hosts);
      const app = await withApp(
        [root, document],
        mkdtempSync(join(hosts.folder, 'home-')),
        async ({ inPage }) => {
          await inPage(painted, '[data-testid="connect"]');
          await inPage(() => window.document.querySelector('[data-testid="connect"]').click());
          await inPage(painted, '[data-testid="overview-health"]');
          await inPage(addPauseMeter);
          return await inPage(browse, NEEDLE);
        },
      );
      if (app.error !== undefined) throw new Stop(`The window shows an error: ${app.error}`);
      if (app.found !== plain.matches)
        throw new Stop(`The search found ${app.found} of ${plain.matches} keys.`);
      if (app.moved !== KEYS) throw new Stop(`The move covers ${app.moved} of ${KEYS} keys.`);
      if (app.listed !== KEYS) throw new Stop(`The table lists ${app.listed} of ${KEYS} keys.`);
      console.log(
        `Round ${round}: folders ${Math.round(app.tree)} ms, counts ${Math.round(app.counts)} ms, longest pause ${Math.round(app.blocked)} ms, of the page ${Math.round(app.page)} ms; in a move ${Math.round(app.moveBlocked)} ms, of the page ${Math.round(app.movePage)} ms; in a selection ${Math.round(app.selectBlocked)} ms`,
      );
      runs.push({ ...plain, ...app });
    }
    return await hosts.consulVersion();
  });
  const of = (what) => median(runs.map((run) => run[what]));
  const verdicts = [
    within('until the folders are painted', of('tree'), 1000, 'ms'),
    atMost('until the folders are painted ÷ reading all names', of('tree'), of('names'), 2),
    atMost('search ÷ reading and searching all values', of('search'), of('values'), 3),
    atMost('longest pause ÷ searching in one piece', of('blocked'), of('parsing'), 0.5),
    within('longest pause while a move is planned', of('moveBlocked'), 100, 'ms'),
    within('longest pause while all keys are selected', of('selectBlocked'), 100, 'ms'),
  ];
  const ms = (what) => Math.round(of(what));
  return row('keys', '100,000 keys', verdicts, {
    result: `folders ${ms('tree')} ms (plain Node: ${ms('names')}); searching values ${ms('search')} ms (${ms('values')}), with a pause of ${ms('blocked')} ms (${ms('parsing')}); reviewing a move of all ${ms('move')} ms; pauses to move / list / select all: ${series(['moveBlocked', 'listBlocked', 'selectBlocked'], ms)} ms`,
    method: `Electron ${version} reads small JSON values in ${FOLDERS} folders from Consul ${consul} through an SSH tunnel. A search includes the wait for more typing.`,
  });
}
