import { useEffect } from 'react';

/** Receives a file that is dropped anywhere on the window, which would otherwise open it as a document. */
export function useDroppedFile(onFile: (file: File) => void): void {
  useEffect(() => {
    const take = (event: DragEvent): void => {
      const [file] = event.dataTransfer?.files ?? [];
      if (file === undefined) return;
      event.preventDefault();
      event.stopPropagation();
      onFile(file);
    };
    window.addEventListener('drop', take, true);
    return () => window.removeEventListener('drop', take, true);
  }, [onFile]);
}
