// Reads certificate files in the forms that CAs deliver, and saves certificates and CSRs as files.
// SPDX-License-Identifier: Apache-2.0

const [SEQUENCE, INTEGER] = [0x30, 0x02];

export const toBase64 = (bytes: Uint8Array): string => btoa(Array.from(bytes, (b) => String.fromCharCode(b)).join(''));
export const fromBase64 = (text: string): Uint8Array<ArrayBuffer> => Uint8Array.from(atob(text), (c) => c.charCodeAt(0));

/** Returns whether the DER structure starts with a version number, as PFX files and private keys do. Certificates do not. */
function holdsPrivateKey(der: Uint8Array): boolean {
  const length = der[1] ?? 0;
  return der[2 + (length > 0x80 ? length - 0x80 : 0)] === INTEGER;
}

/** The gateway detects from the content whether a block is one certificate or a PKCS #7 bundle. */
const derToPem = (der: Uint8Array): string | null =>
  holdsPrivateKey(der) ? null : `-----BEGIN CERTIFICATE-----\n${toBase64(der).replace(/.{64}(?=.)/g, '$&\n')}\n-----END CERTIFICATE-----\n`;

/** Returns the certificate blocks in the text, so that a private key next to them never leaves the browser. Returns null if there are none. */
export function textToPem(text: string): string | null {
  const blocks = text.match(/-----BEGIN ((?:X509 |TRUSTED )?CERTIFICATE|PKCS7|PKCS #7 SIGNED DATA|CMS)-----[^-]*-----END \1-----/g);
  if (blocks) return `${blocks.join('\n')}\n`;
  try {
    const der = fromBase64(text.replace(/\s/g, ''));
    return der[0] === SEQUENCE ? derToPem(der) : null;
  } catch {
    return null; // not base64 either
  }
}

/** Returns the certificates in a PEM, DER or PKCS #7 file as PEM, or null if it is another kind of file. */
export function fileToPem(bytes: Uint8Array): string | null {
  if (bytes[0] === SEQUENCE && (bytes[1] ?? 0) >= 0x80) return derToPem(bytes);
  const encoding = bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8';
  return textToPem(new TextDecoder(encoding).decode(bytes));
}

/** Returns the first certificate of a chain, as PEM and as DER. */
export function firstCertificate(chain: string): { pem: string; der: Uint8Array<ArrayBuffer> } {
  const [pem = '', base64 = ''] = /-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----/.exec(chain) ?? [];
  return { pem: `${pem}\n`, der: fromBase64(base64.replace(/\s/g, '')) };
}

/** Makes the browser save the contents as a file. */
export function saveFile(contents: BlobPart, fileName: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([contents], { type: 'application/octet-stream' }));
  link.download = fileName;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
