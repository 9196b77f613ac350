import type { Command } from 'commander';

/** An argument or an option. */
interface Input {
  name: string;
  short?: string;
  value?: 'required' | 'optional';
  mandatory?: true;
  variadic?: true;
  choices?: string[];
}

export type Commands = Record<string, { aliases: string[]; arguments: Input[]; options: Input[] }>;

/** The `$defs` of a JSON Schema. */
export type Definitions = Record<string, object>;

/** A file of tests/fixtures/released. */
export interface Release {
  commands: Commands;
  /** The definitions that commands print; the others are their parts. */
  outputs: string[];
  definitions: Definitions;
}

export function commandsOf(program: Command): Commands;
export function lostCommands(released: Commands, current: Commands): string[];
export function lostFields(released: Release, current: Definitions): string[];
