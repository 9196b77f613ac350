/** Reads the fields of a decoded record, in which texts are bytes. */

const UTF8 = new TextDecoder('utf-8', { ignoreBOM: true });

export const textOf = (value: unknown): string | undefined =>
  value instanceof Uint8Array ? UTF8.decode(value) : undefined;

export const inside = (value: unknown, key: string): unknown =>
  (value as Readonly<Record<string, unknown>> | null | undefined)?.[key];
