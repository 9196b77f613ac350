/** Repairs of an agent that does not run, or runs into a limit. */
import { asAgent, msg } from '../../text/index.js';
import { backUp, controlOf, line, onProcess, printLines, reload, startUnit, word } from './commands.js';
import { OVERRIDE_NOTE, override } from './overrides.js';
import { byCommands, byOperation, type HostAgent, type Repairer } from './site.js';
import type { RepairStep } from './types.js';

function startCommands(agent: HostAgent): readonly string[] | undefined {
  const { state, container, pid } = agent.runtime;
  if (state !== 'paused') return controlOf(agent)?.start;
  if (container !== undefined) return [line('docker', 'unpause', container)];
  return pid === undefined ? undefined : onProcess(pid, `kill -CONT ${pid}`);
}

export const start: Repairer = (site) => {
  const { names, faulty, evidence } = site;
  const [first] = faulty;
  const title = msg`Start ${asAgent(names)}`;
  if (faulty.length === 1 && first?.runtime.managed === true && evidence.inspection.target === 'document')
    return byOperation(title, { kind: 'start', node: first.node });
  if (site.managed) return byOperation(title, { kind: 'apply' });
  const steps = faulty.flatMap((agent): RepairStep[] => {
    const commands = startCommands(agent);
    return commands === undefined
      ? []
      : [{ host: agent.host, purpose: msg`Start ${asAgent(agent.node)}`, commands }];
  });
  return steps.length === 0 ? undefined : byCommands(title, steps);
};

export const startDocker: Repairer = (site) => {
  const { host } = site.finding;
  if (host === undefined || site.hostFacts(host)?.docker !== 'stopped') return undefined;
  const title = msg`Start Docker on ${host}`;
  return byCommands(title, [{ host, purpose: title, commands: startUnit('docker') }]);
};

function overrideUnit(unit: string, subject: string, setting: string): string[] {
  const folder = `/etc/systemd/system/${unit.replace(/(\.service)?$/, '.service')}.d`;
  const path = `${folder}/zz-repair-${subject}.conf`;
  return [
    line('mkdir', '-p', folder),
    backUp(path),
    `${printLines('[Service]', setting)} > ${word(path)}`,
    'systemctl daemon-reload',
  ];
}

/** An agent that quorum needs is left to systemd, which applies the setting when it restarts it. */
export const stopAwaiting: Repairer = (site) => {
  const [agent] = site.faulty;
  const control = agent && controlOf(agent);
  if (agent?.runtime.unit === undefined || control === undefined) return undefined;
  const title = msg`Let systemd start ${asAgent(agent.node)} without waiting for it`;
  const isNeeded = site.needs(agent);
  const commands = [
    ...overrideUnit(agent.runtime.unit, 'type', 'Type=simple'),
    ...(isNeeded ? [] : [...control.stop, ...control.start]),
  ];
  return byCommands(
    title,
    [{ host: agent.host, purpose: title, commands }],
    isNeeded ? [msg`It takes effect when the agent next starts.`] : [],
  );
};

const MIN_FILES = 65_536;

export const raiseFileLimit: Repairer = (site) => {
  const [agent] = site.faulty;
  if (agent === undefined) return undefined;
  const { node, host, runtime } = agent;
  const { unit, container, pid, openFiles } = runtime;
  const limit = Math.max(MIN_FILES, 2 * (openFiles?.limit ?? 0));
  const title = msg`Let ${node} open ${limit} files`;
  const atOnce = pid === undefined ? [] : onProcess(pid, `prlimit --pid ${pid} --nofile=${limit}:${limit}`);
  const control = controlOf(agent);
  if (unit === undefined || container !== undefined || control === undefined)
    return byCommands(title, atOnce.length === 0 ? [] : [{ host, purpose: title, commands: atOnce }], [
      runtime.managed
        ? msg`To keep the limit after a restart, set the host’s runtime.openFiles in the document.`
        : container === undefined
          ? msg`To keep the limit after a restart, start ${asAgent(node)} with ${`ulimit -n ${limit}`}.`
          : msg`To keep the limit after a restart, recreate the container ${container} with ${`--ulimit nofile=${limit}`}.`,
    ]);
  const commands = [
    ...overrideUnit(unit, 'nofile', `LimitNOFILE=${limit}`),
    ...(site.needs(agent) ? atOnce : [...control.stop, ...control.start]),
  ];
  return byCommands(title, [{ host, purpose: title, commands }]);
};

/** Consul refuses a limit that leaves it fewer files than this. Source: checkLimitsFromMaxConnsPerClient in its agent/config */
const OTHER_FILES = 20;

export const raiseConnectionLimit: Repairer = (site) => {
  const [agent] = site.faulty;
  const apply = agent && reload(agent);
  const present = agent?.runtime.apiConnections?.limit;
  if (agent === undefined || present === undefined || apply === undefined || agent.runtime.managed)
    return undefined;
  // What rate suits the servers is the operator's decision.
  if (site.targets.includes('rpc_rate')) return undefined;
  const files = agent.runtime.openFiles?.limit ?? 1024;
  const limit = Math.min(Math.max(1000, 2 * present), files - OTHER_FILES);
  if (limit <= present) return undefined;
  const title = msg`Let ${agent.node} accept ${limit} connections from one address`;
  const written = override(agent, { limits: { http_max_conns_per_client: limit } });
  if (!Array.isArray(written)) return byCommands(title, [], [written]);
  return byCommands(
    title,
    [{ host: agent.host, purpose: title, commands: [...written, ...apply] }],
    [msg`A program that leaks connections will reach this limit too.`, OVERRIDE_NOTE],
  );
};

export const reloadCertificate: Repairer = (site) => {
  const [agent] = site.faulty;
  if (agent === undefined) return undefined;
  const { node, host } = agent;
  if (site.managed) return byOperation(msg`Restart agent ${node}`, { kind: 'restart', node });
  const commands = reload(agent);
  const title = msg`Reload ${asAgent(node)}`;
  return commands && byCommands(title, [{ host, purpose: title, commands }]);
};
