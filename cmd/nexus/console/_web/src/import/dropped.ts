// Files and directories that are dropped on the window.
import { useLayoutEffect, useState } from "preact/hooks";

/** That of the console's server. */
export const MAX_FILES = 1000;

/** The files in and below a directory, each named by its path. */
async function* filesIn(entry: FileSystemEntry): AsyncGenerator<File> {
  if (entry.isFile) {
    const file = await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject));
    yield new File([file], entry.fullPath.slice(1));
    return;
  }
  const reader = (entry as FileSystemDirectoryEntry).createReader();
  const next = () => new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
  for (let some = await next(); some.length; some = await next()) for (const inner of some) yield* filesIn(inner);
}

/** It stops once there are too many. The items can be read only before the first await. */
async function filesOf({ items }: DataTransfer) {
  const files: File[] = [];
  for (const [entry, file] of [...items].map((item) => [item.webkitGetAsEntry(), item.getAsFile()] as const)) {
    if (entry?.isDirectory) {
      for await (const inner of filesIn(entry)) if (files.push(inner) > MAX_FILES) return files;
    } else if (file) files.push(file);
  }
  return files;
}

/** Takes files that are dropped on the window, before the editor or the browser does. Returns whether some are above it. */
export function useDroppedFiles(onFiles: (files: Promise<File[]>) => void) {
  const [above, setAbove] = useState(false);
  useLayoutEffect(() => {
    function handle(event: DragEvent) {
      if (!event.dataTransfer?.types.includes("Files")) return;
      event.preventDefault();
      event.stopPropagation();
      setAbove(event.type === "dragover" || (event.type === "dragleave" && !!event.relatedTarget));
      if (event.type === "drop") onFiles(filesOf(event.dataTransfer));
    }
    const listening = new AbortController();
    for (const name of ["dragover", "dragleave", "drop"] as const)
      addEventListener(name, handle, { capture: true, signal: listening.signal });
    return () => listening.abort();
  }, [onFiles]);
  return above;
}
