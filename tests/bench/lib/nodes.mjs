/** Compares the canvas with vis-network, and measures how costs scale with the number of nodes. Needs no hosts. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runnerImport } from 'vite';
import { root, Stop } from '../../../scripts/lib/run.mjs';
import { plot } from '../plot.mjs';
import { documentOf } from './documents.mjs';
import { EDITS, editRaftyard } from './editing.mjs';
import { electron } from './electron.mjs';
import { FRAMES, openRaftyard, panRaftyard, panVis, VIS } from './panning.mjs';
import { atMost, median, section, within } from './report.mjs';

const built = (folder) => import(join(root, 'dist', 'shared', folder, 'index.js'));
const source = async (path) => (await runnerImport(join(root, path))).module;
const { readModel } = await built('topology');
const { arrange } = await source('src/renderer/features/topology/canvas/arrange.ts');

const SIZES = [1, 10, 100, 300, 1000, 5000];
/** The largest plans that are measured, with and without a firewall on the hosts. */
const PLANNED = { walled: 300, plain: 1000 };
const VIEWS = { near: 'as it opens', whole: 'everything in view' };
const PICTURE = 'images/growth-by-nodes.svg';

const ms = (value) => value?.toLocaleString('en-US', { maximumFractionDigits: value < 100 ? 1 : 0 }) ?? '–';
const row = (cells) => `| ${cells.join(' | ')} |`;

function written(folder, size) {
  const [file, text] = [join(folder, `${size}.raftyard`), documentOf(size)];
  writeFileSync(file, text);
  return { file, text, ...readModel(text) };
}

/** Returns the median time of a computation; it is not repeated once it has taken three seconds. */
function timed(rounds, work) {
  const times = [];
  for (const end = performance.now() + 3000; times.length < rounds && performance.now() < end; ) {
    const began = performance.now();
    work(times.length);
    times.push(performance.now() - began);
  }
  return median(times);
}

/** Returns Electron with a home in which Raftyard has run before, as a user's has. */
async function warmed(folder) {
  const [runtime, home] = [await electron(), join(folder, 'canvas')];
  for (const size of [2, 3]) await openRaftyard(runtime.withApp, home, written(folder, size).file);
  return { ...runtime, home };
}

/** The part `canvas` of the bench. */
export async function canvasPart(folder, rounds) {
  const { withApp, version, home } = await warmed(folder);
  const { file, draft } = written(folder, 1000);
  const [opens, own, vis] = [[], [], []];
  for (let round = 0; round < rounds; round++) {
    opens.push(await openRaftyard(withApp, home, file));
    own.push(await panRaftyard(withApp, home, file));
    vis.push(await panVis(withApp, join(folder, 'vis'), arrange(draft, {}), own[round]));
  }
  const of = (runs, view, what = 'p95') => runs.map((run) => run[view][what]);
  const verdicts = [
    ...Object.entries(VIEWS).map(([view, title]) =>
      atMost(`frame ÷ vis-network’s, ${title}`, median(of(own, view)), median(of(vis, view)), 1),
    ),
    within('from app start to visible cards', median(opens), 2000, 'ms'),
  ];
  for (const [view, title] of Object.entries(VIEWS))
    console.log(
      `CPU time per frame, ${title}: ${[own, vis].map((runs) => ms(median(of(runs, view, 'cpu')))).join(' ms, vis-network ')} ms`,
    );
  const rows = Object.entries(VIEWS).map(([view, title]) =>
    row([title, ...[own, vis].map((runs) => ms(median(of(runs, view))))]),
  );
  const body = `The *canvas* is the app's diagram of a cluster. This benchmark opens a cluster of 1,000 nodes in one datacenter, drags the diagram around, and
measures how long the app takes to draw each frame. The drag follows a figure eight of 700 by 400 pixels. That path stays within the part of the
diagram that the app has already prepared, so the times do not include preparing new parts. The drag lasts ${FRAMES} frames in Electron ${version}, with the
frame rate limit turned off.

For comparison, the benchmark draws the same nodes as labeled boxes with vis-network ${VIS}, a JavaScript library for diagrams. The library draws no
connecting lines, and its automatic layout (physics) is off. Both programs are measured twice: at Raftyard's initial zoom level, and zoomed out to
show all nodes.

| Frame, 95th percentile, ms | Raftyard | vis-network |
|---|---|---|
${rows.join('\n')}`;
  return section('canvas', 'A canvas of 1,000 nodes', verdicts, body);
}

