/** The program that a server's host runs once a day: it saves a snapshot, and prunes the older ones. */

import { API_PORT } from '../../../consul/index.js';
import { ARCHIVE_VALUES, ARCHIVES } from '../../../desired/archive-functions.js';
import { BEFORE_LOSS, FOLDER_MARKS, snapshotPaths } from '../../../desired/snapshot-folder.js';
import { REQUEST_LISTENER_CHECK } from '../../../shell/listener.js';
import { programText } from '../../../shell/program.js';
import { quote } from '../../../shell/quote.js';
import { portOf } from '../../../topology/listen.js';
import type { Node, Topology } from '../../../topology/types.js';
import SNAPSHOT from './snapshot.sh?raw';

const apiPort = (httpApi: string | undefined): number => (httpApi === undefined ? API_PORT : portOf(httpApi));

/** Returns a command that runs a script in the container `$container` with the token from a file, as the program does. Plans contain it. */
export function withTokenOf(file: string, inside: string, httpApi?: string): string {
  const port = apiPort(httpApi);
  const reading = `read -r CONSUL_HTTP_TOKEN && export CONSUL_HTTP_TOKEN CONSUL_HTTP_ADDR=127.0.0.1:${port} && ${inside}`;
  return `sh -c ${quote(REQUEST_LISTENER_CHECK)} sh ${port} "$(docker inspect -f '{{.State.Pid}}' "$container")" ||
  { echo "Port ${port} does not belong to $container: the token is not sent." >&2; exit 1; }
docker exec -i -u 0 "$container" sh -c ${quote(reading)} < ${quote(file)}`;
}

/** Returns the program of a server's host. @param keep number of archives, including the new one */
export function snapshotScript(
  { id, workdir, secure, snapshotDays }: Topology,
  { container }: Node,
  keep: number,
  httpApi: string | undefined,
): string {
  const { folder, token } = snapshotPaths(id, workdir);
  const values = {
    cluster: id,
    folder,
    keep,
    days: snapshotDays ?? '',
    container,
    http_address: httpApi ?? '',
    port: apiPort(httpApi),
    token_file: secure.acl ? token : '',
    ...ARCHIVE_VALUES,
    left_file: FOLDER_MARKS.left,
    before_loss: BEFORE_LOSS,
    listener_check: secure.acl ? REQUEST_LISTENER_CHECK : '',
  };
  return programText(SNAPSHOT, values, [ARCHIVES]);
}
