/** Unit test set-up: loads the languages, which the programs normally do at start-up. */
import { loadLanguage } from '../../src/shared/text/index.js';

await loadLanguage('zh');
