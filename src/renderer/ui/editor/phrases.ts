import { useMemo } from 'react';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';

/** Returns the translations of the editor's built-in phrases, by their English text. */
export function usePhrases(): Record<string, string> {
  const say = useSay();
  return useMemo(
    () => ({
      Find: say(msg`Find`),
      Replace: say(msg`Replace`),
      next: say(msg`next`),
      previous: say(msg`previous`),
      all: say(msg`all`),
      'match case': say(msg`match case`),
      'by word': say(msg`by word`),
      regexp: say(msg`regular expression`),
      replace: say(msg`replace`),
      'replace all': say(msg`replace all`),
      close: say(msg`close`),
      'current match': say(msg`current match`),
      'on line': say(msg`on line`),
      'replaced match on line $': say(msg`replaced match on line $`),
      'replaced $ matches': say(msg`replaced $ matches`),
      'Go to line': say(msg`Go to line`),
      go: say(msg`go`),
      Diagnostics: say(msg`Problems`),
      'No diagnostics': say(msg`No problems`),
      'Selection deleted': say(msg`Selection deleted`),
    }),
    [say],
  );
}
