/** Plans the registrar of every node, once the agents run. */

import { companionRunCommand } from '../../../desired/companion.js';
import { desiredImage } from '../../../desired/image.js';
import { CONFIG_LABEL } from '../../../desired/labels.js';
import type { CompanionContainer } from '../../../desired/types.js';
import { sha256Hex } from '../../../digest.js';
import type { Lane, PlanBuilder } from '../../../plan/builder.js';
import type { RegistrarAction } from '../../../plan/capability-data/registrar.js';
import { isLeaderless } from '../../../plan/cluster/leadership.js';
import { type Draft, nodeWorkOf } from '../../../plan/draft.js';
import { companionPullIssues, compareCompanionImage } from '../../../plan/host/companion.js';
import { addFileStep } from '../../../plan/host/file-step.js';
import { fileAt } from '../../../plan/host/files.js';
import { addImageStep } from '../../../plan/host/image.js';
import type { NodeWork } from '../../../plan/host/work.js';
import { commandLine } from '../../../shell/quote.js';
import { makeParent, shownWrite } from '../../../shell/write-file.js';
import { type Message, msg } from '../../../text/index.js';
import type { Topology } from '../../../topology/types.js';
import { resolverPaths } from '../../dns/desired/resolver.js';
import { hostsKnownTo, knowsWrongHost, registrarContainer, settingsTemplate } from '../desired/container.js';
import { drainFiles, enableDrain } from '../desired/drain.js';
import { FORMER_REGISTRAR_IMAGE, registrarImage } from '../desired/image.js';
import { drainUnit, HOSTS_LABEL, LAST_ANSWERS_LABEL, registrarPaths } from '../desired/paths.js';
import { claims, imageIssues, oldImageIssues, registrarBlocker, socketIssue } from './issues.js';
import { gainsLastAnswers } from './last-answers.js';
import { addRedeploy } from './redeploy.js';
import { failingCheckIssues, registrationIssues, removalIssues } from './registrations.js';
import { addRegistrarRemoval, ownRegistrar } from './removal.js';

type Wanted = Pick<Topology, 'image' | 'pull'>;
type Cause = Extract<RegistrarAction, { kind: 'registrar-run' }>['cause'];

const SETTINGS_MODE = 0o600;

const BEFORE: Readonly<Record<Cause, Message>> = {
  missing: msg`there is no registrar`,
  stopped: msg`the registrar is not running`,
  differs: msg`the registrar has a different image, program or settings`,
  settings: msg`the registrar has its previous settings`,
  unit: msg`the unit that takes containers out of DNS at shutdown is missing, disabled or different`,
};

/** The changes that a host's registrar needs. */
interface Need extends Pick<NodeWork, 'node' | 'facts'> {
  readonly cause: Cause;
  readonly container: CompanionContainer;
  readonly program: string;
  /** The settings file to write; absent if it is as it should be. */
  readonly template?: string;
  readonly wanted: Wanted;
  readonly lacksImage: boolean;
  /** Set if this is the first time that a registrar, or this image, is given the Docker socket. */
  readonly first: 'registrar' | 'image' | undefined;
}

const isInArchive = ({ archive, archiveKnown }: Draft['options']): boolean =>
  archive === true && archiveKnown?.registrar === true;

const formerOf = ({ registrar }: NodeWork['facts']): string =>
  registrar?.formerReference ?? FORMER_REGISTRAR_IMAGE;

