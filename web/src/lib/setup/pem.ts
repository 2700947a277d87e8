// Reads and saves PEM text. Some CAs send PEM, and others send DER.
// SPDX-License-Identifier: Apache-2.0

/** Returns the file as PEM. The gateway detects from the content whether it is one certificate or a bundle (.p7b). */
export async function pemOf(file: Blob): Promise<string> {
  const bytes = new Uint8Array(await file.arrayBuffer());
  if (bytes[0] !== 0x30) return new TextDecoder().decode(bytes); // not DER, so treat it as text
  const base64 = btoa(Array.from(bytes, (b) => String.fromCharCode(b)).join(''));
  return `-----BEGIN CERTIFICATE-----\n${base64.replace(/.{64}(?=.)/g, '$&\n')}\n-----END CERTIFICATE-----\n`;
}

/** Makes the browser save the text as a file. */
export function saveText(text: string, fileName: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text], { type: 'application/x-pem-file' }));
  link.download = fileName;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
