/** What a capability contributes to exports. */

import type { CompanionContainer, DesiredNode } from '../../desired/types.js';
import type { Task, Variables } from '../../export/ansible/tasks.js';
import type { ExportInput } from '../../export/nodes.js';
import type { ExportedFile, Omission } from '../../export/types.js';
import type { Topology } from '../../topology/types.js';

export interface AnsibleExport {
  /** Returns its paragraphs of the README, given any node. */
  readonly readme: (node: DesiredNode) => readonly string[];
  readonly variables: (node: DesiredNode) => Variables;
  readonly ufwRules: ((node: DesiredNode) => readonly string[]) | null;
  /** Run on every host before its agent starts. */
  readonly tasks: readonly Task[];
  /** Returns the plays that run once the cluster has quorum. */
  readonly plays: ((nodes: readonly DesiredNode[]) => readonly object[]) | null;
}

/** A capability's share of a host's consul-setup.sh. Its commands can call the functions of export/setup. */
export interface SetupPart {
  /** The names of the tokens that it needs on this host if ACLs are on. */
  readonly tokens?: readonly string[];
  /** The files that it reads beside the script. */
  readonly files?: readonly ExportedFile[];
  /** Its containers, by the names of their Compose services. */
  readonly companions?: Readonly<Record<string, CompanionContainer>>;
  /** Commands that may refuse a step before it changes anything. */
  readonly check?: readonly string[];
  readonly pull?: readonly string[];
  /** Commands for a host whose ufw is active. */
  readonly ufw?: readonly string[];
  /** Commands that precede the agent's start. */
  readonly start?: readonly string[];
  /** Commands for when the tokens exist. */
  readonly join?: readonly string[];
  /** A command that succeeds if those have run. */
  readonly joined?: string;
  /** Commands that run on one host at a time. */
  readonly finish?: readonly string[];
  readonly verify?: readonly string[];
  /** Its section of the host's README, instead of `beforeStart` and `afterStart`. */
  readonly readme?: () => readonly string[];
}

export interface ExportPart {
  /** Returns what the export leaves out. @param setup whether it has the set-up scripts */
  readonly omissions: ((topology: Topology, setup: boolean) => readonly Omission[]) | null;
  readonly setup: ((input: ExportInput, node: DesiredNode) => SetupPart) | null;
  /** Returns its files in a host's folder. */
  readonly files: ((node: DesiredNode) => readonly ExportedFile[]) | null;
  /** Returns the section of a host's README that precedes the start of the agent. */
  readonly beforeStart: ((node: DesiredNode) => readonly string[]) | null;
  /** Returns the section at the end of a host's README. */
  readonly afterStart: ((node: DesiredNode) => readonly string[]) | null;
  /** How the playbook installs its files. */
  readonly ansible: AnsibleExport | null;
}
