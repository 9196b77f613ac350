#!/usr/bin/env node
/** Checks the types of the scripts, with the settings of tsconfig.scripts.json. Those are too loose for the sources that they import. */
import { join, resolve } from 'node:path';
import ts from 'typescript';
import { main, root, Stop } from './lib/run.mjs';

await main(() => {
  const { config } = ts.readConfigFile(join(root, 'tsconfig.scripts.json'), ts.sys.readFile);
  const { options, fileNames, errors } = ts.parseJsonConfigFileContent(config, ts.sys, root);
  // With the built modules hidden, `rootDirs` leads to their sources.
  const isBuilt = (file) => resolve(file).startsWith(join(root, 'dist/'));
  const host = ts.createCompilerHost(options);
  host.fileExists = (file) => !isBuilt(file) && ts.sys.fileExists(file);
  const program = ts.createProgram(fileNames, options, host);
  const found = fileNames.flatMap((file) => program.getSemanticDiagnostics(program.getSourceFile(file)));
  const all = [...errors, ...found];
  if (all.length > 0) throw new Stop(ts.formatDiagnostics(all, host));
});