const COSTS = {
  validate: 'validate',
  layout: 'layout',
  plain: 'plan',
  walled: 'plan with firewalld',
  open: 'open',
  pan: 'frame of a pan',
};

/** The part `nodes` of the bench. */
export async function nodesPart(folder, rounds) {
  const [{ planApply }, { bareFacts }] = [await built('plan'), await source('tests/unit/plan/fixture.ts')];
  const planned = (topology, active) => {
    const facts = bareFacts(topology);
    for (const { firewall } of Object.values(facts))
      Object.assign(firewall, { active, enabledAtBoot: active });
    return timed(rounds, () => {
      if (planApply(topology, facts).steps.length < topology.hosts.length)
        throw new Stop('The plan leaves hosts out.');
    });
  };
  const { withApp, home } = await warmed(folder);
  const rows = [];
  for (const size of SIZES) {
    console.log(`${size} nodes`);
    const { file, text, draft, topology } = written(folder, size);
    const open = await openRaftyard(withApp, home, file);
    const { near, whole } = await panRaftyard(withApp, home, file);
    rows.push({
      size,
      open,
      pan: Math.max(near.p95, whole.p95),
      // The same text would not be parsed again.
      validate: timed(rounds, (round) => readModel(`${text}# ${round}`)),
      layout: timed(rounds, () => arrange(draft, {})),
      plain: size <= PLANNED.plain ? planned(topology, false) : undefined,
      walled: size <= PLANNED.walled ? planned(topology, true) : undefined,
    });
  }
  const edits = [];
  const { file: largest } = written(folder, SIZES.at(-1));
  for (let round = 0; round < rounds; round++) edits.push(await editRaftyard(withApp, home, largest));
  const blocked = Object.entries(EDITS).map(([kind, name]) => [name, median(edits.map((run) => run[kind]))]);
  const title = 'Cost by the number of nodes';
  const series = Object.entries(COSTS).map(([cost, name]) => ({
    name,
    points: rows.filter((one) => one[cost] !== undefined).map((one) => [one.size, one[cost]]),
  }));
  for (const [name, time] of blocked) console.log(`${name}: blocked for ${ms(time)} ms`);
  const shown = ['validate', 'open', 'pan'];
  const longest = Math.max(...blocked.map(([, time]) => time));
  const body = `This benchmark measures how Raftyard slows down as a document gets more nodes. All times are in milliseconds. The column "validate" shows how long
Raftyard takes to read and check the document's text. The column "open" shows the time from starting the app until it displays the nodes, measured
once. The column "frame of a pan" shows how long the app takes to draw one frame while its diagram is dragged (95th percentile). Dragging is measured
at two zoom levels, and the column shows the slower result.

The chart below also shows how long Raftyard takes to arrange the nodes in the app's diagram, and to compute a plan. It has no planning times for the
largest documents. Validation, layout and planning are each measured in up to ${rounds} rounds. These times include only computation, because the benchmark
uses made-up host data instead of connecting to hosts.

${row(['nodes', ...shown.map((cost) => COSTS[cost])])}
|---|${'---|'.repeat(shown.length)}
${rows.map((one) => row(['size', ...shown].map((column) => ms(one[column])))).join('\n')}

![${title}](${PICTURE})

The benchmark also makes ${blocked.length} kinds of edit, such as renaming a node, in the document with 5,000 nodes. The slowest kind keeps the window from
responding for ${ms(longest)} ms. That figure is the longest single freeze in the four seconds after the edit.`;
  const verdicts = [
    within('frame of 5,000 nodes, 95th percentile', rows.at(-1).pan, 50, 'ms', 1),
    within('window blocked by an edit of 5,000 nodes', longest, 100, 'ms'),
  ];
  return {
    ...section('large-documents', 'Documents of up to 5,000 nodes', verdicts, body),
    pictures: { [PICTURE]: plot({ title, x: 'nodes', y: 'milliseconds', series }) },
  };
}
