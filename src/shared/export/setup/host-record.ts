/** The host state that consul-setup.sh leaves, from which a later apply or destroy knows that these files are Raftyard's. */
import { statePath } from '../../desired/paths.js';
import type { DesiredFile, DesiredNode } from '../../desired/types.js';
import { sha256Hex } from '../../digest.js';
import { quote } from '../../shell/quote.js';
import { putWord } from './shell.js';

/** Returns the command that ends the script in the working directory of another cluster or node. */
export function checkRecord({ workdir, node }: DesiredNode): string {
  const path = quote(statePath(workdir));
  return `if [ -s ${path} ] && ! { grep -qF "$cluster" ${path} && grep -qF ${quote(`"node": ${JSON.stringify(node)}`)} ${path}; }; then
  fail ${quote(`${workdir} belongs to another cluster or node. Nothing was changed.`)}
fi`;
}

/** Returns the commands that write the state, unless an apply has written it. They must precede every other write. */
export function writeRecord(node: DesiredNode, files: readonly DesiredFile[]): string[] {
  const { clusterId, clusterName, secret, services, workdir, fileSettings } = node;
  const path = statePath(workdir);
  const state = {
    version: 1,
    clusterId,
    clusterName,
    node: node.node,
    lastPlan: 'export',
    rules: [],
    firewallDisabled: false,
    files: files.map((file) => ({ path: file.path, sha256: sha256Hex(file.content) })),
    fileSettings,
    secretFiles: secret && [secret, ...secret.files, services?.secret].flatMap((file) => file?.path ?? []),
    secured: secret?.parts.map(({ part }) => part),
    services: services?.registered.map(({ id }) => id),
    minQuorum: node.role === 'server' || undefined,
    snapshots: node.snapshots && true,
  };
  return [
    `if ! grep -Eqs '^  "(history|lineage)":' ${quote(path)}; then`,
    `if [ -d ${quote(workdir)} ]; then made=false; else made=true; fi`,
    'now=$(date -u +%Y-%m-%dT%H:%M:%SZ)',
    `origin=$(grep -s '^{ "since"' ${quote(path)} || printf '{ "since": "%s", "updated": "%s", "madeWorkdir": %s,' "$now" "$now" "$made")`,
    putWord(path, 0o644, `"$origin"${quote(`${JSON.stringify(state, null, 2).slice(1)}\n`)}`),
    'fi',
  ];
}
