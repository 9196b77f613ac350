/** What an entry of the table of incidents declares. */
import type { FindingCode } from '../../src/shared/doctor/codes.js';
import type { Secure } from '../../src/shared/topology/types.js';
import type { Node } from './node.js';
import type { Scene } from './scene.js';

export const FORMS = ['unit', 'container', 'managed'] as const;
export type Form = (typeof FORMS)[number];

/** How the cluster is named to the doctor. */
export type Access = 'host' | 'document' | 'address';

/** The agents of an incident, each on its own host: the servers, then the clients, then the server of dc2. */
export interface Shape extends Partial<Secure> {
  readonly servers: number;
  readonly clients?: number;
  readonly secondary?: true;
}

export interface Cause {
  /** Several if the table of codes has more than one true name for it. */
  readonly code: FindingCode | readonly FindingCode[];
  /** 1 for node1, and so on. Absent if the cause is not on one node. */
  readonly node?: number;
  /** The code is that of a fault, but no harm shows: in any view, or by address. */
  readonly onlyRisk?: true | 'by address';
}

/** The operator's part of a repair. */
export interface Mending {
  /** What only an operator can do, such as issuing a certificate. It precedes the doctor's repair. */
  first?(): Promise<unknown>;
  /** What the notes of the printed commands leave to the operator. */
  afterCommands?(): Promise<unknown>;
  /** Used if the doctor offers no repair. By default, the agents that are stopped or misconfigured start with their right configuration. */
  otherwise?(): Promise<unknown>;
  /** What must hold after the repair, besides the health of the cluster. */
  isMended?(): Promise<boolean>;
}

export interface Incident {
  /** Those of the study that led to `doctor` begin with their number there. */
  readonly name: string;
  readonly shape: Shape;
  /** The first finding must be one of them, and each must be found. Empty for a healthy cluster. */
  readonly causes: readonly Cause[];
  /** The node whose API shows the causes, if there is one. */
  readonly address?: number | undefined;
  /** The first minor version of Consul 1 whose API does. */
  readonly addressSince?: number;
  /** Default: `unit` and `container`. */
  readonly forms?: readonly Form[];
  /** The first minor version of Consul 1 that has it. */
  readonly since?: number;
  /** The operator confirms that what the doctor asks about is permanently gone. */
  readonly gone?: true;
  /** Returns when Consul itself shows the incident. It never asks the doctor. */
  // biome-ignore lint/suspicious/noConfusingVoidType: most incidents return nothing
  produce(scene: Scene, ...nodes: [Node, Node, Node, Node]): Promise<Mending | void>;
}

export const formsOf = ({ forms = ['unit', 'container'] }: Incident): readonly Form[] => forms;

export const minorOf = (version: string): number =>
  version.startsWith('1.') ? Number(version.split('.')[1]) : Number.POSITIVE_INFINITY;

export const existsIn = ({ since = 0 }: Incident, version: string): boolean => minorOf(version) >= since;

export const hostsOf = ({ servers, clients = 0, secondary }: Shape): number =>
  servers + clients + (secondary ? 1 : 0);

export const ONE_SERVER: Shape = { servers: 1 };
export const WITH_CLIENT: Shape = { servers: 1, clients: 1 };
export const THREE_SERVERS: Shape = { servers: 3 };
