/** The language of the window, which can change at run time. */
import { useCallback } from 'react';
import { create } from 'zustand';
import {
  format,
  type Language,
  loadLanguage,
  type Text,
  timeText,
  withoutCommands,
} from '../../shared/text/index.js';

/** Renders a message in the language of the window. */
export type Say = (text: Text) => string;

const useStore = create<{ readonly language: Language }>(() => ({ language: 'en' }));

/** Loads a language and displays the window in it. */
export async function changeLanguage(language: Language): Promise<void> {
  await loadLanguage(language);
  useStore.setState({ language });
  document.documentElement.lang = language === 'zh' ? 'zh-CN' : 'en';
}

/** Calls the listener after each change of the language. Returns a function that unsubscribes. */
export const onLanguageChange = (listener: () => void): (() => void) => useStore.subscribe(listener);

/** Returns the language of the window. */
export const useLanguage = (): Language => useStore(({ language }) => language);

/** Returns a function that renders messages. The component renders again when the language changes. */
export function useSay(): Say {
  const language = useLanguage();
  return useCallback((text) => format(withoutCommands(text), language), [language]);
}

/** Returns the language of the window outside of a component. */
export const languageNow = (): Language => useStore.getState().language;

/** Renders a message outside of a component. */
export const sayNow: Say = (text) => format(withoutCommands(text), languageNow());

/** Returns a function that formats a timestamp as the time of day. */
export function useTime(): (at: string) => string {
  const language = useLanguage();
  return useCallback((at) => timeText(at, language), [language]);
}
