import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig, type Plugin } from 'vite';

const path = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** Returns a digest of the sources that can affect a plan. */
function buildDigest(): string {
  const hash = createHash('sha256');
  for (const folder of ['src/main', 'src/registrar', 'src/shared'])
    for (const name of readdirSync(path(folder), { recursive: true, encoding: 'utf8' }).sort())
      if (/\.\w+$/.test(name)) hash.update(readFileSync(join(path(folder), name)));
  return hash.digest('hex').slice(0, 16);
}

/** dockerode loads gRPC for BuildKit registry logins, which Raftyard does not use. It would take a third of the start-up time. */
const withoutGrpc: Plugin = {
  name: 'without-grpc',
  enforce: 'pre',
  resolveId: (id) => (id.startsWith('@grpc/') ? '\0without-grpc' : null),
  load: (id) => (id === '\0without-grpc' ? 'module.exports = {};' : null),
};

/** string-width creates a segmenter as it loads, which takes over 10 ms. Only text beyond ASCII needs it. */
const lazySegmenter: Plugin = {
  name: 'lazy-segmenter',
  transform: {
    filter: { id: /string-width/ },
    handler: (code) => ({
      code: code.replace(
        'new Intl.Segmenter()',
        '{ segment(text) { return (this.own ??= $&).segment(text); } }',
      ),
      map: null,
    }),
  },
};

/**
 * docker-modem calls `url.parse`. Node 24 reports that deprecation once, except in node_modules, where a bundled package no longer is.
 * A first call while deprecations are off uses up that report, and leaves all others on.
 */
const quietUrlParse: Plugin = {
  name: 'quiet-url-parse',
  transform: {
    filter: { id: /docker-modem[\\/]lib[\\/]modem\.js$/ },
    handler: (code) => ({
      code: `${code}
if (!process.noDeprecation) {
  process.noDeprecation = true;
  require('url').parse('http://localhost/');
  process.noDeprecation = false;
}`,
      map: null,
    }),
  },
};

/** Leaves source maps, and the chunks that only the app loads, out of the npm package. */
const npmIgnore: Plugin = {
  name: 'npm-ignore',
  generateBundle(_options, bundle) {
    const needed = new Set(['cli.js']);
    for (const name of needed) {
      const chunk = bundle[name];
      if (chunk?.type === 'chunk')
        for (const next of [...chunk.imports, ...chunk.dynamicImports]) needed.add(next);
    }
    if (needed.has('electron')) this.error('The command line imports a chunk that needs Electron.');
    const unneeded = Object.keys(bundle).filter((name) => name.endsWith('.js') && !needed.has(name));
    this.emitFile({ type: 'asset', fileName: '.npmignore', source: ['*.map', ...unneeded, ''].join('\n') });
  },
};

/** Declares the chunks as CommonJS, which Node loads faster than ES modules. */
const commonJs: Plugin = {
  name: 'common-js',
  generateBundle() {
    this.emitFile({ type: 'asset', fileName: 'package.json', source: '{ "type": "commonjs" }\n' });
  },
};

/**
 * Bundles the command line and main process with all their packages: they start in a third of the time, and installing them runs no
 * package's script. The files are at the same depth as tsc's output, so that both resolve the same relative paths.
 *
 * The main process uses no code cache, because any of the user's programs could write to that cache and bypass Electron's fuses.
 */
export default defineConfig({
  // This variant decodes with the runtime's own TextDecoder, which keeps 15 kB out of every startup.
  resolve: {
    alias: {
      '@exodus/bytes/encoding-lite.js': join(
        import.meta.dirname,
        'node_modules/@exodus/bytes/encoding-browser.browser.js',
      ),
    },
  },
  plugins: [withoutGrpc, lazySegmenter, quietUrlParse, npmIgnore, commonJs],
  define: { RAFTYARD_BUILD: JSON.stringify(buildDigest()) },
  ssr: { noExternal: true, external: ['electron'] },
  build: {
    ssr: true,
    outDir: path('dist/main/bundled'),
    emptyOutDir: true,
    // The Node of Electron.
    target: 'node24',
    sourcemap: true,
    // The licences of bundled packages require their full text to be shipped.
    license: { fileName: 'licences.md' },
    rolldownOptions: {
      // ssh2's optional native parts. It falls back to Node's own cryptography when they do not load.
      external: ['cpu-features', /sshcrypto\.node$/],
      input: { app: path('src/main/app/main.ts'), cli: path('src/main/cli/main.ts') },
      // Dynamic imports of an index.ts make cycles among the chunks. tests/packaging/start.test.ts limits what is loaded at startup.
      checks: { ineffectiveChunkOptimization: false },
      // An import from an index.ts then loads only the file that defines the name. No source file is imported for its effects alone.
      treeshake: { moduleSideEffects: [{ test: /\.ts$/, sideEffects: false }] },
      output: {
        format: 'cjs',
        strict: true,
        comments: false,
        // Less text to parse at startup. Stack traces keep their names.
        minify: {
          compress: false,
          mangle: { keepNames: { function: true, class: true } },
          codegen: { removeWhitespace: true, asciiOnly: true },
        },

        entryFileNames: '[name].js',
        chunkFileNames: '[name]-[hash].js',
      },
    },
  },
});
