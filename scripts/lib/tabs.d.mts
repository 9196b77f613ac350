/** Types for tests in TypeScript; the code and its explanations are in tabs.mjs. */
import type { ElectronApplication, Page } from 'playwright';

export function shownPage(app: ElectronApplication, other?: Page): Promise<Page>;
