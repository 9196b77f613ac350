export function inFormatOne(text: string, defaults?: number): string;
