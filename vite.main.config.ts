import { fileURLToPath } from 'node:url';
import { defineConfig, type Plugin } from 'vite';

const path = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** dockerode loads gRPC for BuildKit registry logins, which Raftyard does not use. It would take a third of the start-up time. */
const withoutGrpc: Plugin = {
  name: 'without-grpc',
  enforce: 'pre',
  resolveId: (id) => (id.startsWith('@grpc/') ? '\0without-grpc' : null),
  load: (id) => (id === '\0without-grpc' ? 'module.exports = {};' : null),
};

/**
 * Bundles the command line and main process into about 50 files instead of 1,000, which start in a third of the time. They are at the same
 * depth as tsc's output, so that both resolve the same relative paths.
 */
export default defineConfig({
  plugins: [withoutGrpc],
  // Electron's modules come from its own loader; ssh2 finds its native parts relative to itself.
  ssr: { noExternal: true, external: ['electron', 'electron-log', 'electron-updater', 'ssh2'] },
  build: {
    ssr: true,
    outDir: path('dist/main/bundled'),
    emptyOutDir: true,
    target: 'node20',
    minify: false,
    sourcemap: true,
    rolldownOptions: {
      input: { app: path('src/main/app/main.ts'), cli: path('src/main/cli/main.ts') },
      output: { entryFileNames: '[name].js', chunkFileNames: '[name]-[hash].js' },
    },
  },
});
