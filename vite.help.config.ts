import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';
import type { Io, Output } from './src/main/cli/io.js';
import { LANGUAGES } from './src/main/cli/language.js';
import type { PreparedHelp } from './src/main/cli/prepared-help.js';
import type { run as Run } from './src/main/cli/run.js';

const url = (name: string): URL => new URL(name, import.meta.url);

const COLUMNS = [160, 120, 100, 80];

/** Runs `raftyard --help`, as tsc has compiled it. */
async function printed(language: PreparedHelp['language'], columns: number): Promise<PreparedHelp> {
  const { run }: { run: typeof Run } = await import(url('dist/main/cli/run.js').href);
  let text = '';
  const output: Output = {
    write: (part) => {
      text += part;
    },
    written: async () => null,
    isTTY: false,
    columns,
  };
  const io = { stdout: output, stderr: output, env: {} } as Io;
  if ((await run(['--lang', language, '--help'], io)) !== 0) throw new Error(text);
  return { language, columns, text: text.trimEnd() };
}

/** The help in one CommonJS file, which Node loads without starting its loader of ES modules. */
export default defineConfig(async () => ({
  define: {
    PREPARED_HELP: JSON.stringify(
      await Promise.all(COLUMNS.flatMap((columns) => LANGUAGES.map((one) => printed(one, columns)))),
    ),
  },
  build: {
    outDir: fileURLToPath(url('dist/main/help')),
    emptyOutDir: true,
    target: 'node20',
    minify: false,
    lib: {
      entry: fileURLToPath(url('src/main/cli/prepared-help.ts')),
      formats: ['cjs' as const],
      fileName: () => 'index.cjs',
    },
  },
}));
