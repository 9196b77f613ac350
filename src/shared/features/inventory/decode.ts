/** Decodes a host list as editors and spreadsheets save it. */
import { RaftyardError } from '../../errors.js';
import { msg } from '../../text/message.js';

/** Returns the text of a file in UTF-8, UTF-16, GBK or Windows-1252. @throws RaftyardError `usage` for a workbook */
export function decodeText(bytes: Uint8Array): string {
  const start = ((bytes[0] ?? 1) << 8) | (bytes[1] ?? 1);
  // The signatures of .xlsx and .xls.
  if ((start === 0x504b && bytes[2] === 3) || (start === 0xd0cf && bytes[2] === 0x11))
    throw new RaftyardError('usage', msg`this file is a workbook, not text`, {
      hint: msg`Save the sheet as CSV.`,
    });
  // In UTF-16, every other byte of ASCII text is zero. A few stray zeros, or padding at the end, do not make a file UTF-16.
  const oddZeros = bytes.reduce((sum, byte, at) => (byte === 0 ? sum + (at % 2 === 1 ? 1 : -1) : sum), 0);
  const isWide = Math.abs(oddZeros) > Math.max(1, bytes.length / 8);
  if (start === 0xfffe || (start !== 0xfeff && isWide && oddZeros > 0))
    return new TextDecoder('utf-16le').decode(bytes);
  if (start === 0xfeff || isWide) return new TextDecoder('utf-16be').decode(bytes);
  for (const encoding of ['utf-8', 'gb18030']) {
    try {
      return new TextDecoder(encoding, { fatal: true }).decode(bytes);
    } catch {
      // Not this encoding.
    }
  }
  return new TextDecoder('windows-1252').decode(bytes);
}
