/** Returns a size as `12.4 MB`, as `3 kB` below one megabyte, or as `71 GB` from ten gigabytes on. */
export function sizeText(bytes: number): string {
  if (bytes >= 1e10) return `${Math.round(bytes / 1e9)} GB`;
  return bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
}
