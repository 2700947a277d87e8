// Formats distinguished names (RFC 4514) for display.
// SPDX-License-Identifier: Apache-2.0

/** Returns the common name, or the whole text if there is none: "CN=Example\, Ltd,O=Example,C=AT" -> "Example, Ltd". */
export function commonName(subject = ''): string {
  const found = /(?:^|[,+])\s*CN=((?:\\.|[^,+\\])*)/i.exec(subject)?.[1];
  return found ? found.replace(/\\([0-9a-f]{2})?/gi, (all: string, hex?: string) => (hex ? decodeURIComponentSafe(hex, all) : '')) : subject;
}

/** The gateway hex-escapes only single ASCII characters, so other escapes are left unchanged. */
function decodeURIComponentSafe(hex: string, all: string): string {
  const code = Number.parseInt(hex, 16);
  return code < 0x80 ? String.fromCharCode(code) : all;
}
