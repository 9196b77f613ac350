/** The registrar's two files: the settings that it reads, and the status that it writes. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import type { RegistrarSettings } from '../shared/capabilities/registrar/labels/settings.js';
import type { RegistrarStatus } from '../shared/capabilities/registrar/labels/status.js';

const isText = (value: unknown): value is string => typeof value === 'string' && value !== '';

const RULES: Readonly<Record<keyof RegistrarSettings, (value: unknown) => boolean>> = {
  agent: (value) => isText(value) && value.startsWith('http://') && URL.canParse(value),
  token: (value) => value === undefined || (isText(value) && /^[\x21-\x7e]+$/.test(value)),
  node: isText,
  address: (value) => isText(value) && isIP(value) !== 0,
  allowedNames: (value) => value === undefined || (Array.isArray(value) && value.every(isText)),
  labelsOnly: (value) => value === undefined || value === true,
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
export function settingsReader(path: string): () => RegistrarSettings {
  let last: { text: string; settings: RegistrarSettings } | undefined;
  return () => {
    const text = readFileSync(path, 'utf8');
    if (last?.text !== text) last = { text, settings: parseSettings(text) };
    return last.settings;
  };
}

/** Replaces the status file, so that a reader never sees half of it. */
export function writeStatus(path: string, status: RegistrarStatus): void {
  writeFileSync(`${path}.new`, `${JSON.stringify(status)}\n`);
  renameSync(`${path}.new`, path);
}
