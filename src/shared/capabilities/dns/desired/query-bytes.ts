const TYPES = { A: 1, NS: 2 };

const byte = (value: number): string => `\\${value.toString(8).padStart(3, '0')}`;

/**
 * Returns a recursive DNS query as a format for printf, which bash can send to /dev/udp on a host without DNS tools. No label may have 10
 * characters, because bash ends a datagram at a line feed.
 */
export function queryBytes(name: string, type: keyof typeof TYPES): string {
  const labels = name.split('.').flatMap((label) => (label === '' ? [] : byte(label.length) + label));
  const header = [1, 0, 0, 1, 0, 0, 0, 0, 0, 0].map(byte);
  return ['ry', ...header, ...labels, ...[0, 0, TYPES[type], 0, 1].map(byte)].join('');
}
