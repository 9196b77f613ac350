/** Converts between a stored value and the editor's text, so that an edit changes only what was typed. Pure. */

export interface Encoding {
  readonly bom: boolean;
  /** Every line ends with CRLF. With mixed endings, each CR stays in the text as a visible character. */
  readonly crlf: boolean;
}

export const encodingOf = (value: string): Encoding => ({
  bom: value.startsWith('\ufeff'),
  crlf: value.includes('\r\n') && !/(?<!\r)\n/.test(value),
});

export const decoded = (value: string, { bom, crlf }: Encoding): string =>
  (crlf ? value.replaceAll('\r\n', '\n') : value).slice(bom ? 1 : 0);

export const encoded = (text: string, { bom, crlf }: Encoding): string =>
  (bom ? '\ufeff' : '') + (crlf ? text.replaceAll('\n', '\r\n') : text);
