/** The registrar's files: the settings that it reads, the status that it writes, and the exits and ports that it keeps for its next run. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { dirname, join } from 'node:path';
import { type ContainerExits, exitsIn } from '../shared/capabilities/registrar/labels/exits.js';
import { isLastingWord } from '../shared/capabilities/registrar/labels/guard-list.js';
import { GUARD_PIPE } from '../shared/capabilities/registrar/labels/labeled-ports.js';
import type { RegistrarSettings } from '../shared/capabilities/registrar/labels/settings.js';
import type { RegistrarStatus } from '../shared/capabilities/registrar/labels/status.js';

const isText = (value: unknown): value is string => typeof value === 'string' && value !== '';
const isAddress = (value: unknown): boolean => isText(value) && isIP(value) !== 0;

const RULES: Readonly<Record<Exclude<keyof RegistrarSettings, 'hosts'>, (value: unknown) => boolean>> = {
  agent: (value) => isText(value) && value.startsWith('http://') && URL.canParse(value),
  token: (value) => value === undefined || (isText(value) && /^[\x21-\x7e]+$/.test(value)),
  node: isText,
  address: isAddress,
  checkAddress: (value) => value === undefined || isAddress(value),
  wanAddress: (value) => value === undefined || isAddress(value),
  allowedNames: (value) => value === undefined || (Array.isArray(value) && value.every(isText)),
  labelsOnly: (value) => value === undefined || value === true,
  fastChecks: (value) => value === undefined || value === true,
  checkOutput: (value) => value === undefined || value === true,
  dockerSocket: isText,
  statusFile: isText,
};

function parseSettings(text: string): RegistrarSettings {
  let json: Record<string, unknown> & RegistrarSettings;
  try {
    json = { ...JSON.parse(text.replace(/^\uFEFF/, '')) };
  } catch {
    // The parser's own message quotes the text, and with it perhaps the token.
    throw new Error('the settings file is not valid JSON');
  }
  for (const [key, isValid] of Object.entries(RULES))
    if (!isValid(json[key])) throw new Error(`"${key}" in the settings file is missing or invalid`);
  return json;
}

/** Returns a function that reads the settings. It returns the same object until the file changes, and throws if the file is not valid. */
export function settingsReader(path: string, hosts?: RegistrarSettings['hosts']): () => RegistrarSettings {
  let last: { text: string; settings: RegistrarSettings } | undefined;
  return () => {
    const text = readFileSync(path, 'utf8');
    if (last?.text !== text) last = { text, settings: { ...parseSettings(text), hosts } };
    return last.settings;
  };
}

/** Replaces a file, so that a reader never sees half of it. */
export function writeState(path: string, state: RegistrarStatus | ContainerExits | readonly string[]): void {
  writeFileSync(`${path}.new`, `${JSON.stringify(state)}\n`);
  renameSync(`${path}.new`, path);
}

/** The exits have a file of their own, because an update of the registrar deletes the status file. */
export const exitsFile = ({ statusFile }: RegistrarSettings): string =>
  join(dirname(statusFile), 'exits.json');

/** Returns the exits that earlier runs saw. If the file is missing or damaged, their causes are unknown. */
export function readExits(path: string): ContainerExits {
  try {
    return exitsIn(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    return {};
  }
}

export const portsFile = ({ statusFile }: RegistrarSettings): string =>
  join(dirname(statusFile), 'ports.json');

export const guardPipeFile = ({ statusFile }: RegistrarSettings): string =>
  join(dirname(statusFile), GUARD_PIPE);

/** Returns the labeled ports of the last run; none if the file is missing or damaged. */
export function readPorts(path: string): string[] {
  try {
    const stored: unknown = JSON.parse(readFileSync(path, 'utf8'));
    return Array.isArray(stored) ? stored.filter(isText).filter(isLastingWord) : [];
  } catch {
    return [];
  }
}
