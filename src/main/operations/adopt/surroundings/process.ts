/** Keeps an agent's limit of open files, its variables, and the name resolution of its container. */
import type Docker from 'dockerode';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { isValidRuntime, KEPT_VARIABLES, MAX_OPEN_FILES } from '../../../../shared/topology/runtime.js';
import { engineLimits } from '../../../host/docker/open-files.js';
import type { HostConnection } from '../../../host/types.js';
import type { RunningAgent } from '../../../probes/agent/discovery.js';
import type { Carried } from './paths.js';

/** Every engine grants this many. */
const USUAL_FILES = 1024;

/** @throws RaftyardError command-failed */
export async function readProcess(connection: HostConnection, pid: number) {
  const files = [`/proc/${pid}/limits`, `/proc/${pid}/status`];
  const { stdout } = await connection.exec(['cat', ...files], { root: true });
  const numbers = (name: string): number[] =>
    new RegExp(`^${name}(.*)$`, 'm').exec(stdout)?.[1]?.match(/\d+/g)?.map(Number) ?? [];
  const [[openFiles], [, uid], [, gid]] = [numbers('Max open files'), numbers('Uid:'), numbers('Gid:')];
  if (openFiles === undefined || uid === undefined || gid === undefined)
    throw new RaftyardError('command-failed', msg`cannot read ${files}`, { host: connection.host.name });
  const groups = numbers('Groups:').filter((group) => group !== gid);
  return {
    openFiles: Math.min(openFiles, MAX_OPEN_FILES),
    user: { uid, gid, ...(groups.length > 0 && { groups }) },
  };
}

export async function carryOpenFiles(
  connection: Pick<HostConnection, 'exec'>,
  openFiles: number,
): Promise<Carried> {
  if (openFiles <= USUAL_FILES) return {};
  const most = (await engineLimits(connection))?.most ?? openFiles;
  const loss = {
    name: 'open-files',
    text: msg`its limit of open files falls from ${openFiles} to ${most}, the most that Docker can grant`,
    hint: msg`Raise LimitNOFILE in the units of containerd and Docker.`,
  };
  return { runtime: { openFiles }, losses: most < openFiles ? [loss] : [] };
}

/** Read by Consul's CA providers and by cloud auto-join. */
const OF_PROVIDERS = /^(VAULT_|AWS_|ARM_|GOOGLE_APPLICATION_)\w+$/;

export function carryVariables({ env }: Pick<RunningAgent, 'env'>): Carried {
  const used = Object.entries(env)
    .filter(([name, value]) => value !== '' && !name.startsWith('SSL_'))
    .filter(([name]) => OF_PROVIDERS.test(name) || KEPT_VARIABLES.some((kept) => kept === name))
    .sort();
  const kept = used.filter(([name, value]) => isValidRuntime({ env: { [name]: value } }));
  return {
    runtime: { env: Object.fromEntries(kept) },
    losses: used
      .filter((entry) => !kept.includes(entry))
      .map(([name]) => ({
        name: `environment:${name}`,
        text: msg`it loses the variable ${name}, which may hold a secret and cannot go into the document`,
      })),
  };
}

export function carryNames({ ExtraHosts, Dns, DnsSearch, DnsOptions }: Docker.HostConfig): Carried[] {
  const options: readonly (readonly [string, string, readonly string[] | undefined])[] = [
    ['extraHosts', '--add-host', ExtraHosts],
    ['dns', '--dns', Dns],
    ['dnsSearch', '--dns-search', DnsSearch],
    ['dnsOptions', '--dns-option', DnsOptions],
  ];
  return options.flatMap(([key, flag, values]) =>
    values?.length && isValidRuntime({ [key]: values })
      ? { runtime: { [key]: values }, kept: values.map((value) => `${flag} ${value}`) }
      : [],
  );
}
