/** Runs `consul validate` before all other steps of a plan that changes the configuration of an agent with user-defined settings. */
import { imageFamily } from '../../consul/index.js';
import { type ValidateAction, validateArguments } from '../../desired/agent-config/validate.js';
import { type DesiredNode, templateOf } from '../../desired/index.js';
import { groupBy } from '../../group-by.js';
import { oncePer } from '../../memo.js';
import { commandLine } from '../../shell/quote.js';
import { msg } from '../../text/index.js';
import { checkOptions, serviceOptions } from '../../topology/agent-config/services.js';
import type { Service } from '../../topology/types.js';
import { PlanBuilder, stepWith } from '../builder.js';
import type { Phase } from '../draft.js';
import { traitsOf } from '../step-kinds.js';
import type { Step } from '../types.js';

const hasAny = (value: object, { shape }: { readonly shape: object }): boolean =>
  Object.keys(value).some((key) => Object.hasOwn(shape, key));

/** Returns whether a service has keys that only Consul can fully check. */
const hasOptions = (service: Service): boolean =>
  hasAny(service, serviceOptions) || service.checks.some((check) => hasAny(check, checkOptions));

function actionOf({ container, files, secret, services, version, workdir }: DesiredNode): ValidateAction {
  const templates = [
    ...(secret === undefined ? [] : [{ path: secret.path, template: templateOf(secret) }]),
    ...(services?.secret === undefined ? [] : [services.secret]),
  ];
  return {
    kind: 'config-validate',
    image: container.image,
    ...(version === undefined ? {} : { version }),
    hostname: container.hostname,
    command: container.command,
    directory: `${workdir}/config`,
    files: [...files.slice(1).map(({ path, content }) => ({ path, template: content })), ...templates],
  };
}

/** Returns whether a step changes an agent's files, options or image. */
const changesConfiguration = (step: Step, { files }: ValidateAction): boolean =>
  traitsOf(step).createsAgent || files.some(({ path }) => 'path' in step.action && step.action.path === path);

/**
 * Returns the steps with the validations first, after the images that they need. Every host waits for the last validation, which waits for
 * the others, and for its own: steps of a host that cannot be locked are left out.
 */
function validationsFirst(
  steps: readonly Step[],
  images: readonly Step[],
  validations: readonly Step[],
): Step[] {
  const lifted = new Map(images.map((step) => [step.id, step.needs]));
  const bridged = (ids: readonly string[]): string[] => [
    ...new Set(ids.flatMap((id) => lifted.get(id) ?? id)),
  ];
  // Many steps share one list.
  const bridgedOnce = oncePer(bridged);
  const hostOf = new Map(steps.map(({ id, host }) => [id, host]));
  const own = new Map(validations.map(({ id, host }) => [host, id]));
  const last = validations.slice(-1).map(({ id }) => id);
  const others = steps
    .filter(({ id }) => !lifted.has(id))
    .map((step) => {
      const needs = bridged(step.needs);
      const waits = needs.some((id) => hostOf.get(id) === step.host);
      return stepWith(step, {
        needs: waits ? needs : [...new Set([own.get(step.host) ?? [], last, needs].flat())],
        ...(step.startAfter === undefined ? {} : { startAfter: bridgedOnce(step.startAfter) }),
      });
    });
  return [...images.map((step) => ({ ...step, needs: [] })), ...validations, ...others];
}

/** Adds the validations. Documents without `config` and without Consul's own service keys get none. */
export const validateFirst: Phase = (draft) => {
  const extended = new Set(
    draft.topology.datacenters.flatMap(({ nodes }) =>
      nodes.flatMap(({ name, services = [] }) => (services.some(hasOptions) ? name : [])),
    ),
  );
  const lanes = groupBy(draft.steps, ({ host }) => host);
  const wanted = draft.nodes
    .filter((node) => node.config !== undefined || extended.has(node.node))
    .map((node) => ({
      node,
      action: actionOf(node),
      steps: lanes.get(node.host) ?? [],
    }))
    .filter(({ action, steps }) => steps.some((step) => changesConfiguration(step, action)));
  if (wanted.length === 0) return draft;
  const builder = new PlanBuilder();
  const images: Step[] = [];
  for (const [index, { node, action, steps }] of wanted.entries()) {
    const image = steps.filter(
      (step) =>
        traitsOf(step).changes === 'image' &&
        'reference' in step.action &&
        step.action.reference === action.image,
    );
    images.push(...image);
    const command = validateArguments(imageFamily(action.image, action.version), ['DIRECTORY']);
    builder.add(node.host, action, {
      node: node.node,
      title: msg`Validate the configuration of ${node.node}`,
      before: msg`checked with Consul`,
      after: msg`${action.image} accepts its options and files; otherwise no agent and no file is changed`,
      risk: 'none',
      needsRoot: true,
      commands: [commandLine(['docker', 'run', '--rm', '--net=host', action.image, ...command])],
      needs: [...image, ...(index === wanted.length - 1 ? builder.steps : [])].map(({ id }) => id),
    });
  }
  return { ...draft, steps: validationsFirst(draft.steps, images, builder.steps) };
};