/** Returns the changes that a host's registrar needs; undefined if it matches the document. */
function needOf({ topology, options }: Draft, current: Wanted, { node, facts }: NodeWork): Need | undefined {
  const paths = registrarPaths(node.workdir);
  const { program = '', image, formerImage, needsUnit } = facts.registrar ?? {};
  const loadsCurrent = formerImage === 'offline' && isInArchive(options);
  const wanted = formerImage === undefined || loadsCurrent ? current : { ...current, image: formerOf(facts) };
  const template = settingsTemplate(topology, node);
  const container = registrarContainer(
    node,
    { image: wanted.image, program, template },
    hostsKnownTo(topology, node),
  );
  const existing = ownRegistrar(node, facts);
  const digest = topology.secure.acl ? options.secrets?.digest(template) : sha256Hex(template);
  const file = fileAt(facts, paths.settings);
  const writes = file === undefined || file.sha256 !== digest || (file.mode & 0o777) !== SETTINGS_MODE;
  const { lacksImage, otherImage } = compareCompanionImage(
    { reference: container.image, digest: desiredImage(wanted).digest, proven: fileAt(facts, paths.proven) },
    loadsCurrent ? undefined : image,
    existing,
  );
  const differs =
    otherImage ||
    knowsWrongHost(topology, existing?.labels[HOSTS_LABEL]) ||
    existing?.labels[CONFIG_LABEL] !== container.labels[CONFIG_LABEL] ||
    fileAt(facts, paths.program)?.sha256 !== program;
  if (existing?.running === true && !differs && !writes && !needsUnit) return undefined;
  const change = differs ? 'differs' : writes ? 'settings' : 'unit';
  return {
    node,
    facts,
    cause: existing === undefined ? 'missing' : existing.running ? change : 'stopped',
    container,
    program,
    ...(writes ? { template } : {}),
    wanted,
    lacksImage,
    first: existing === undefined ? 'registrar' : otherImage || lacksImage ? 'image' : undefined,
  };
}

function addSettings(
  lane: Lane,
  { secure }: Topology,
  { node, facts, template }: Need,
  needs: readonly string[],
): void {
  if (template === undefined) return;
  const { root, settings: path } = registrarPaths(node.workdir);
  const mode = SETTINGS_MODE;
  lane.add(
    secure.acl
      ? { kind: 'secret-file', path, mode, root, template }
      : { kind: 'file', path, mode, content: template },
    {
      title: msg`Write ${path}`,
      before: fileAt(facts, path) === undefined ? msg`absent` : msg`an earlier version`,
      after: msg`${path}, mode ${'600'}`,
      needsRoot: true,
      commands: [
        makeParent(path),
        `${shownWrite(path, mode)}   # ${secure.acl ? 'sent over SSH, not as an argument' : 'content: see the file'}`,
      ],
      undo: msg`destroy removes it`,
      needs,
    },
  );
}

function addRun(lane: Lane, topology: Topology, need: Need, needs: readonly string[]): string {
  const { node, cause, container, program } = need;
  const allowed = topology.secure.acl ? topology.registerContainers?.services : undefined;
  const replaces = cause !== 'missing';
  const unit = need.facts.registrar?.needsUnit && drainUnit(node.clusterId).name;
  const hadLastAnswers = LAST_ANSWERS_LABEL in (ownRegistrar(node, need.facts)?.labels ?? {});
  const unused =
    hadLastAnswers && !(LAST_ANSWERS_LABEL in container.labels) && resolverPaths(node.clusterId).lastAnswers;
  return lane.add(
    {
      kind: 'registrar-run',
      container,
      program,
      cause,
      ...(unit && { unit }),
      ...(unused && { lastAnswers: unused }),
      ...(allowed === undefined ? {} : { allowed }),
    },
    {
      title: replaces
        ? msg`Recreate the registrar of ${node.node}`
        : msg`Start the registrar of ${node.node}`,
      before: BEFORE[cause],
      after: msg`labeled containers are registered as services; ${claims(topology)}`,
      ...(replaces ? { note: msg`Services with allowed names stay registered during the change.` } : {}),
      risk: need.first === undefined ? 'low' : 'medium',
      needsRoot: true,
      commands: [
        ...(unit === undefined ? [] : enableDrain(unit).map((argv) => commandLine(argv))),
        ...(replaces ? [commandLine(['docker', 'rm', '-f', container.name])] : []),
        ...(unused ? [commandLine(['rm', '-rf', unused])] : []),
        ...(allowed === undefined
          ? []
          : ['consul services deregister -id …   # each registrar service whose name is not allowed']),
        `${shownWrite(registrarPaths(node.workdir).program, 0o644)}   # SHA-256 ${program}`,
        commandLine(companionRunCommand(container)),
      ],
      undo: msg`destroy removes it, as does applying without registerContainers`,
      needs,
    },
  );
}

/** Adds the steps of one host's registrar, and returns the last. */
function addSteps(
  builder: PlanBuilder,
  { topology, options }: Draft,
  need: Need,
  needs: readonly string[],
): string {
  const lane = builder.lane(need.node);
  const { image, formerImage, needsUnit } = need.facts.registrar ?? {};
  if (need.lacksImage)
    addImageStep(lane, {
      reference: need.container.image,
      image: desiredImage(need.wanted),
      present: image !== undefined && formerImage === undefined,
      archive: isInArchive(options) && formerImage !== 'platform',
      proven: registrarPaths(need.node.workdir).proven,
    });
  addSettings(lane, topology, need, needs);
  if (needsUnit) for (const file of drainFiles(need.node)) addFileStep(lane, need.facts, file);
  return addRun(lane, topology, need, needs);
}

