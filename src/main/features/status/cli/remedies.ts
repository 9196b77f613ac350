/** The commands for the remedies that the window shows as buttons. */

import { canRun, offersOf } from '../../../../shared/availability.js';
import type { LiveProblem, Remedy } from '../../../../shared/live/index.js';
import type { FoldedProblem } from '../../../../shared/live/names/fold.js';
import { muteHint } from '../../../../shared/live/names/text.js';
import { isLostHost, isVerdict } from '../../../../shared/live/problems.js';
import { ownRemedies, remedyTest, suggestedBy } from '../../../../shared/live/remedies.js';
import type { DatacenterStatus } from '../../../../shared/live/status.js';
import { commandLine, quote } from '../../../../shared/shell/index.js';
import { commandOf } from '../../../../shared/text/actions.js';
import type { Hosts } from '../../../../shared/text/by-host.js';
import { moreSimilar, msg } from '../../../../shared/text/index.js';
import { allNodes } from '../../../../shared/topology/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { RECOMMENDED } from '../../../../shared/versions/index.js';
import type { Style } from '../../../cli/print/style.js';

/**
 * Returns a function that adds to a problem the commands that this cluster can run.
 * @param all the cluster's current problems
 * @param maintenance the service instances in maintenance
 * @param hosts by which the commands name the nodes
 */
export function adviser(
  file: string,
  topology: Topology,
  all: readonly LiveProblem[],
  maintenance: DatacenterStatus['maintenance'] = [],
  hosts?: Hosts,
): (problem: LiveProblem) => LiveProblem {
  const offers = offersOf(topology);
  const nodes = new Set(allNodes(topology).map(({ node }) => node.name));
  const hostOf = (node: string): string => hosts?.get(node) ?? node;
  const command = (name: string, ...words: string[]): string =>
    `raftyard ${name} ${[file, ...words].map((word) => quote(word)).join(' ')}`;
  const commandsOf = (remedy: Remedy): string | string[] => {
    if ('node' in remedy && !nodes.has(remedy.node ?? '')) return [];
    switch (remedy.kind) {
      case 'log':
        return command('logs', hostOf(remedy.node));
      case 'service':
        return command(
          'lookup',
          remedy.tag ? `${remedy.tag}.${remedy.service}` : remedy.service,
          '--datacenter',
          remedy.datacenter,
        );
      case 'containers':
        return command('containers');
      case 'back-up':
        return command('snapshot save');
      case 'check-hosts':
        return canRun('plan', offers) ? command('plan') : [];
      case 'page':
        if (remedy.page !== 'logs') return [];
        return canRun('logs NODE', offers) ? command('logs') : command('logs', '--follow');
      case 'end-maintenance': {
        const end = command('maintenance', '--off', '--node', hostOf(remedy.node));
        const endFor = (id: string): string => `${end} --service ${quote(id)}`;
        if (remedy.id !== undefined) return endFor(remedy.id);
        if (remedy.service === undefined) return end;
        return maintenance
          .filter(({ node, service }) => node === remedy.node && service === remedy.service)
          .map(({ id }) => endFor(id));
      }
      case 'hint': {
        if (remedy.words) return commandLine(remedy.words.with(remedy.words.indexOf('FILE'), file));
        if (remedy.action === 'upgrade') return command('upgrade', '--to', RECOMMENDED, '--dry-run');
        // Other actions need arguments, which their hint explains.
        const name = /^raftyard (\S+)( FILE)?$/.exec(commandOf(remedy.action))?.[1];
        return name === undefined ? [] : command(name);
      }
      default:
        return [];
    }
  };
  const isPossible = remedyTest(all, () => offers);
  return (problem) => ({ ...problem, remedies: ownRemedies(problem).filter(isPossible).flatMap(commandsOf) });
}

const MAX_DETAILS = { ofName: 5, ofHost: 20 };

/** Returns the lines below a problem: its details, and the advice. */
export function adviceLines({ details = [], ...problem }: FoldedProblem, style: Style): string[] {
  const shown = details.slice(0, isLostHost(problem) ? MAX_DETAILS.ofHost : MAX_DETAILS.ofName);
  const more = details.length - shown.length;
  const texts = [...shown.map(({ message }) => message), ...(more > 0 ? [moreSimilar(more)] : [])];
  const advice = [...shown, problem].flatMap((one) => ownAdvice(one, style));
  return [...texts.map((text) => `    ${style.say(text)}`), ...new Set(advice)];
}

/** Returns a problem's hint, and the commands that it does not name itself, perhaps with a condition. */
function ownAdvice(problem: LiveProblem, { say }: Style): string[] {
  const { hint, remedies = [] } = say(problem);
  const named = suggestedBy(problem).map(
    ({ action, words }) => words?.slice(0, 2).join(' ') ?? commandOf(action).replace(/ FILE$/, ''),
  );
  const commands = remedies.filter((one) => !named.some((start) => one.startsWith(start)));
  return [
    ...(hint === undefined ? [] : [hint]),
    ...commands.map((one) => say(msg`Try: ${one}`)),
    // The hint of a verdict is its offer.
    ...(problem.mutes && !isVerdict(problem) ? [say(muteHint(problem.mutes))] : []),
  ].map((line) => `    ${line}`);
}
