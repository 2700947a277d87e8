// Packs several files into one ZIP archive for projects that accept archives. Files are stored uncompressed, which is fast; they
// are unpacked for signing anyway.
// SPDX-License-Identifier: Apache-2.0

/** Returns the first duplicate file name. The comparison ignores case, as Windows does. */
export function twice(files: File[]): string | undefined {
  const seen = new Set<string>();
  return files.find(({ name }) => {
    const known = seen.has(name.toLowerCase());
    seen.add(name.toLowerCase());
    return known;
  })?.name;
}

/** Returns the files as an archive named bundle.zip. */
export async function bundle(files: File[]): Promise<File> {
  const { makeZip } = await import('client-zip');
  const archive = await new Response(makeZip(files)).blob();
  return new File([archive], 'bundle.zip', { type: 'application/zip' });
}
