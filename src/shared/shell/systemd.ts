import SYSTEMD_LIST from './systemd-list.sh?raw';

export { SYSTEMD_LIST };

/** Quotes a value for a unit file. https://www.freedesktop.org/software/systemd/man/latest/systemd.service.html#Command%20lines */
export const unitQuote = (value: string): string =>
  `"${value.replace(/[\\"]/g, '\\$&').replaceAll('%', '%%').replaceAll('$', '$$$$')}"`;
