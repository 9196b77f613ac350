/** Earlier names of benchmark parts, which `--only` still accepts. */
const ALIASES = new Map([
  ['raising', 'deploy'],
  ['start', 'startup'],
  ['hosts', 'host-checks'],
  ['nodes', 'large-documents'],
]);

/** Returns the current name of a part. */
export const partName = (name) => ALIASES.get(name) ?? name;
