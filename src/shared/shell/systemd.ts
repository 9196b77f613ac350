/** Quotes a value for a unit file. https://www.freedesktop.org/software/systemd/man/latest/systemd.service.html#Command%20lines */
export const unitQuote = (value: string): string =>
  `"${value.replace(/[\\"]/g, '\\$&').replaceAll('%', '%%').replaceAll('$', '$$$$')}"`;
