/** The Chinese catalog, loaded on demand. Its keys are the English templates; `{0}` stands for the same value in both languages. */
import entries from './zh.json' with { type: 'json' };

export const zh: readonly (readonly [english: string, chinese: string])[] = Object.entries(entries);
