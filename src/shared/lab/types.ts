/** Types of lab experiments. */
import type { Message } from '../text/index.js';
import type { Topology } from '../topology/types.js';

/** An agent on its practice host. */
export interface Agent {
  readonly node: string;
  readonly host: string;
  readonly container: string;
  readonly address: string;
}

/** The agents of the three hosts: the leader first if the cluster has three servers in one datacenter, else in the order of their hosts. */
export type Agents = readonly [Agent, Agent, Agent];

/** A command that is shown exactly as it is run. Without a pattern, its exit code must be 0. */
export interface LabStep {
  /** Explains the command or what its output demonstrates. */
  readonly says: Message;
  readonly host: string;
  /** For bash, as root. */
  readonly command: string;
  /** The output must match the first time. */
  readonly shows?: RegExp;
  /** The command is repeated until its output matches. */
  readonly until?: RegExp;
}

export const LAB_PARTS = ['trial', 'repair'] as const;
export type LabPart = (typeof LAB_PARTS)[number];

export interface Experiment {
  readonly title: Message;
  /** Three sentences. */
  readonly about: Message;
  readonly question: Message;
  readonly answers: readonly Message[];
  /** Index of the correct answer. */
  readonly right: number;
  readonly why: Message;
  /** How its cluster differs from three plain servers. */
  readonly cluster?: (plain: Topology) => Partial<Topology>;
  /** Its steps start the agents: the hosts begin without any. */
  readonly bare?: true;
  steps(agents: Agents, image: string): Readonly<Record<LabPart, readonly LabStep[]>>;
}

export interface StepResult {
  readonly part: LabPart;
  readonly index: number;
  /** `differs`: the output did not match the step's expectation. */
  readonly state: 'running' | 'seen' | 'differs';
  /** Standard output and standard error of the last try. */
  readonly output: string;
  /** Milliseconds since the step began. */
  readonly ms: number;
}

/** The hosts as they were set up for an experiment. */
export interface LabSetup {
  /** Document of the cluster. */
  readonly text: string;
  readonly image: string;
  readonly agents: Agents;
}
