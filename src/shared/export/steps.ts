/** How to use an export, in the user's language. Its READMEs have the details. */

import { type Message, msg } from '../text/index.js';
import { playbookCommand } from './ansible/index.js';
import { type ExportInput, firstToStart } from './nodes.js';
import { CLUSTER_FOLDER, SECRETS_FOLDER } from './secret-names.js';
import { CLUSTER_SECRETS, HOST_SECRETS, setupCommands } from './setup/readme.js';
import { TUNNEL_STEPS } from './tunnel-steps.js';

export interface ExportStep {
  readonly title: Message;
  readonly command?: string;
}

const COPY: ExportStep = {
  title: msg`Save the files, and copy each host’s directory to that host. Run all commands there as root.`,
};

const tunnelSteps = ({ topology }: ExportInput): ExportStep[] => (topology.tunnel ? TUNNEL_STEPS : []);

function setupSteps(input: ExportInput): ExportStep[] {
  const { start, cluster, join, finish } = setupCommands(input);
  const { secure, dns, firewall } = input.topology;
  const { host: server = '', secret } = input.nodes[0] ?? {};
  const secrets = secure.acl
    ? msg`Save the secrets. Copy each host’s secrets to \`${HOST_SECRETS}\` on that host, and \`${CLUSTER_FOLDER}\` to \`${CLUSTER_SECRETS}\` on ${server} only. Delete these copies when you are done.`
    : msg`Save the secrets. Copy each host’s secrets to \`${HOST_SECRETS}\` on that host. Delete these copies when you are done.`;
  const last =
    dns?.containers || dns?.resolver
      ? msg`On one host at a time, set up DNS. This can restart Docker; the host’s README says when.`
      : msg`On one host at a time, check that the agent sees a leader.`;
  return [
    COPY,
    ...tunnelSteps(input),
    ...(secret === undefined ? [] : [{ title: secrets }]),
    ...(firewall === 'open'
      ? []
      : [{ title: msg`These steps do not change the firewall, so see each host’s README first.` }]),
    {
      title: msg`On every host, start the agent. If the cluster already runs, take one host at a time.`,
      command: start,
    },
    { title: msg`On ${server} only, configure the cluster.`, command: cluster },
    { title: msg`On every host, install the rest.`, command: join },
    { title: last, command: finish },
  ];
}

function playbookSteps(input: ExportInput): ExportStep[] {
  const save =
    input.nodes[0]?.secret === undefined
      ? msg`Save the files.`
      : msg`Save the files, and move the saved secrets to \`${SECRETS_FOLDER}\` beside their directory.`;
  return [
    { title: save },
    { title: msg`In the directory of the files, run the playbook.`, command: playbookCommand(input) },
  ];
}

/** Returns no steps for a format that deploys nothing. */
export function stepsOf(input: ExportInput): ExportStep[] {
  if (input.format === 'prometheus') return [];
  if (input.format === 'ansible') return playbookSteps(input);
  if (input.setup) return setupSteps(input);
  const first = [...firstToStart(input.topology)];
  return [
    COPY,
    ...tunnelSteps(input),
    ...(first.length === 0 ? [] : [{ title: msg`Begin with ${first}, because the others join it.` }]),
    { title: msg`On every host, follow its README to open the firewall and start the agent.` },
  ];
}
