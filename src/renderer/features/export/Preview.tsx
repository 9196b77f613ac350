import { Button, useComputedColorScheme } from '@mantine/core';
import { Copy, ImageDown } from 'lucide-react';
import { type ReactElement, useMemo, useState } from 'react';
import type { ExportedFile } from '../../../shared/export/index.js';
import { msg } from '../../../shared/text/index.js';
import { copyText, notify } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useAction } from '../../lib/tasks.js';
import { useCardLists } from '../../stores/card-lists.js';
import { documentName, useDocument } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { ActionButton } from '../../ui/buttons.js';
import { pictureOf } from '../topology/picture/index.js';
import styles from './export.module.css';
import { highlight, languageOf, type PictureFormat } from './formats.js';

interface PreviewProps {
  readonly files: readonly ExportedFile[];
  /** Shown until a file is selected; false if the format has none. */
  readonly steps: ReactElement | false;
}

/** Lists the files that saving would write, and shows the steps or the content of the selected file. */
export function Preview({ files, steps }: PreviewProps) {
  const say = useSay();
  const [chosen, setChosen] = useState<string | null>(null);
  const shown = files.find(({ path }) => path === chosen) ?? (steps === false ? files[0] : undefined);
  return (
    <div className={styles.preview}>
      <ul className={styles.files} aria-label={say(msg`Files`)}>
        {steps && (
          <li>
            <button
              type="button"
              className={styles.stepsEntry}
              aria-current={shown === undefined ? 'true' : undefined}
              onClick={() => setChosen(null)}
            >
              {say(msg`Steps`)}
            </button>
          </li>
        )}
        {files.map((file) => (
          <li key={file.path}>
            <button
              type="button"
              className={styles.file}
              aria-current={file === shown ? 'true' : undefined}
              onClick={() => setChosen(file.path)}
            >
              {file.path}
            </button>
          </li>
        ))}
      </ul>
      {shown === undefined ? steps : <FileContent file={shown} />}
    </div>
  );
}

function FileContent({ file }: { readonly file: ExportedFile }) {
  const { path } = file;
  const content = useMemo(() => file.content, [file]);
  const html = useMemo(() => highlight(content, languageOf(path)), [content, path]);
  return (
    <div className={styles.code}>
      <ActionButton
        label={msg`Copy`}
        size="compact-sm"
        className={styles.copy}
        leftSection={<Copy size={13} />}
        onClick={() => copyText(content, msg`Copied ${path}.`)}
        data-testid="copy-file"
      />
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard */}
      <section className={styles.scroll} tabIndex={0} aria-label={path} data-testid="preview">
        <pre data-language={languageOf(path)}>
          <code dangerouslySetInnerHTML={{ __html: html }} />
        </pre>
      </section>
    </div>
  );
}

/** Previews the canvas as a picture in its current state, including live data if there is any. */
export function Picture({ kind }: { readonly kind: PictureFormat }) {
  const say = useSay();
  const dark = useComputedColorScheme() === 'dark';
  const model = useDocument((state) => state.shown);
  const layout = useDocument((state) => state.layout);
  const name = useDocument(documentName);
  const liveState = useLive((state) => state.liveState);
  const lists = useCardLists();
  const svg = useMemo(
    () => pictureOf(model, layout, liveState, dark, lists),
    [model, layout, liveState, dark, lists],
  );
  const source = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}`;
  const [save, busy] = useAction(async () => {
    const data = kind === 'svg' ? svg : await pngOf(svg);
    const saved = await call('export:save-image', { kind, name: name || 'cluster', data });
    if (saved !== null) notify(msg`Saved the picture to ${saved.path}.`);
  });
  return (
    <div className={styles.picture}>
      <img src={source} alt={say(msg`Topology of ${name}`)} data-testid="picture" />
      <Button
        leftSection={<ImageDown size={15} />}
        disabled={busy}
        onClick={() => save()}
        data-testid="save-image"
      >
        {say(msg`Save the picture…`)}
      </Button>
    </div>
  );
}

/** Twice the size of the drawing: sharp on high-density screens and in print. */
const SCALE = 2;

/**
 * Renders an SVG text to a PNG.
 *
 * @returns the PNG in base64
 * @throws Error when the browser cannot draw it
 */
async function pngOf(svg: string): Promise<string> {
  const image = new Image();
  image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}`;
  await image.decode();
  const canvas = document.createElement('canvas');
  canvas.width = image.naturalWidth * SCALE;
  canvas.height = image.naturalHeight * SCALE;
  const context = canvas.getContext('2d');
  if (context === null) throw new Error('no drawing context');
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.toDataURL('image/png').replace(/^data:image\/png;base64,/, '');
}
