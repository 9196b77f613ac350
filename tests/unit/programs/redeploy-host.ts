/** A host with the shell part of `redeploy`, whose `docker` plays the registrar. */
import { redeployFile } from '../../../src/shared/capabilities/registrar/desired/redeploy.js';
import { type Shell, StubbedHost } from './stubbed-host.js';

export const FILE = redeployFile({
  clusterId: '0123abcd-0000-4000-8000-000000000000',
  workdir: '/opt/consul',
});

/** Defines `next`, which reads the program's next line other than a renewal. */
export const NEXT = 'next() { while read -r line && [ "$line" = renew ]; do :; done; }';
/** Lets the command run, and exits with its code. */
export const RUNS = `${NEXT}; echo 'say a stage'; echo ready; next; echo run; next; echo "exit \${line#ended }"`;

/** @param ship the user's command */
export function hostWith(tools: Shell, docker: string, ship: string): StubbedHost {
  const host = new StubbedHost(tools);
  host.write(FILE.path, FILE.content);
  host.stub({ docker, ship, sleep: null });
  return host;
}
