import { COMPANION_HOST_CONFIG, COMPANION_USER } from '../desired/companion.js';
import { CHECK_ONLY, entrypointPath, writeEntrypoint } from '../desired/entrypoint.js';
import { imageFunctions, verifiedImagePath } from '../desired/image.js';
import { DOCKER_SOCKET, mountText, parent } from '../desired/index.js';
import { refuseIgnoredWal } from '../desired/log-store.js';
import { ownerOf, runtimeLists } from '../desired/runtime.js';
import { ownVolume } from '../desired/script-runtime.js';
import type { CompanionContainer, DesiredMount, DesiredNode, SecretFile } from '../desired/types.js';
import { commandLine, quote } from '../shell/quote.js';
import { defined } from '../values/defined.js';
import { setupParts } from './capabilities.js';
import { hostFolders } from './host-folders.js';
import { imageCommands, imageSection } from './image.js';
import { belowWorkdir, type ExportInput, filesOf, octal } from './nodes.js';
import { checkSection, membersInContainer, omissionSection, orderSection } from './readme.js';
import { keyCommands, keySection, restartNote, startCommands } from './secrets.js';
import { reloadInContainer, servicesSection } from './services.js';
import { setupFiles } from './setup/host-script.js';
import { setupOverview } from './setup/readme.js';
import { code, page, plainText, shellBlock } from './text.js';
import type { ExportedFile } from './types.js';
import { yamlText } from './yaml.js';

/** Key of the named volume in the compose file. */
const VOLUME = 'data';

/** Variable with the group ID of the host's Docker socket. */
const DOCKER_GROUP = 'DOCKER_GID';

/** Escapes dollar signs: Compose replaces `$NAME` in every value; `$$` is a dollar. */
const dollar = (text: string): string => text.replaceAll('$', '$$$$');

const dollars = (values: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(values).map(([key, value]) => [key, dollar(value)]));

function volumeEntry(mount: DesiredMount): string {
  return dollar(mountText(mount, mount.type === 'volume' ? VOLUME : mount.source));
}

function service({ container, secret }: DesiredNode): Record<string, unknown> {
  return {
    image: dollar(container.image),
    ...(secret === undefined
      ? {}
      : {
          depends_on: { secrets: { condition: 'service_completed_successfully' } },
          entrypoint: [dollar(entrypointPath(secret, container.image))],
        }),
    container_name: dollar(container.name),
    hostname: dollar(container.hostname),
    network_mode: container.networkMode,
    userns_mode: container.usernsMode,
    restart: container.restart,
    labels: dollars(container.labels),
    ...(container.logOptions === undefined
      ? {}
      : { logging: { driver: 'json-file', options: container.logOptions } }),
    ...(container.runtime?.openFiles === undefined
      ? {}
      : { ulimits: { nofile: container.runtime.openFiles } }),
    ...Object.fromEntries(runtimeLists(container).map(({ compose, values }) => [compose, values])),
    ...(container.dockerUser === undefined
      ? defined({ user: ownerOf(container) })
      : { user: `${dollar(container.dockerUser)}:\${${DOCKER_GROUP}}` }),
    ...(container.env.length === 0 ? {} : { environment: container.env.map(dollar) }),
    ...(container.mounts.length === 0 ? {} : { volumes: container.mounts.map(volumeEntry) }),
    ...(container.command.length === 0 ? {} : { command: container.command.map(dollar) }),
  };
}

/**
 * Returns the service that tries the entrypoint before an agent with secrets starts, so that `compose up` itself fails without them. Needs
 * Compose 1.29 or later.
 */
function secretsTest({ container }: DesiredNode, secret: SecretFile): Record<string, unknown> {
  const directory = parent(secret.path);
  const check = commandLine([entrypointPath(secret, container.image), CHECK_ONLY]);
  const advice = `${directory} is not ready: run the commands in README.md first.`;
  return {
    image: dollar(container.image),
    network_mode: 'none',
    userns_mode: container.usernsMode,
    // With SELinux, relabeling the directory would deny the running agent access to it.
    security_opt: ['label=disable'],
    volumes: [dollar(`${directory}:${directory}:ro`)],
    entrypoint: ['sh', '-c'],
    command: [dollar(`${check} || { echo ${quote(advice)} >&2; exit 1; }`)],
  };
}

