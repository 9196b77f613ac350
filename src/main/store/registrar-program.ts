/** The registrar's bundle, which apply puts on the hosts. */
import { readFileSync } from 'node:fs';

/** This file is as deep in src and dist as the app's own bundle, so the path holds for all three, also inside the app's archive. */
const BUNDLE = new URL('../../../dist/main/bundled/registrar.cjs', import.meta.url);

/**
 * Returns the source text of the registrar.
 * @throws the file system's error if `npm run build:main` has not run
 */
export const readRegistrarProgram = (): string => readFileSync(BUNDLE, 'utf8');
