import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';

const path = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/**
 * The registrar in one file, beside the app's own bundle. New bytes restart the registrar on every host, so the file has no comments, paths
 * or version. CommonJS, because Node's loader of ES modules costs memory.
 */
export default defineConfig({
  ssr: { noExternal: true },
  publicDir: false,
  build: {
    ssr: true,
    outDir: path('dist/main/bundled'),
    emptyOutDir: false,
    target: 'node20',
    minify: false,
    rolldownOptions: {
      input: path('src/registrar/main.ts'),
      experimental: { attachDebugInfo: 'none' },
      output: { format: 'cjs', entryFileNames: 'registrar.cjs', comments: false },
    },
  },
});
