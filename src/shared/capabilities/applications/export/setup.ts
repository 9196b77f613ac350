/** The part of consul-setup.sh that writes the env files of a host's applications. */
import type { DesiredNode } from '../../../desired/types.js';
import type { ExportInput } from '../../../export/nodes.js';
import { withSecrets } from '../../../export/setup/secret-reader.js';
import { addressCommand, putWord } from '../../../export/setup/shell.js';
import { commandLine, quote } from '../../../shell/quote.js';
import type { SetupPart } from '../../contract/export.js';
import { applicationToken } from '../desired/acl.js';
import { agentAddress, envMarker, envPath, envTemplate } from '../desired/env.js';

/** Stands for the bridge's address, which only the host knows. No host has this one. */
const BRIDGE = '255.255.255.255';

export function envFileSetup(
  { topology }: ExportInput,
  { host, workdir, containerApi }: DesiredNode,
): SetupPart {
  const own = (topology.applications ?? []).filter(({ hosts }) => hosts.includes(host));
  if (own.length === 0) return {};
  const address = agentAddress(topology, {
    host,
    containerApi: { bridge: { interface: '', address: BRIDGE } },
  });
  const orFail = (test: string, reason: string): string =>
    `${test} || fail ${quote(`${reason} Nothing was changed.`)}`;
  return {
    tokens: own.map(({ name }) => applicationToken(name)),
    check: [
      ...(containerApi === undefined
        ? []
        : [
            `bridge_address=$(${addressCommand(containerApi.bridge)})`,
            orFail(
              '[ -n "$bridge_address" ]',
              `There is no bridge ${containerApi.bridge} with an IPv4 address.`,
            ),
          ]),
      ...own.flatMap(({ name, group }) => {
        const path = envPath(workdir, name);
        const isOurs = `[ ! -e ${quote(path)} ] || ${commandLine(['grep', '-qxF', envMarker(topology.id), path])}`;
        return [
          orFail(isOurs, `${path} already exists and was not created by Raftyard.`),
          ...(group === undefined
            ? []
            : [orFail(`getent group ${quote(group)} >/dev/null`, `This host has no group ${group}.`)]),
        ];
      }),
    ],
    join: own.flatMap(({ name, group }) => {
      const path = envPath(workdir, name);
      const content = envTemplate(topology, name, host, address).split(BRIDGE).map(withSecrets);
      return [
        putWord(path, 0o600, content.join('"$bridge_address"')),
        ...(group === undefined
          ? []
          : [commandLine(['chgrp', group, path]), commandLine(['chmod', '640', path])]),
      ];
    }),
  };
}