/**
 * Recreates the registrars that gain last answers, so that names outlast the restarts of agents in the same plan. One whose settings,
 * token or agent the plan still has to repair keeps its usual place.
 * @returns the steps that must succeed before an agent is stopped
 */
export function addEarlyRegistrars(builder: PlanBuilder, draft: Draft): readonly string[] {
  const { topology, datacenters, rollOut } = draft;
  const wanted = registrarImage(topology);
  const works = nodeWorkOf(draft);
  const restartsAgents = works.some(({ need }) => need === 'replace');
  const areTokensKnown =
    !topology.secure.acl || works.some(({ facts }) => typeof facts.acl?.found === 'object');
  const isSettled = areTokensKnown && rollOut.change === 'none' && !datacenters.some(isLeaderless);
  if (wanted === undefined || !restartsAgents || !isSettled) return [];
  const tokens = builder.steps.flatMap(({ id, action }) => (action.kind === 'acl-tokens' ? id : []));
  return works.filter(gainsLastAnswers).flatMap((work) => {
    const need = needOf(draft, wanted, work);
    const isAgentReady =
      work.facts.agent !== undefined && registrarBlocker(work.node, work.facts) === undefined;
    return need !== undefined && need.template === undefined && isAgentReady
      ? addSteps(builder, draft, need, tokens)
      : [];
  });
}

/**
 * Adds the steps that start, recreate or remove registrars, with their issues.
 * @param makeTokens returns the steps after which the tokens exist
 */
export function addRegistrars(
  builder: PlanBuilder,
  draft: Draft,
  makeTokens: (needs: readonly string[]) => readonly string[],
): void {
  const { topology, options, ordered } = draft;
  const ready = [...new Set([...ordered.proven, ...(ordered.given ?? [])])];
  const wanted = registrarImage(topology);
  if (wanted === undefined) {
    for (const { node, facts } of nodeWorkOf(draft))
      if (addRegistrarRemoval(builder.lane(node), facts, 'stays', ready).length > 0)
        for (const issue of removalIssues(facts)) builder.issue(issue);
    return;
  }
  for (const { node, facts } of nodeWorkOf(draft)) addRedeploy(builder.lane(node), facts);
  const changes = nodeWorkOf(draft).flatMap((work) => {
    const blocker = registrarBlocker(work.node, work.facts);
    if (blocker !== undefined) builder.issue(blocker);
    return (blocker === undefined ? needOf(draft, wanted, work) : undefined) ?? [];
  });
  const archive = isInArchive(options);
  const offline = nodeWorkOf(draft).flatMap(({ facts }) =>
    facts.registrar?.formerImage === 'offline' && !archive
      ? { host: facts.host, image: formerOf(facts) }
      : [],
  );
  for (const issue of oldImageIssues(wanted.image, offline)) builder.issue(issue);
  if (changes.length === 0) return;
  const fresh = changes.flatMap(({ node, first }) => (first === 'registrar' ? [node.host] : []));
  const pulling = changes.flatMap(({ facts: { host, registrar }, lacksImage }) =>
    lacksImage && !archive ? [{ host, pullProblem: registrar?.pullProblem }] : [],
  );
  for (const issue of [
    ...(fresh.length === 0 ? [] : [socketIssue(topology, fresh)]),
    ...(changes.some(({ first }) => first !== undefined) ? imageIssues(wanted) : []),
    ...companionPullIssues(desiredImage(wanted), pulling),
    ...changes.flatMap(({ facts }) => [...failingCheckIssues(facts), ...registrationIssues(facts)]),
  ])
    builder.issue(issue);
  const needs = topology.secure.acl ? [...new Set([...ready, ...makeTokens(ready)])] : ready;
  const isPlanned = ({ node }: Need) =>
    builder.stepsOn(node.host).some(({ action }) => action.kind === 'registrar-run');
  for (const need of changes) if (!isPlanned(need)) addSteps(builder, draft, need, needs);
}
