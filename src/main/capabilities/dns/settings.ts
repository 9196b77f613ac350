/** Reads the DNS settings of a host's Docker Engine and resolver, in one round trip. */

import { ENGINE_IS_MARKED } from '../../../shared/capabilities/dns/desired/engine-mark.js';
import { UPLINK_FILE } from '../../../shared/capabilities/dns/desired/host-servers.js';
import {
  bridgeIn,
  formerBridgesIn,
  hasShortNames,
  resolverPaths,
  upstreamIn,
} from '../../../shared/capabilities/dns/desired/resolver.js';
import { cleanField } from '../../../shared/clean.js';
import { RESTART_HOME } from '../../../shared/desired/engine-restart.js';
import { RaftyardError } from '../../../shared/errors.js';
import { DOCKER_OPTS_PATH, readEngineFile } from '../../../shared/shell/engine-file.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { msg } from '../../../shared/text/index.js';
import { isForAllContainers } from '../../../shared/topology/container-dns.js';
import type { Topology } from '../../../shared/topology/types.js';
import { isLoopback } from '../../../shared/values/index.js';
import { LINES_FUNCTION, type Sections, sections } from '../../host/script-sections.js';
import { ADDRESSES_SCRIPT, parseAddresses } from '../../probes/network.js';
import { parseResolver } from '../../probes/resolv-conf.js';
import type { RunScript } from '../../probes/unprompted.js';
import { FIND_ENGINE_CONFIG } from './engine-config.js';
import { ENGINE_HISTORY, engineHistory } from './engine-servers.js';
import { UPSTREAM_SCRIPT, upstreamResult } from './upstream-probe.js';

/** `show SECTION FILE` prints a file. One that is missing counts as empty, unless a directory hides it. */
const SHOW = `show() {
  if [ -r "$2" ]; then sed "s/^/$1=/" "$2"; echo; return; fi
  at=$2
  while [ -n "$at" ] && [ ! -e "$at" ]; do at=\${at%/*}; done
  [ -d "$at/" ] && [ -x "$at/" ] || printf 'file=unreadable\\nunread=%s\\n' "$2"
}
`;

/** $1: the Corefile; $2: the working directory. The folder of a restart stays after a failure, so only a recent one counts. */
const SETTINGS_SCRIPT = `${SEARCH_PATH}
${LINES_FUNCTION}${SHOW}${FIND_ENGINE_CONFIG}
workdir=$2
echo "config-path=$config"
show daemon-json "$config"
show docker-opts ${DOCKER_OPTS_PATH}
show corefile "$1"
show resolv /etc/resolv.conf
show uplink ${UPLINK_FILE}
${ENGINE_HISTORY}
find ${RESTART_HOME} -prune -mmin -10 2>/dev/null | sed 's/^/restarting=/'
${ADDRESSES_SCRIPT}
if ${ENGINE_IS_MARKED}; then echo changed=yes; fi
if echo "$words" | grep -qsE '^--live-restore|"live-restore" *: *true' - "$config"; then echo live-restore=yes; fi
echo done=yes`;

/** Prints each file in a section named after its position. */
export const FILES_SCRIPT = `${SHOW}n=0
for file; do show "file-$n" "$file"; n=$((n + 1)); done
echo done=yes`;

/** @throws RaftyardError command-failed, and errors of the connection */
export async function readAll(run: RunScript, script: string, args: readonly string[]): Promise<Sections> {
  const all = sections(await run(script, args));
  if (!all.has('done')) throw new RaftyardError('command-failed', msg`the host’s response cannot be read`);
  const [unread] = all.get('unread') ?? [];
  if (unread !== undefined) throw new RaftyardError('command-failed', msg`cannot read ${unread}`);
  return all;
}

export const isOfConsul = (domain: string): boolean => /(^|\.)consul\.?$/i.test(domain);

/** Reads the files of Docker and of the resolver. @throws RaftyardError command-failed, and errors of the connection */
export async function readDnsSettings(topology: Topology, run: RunScript, testsUpstream = false) {
  const script = (testsUpstream ? UPSTREAM_SCRIPT : '') + SETTINGS_SCRIPT;
  const all = await readAll(run, script, [resolverPaths(topology.id).corefile, topology.workdir]);
  const linesOf = (name: string): readonly string[] => all.get(name) ?? [];
  const files = (['daemon-json', 'docker-opts'] as const).flatMap((kind) => {
    const file = all.has(kind) ? readEngineFile(kind, linesOf(kind).join('\n')) : undefined;
    // Few hosts use the other file, which may be any shell script.
    if (file?.good === false && kind === 'daemon-json')
      throw new RaftyardError('command-failed', msg`cannot read Docker’s settings: ${file.problem}`);
    return file?.good ? file : [];
  });
  const corefile = linesOf('corefile');
  const address = bridgeIn(corefile.join('\n'));
  const isDefault = files.some((file) => file.dns.some((one) => one === address));
  const isInOptions = !all.has('daemon-json') && files.some(({ used }) => used);
  const forwardsTo = upstreamIn(corefile.join('\n')) ?? [];
  const addresses = parseAddresses(all).map((one) => one.address);
  const history = engineHistory(all);
  const mayOptIn =
    topology.dns?.resolver === true &&
    !isForAllContainers(topology) &&
    !(topology.dns.containers && history.wasMadeDefault);
  return {
    /** The address at which containers ask the resolver. */
    address,
    formerAddresses: formerBridgesIn(corefile.join('\n')),
    /** Undefined if they could not be listed. */
    hostAddresses: addresses.length > 0 ? addresses : undefined,
    isDefault,
    /** The file that has Docker's DNS settings, or would get them. */
    engineFile: isInOptions ? DOCKER_OPTS_PATH : cleanField(linesOf('config-path')[0] ?? '', 255),
    defaults: files.flatMap(({ dns }) => dns),
    /** The same address, if a container has to name it. */
    optIn: mayOptIn && !isDefault ? address : undefined,
    shortNames: hasShortNames(corefile.join('\n')) || files.some(({ search }) => search.some(isOfConsul)),
    forwardsTo,
    upstream: forwardsTo
      .flatMap((one) => (isLoopback(one) ? parseResolver(linesOf('uplink')).nameservers : one))
      .filter((one) => !isLoopback(one) && one !== address),
    upstreamTest: upstreamResult(all),
    hostSearch: parseResolver(linesOf('resolv')).search,
    ...history,
    /** Raftyard is restarting Docker. */
    isRestarting: all.has('restarting'),
    /** Docker has not read its files since Raftyard changed them. */
    isChanged: all.has('changed'),
    hasLiveRestore: all.has('live-restore'),
  };
}

export type DnsSettings = Awaited<ReturnType<typeof readDnsSettings>>;