/** The profile keeps a plain `compose up` from starting a companion before the set-up script has written its files. */
function companionService({
  name,
  image,
  command,
  labels,
  binds,
  capAdd,
}: CompanionContainer): Record<string, unknown> {
  const host = COMPANION_HOST_CONFIG;
  return {
    profiles: ['companions'],
    image: dollar(image),
    container_name: dollar(name),
    user: COMPANION_USER,
    read_only: host.ReadonlyRootfs,
    network_mode: host.NetworkMode,
    userns_mode: host.UsernsMode,
    restart: host.RestartPolicy.Name,
    cap_drop: host.CapDrop,
    ...defined({ cap_add: capAdd }),
    security_opt: host.SecurityOpt,
    logging: { driver: host.LogConfig.Type, options: host.LogConfig.Config },
    labels: dollars(labels),
    volumes: binds.map(dollar),
    command: command.map(dollar),
  };
}

function composeFile(input: ExportInput, node: DesiredNode): string {
  const companions = setupParts(input, node).flatMap((part) => Object.entries(part.companions ?? {}));
  const { volume, secret } = node;
  const value = {
    services: {
      consul: service(node),
      ...(secret === undefined ? {} : { secrets: secretsTest(node, secret) }),
      ...Object.fromEntries(companions.map(([name, container]) => [name, companionService(container)])),
    },
    ...(volume === undefined
      ? {}
      : { volumes: { [VOLUME]: { name: dollar(volume.name), labels: dollars(volume.labels) } } }),
  };
  return yamlText(value, {
    comment: `Consul ${node.role} ${node.node} on ${node.host}, for Docker Compose. Written by Raftyard.`,
  });
}

/**
 * Returns `.env` with the project's name: without it Compose uses the folder's, which may have no character that it allows. Compose 1 does
 * not know `name` in the compose file.
 */
function environmentFile({ clusterId }: DesiredNode): string {
  return `COMPOSE_PROJECT_NAME=raftyard-${clusterId
    .slice(0, 8)
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, '-')}\n`;
}

/** Returns the command that copies a file of this folder to its path below the working directory. */
const put = (node: DesiredNode, path: string, mode: number): string =>
  commandLine(['install', '-m', octal(mode), path, `${node.workdir}/${path}`]);

/** Returns the files beside compose.yaml, by their paths below the working directory. */
function besides(node: DesiredNode): ExportedFile[] {
  return filesOf(node).configuration.map(({ path, mode, content }) => ({
    path: belowWorkdir(node, path),
    mode,
    content,
  }));
}

/** Returns the commands that write the entrypoint, for which the image has to be on the host. */
function entrypointCommands({ secret, container: { image } }: DesiredNode): string[] {
  if (secret === undefined) return [];
  return [
    `docker image inspect ${quote(image)} >/dev/null 2>&1 || docker pull ${quote(image)}`,
    ...writeEntrypoint(secret, image),
  ];
}

function copyFiles(node: DesiredNode): string[] {
  const files: { readonly path: string; readonly mode: number }[] = [
    { path: 'compose.yaml', mode: 0o644 },
    { path: '.env', mode: 0o644 },
    ...besides(node),
  ];
  const target = (path: string): string => `${node.workdir}/${path}`;
  const directories = [...new Set(files.map(({ path }) => parent(target(path))))];
  return [
    commandLine(['install', '-d', '-m', '0755', ...directories]),
    ...files.map(({ path, mode }) => put(node, path, mode)),
    ...(node.container.dockerUser === undefined
      ? []
      : [`echo "${DOCKER_GROUP}=$(stat -c %g ${DOCKER_SOCKET})" >> ${quote(target('.env'))}`]),
  ];
}

/** Returns the commands that precede `up -d`, once the host has the files and the image. */
const beforeUp = (node: DesiredNode, compose: string): string[] => [
  ...entrypointCommands(node),
  commandLine(['cd', node.workdir]),
  ...ownVolume(node.container).flatMap((command) => [`${compose} up --no-start`, command]),
];

const install = (node: DesiredNode): string[] => [
  ...copyFiles(node),
  ...keyCommands(node),
  ...imageCommands(node),
  ...beforeUp(node, 'docker compose'),
  'docker compose up -d        # or: docker-compose up -d',
];

