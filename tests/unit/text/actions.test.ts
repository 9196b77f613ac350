import { describe, expect, it } from 'vitest';
import { withDocument } from '../../../src/shared/text/actions.js';
import {
  actionsOf,
  english,
  format,
  loadLanguage,
  mergeTexts,
  msg,
  suggest,
  withoutCommands,
} from '../../../src/shared/text/index.js';

const hint = msg`Restore the recovery kit of this cluster${suggest('restore-kit')}, or create new tokens${suggest('acl-reset')}.`;

describe('a hint with actions', () => {
  it('shows each as a command, in both languages', async () => {
    await loadLanguage('zh');
    expect(english(hint)).toBe(
      'Restore the recovery kit of this cluster (raftyard secrets restore KIT), or create new tokens (raftyard acl-reset FILE).',
    );
    expect(format(hint, 'zh')).toMatch(/（raftyard secrets restore KIT），.*（raftyard acl-reset FILE）。$/);
  });

  it('puts the argument into the command unchanged', () => {
    expect(english(suggest('snapshot-restore', '/a/$&.snap'))).toBe(
      ' (raftyard snapshot restore FILE /a/$&.snap)',
    );
  });

  it('names the document only in the commands that are about it', () => {
    const restores = msg`Restore${suggest('snapshot-restore', "'a FILE'")}, or elsewhere${suggest('snapshot-restore-other', 'b')}.`;
    const filled = withDocument(restores, '$&.raftyard');
    expect(english(filled)).toBe(
      "Restore (raftyard snapshot restore $&.raftyard 'a FILE'), or elsewhere (raftyard snapshot restore OTHER-FILE b).",
    );
    expect(actionsOf(filled)).toEqual(actionsOf(restores));
  });

  it('keeps its actions inside another message, through IPC, and when findings are merged', () => {
    const outer = structuredClone(msg`${'docker01'}: ${[hint, hint]}`);
    expect(actionsOf(outer)).toEqual(['restore-kit', 'acl-reset']);
    expect(actionsOf(mergeTexts([{ text: outer, own: ['docker01'] }]))).toEqual(['restore-kit', 'acl-reset']);
  });

  it('is a complete sentence without the commands that the window replaces', () => {
    expect(english(withoutCommands(hint))).toBe(
      'Restore the recovery kit of this cluster, or create new tokens.',
    );
  });
});
