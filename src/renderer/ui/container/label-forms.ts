/** The options that register a container, for `docker run` and for Compose. Pure. */

/** @param dns the resolver's address, if the container has to name it */
export const labelForms = (labels: readonly string[], dns: string | undefined) => ({
  run: [...(dns === undefined ? [] : [`--dns ${dns}`]), ...labels.map((label) => `-l ${label}`)].join(' '),
  compose: [
    ...(dns === undefined ? [] : [`dns: [${dns}]`]),
    'labels:',
    ...labels.map((label) => `  - ${label}`),
    '',
  ].join('\n'),
});
