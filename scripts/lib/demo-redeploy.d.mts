export function visitor(url: string): string;
