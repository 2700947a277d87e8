// Computes the digests by which a file is traced back to its signing request, as lib/digest/identify.c does. Only PE files are parsed
// here; any other file gets its SHA-256 alone.
// SPDX-License-Identifier: Apache-2.0
import { sha1 } from '@noble/hashes/legacy.js';
import { sha256, sha384, sha512 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';

const CHUNK = 4 << 20;
const MAX_TABLE = 4 << 20;
const MAX_SIGNATURES = 32;
const NESTED_SIGNATURE = '2b060104018237020401';
/** The hash functions by the contents of their object identifiers. */
const ALGORITHMS = new Map([['2b0e03021a', sha1], ['608648016503040201', sha256], ['608648016503040202', sha384], ['608648016503040203', sha512]]);

const read = async (file, at, n) => new Uint8Array(await file.slice(at, at + n).arrayBuffer());
const view = (bytes) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

/** Returns the offsets of a PE file's checksum, certificate directory entry and certificate table, or null for another file. */
async function layout(file) {
  const dos = await read(file, 0, 64);
  if (dos.length < 64 || view(dos).getUint16(0, true) !== 0x5a4d) return null;
  const at = view(dos).getUint32(60, true);
  const header = view(await read(file, at, 176));
  if (header.byteLength < 176 || header.getUint32(0, true) !== 0x4550) return null;
  const magic = header.getUint16(24, true);
  const directories = magic === 0x20b ? 136 : 120;
  if ((magic !== 0x10b && magic !== 0x20b) || header.getUint32(directories - 4, true) < 5) return null;
  const entry = directories + 32;
  return { checksum: at + 88, entry: at + entry, table: header.getUint32(entry, true), tableSize: header.getUint32(entry + 4, true) };
}

/** Returns the DER elements in 'bytes' as {tag, content}, up to 'max' of them. Throws if they are malformed. */
function elements(bytes, max = Infinity) {
  const found = [];
  for (let at = 0; at < bytes.length && found.length < max; ) {
    const tag = bytes[at];
    let length = bytes[at + 1];
    at += 2;
    if (length >= 0x80) {
      const n = length - 0x80;
      if (n === 0 || n > 4) throw new Error('unsupported length');
      length = bytes.subarray(at, at + n).reduce((sum, byte) => sum * 256 + byte, 0);
      at += n;
    }
    if (!(at + length <= bytes.length)) throw new Error('truncated element');
    found.push({ tag, content: bytes.subarray(at, at + length) });
    at += length;
  }
  return found;
}
const children = (element) => elements(element.content);

/** Adds the signature in a PKCS #7 ContentInfo, and those nested in it, to 'found'. */
function addSignature(contentInfo, found) {
  if (found.length >= MAX_SIGNATURES) return;
  const signedData = children(children(contentInfo)[1])[0];
  const fields = children(children(children(signedData).at(-1))[0]);
  const value = fields.find((field) => field.tag === 0x04);
  found.push({ sha256: bytesToHex(sha256(value.content)), algorithm: ALGORITHMS.get(bytesToHex(children(fields[2])[0].content)) });
  for (const attribute of fields.filter((field) => field.tag === 0xa1).flatMap(children)) {
    const [type, values] = children(attribute);
    if (bytesToHex(type.content) === NESTED_SIGNATURE) for (const nested of children(values)) addSignature(nested, found);
  }
}

/** Lists the signatures in a certificate table. Returns null if the table cannot be read. */
function signaturesIn(table) {
  const found = [];
  try {
    for (let at = 0; at + 8 <= table.length; ) {
      const length = view(table).getUint32(at, true);
      if (length === 0) break;
      if (length <= 8 || at + length > table.length) return null;
      addSignature(elements(table.subarray(at + 8, at + length), 1)[0], found);
      at += Math.ceil(length / 8) * 8;
    }
  } catch {
    return null;
  }
  return found;
}

/**
 * Returns the body for POST Files/Verify, and reads the file once. 'progress' receives the number of bytes read so far.
 * @param {Blob} file
 * @param {(done: number) => void} progress
 * @returns {Promise<{sha256: string, digests?: string[], signatures?: string[]}>}
 */
export async function identify(file, progress = () => {}) {
  const pe = await layout(file);
  const hasTable = pe !== null && pe.table > 0 && pe.tableSize > 0;
  const signatures = pe === null || pe.tableSize > MAX_TABLE ? null : signaturesIn(await read(file, pe.table, hasTable ? pe.tableSize : 0));
  const whole = sha256.create();
  const algorithms = signatures === null ? [] : [sha256, sha384, sha512, ...signatures.map((s) => s.algorithm ?? sha256)];
  const images = [...new Set(algorithms)].map((algorithm) => algorithm.create());
  // A table that does not end the file counts as content, so appended bytes change the digest.
  const end = hasTable && pe.table + pe.tableSize === file.size ? pe.table : file.size;
  const covered = pe === null ? [] : [[0, pe.checksum], [pe.checksum + 4, pe.entry], [pe.entry + 8, end]];
  for (let at = 0; at < file.size; at += CHUNK) {
    const chunk = await read(file, at, CHUNK);
    whole.update(chunk);
    for (const [from, to] of covered) for (const image of images) image.update(chunk.subarray(Math.max(0, from - at), Math.max(0, to - at)));
    progress(at + chunk.length);
  }
  const result = { sha256: bytesToHex(whole.digest()) };
  if (signatures === null) return result;
  const padding = new Uint8Array((8 - (end % 8)) % 8);
  return { ...result, digests: images.map((image) => bytesToHex(image.update(padding).digest())), signatures: signatures.map((s) => s.sha256) };
}
