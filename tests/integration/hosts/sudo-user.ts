/** Two hosts with a user who needs a password for sudo. */
import { afterAll, beforeAll, expect } from 'vitest';
import { readTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import {
  bareHosts,
  firstNodes,
  passwordOfPw,
  rangeDocument,
  rangeText,
  rootScript,
} from '../support/range.js';

export const WRONG = 'wrong-sudo-password-4711';

/** The range's document for the user who has to give a password, for SSH as for sudo. */
export function documentOfPw(): Topology {
  const { topology, findings } = readTopology(rangeText({ user: 'pw' }));
  if (topology === undefined) throw new Error(JSON.stringify(findings));
  return firstNodes(topology, 2);
}

export let asRoot: Topology;

/** Allows only this command without a password: sudo would not consume the password line, and the engine would receive it as a request. */
const DOCKER_IS_FREE = '/etc/sudoers.d/zz-raftyard-test';

/** Prepares the hosts before the tests, and wipes them afterwards. */
export function withSudoUser(): void {
  beforeAll(async () => {
    asRoot = firstNodes(await rangeDocument(), 2);
    await bareHosts(asRoot);
    for (const { name } of asRoot.hosts)
      await rootScript(
        asRoot,
        name,
        `echo "pw ALL=(root) NOPASSWD: $(command -v docker)" > ${DOCKER_IS_FREE}; chmod 440 ${DOCKER_IS_FREE}; visudo -cq`,
      );
  });
  afterAll(async () => {
    for (const { name } of asRoot.hosts) await rootScript(asRoot, name, `rm -f ${DOCKER_IS_FREE}`);
    await bareHosts(asRoot);
  });
}

export async function expectNoPasswordOnHosts(topology: Topology): Promise<void> {
  const found = await Promise.all(
    topology.hosts.map(({ name }) =>
      rootScript(
        asRoot,
        name,
        // From a file of patterns, so that the search does not find itself among the processes.
        `set -e; patterns=$(mktemp -p /dev/shm); trap 'rm -f "$patterns"' EXIT
         printf '%s\\n' '${passwordOfPw()}' '${WRONG}' > "$patterns"
         { grep -rlFf "$patterns" /opt /run/raftyard* /tmp /var/log /home /root 2>/dev/null || true
           docker inspect $(docker ps -aq) | grep -cFf "$patterns" || true
           journalctl --no-pager -q | grep -cFf "$patterns" || true
           cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' ' ' | grep -cFf "$patterns" || true
           journalctl --no-pager -q | grep -qE 'sudo.* pw :.*COMMAND=' && echo 'sudo was logged'; }`,
      ),
    ),
  );
  expect(found).toEqual(topology.hosts.map(() => '0\n0\n0\nsudo was logged'));
}
