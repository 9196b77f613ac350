/** Runs the target image's `consul validate` on an agent's future configuration, in a temporary container. */
import type Docker from 'dockerode';
import { imageFamily, parseAgentCommand } from '../../../../shared/consul/index.js';
import { settingsOf } from '../../../../shared/consul/option-keys.js';
import { settingsPath } from '../../../../shared/desired/agent-config/settings.js';
import { type ValidateAction, validateArguments } from '../../../../shared/desired/agent-config/validate.js';
import { baseName, parent } from '../../../../shared/desired/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { type ConsulConfig, mergeConfigs } from '../../../../shared/topology/agent-config/values.js';
import { dockerError } from '../../../host/docker/errors.js';
import { tarOf } from '../../../host/docker/tar.js';
import type { StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';
import { runOneOff } from './one-off.js';

const ROOT = '/raftyard-validate';
/** In the order in which an agent reads them. */
const DIRECTORIES = ['config', 'secret', 'options'] as const;
const MAX_CHARACTERS = 1500;

/** Consul checks only the form of secrets, so no real one is needed. This one is a valid gossip key. */
const STAND_IN = Buffer.alloc(32).toString('base64');

/** Contents by path below {@link ROOT}. */
type Files = readonly (readonly [`${(typeof DIRECTORIES)[number]}/${string}`, string | Buffer])[];

/** Returns the agent's options and its image's defaults as a configuration file, because `consul validate` accepts no agent options. */
function optionsFile({ image, hostname, command }: ValidateAction): string {
  const { settings } = settingsOf(parseAgentCommand(command));
  const configs = settings.map(
    ({ path: [key = '', inner], value }): ConsulConfig => ({
      [key]: inner === undefined ? value : { [inner]: value },
    }),
  );
  return JSON.stringify(
    mergeConfigs([{ node_name: hostname, data_dir: imageFamily(image).dataDir }, ...configs]),
  );
}

const LIST_FILES =
  'for file in "$1"/*.json "$1"/*.hcl; do if [ -f "$file" ]; then printf "%s\\0" "$file"; fi; done';

/** Returns the files that the host's owner has put into the agent's configuration folder. */
async function ownersFiles(
  { directory, files }: ValidateAction,
  { connection, topology }: StepContext,
): Promise<Files> {
  const ours = [
    ...files.map(({ path }) => path),
    settingsPath(topology.workdir),
    `${directory}/services.json`,
  ];
  const { stdout } = await connection.exec(['sh', '-c', LIST_FILES, 'sh', directory], { root: true });
  const paths = stdout.split('\0').filter((path) => parent(path) === directory && !ours.includes(path));
  const found = [];
  for (const path of paths)
    found.push([`config/${baseName(path)}`, (await connection.readFile(path)) ?? ''] as const);
  return found;
}

/** Returns a path below {@link ROOT} as an archive names it. */
const inArchive = (path: string): string => `${ROOT.slice(1)}/${path}`;

function containerOptions({ image, version }: ValidateAction): Docker.ContainerCreateOptions {
  const family = imageFamily(image, version);
  const directories = [family.configDir ?? [], DIRECTORIES.map((directory) => `${ROOT}/${directory}`)].flat();
  return {
    Image: image,
    // The entrypoint of any other image takes Consul's commands, as it takes `agent`.
    ...(family.family === 'plain' ? {} : { Entrypoint: ['consul'] }),
    Cmd: validateArguments(family, directories),
    // Address templates name the host's interfaces.
    HostConfig: { NetworkMode: 'host', UsernsMode: 'host' },
  };
}

/** Returns the exit code and the output of the check. */
async function run(action: ValidateAction, files: Files, context: StepContext) {
  const name = `raftyard-validate-${context.topology.id.slice(0, 8)}`;
  const entries = [...files].map(([path, content]) => [inArchive(path), content] as const);
  const archive = await tarOf(entries, ['', ...DIRECTORIES].map(inArchive));
  try {
    return await runOneOff(context, 'consul validate', { ...containerOptions(action), name }, (container) =>
      container.putArchive(archive, { path: '/' }),
    );
  } catch (error) {
    throw dockerError(
      context.connection.host.name,
      msg`cannot run consul validate in ${action.image}`,
      error,
    );
  }
}

/** Checks a configuration; Consul's warnings become the step's output. @throws RaftyardError invalid-topology with Consul's reason; docker-failed */
export async function validateConfig(action: ValidateAction, context: StepContext): Promise<StepResult> {
  const files: Files = [
    ...(await ownersFiles(action, context)),
    ...action.files.map(
      ({ path, template }) =>
        [
          `${parent(path) === action.directory ? 'config' : 'secret'}/${baseName(path)}`,
          template.replace(/@@raftyard:[\w./-]+@@/g, STAND_IN),
        ] as const,
    ),
    ['options/options.json', optionsFile(action)],
  ];
  const { code, output } = await run(action, files, context);
  const detail = output.replaceAll(`${ROOT}/`, '');
  if (code === 0) {
    context.output(`${detail}\n`);
    return 'done';
  }
  const reason = detail
    .replace(/^Config validation failed: /m, '')
    .replace(/\s+/g, ' ')
    .slice(0, MAX_CHARACTERS);
  throw new RaftyardError(
    'invalid-topology',
    msg`${action.image} rejects the configuration of ${action.hostname}: ${reason || msg`exit code ${code}`}`,
    {
      host: context.connection.host.name,
      hint: msg`No agent was changed. Correct config or services in the document, and apply again.`,
    },
  );
}
