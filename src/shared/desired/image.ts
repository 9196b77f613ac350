/** The source of a node's image, and the part of consul-start.sh that pulls it. */
import { quote } from '../shell/quote.js';
import type { Topology } from '../topology/types.js';
import { parseImage, pullReference, registryOf } from '../values/index.js';
import type { DesiredContainer, DesiredImage } from './types.js';

/** Environment variable with the registry's password, for exported scripts and playbooks. */
export const REGISTRY_PASSWORD = 'CONSUL_REGISTRY_PASSWORD';

/**
 * Returns the path of the file with `DIGEST ID` of an image that was loaded from an archive and verified to be the pinned one: an engine
 * knows only the digests of images that it pulled.
 */
export const verifiedImagePath = (workdir: string): string => `${workdir}/.raftyard/image`;

/** Returns the image that hosts pull, with the document's mirror, registry user and pinned digest applied. */
export function desiredImage({ image, pull }: Pick<Topology, 'image' | 'pull'>): DesiredImage {
  const { digest } = parseImage(image);
  return {
    from: pullReference(image, pull?.mirror),
    ...(digest === undefined ? {} : { digest }),
    ...(pull?.user === undefined ? {} : { user: pull.user }),
  };
}

/**
 * Returns the shell function that pulls with the password from the environment. It uses a temporary Docker configuration, so the password
 * is not stored.
 */
function pullFunction({ from, user }: DesiredImage): string[] {
  if (user === undefined) return [];
  return [
    `# As ${user.replace(/[^\x21-\x7e]/g, '?')}: with the password in ${REGISTRY_PASSWORD}, which is not stored, or with an existing Docker login.`,
    'pull() (',
    `  [ -n "\${${REGISTRY_PASSWORD}:-}" ] || exec docker pull "$1"`,
    '  login=$(mktemp -d)',
    '  trap \'rm -rf "$login"\' EXIT',
    `  printf '%s' "$${REGISTRY_PASSWORD}" |`,
    `    docker --config "$login" login --username ${quote(user)} --password-stdin ${quote(registryOf(from))} >/dev/null &&`,
    '    docker --config "$login" pull "$1"',
    ')',
    '',
  ];
}

/** Returns the shell test whether the host has the image: by name, or by digest if it is pinned. */
function presence(run: string, { digest }: DesiredImage, proven: string): { lines: string[]; test: string } {
  if (digest === undefined) return { lines: [], test: `docker image inspect ${run} >/dev/null 2>&1` };
  return {
    lines: [
      '# The image is pinned, so its digest must match the document.',
      'pinned() {',
      `  docker image inspect --format '{{range .RepoDigests}}{{println .}}{{end}}' ${run} 2>/dev/null |`,
      `    grep -q ${quote(`@${digest}$`)} && return`,
      '  # For an image loaded from an archive, Raftyard recorded the verified digest.',
      `  id=$(docker image inspect --format '{{.Id}}' ${run} 2>/dev/null) &&`,
      `    [ "$(cat ${quote(proven)} 2>/dev/null)" = "${digest} $id" ]`,
      '}',
      '',
    ],
    test: 'pinned',
  };
}

/**
 * Returns the shell functions that get an image if it is missing; `get_image` is the one to call.
 * @param reference the name under which containers run it
 * @param proven path of the record of a verified image, as in {@link verifiedImagePath}
 */
export function imageFunctions(reference: string, image: DesiredImage, proven: string): string[] {
  const run = quote(reference);
  const from = quote(image.from);
  const { lines, test } = presence(run, image, proven);
  return [
    ...pullFunction(image),
    ...lines,
    'get_image() {',
    `  if ! ${test}; then`,
    `    say ${quote(`Pulling ${image.from}`)}`,
    `    ${image.user === undefined ? 'docker pull' : 'pull'} ${from}`,
    ...(image.from === reference ? [] : [`    docker tag ${from} ${run}`]),
    '  fi',
    '}',
  ];
}

/** Returns the part of consul-start.sh that defines `get_image`, and ends a run that only pulls. */
export function getImage(container: DesiredContainer, image: DesiredImage, workdir: string): string[] {
  return [
    ...imageFunctions(container.image, image, verifiedImagePath(workdir)),
    'if [ "$only" = image ]; then',
    '  get_image',
    '  exit 0',
    'fi',
  ];
}
