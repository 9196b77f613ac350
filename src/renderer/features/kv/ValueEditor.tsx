import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { json } from '@codemirror/lang-json';
import { yaml } from '@codemirror/lang-yaml';
import { bracketMatching, StreamLanguage, syntaxHighlighting } from '@codemirror/language';
import { properties } from '@codemirror/legacy-modes/mode/properties';
import { toml } from '@codemirror/legacy-modes/mode/toml';
import { lintGutter, lintKeymap, setDiagnostics } from '@codemirror/lint';
import { search, searchKeymap } from '@codemirror/search';
import { Annotation, Compartment, EditorState, Transaction } from '@codemirror/state';
import { drawSelection, EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { useEffect, useEffectEvent, useLayoutEffect, useRef } from 'react';
import type { ValueFormat, ValueProblem } from '../../../shared/operations/kv/formats.js';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { changeBetween, markAt, toEditor } from '../../ui/editor/editor-text.js';
import { colours, editorTheme } from '../../ui/editor/editor-theme.js';
import { usePhrases } from '../../ui/editor/phrases.js';
import { cssNonce } from '../../ui/theme.js';
import styles from './kv.module.css';

const LANGUAGES = {
  json: json(),
  yaml: yaml(),
  toml: StreamLanguage.define(toml),
  properties: StreamLanguage.define(properties),
  text: [],
};

const fromProps = Annotation.define<boolean>();
const settings = new Compartment();

const EXTENSIONS = [
  EditorView.cspNonce.of(cssNonce),
  // By default, the editor would turn every CR into a line feed.
  EditorState.lineSeparator.of('\n'),
  EditorView.clipboardInputFilter.of(toEditor),
  EditorView.lineWrapping,
  settings.of([]),
  lineNumbers(),
  lintGutter(),
  highlightSpecialChars(),
  history(),
  drawSelection(),
  bracketMatching(),
  search({ top: true }),
  syntaxHighlighting(colours),
  editorTheme,
  keymap.of([...searchKeymap, ...lintKeymap, ...historyKeymap, ...defaultKeymap]),
];

interface ValueEditorProps {
  readonly text: string;
  /** Identifies the stored value. Text that arrives with another one is not the user's edit, and cannot be undone. */
  readonly version: number;
  readonly format: ValueFormat;
  readonly problem: ValueProblem | null;
  readonly readOnly: boolean;
  readonly takesFocus: boolean;
  /** Line to select, counted from 1. */
  readonly line: number | null;
  onChange(text: string): void;
}

/** Edits a value with highlighting, and marks its syntax error. Tab leaves the editor. */
export function ValueEditor({
  text,
  version,
  format,
  problem,
  readOnly,
  takesFocus,
  line,
  onChange,
}: ValueEditorProps) {
  const say = useSay();
  const phrases = usePhrases();
  const host = useRef<HTMLDivElement>(null);
  const editor = useRef<EditorView | null>(null);
  const shown = useRef<number | null>(null);
  const changed = useEffectEvent(onChange);

  useLayoutEffect(() => {
    if (host.current === null) return;
    const report = EditorView.updateListener.of(({ docChanged, transactions, state }) => {
      if (docChanged && !transactions.some((one) => one.annotation(fromProps))) changed(state.doc.toString());
    });
    const view = new EditorView({ parent: host.current, extensions: [EXTENSIONS, report] });
    editor.current = view;
    return () => view.destroy();
  }, []);

  useLayoutEffect(() => {
    const changes = changeBetween(editor.current?.state.doc.toString() ?? '', text);
    const annotations = [fromProps.of(true), Transaction.addToHistory.of(shown.current === version)];
    if (changes !== null) editor.current?.dispatch({ changes, annotations });
    shown.current = version;
  }, [text, version]);

  useLayoutEffect(() => {
    editor.current?.dispatch({
      effects: settings.reconfigure([
        LANGUAGES[format],
        EditorState.readOnly.of(readOnly),
        EditorState.phrases.of(phrases),
        EditorView.contentAttributes.of({ 'aria-label': say(msg`Value`), tabindex: '0' }),
      ]),
    });
  }, [format, readOnly, phrases, say]);

  useEffect(() => {
    const view = editor.current;
    if (view === null) return;
    const marks = (problem === null ? [] : [problem]).map((one) => ({
      ...markAt(view.state.doc.toString(), one.line, one.column),
      severity: 'error' as const,
      message: say(one.reason),
    }));
    view.dispatch(setDiagnostics(view.state, marks));
  }, [problem, say]);

  useEffect(() => {
    const view = editor.current;
    if (view === null || line === null || line > view.state.doc.lines) return;
    const { from, to } = view.state.doc.line(line);
    view.dispatch({
      selection: { anchor: from, head: to },
      effects: EditorView.scrollIntoView(from, { y: 'center' }),
    });
  }, [line]);

  useEffect(() => {
    if (takesFocus) editor.current?.focus();
  }, [takesFocus]);

  return <div ref={host} className={styles.editor} data-testid="kv-value" />;
}
