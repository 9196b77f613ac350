/** Parses a text into a topology, with all findings. */

import { hooks } from '../capabilities/contract/index.js';
import { msg } from '../text/message.js';
import { defined } from '../values/defined.js';
import { isIpAddress, MAX_DATACENTERS, MAX_HOSTS } from '../values/index.js';
import { DEFAULT_IMAGE } from '../versions/index.js';
import { configOf } from './agent-config/keys.js';
import { checkConfigs } from './agent-config/rules.js';
import { checkAgentOptions } from './agent-options.js';
import { DOCUMENT_PARTS } from './capabilities.js';
import { checkCertificateLifetime } from './certificate-lifetime.js';
import { expandGroups } from './client-groups.js';
import { baseUrl } from './connection.js';
import { crossCheck } from './crosscheck.js';
import { withDefaults } from './defaults.js';
import { type Draft, defaultContainer, draftOf } from './draft.js';
import { DOCUMENT_VERSION, FORMATS } from './format.js';
import { fields, isFields, list } from './lenient.js';
import { checkNetworks } from './networks.js';
import { checkPull } from './pull.js';
import type { Report } from './report.js';
import { checkRetired } from './retired.js';
import { checkRisks, checkSecure } from './risks.js';
import { addressDocumentSchema, checkShape, documentSchema, type WrittenDocument } from './schema.js';
import { omittedParts } from './secure-parts.js';
import { checkServices } from './services.js';
import { omitsBodies, servicesFrom } from './services-shape.js';
import { readSettings } from './setting-kinds.js';
import { SETTINGS } from './settings.js';
import { inheritedSsh } from './shared-ssh.js';
import { readSource, type Source } from './source.js';
import { show } from './text.js';
import { advertisedBy, type TunnelSettings, tunnelOf } from './tunnel.js';
import type { Finding, Host, ReadResult, SshSettings, Topology } from './types.js';
import { withTypingCauses } from './typing-slips.js';

type WrittenHost = WrittenDocument['hosts'][number];

/** Returns the default for using the SSH agent: only if there is no identity or password. */
export function defaultAgent(ssh: { identity?: string | undefined; password?: string | undefined }): boolean {
  return ssh.identity === undefined && ssh.password === undefined;
}

/**
 * Returns the settings with Raftyard's defaults: root, port 22, SSH agent; `open` lists defaulted fields, also those of complete settings.
 */
export function sshSettings(given: WrittenHost['ssh'] | Partial<SshSettings> = {}): SshSettings {
  const { client, user, port, identity, agent, password, passphrase, sudoPassword, hostKeys, jump } = given;
  const left = 'open' in given ? given.open : undefined;
  const open = [
    ...(user === undefined || left?.includes('user') === true ? (['user'] as const) : []),
    ...(port === undefined || left?.includes('port') === true ? (['port'] as const) : []),
  ];
  return {
    ...defined({ client }),
    user: user ?? 'root',
    port: port ?? 22,
    ...(open.length === 0 ? {} : { open }),
    ...defined({ identity }),
    agent: agent ?? defaultAgent(given),
    ...defined({ password, passphrase, sudoPassword }),
    hostKeys: [...(hostKeys ?? [])],
    jump: [...(jump ?? [])],
  };
}

/** Returns the address if it is an IP address; empty for a name, which is enough for a jump host. */
export function defaultAdvertise(address: string): string {
  return isIpAddress(address) ? address : '';
}

function hostFrom(
  written: WrittenHost,
  shared: WrittenDocument['ssh'],
  tunnel: TunnelSettings | undefined,
): Host {
  const { name, address, advertiseWan, httpApi, token, unmanaged, listen, runtime } = written;
  const outside = written.advertise ?? defaultAdvertise(address);
  const ofTunnel = defined({ address: written.tunnelAddress, endpoint: written.tunnelEndpoint });
  return {
    name,
    address,
    ...advertisedBy({ outside, ...ofTunnel }, tunnel),
    ...defined({ advertiseWan, httpApi, token, unmanaged, listen, runtime }),
    ssh: sshSettings(inheritedSsh(shared, written)),
  };
}

function topologyFrom(written: WrittenDocument): Topology {
  const withoutBodies = omitsBodies(written);
  const settings = readSettings(SETTINGS, withDefaults(written));
  return {
    version: written.raftyard,
    id: written.id.toLowerCase(),
    ...settings,
    ...omittedParts(written),
    datacenters: written.datacenters.map((datacenter) => ({
      name: datacenter.name,
      nodes: datacenter.nodes.map((node) => ({
        name: node.name,
        host: node.host,
        role: node.role ?? 'server',
        bootstrap: node.bootstrap ?? false,
        container: node.container ?? defaultContainer(node.name),
        agentOptions: node.agentOptions ?? [],
        ...configOf(node.config),
        ...servicesFrom(node.services, withoutBodies),
      })),
    })),
    hosts: written.hosts.map((host) => hostFrom(host, written.ssh, tunnelOf(settings))),
  };
}

