/** English and Chinese, switchable at run time. One catalogue a feature; English is the source of the keys. */
import i18next from 'i18next';
import { useCallback } from 'react';
import { initReactI18next, useTranslation } from 'react-i18next';
import { format, type Language, loadLanguage, type Text, timeText } from '../../shared/text/index.js';
import { en } from './en/index.js';

declare module 'i18next' {
  interface CustomTypeOptions {
    defaultNS: 'common';
    resources: typeof en;
  }
}

void i18next.use(initReactI18next).init({
  resources: { en },
  initAsync: false,
  lng: 'en',
  fallbackLng: 'en',
  defaultNS: 'common',
  ns: Object.keys(en),
  interpolation: { escapeValue: false },
  returnNull: false,
  showSupportNotice: false,
});

/** Changes the language of everything that is on the screen, and of the page itself. */
export async function changeLanguage(language: Language): Promise<void> {
  if (language === 'zh') {
    const [{ zh }] = await Promise.all([import('./zh/index.js'), loadLanguage(language)]);
    for (const [name, texts] of Object.entries(zh)) i18next.addResourceBundle(language, name, texts);
  }
  await i18next.changeLanguage(language);
  document.documentElement.lang = language === 'zh' ? 'zh-CN' : 'en';
}

export { i18next };

/** Returns the language of the window. */
export function useLanguage(): Language {
  return useTranslation().i18n.language === 'zh' ? 'zh' : 'en';
}

/** Puts messages into words, in the language of the window. */
export function useSay(): (text: Text) => string {
  const { i18n } = useTranslation();
  return useCallback((text) => format(text, i18n.language), [i18n.language]);
}

/** Puts moments into the time of day, in the language of the window. */
export function useTime(): (at: string) => string {
  const language = useLanguage();
  return useCallback((at) => timeText(at, language), [language]);
}
