/** Set-up of the unit tests: they render messages without the start of a program, which loads the language. */
import { loadLanguage } from '../../src/shared/text/index.js';

await loadLanguage('zh');
