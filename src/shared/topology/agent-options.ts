/** Warns of agent options that weaken the cluster, or that no known Consul version supports. */
import { msg } from '../text/message.js';
import { CAPABILITIES } from '../versions/capability-rows.js';
import { flagName } from '../versions/index.js';
import { agentOption } from './fields.js';
import { fields, list } from './lenient.js';
import type { Path, Report } from './report.js';
import { didYouMean } from './text.js';

/** Options of `consul agent` whose first version the capability table does not record. */
const UNVERSIONED = [
  'default-query-time',
  'max-query-time',
  'non-voting-server',
  'segment',
  'serf-lan-allowed-cidrs',
  'serf-wan-allowed-cidrs',
  'ui-content-path',
];

const KNOWN = [...CAPABILITIES.flatMap(({ kind, name }) => (kind === 'flag' ? [name] : [])), ...UNVERSIONED];

function checkOptions(owner: unknown, path: Path, report: Report): void {
  for (const [index, option] of list(fields(owner)['agentOptions']).entries()) {
    if (typeof option !== 'string' || agentOption(option) !== undefined) continue;
    const name = flagName(option);
    // Released documents may have this option, so it cannot be an error, as the same key in `config` is.
    if (name === 'enable-script-checks' && !option.endsWith('=false'))
      report.warn(
        'remote-script-checks',
        [...path, 'agentOptions', index],
        msg`anyone who can register a service could run commands; use scriptChecks: true instead`,
      );
    if (KNOWN.includes(name)) continue;
    const message = msg`-${name} is not a known consul agent option; an agent does not start with an unknown option`;
    report.warn('unknown-option', [...path, 'agentOptions', index], didYouMean(message, name, KNOWN));
  }
}

/** Checks the options of the cluster and of each node. Only a warning: a newer Consul may have more options. */
export function checkAgentOptions(document: unknown, report: Report): void {
  checkOptions(document, [], report);
  for (const [d, datacenter] of list(fields(document)['datacenters']).entries())
    for (const [n, node] of list(fields(datacenter)['nodes']).entries())
      checkOptions(node, ['datacenters', d, 'nodes', n], report);
}
