/** Validates services across fields: keys of a check, consent, versions, bootstrap styles. */

import { type Message, msg } from '../text/message.js';
import { durationMs, isDnsLabel } from '../values/index.js';
import { capability, neededFor } from '../versions/index.js';
import { checkCommandEntries } from './agent-config/rules.js';
import { PLACEHOLDER, RESERVED_TEXT, valueProblem } from './agent-config/secrets.js';
import { versionNeeded } from './agent-config/services.js';
import { commandEntries, entriesOf } from './agent-config/values.js';
import type { Draft, DraftNode } from './draft.js';
import type { Path, Report } from './report.js';
import type { DraftCheck, DraftService } from './services-draft.js';
import { type AnyCheckKind, kindsOf } from './services-shape.js';
import { show } from './text.js';

/** Consul's minimum interval; shorter ones are raised to it. https://developer.hashicorp.com/consul/docs/reference/service/health-check */
const MIN_INTERVAL_MS = 1000;
/** With a shorter TTL, a service is busy reporting, and a single late report makes it critical. */
const MIN_TTL_MS = 5000;

const runsCommands = (kind: AnyCheckKind | undefined): boolean => kind === 'script' || kind === 'docker';

const SPELLINGS = [
  ['docker', 'docker_container_id'],
  ['command', 'args'],
  ['script', 'args'],
] as const;

function checkForm(check: DraftCheck, report: Report): AnyCheckKind | undefined {
  const { path, keys } = check;
  const [kind, ...more] = kindsOf(keys);
  if (kind === undefined || more.length > 0) {
    report.add(
      'check-kind',
      path,
      msg`a check must have exactly one of http, tcp, udp, grpc, h2ping, ttl, docker, script and alias_service`,
      {
        at: 'key',
      },
    );
    return kind;
  }
  const unwanted = (key: string, message: Message): void => {
    if (keys.includes(key)) report.add('check-extra', [...path, key], message, { at: 'key' });
  };
  if (kind === 'ttl') {
    unwanted('interval', msg`a ttl check has no interval: the service reports its state`);
    unwanted('timeout', msg`a ttl check has no timeout: the service reports its state`);
  } else if (kind === 'alias')
    unwanted('interval', msg`an alias check has no interval: it follows the state of another service`);
  else if (!keys.includes('interval'))
    report.add('check-interval', path, msg`a ${kind} check needs an interval, such as interval: 10s`);
  for (const [own, consuls] of SPELLINGS)
    if (keys.includes(own))
      unwanted(consuls, msg`${consuls} is Consul’s name for ${own}; use one of the two`);
  if (kind !== 'docker')
    unwanted('command', msg`command is for docker checks only; put the command of a script check in script`);
  else if (!keys.includes('command') && !keys.includes('args'))
    report.add(
      'check-command',
      path,
      msg`a docker check needs a command, such as command: [/bin/sh, -c, 'exit 0']`,
    );
  return kind;
}

function checkTimes({ path, interval, ttl, written }: DraftCheck, report: Report): void {
  if (Number(written['failures_before_warning']) > Number(written['failures_before_critical'] ?? 0))
    report.add(
      'check-extra',
      [...path, 'failures_before_warning'],
      msg`must not be higher than failures_before_critical`,
    );
  const every = interval === undefined ? undefined : durationMs(interval);
  if (every !== undefined && every > 0 && every < MIN_INTERVAL_MS)
    report.warn(
      'interval-short',
      [...path, 'interval'],
      msg`Consul runs a check at most once a second; it uses 1s instead`,
    );
  const lives = ttl === undefined ? undefined : durationMs(ttl);
  if (lives !== undefined && lives > 0 && lives < MIN_TTL_MS)
    report.warn(
      'ttl-short',
      [...path, 'ttl'],
      msg`with a ttl of "${show(ttl ?? '')}", a single late report makes the service critical; 30s is usual`,
    );
}

const CONSENT: Readonly<Record<'script' | 'docker', Message>> = {
  script: msg`script checks run commands inside Consul’s container, and anyone who can change this document or the files on the host can change these commands; to allow script checks, set scriptChecks: true at the top of the document`,
  docker: msg`docker checks need the Docker socket inside Consul’s container, and access to the socket is root access to the host; to allow docker checks, set scriptChecks: true at the top of the document`,
};

function checkConsent(kind: AnyCheckKind | undefined, path: Path, draft: Draft, report: Report): void {
  if (kind !== 'script' && kind !== 'docker') return;
  if (!draft.scriptChecks) report.add('script-checks', path, CONSENT[kind]);
  else if (kind === 'docker')
    report.warn(
      'docker-check',
      [...path, 'docker'],
      msg`for this check, the Docker socket is mounted into Consul’s container: anyone who controls Consul there has root access to the host`,
    );
}

