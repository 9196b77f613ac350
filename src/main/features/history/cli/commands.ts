import { endOf, type NamedRun, type RecordedRun, unreadNote } from '../../../../shared/run/history.js';
import { verdictOf } from '../../../../shared/run/rehearsal.js';
import { changesIn, dateTimeText, msg, type Text } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import { table } from '../../../cli/print/style.js';
import { readHistory } from '../operations.js';

/** `raftyard history FILE`: lists each run's user, time, plan and result. Changes nothing. */
export async function history(app: App, file: string): Promise<number> {
  const topology = await loadTopology(file);
  const { runs, unread, rehearsals } = await readHistory(await app.cluster(), topology, app.signal);
  const { say } = app.style;
  if (app.json)
    app.result<'history'>({
      runs: runs.map(({ request: _title, deployment: _deployment, ...run }: NamedRun): RecordedRun => run),
      unread,
      rehearsals,
    });
  else if (runs.length === 0) app.notify(msg`No history for ${topology.name}.`);
  else {
    const rows = runs.map((run: NamedRun) => {
      const { at, who, plan, image, titles, end } = run;
      const changed: Text = end === undefined || plan === '' ? '' : changesIn(end.changed);
      return [
        dateTimeText(at, app.language),
        who,
        run.operation,
        plan.slice(0, 8),
        say(endOf(run)),
        say(changed),
        image,
        run.request ?? titles.map(say).join('; '),
      ].map((cell) => say(cell));
    });
    for (const row of table(rows)) app.out.line(row);
  }
  if (!app.json)
    for (const one of rehearsals ?? [])
      app.out.line(
        [dateTimeText(one.at, app.language), one.plan.slice(0, 8), verdictOf(one)].map(say).join('  '),
      );
  if (unread.length > 0) app.note(unreadNote({ runs, unread }));
  return EXIT.good;
}
