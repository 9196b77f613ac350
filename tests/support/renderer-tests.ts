export const isRendererTest = (path: string): boolean => /tests[\\/]unit[\\/]renderer[\\/]/.test(path);
