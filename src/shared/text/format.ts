/** Renders messages in the supported languages. */
import { type Catalogue, type Rendered, render, renderMessages, type Text } from './message.js';

/** BCP 47; any other language falls back to English. */
export type Language = 'en' | 'zh';

/** Resolves the language setting: `system` is Chinese for every Chinese locale, and otherwise English. */
export function resolveLanguage(choice: Language | 'system', locale: string): Language {
  if (choice !== 'system') return choice;
  return locale.toLowerCase().startsWith('zh') ? 'zh' : 'en';
}

const catalogues: Record<string, Catalogue> = {};

/** Loads the catalogue of a language; until then, its messages are rendered in English. */
export async function loadLanguage(language: Language): Promise<void> {
  if (language === 'zh') catalogues[language] ??= new Map((await import('./chinese.js')).zh);
}

/** Returns a message in the given language; untranslated messages and output of other programs are returned as they are. */
export const format = (text: Text, language: string): string => render(text, catalogues[language]);

/** Returns the value with every message in it rendered in the given language. */
export const formatAll = <T>(value: T, language: string): Rendered<T> =>
  renderMessages(value, catalogues[language]);