/** Returns the same for the set-up script, which has installed the secrets. */
function startAgent(node: DesiredNode): string[] {
  const guard = node.role === 'server' ? ['[ "$replaces" = no ] || need_servers'] : [];
  return [
    'if ! is_up_to_date && agent_listens 2>/dev/null; then replaces=yes; else replaces=no; fi',
    ...guard,
    ...refuseIgnoredWal(node),
    'cd "$here"',
    ...copyFiles(node),
    'if is_up_to_date; then docker start "$container" >/dev/null; else',
    ...imageFunctions(node.container.image, node.image, verifiedImagePath(node.workdir)),
    'get_image',
    ...beforeUp(node, '$compose'),
    'compose_up consul',
    'fi',
    ...guard,
  ];
}

function hostReadme(node: DesiredNode): string[] {
  const kept =
    node.volume === undefined
      ? 'Data is stored in an anonymous volume and is lost when Compose recreates the container. 数据保存在匿名卷中，重建容器后会丢失。'
      : `Data is stored in the volume ${code(node.volume.name)}; ${code('docker compose down')} keeps it, ${code('down -v')} removes it. 数据保存在命名数据卷中。`;
  return [
    'Run as root on this host, in this directory (paths in compose.yaml refer to the working directory):',
    '在该主机上进入本目录，以 root 身份执行：',
    shellBlock(startCommands(node, install(node))),
    kept,
    ...(node.container.logOptions === undefined
      ? []
      : [
          `${code('logging')} limits the log size with the json-file driver. Remove it if the host uses another logging driver. ${code('logging')} 使用 json-file 驱动限制日志大小；若主机使用其他日志驱动，请删除该项。`,
        ]),
    ...(node.secret === undefined
      ? []
      : [
          `The agent starts only if the ${code('secrets')} service confirms that the secret file is complete. If it does not start, see ${code('docker compose logs secrets')}. 仅当 ${code('secrets')} 服务确认凭据文件完整后，agent 才会启动。`,
        ]),
    ...restartNote(node),
    ...(node.role === 'server'
      ? [
          `Compose recreates the container when compose.yaml changes. In a running cluster, update one server at a time, and only while ${code(commandLine(membersInContainer(node)))} lists all servers as alive. 文件有变化时 Compose 会重建容器：请逐台进行，并确认所有 server 均为 alive。`,
        ]
      : []),
    `Compose fails if a container named ${code(node.container.name)} already exists. If Raftyard or its script created it, remove it first with ${code(`docker rm -f ${node.container.name}`)}. 若已有同名容器，需先删除。`,
  ];
}

function serviceLines(node: DesiredNode): string[] {
  const file = node.services?.file;
  if (file === undefined) return [];
  const change = put(node, belowWorkdir(node, file.path), file.mode);
  return servicesSection(node, file.path, [change], reloadInContainer(node));
}

function overview(input: ExportInput): string {
  const { topology, nodes } = input;
  return page([
    `# ${plainText(topology.name)}: Docker Compose`,
    'Generated by Raftyard. Each host has a directory with `compose.yaml`, `.env` (the project name), the container’s configuration files, and a README with the start and firewall commands. The agents have the same options as those that Raftyard creates.',
    '每台主机对应一个目录，内含 `compose.yaml`、`.env`、容器需要的配置文件和说明（包括防火墙命令）。',
    ...imageSection(nodes, { script: input.setup }),
    ...keySection(input),
    ...omissionSection(input),
    ...(input.setup
      ? setupOverview(input)
      : [...orderSection(topology.bootstrap, nodes), ...checkSection(input, membersInContainer)]),
  ]);
}

/** Returns a folder for each host with compose.yaml and what it needs, and a README above them with the start order. */
export function composeFiles(input: ExportInput): ExportedFile[] {
  const files = (node: DesiredNode): ExportedFile[] => [
    { path: 'compose.yaml', mode: 0o644, content: composeFile(input, node) },
    { path: '.env', mode: 0o644, content: environmentFile(node) },
    ...besides(node),
    ...setupFiles(input, node, startAgent),
  ];
  return hostFolders(input, overview(input), files, hostReadme, serviceLines);
}