function checkVersion(kind: AnyCheckKind | undefined, path: Path, { image }: Draft, report: Report): void {
  // checkKeyVersions covers the others.
  if (kind === undefined || capability('key', `services.checks.${kind}`) === undefined) return;
  const needed = neededFor(image, 'key', `services.checks.${kind}`);
  if (needed === undefined) return;
  report.add(
    'check-version',
    [...path, kind],
    runsCommands(kind)
      ? msg`${kind} checks need Consul ${needed} or later; earlier versions accept them from anyone who can reach the HTTP API`
      : msg`${kind} checks need Consul ${needed} or later`,
  );
}

function checkKeyVersions(
  { path, written }: DraftService | DraftCheck,
  { image }: Draft,
  report: Report,
): void {
  for (const key of Object.keys(written)) {
    const needed = versionNeeded(image, key);
    if (needed !== undefined)
      report.add('check-version', [...path, key], msg`${key} needs Consul ${needed} or later`, { at: 'key' });
  }
}

/** Parts of a definition in which credentials are common. Tags and metadata are public, and may be named anything. */
const SCANNED = /^(connect|proxy|token|taggedaddresses|checks?\.(header|token|body))(\.|$)/;

/** Reports secrets, and text that would be replaced by one. */
function checkValues({ path, written }: DraftService, report: Report): void {
  for (const entry of entriesOf(written, path)) {
    const { keys, value } = entry;
    const reserved = typeof value === 'string' && value.includes(PLACEHOLDER);
    const scanned = SCANNED.test(keys.join('.'));
    const problem = scanned ? valueProblem(entry) : reserved ? RESERVED_TEXT : undefined;
    if (problem !== undefined) report.add(problem.code, entry.path, problem.message);
  }
}

function checkService(service: DraftService, draft: Draft, report: Report): void {
  const { name, path, tags } = service;
  if (name !== undefined && name !== '' && !isDnsLabel(name))
    report.warn(
      'service-no-dns',
      [...path, 'name'],
      msg`DNS cannot look up "${show(name)}": use letters, digits and inner dashes, at most 63 characters`,
    );
  const needed = service.hasMeta ? neededFor(draft.image, 'key', 'services.meta') : undefined;
  if (needed !== undefined)
    report.add('check-version', [...path, 'meta'], msg`meta needs Consul ${needed} or later`);
  for (const [index, tag] of tags.entries())
    if (tag !== undefined && tags.indexOf(tag) !== index)
      report.warn('duplicate-tag', [...path, 'tags', index], msg`the tag "${show(tag)}" is already listed`);
  const { connect, socket_path: socket, port, ports, address } = service.written;
  if (socket !== undefined && (port ?? address) !== undefined)
    report.add(
      'service-extra',
      [...path, 'socket_path'],
      msg`a service with socket_path cannot have a port or address`,
    );
  if (ports !== undefined && port !== undefined)
    report.add('service-extra', [...path, 'ports'], msg`a service can have port or ports, not both`);
  checkKeyVersions(service, draft, report);
  checkValues(service, report);
  checkCommandEntries(commandEntries(connect), [...path, 'connect'], draft.scriptChecks, report);
  for (const check of service.checks) {
    checkKeyVersions(check, draft, report);
    const kind = checkForm(check, report);
    checkTimes(check, report);
    checkConsent(kind, check.path, draft, report);
    checkVersion(kind, check.path, draft, report);
  }
}

function checkIds({ services }: DraftNode, report: Report): void {
  const seen = new Set<string>();
  for (const { id, path } of services) {
    if (id === undefined) continue;
    if (seen.has(id))
      report.add(
        'duplicate-service',
        path,
        msg`another service of this node has the id "${show(id)}"; each service needs its own id`,
      );
    seen.add(id);
  }
  const checks = new Set<unknown>();
  for (const { path, written } of services.flatMap((service) => service.checks)) {
    const { id } = written;
    if (typeof id === 'string' && checks.has(id))
      report.add(
        'duplicate-check',
        [...path, 'id'],
        msg`another check of this node has the id "${show(id)}"`,
      );
    checks.add(id);
  }
}

/**
 * Checks all rules about services.
 * @param otherCommands something else in the document needs `scriptChecks`
 */
export function checkServices(draft: Draft, report: Report, otherCommands = false): void {
  const nodes = draft.datacenters.flatMap((datacenter) => datacenter.nodes);
  const services = nodes.flatMap((node) => node.services);
  for (const node of nodes) {
    checkIds(node, report);
    if (draft.bootstrap === 'classic' && node.services.length > 0)
      report.add(
        'services-classic',
        [...node.path, 'services'],
        msg`the classic style does not support configuration files, which services require; use robust`,
        { at: 'key' },
      );
  }
  for (const service of services) checkService(service, draft, report);
  const commands = services.some(
    ({ checks, written }) =>
      checks.some(({ keys }) => kindsOf(keys).some(runsCommands)) ||
      commandEntries(written['connect']).length > 0,
  );
  if (draft.scriptChecks && !commands && !otherCommands)
    report.warn('script-checks-unused', ['scriptChecks'], msg`no check runs a command; remove scriptChecks`);
}
