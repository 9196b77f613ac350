/**
 * An incident of a blind measurement. It comes from a public thread, was chosen without sight of the doctor's rules, and declares its cause
 * in words instead of as a code. The causes are model-labelled.
 */
import type { Node } from '../node.js';
import type { Scene } from '../scene.js';
import type { Form, Shape } from '../types.js';

export interface BlindIncident {
  readonly name: string;
  /** `ended`: the cluster is healthy again before the doctor runs. */
  readonly kind: 'application' | 'load' | 'ended';
  /** The address of the public thread. */
  readonly source: string;
  readonly symptom: string;
  /** One sentence that names the node. */
  readonly cause: string;
  /** How the rebuilt incident differs from the thread, besides its size and its stand-in programs. */
  readonly adapted?: string;
  /** The agent that the doctor is given as an address: 1 for node1, and so on. */
  readonly affected: number;
  readonly shape: Shape;
  readonly form: Exclude<Form, 'managed'>;
  /** Returns what Consul or the application showed. It never asks the doctor. */
  produce(scene: Scene, ...nodes: [Node, Node, Node]): Promise<string>;
}

/** A cluster that works, in the shape of public files, and also chosen without sight of the rules. `produce` proves that it works. */
export interface UntidySetUp extends Pick<BlindIncident, 'name' | 'affected' | 'shape' | 'form' | 'produce'> {
  readonly kind: 'healthy';
  /** The files that gave it its shape. Its applications, leftovers and history are invented. */
  readonly sources: readonly string[];
  /** What its owner lives with. */
  readonly untidy: string;
}

export type BlindCase = BlindIncident | UntidySetUp;

/** The most hosts that an incident may need. */
export const MOST_HOSTS = 3;

export const WITH_TWO_CLIENTS: Shape = { servers: 1, clients: 2 };
