/** Decides whether going back to an older revision needs consent. The rerun of an old pipeline passes `--yes`, and nobody reads its plan. */
import { PROTOCOLS } from '../../topology/listen.js';
import { portOfEntry } from '../../topology/private-ports.js';
import type { Topology } from '../../topology/types.js';
import { CONSUL_ENTRY, subtractPorts } from '../../values/index.js';
import { isOpen } from '../listen.js';
import type { Plan, StepKind } from '../types.js';

type Comparison = (applied: Topology, older: Topology) => boolean;

const privateIn = ({ privatePorts = [] }: Topology): string[] => privatePorts.map(portOfEntry);

/** This also counts a port that nothing uses at the moment, for which the plan has no confirmation. A wider `from` always has one. */
const dropsPrivatePort: Comparison = (applied, older) =>
  subtractPorts(privateIn(applied), privateIn(older)).length > 0 ||
  (privateIn(applied).includes(CONSUL_ENTRY) && !privateIn(older).includes(CONSUL_ENTRY));

const addsPublicPort: Comparison = (applied, older) =>
  subtractPorts(older.publicPorts ?? [], applied.publicPorts ?? []).length > 0;

/** The ports of labeled containers are closed only on hosts with a registrar. */
const dropsRegistrar: Comparison = (applied, older) =>
  applied.registerContainers !== undefined && older.registerContainers === undefined;

const API_REACH: Readonly<Record<Topology['api'], number>> = { loopback: 0, containers: 1, exposed: 2 };

const widensApi: Comparison = (applied, older) => API_REACH[older.api] > API_REACH[applied.api];

const openListeners = ({ hosts }: Topology): string[] =>
  hosts.flatMap(({ advertise, listen }) =>
    PROTOCOLS.flatMap((protocol) => (isOpen(listen?.[protocol]) ? `${advertise} ${protocol}` : [])),
  );

const addsListener: Comparison = (applied, older) =>
  openListeners(older).some((listener) => !openListeners(applied).includes(listener));

const OPENINGS = [dropsPrivatePort, addsPublicPort, dropsRegistrar, widensApi, addsListener];

/** Returns whether an older document opens a port that the applied one keeps closed. */
export const opensPorts: Comparison = (applied, older) => OPENINGS.some((opens) => opens(applied, older));

const OPENS_FIREWALL: ReadonlySet<StepKind> = new Set<StepKind>(['firewall-open', 'firewall-disable']);

/** @param documentOpensPorts see {@link opensPorts} */
export function isRiskyRollback(
  { kind, steps, issues }: Pick<Plan, 'kind' | 'steps' | 'issues'>,
  documentOpensPorts: boolean,
): boolean {
  // An adoption replaces agents that no revision describes, and has no --overwrite.
  if (steps.some(({ action }) => action.kind === 'agent-adopt')) return false;
  const hasConfirmation = issues.some(({ severity }) => severity === 'confirm');
  const opensFirewall = steps.some(({ action }) => OPENS_FIREWALL.has(action.kind));
  // A destroy does not apply the document's settings.
  return hasConfirmation || opensFirewall || (kind === 'apply' && documentOpensPorts);
}