/** Reports an unsupported document version as the only finding, since the rules of this version do not apply. */
function refuseVersion(value: unknown, report: Report): boolean {
  if (!isFields(value)) {
    const message =
      value === undefined
        ? msg`the document is empty; a topology begins with raftyard: ${DOCUMENT_VERSION}`
        : msg`the document must be a mapping (key: value); a topology begins with raftyard: ${DOCUMENT_VERSION}`;
    report.add('not-a-topology', [], message, { place: { line: 1, column: 1 } });
    return true;
  }
  const version: unknown = value['raftyard'];
  if (version === undefined || FORMATS.some((format) => format === version)) return false;
  if (typeof version === 'number' && version > DOCUMENT_VERSION) {
    report.add(
      'future-version',
      ['raftyard'],
      msg`this document has version ${version}, and this version of Raftyard reads versions up to ${DOCUMENT_VERSION}: update Raftyard`,
    );
  } else {
    const message =
      typeof version === 'object'
        ? msg`the version must be the number ${DOCUMENT_VERSION}`
        : msg`the version must be the number ${DOCUMENT_VERSION}, not ${typeof version === 'string' ? msg`"${show(version)}"` : String(version)}`;
    report.add('bad-version', ['raftyard'], message);
  }
  return true;
}

/**
 * Reads and validates a document in one pass: every finding has a code, a path, a line and a column (1-based), errors and warnings alike.
 * Never throws; `topology` is present only without errors, with all defaults filled in. At most 201 findings, the last of which is the
 * number of omitted ones.
 */
export function readTopology(text: string): ReadResult {
  const { topology, findings } = readExpanded(text);
  return { ...defined({ topology }), findings };
}

function readExpanded(text: string): ReadResult & Pick<Source, 'value' | 'readable'> & { draft: Draft } {
  const source = readSource(text);
  const { value, problems, origin } = expandGroups(source.value);
  for (const { code, path, message } of problems) source.report.add(code, path, message);
  source.report.redirect(origin);
  const draft = draftOf(value, origin);
  const result = checkSource({ ...source, value }, draft);
  return {
    ...result,
    findings: withTypingCauses(text, result.findings),
    value,
    readable: source.readable,
    draft,
  };
}

function isOversized(value: unknown): boolean {
  const sizes = list(fields(value)['datacenters']).map(
    (datacenter) => list(fields(datacenter)['nodes']).length,
  );
  return sizes.length > MAX_DATACENTERS || sizes.reduce((sum, size) => sum + size, 0) > MAX_HOSTS;
}

function checkAddressDocument(value: unknown, report: Report): ReadResult {
  const written = checkShape(addressDocumentSchema, value, report);
  const findings = report.findings();
  if (written === undefined || report.hasErrors) return { findings };
  const topology: Topology = {
    version: written.raftyard,
    id: written.id.toLowerCase(),
    ...readSettings(SETTINGS, { ...written, image: DEFAULT_IMAGE }),
    connection: { ...written.connection, address: baseUrl(written.connection.address) },
    datacenters: [],
    hosts: [],
  };
  return { topology, findings };
}

/** Validates an already parsed text; findings are added to its report. */
function checkSource({ value, report, readable }: Source, draft: Draft): ReadResult {
  if (!readable || refuseVersion(value, report)) return { findings: report.findings() };
  if (isOversized(value)) {
    report.add(
      'too-many',
      ['datacenters'],
      msg`a topology has at most ${MAX_DATACENTERS} datacenters and ${MAX_HOSTS} nodes`,
      { at: 'key' },
    );
    return { findings: report.findings() };
  }
  if ('connection' in fields(value)) return checkAddressDocument(value, report);
  const written = checkShape(documentSchema, value, report);
  checkRetired(value, report);
  crossCheck(draft, report);
  checkRisks(draft, report);
  checkNetworks(value, draft, report);
  checkAgentOptions(value, report);
  checkSecure(draft, report);
  checkCertificateLifetime(draft, report);
  checkServices(draft, report, checkConfigs(value, report));
  checkPull(value, report);
  for (const check of hooks(DOCUMENT_PARTS, 'check')) check(value, draft, report);
  const findings = report.findings();
  if (written === undefined || report.hasErrors) return { findings };
  return { topology: topologyFrom(written), findings };
}

export interface DocumentModel {
  /** False if the text is not a readable YAML mapping, or has too many datacenters or nodes: the other parts are then empty. */
  readonly readable: boolean;
  /** Values as written, without defaults and with the members of client groups; for forms. */
  readonly value: Readonly<Record<string, unknown>>;
  /** Datacenters, nodes and hosts, as far as readable. */
  readonly draft: Draft;
  readonly findings: readonly Finding[];
  /** Present only if there are no errors. */
  readonly topology?: Topology;
}

/** Parses a text for an editor. Never throws. */
export function readModel(text: string): DocumentModel {
  const { value, readable, draft, topology, findings } = readExpanded(text);
  // An editor must not try to draw it.
  if (isOversized(value)) return { readable: false, value: {}, draft: draftOf(undefined), findings };
  return {
    readable: readable && isFields(value),
    value: fields(value),
    draft,
    findings,
    ...defined({ topology }),
  };
}
