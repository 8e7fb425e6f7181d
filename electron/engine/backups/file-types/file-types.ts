/**
 * Table of lightweight checks: the type that each extension implies, and the structure that each signature requires.
 */
import type { FileFlaw, FileScan } from '../core/file-scan.ts';
import { isUtf8 } from 'node:buffer';
import { isBlank } from '../core/looks-like-noise.ts';
import { HEAD_BYTES } from '../core/restored-files.ts';
import {
  checkDynamicVhd,
  checkGptDisk,
  checkIso,
  checkQcow2,
  checkSparseVmdk,
  readVmdkDescriptor,
} from './check-disk-images.ts';
import { checkLdif } from './check-ldif.ts';
import { findLfsPointers } from './lfs-pointer.ts';
import { endsWith, HEAD_LENGTH, isShorterThan, type RangeReader, type Structure, truncatedIf } from './structure.ts';
import { detectCompression, skippableFrameLength } from '../layers/compression.ts';
import { COMPRESSION_ENDINGS } from '../names/extensions.ts';

export interface ClaimedType {
  family: 'json' | 'document' | 'text' | 'disk-image' | 'compressed';
  /** Display name, singular and plural. */
  called: readonly [string, string];
  /** Set for types that always start with a signature. */
  hasSignature?: (head: Buffer) => boolean;
}

const startsWith = (signature: RegExp) => (head: Buffer) => signature.test(head.toString('latin1', 0, HEAD_BYTES));

/** Some download tools decompress a file without renaming it. */
const isCompressedOrText = (head: Buffer): boolean =>
  detectCompression(head) !== null || skippableFrameLength(head) > 0 || isUtf8(head.subarray(0, 64));

const DISK_IMAGE = { family: 'disk-image', called: ['disk image', 'disk images'] } as const;
const TYPES: readonly (readonly [string, ClaimedType])[] = [
  ['json jsonl ndjson geojson tfstate', { family: 'json', called: ['JSON file', 'JSON files'] }],
  [
    'pdf jpg jpeg png gif webp heic tif tiff doc docx xls xlsx ppt pptx odt ods odp psd mp3 mp4 m4a mov',
    { family: 'document', called: ['document or image', 'documents and images'] },
  ],
  ['csv tsv xml yaml yml ldif', { family: 'text', called: ['text export', 'text exports'] }],
  ['qcow2', { ...DISK_IMAGE, hasSignature: startsWith(/^QFI\xfb/u) }],
  ['vhdx', { ...DISK_IMAGE, hasSignature: startsWith(/^vhdxfile/u) }],
  ['vdi', { ...DISK_IMAGE, hasSignature: startsWith(/^.{64}\x7f\x10\xda\xbe/su) }],
  ['img raw qcow vmdk vhd iso', DISK_IMAGE],
  [
    COMPRESSION_ENDINGS.join(' '),
    { family: 'compressed', called: ['compressed file', 'compressed files'], hasSignature: isCompressedOrText },
  ],
];
const BY_EXTENSION = new Map(TYPES.flatMap(([names, type]) => names.split(' ').map((name) => [name, type] as const)));

type Check = (head: Buffer, size: number | null) => RangeReader<Structure> | Structure;

/**
 * The check is selected by content, so a PNG named .jpg is checked as a PNG. The end of a JPEG is not checked, because
 * phones append data to it.
 */
const STRUCTURES: readonly (readonly [RegExp, 'document' | 'disk-image', Check])[] = [
  [/^QFI\xfb\0\0\0[\x02\x03]/u, 'disk-image', checkQcow2],
  [/^KDMV/u, 'disk-image', checkSparseVmdk],
  [/^# Disk DescriptorFile/u, 'disk-image', readVmdkDescriptor],
  [/^conectix/u, 'disk-image', checkDynamicVhd],
  [/^.{512}EFI PART/su, 'disk-image', checkGptDisk],
  [/^%PDF-/u, 'document', endsWith('%%EOF')],
  [/^\x89PNG\r\n/u, 'document', endsWith('IEND')],
  [/^PK\x03\x04/u, 'document', endsWith('PK\x05\x06')],
  [/^\0\0..ftyp/su, 'document', checkBoxes],
];

const ERROR_WORDS =
  /unauthori[sz]ed|forbidden|denied|not found|\binvalid\b|expired|too many requests|rate limit|bad (?:request|gateway|credentials)|unavailable|timed? ?out|server error|(?:sign|log) ?in\b|authenticat/iu;
const ERROR_KEY =
  /^(?:errors?|error_?(?:description|messages?|code|type)|messages?|message_?id|msg|details?|title|type|status|status_?code|code|reason|ok|success|trace_?id|request_?id|documentation_url|timestamp|path|extra|kind|apiVersion|metadata)$/iu;

export function claimedType(name: string): ClaimedType | undefined {
  return BY_EXTENSION.get(name.slice(name.lastIndexOf('.') + 1).toLowerCase());
}

export function* scanFile(name: string, size: number | null): RangeReader<FileScan> {
  const head = (yield { at: 0, length: HEAD_LENGTH }) ?? Buffer.alloc(0);
  const type = claimedType(name);
  const scan = { flaw: null, checkedAs: null, head: Buffer.from(head.subarray(0, HEAD_BYTES)), refersTo: [] };
  const text = head.toString('latin1', 0, HEAD_BYTES);
  const flaw = findStandIn(text, head, type);
  if (flaw !== null) return { ...scan, flaw };
  const [, family, check] = STRUCTURES.find(([signature]) => signature.test(text)) ?? [];
  if (check !== undefined && family !== undefined && (family === 'disk-image' || type?.family === family)) {
    const result = check(head, size);
    return { ...scan, checkedAs: family, ...('flaw' in result ? result : yield* result) };
  }
  if (type?.family === 'json') return { ...scan, checkedAs: 'json', ...(yield* checkJson(head)) };
  if (/\.ldif$/iu.test(name)) return { ...scan, checkedAs: 'ldif', ...(yield* checkLdif(head)) };
  if (/\.iso$/iu.test(name)) return { ...scan, checkedAs: 'disk-image', ...(yield* checkIso()) };
  // Raw disks sometimes have the extension of another image format.
  const isRawDisk = text.startsWith('\x55\xaa', 510) || head.toString('hex', 1080, 1082) === '53ef';
  return type?.hasSignature?.(head) === false && !isRawDisk ? { ...scan, flaw: 'wrong-signature' } : scan;
}

/** Detects placeholder content left by a failed job. */
function findStandIn(text: string, head: Buffer, type: ClaimedType | undefined): FileFlaw | null {
  if (text.startsWith('version https://') && findLfsPointers(text).length > 0) return 'lfs-pointer';
  if (type === undefined) return null;
  if (head.length === 0) return 'empty';
  if (type.family !== 'disk-image' && isBlank(head)) return 'zeros';
  const isShort = head.length < HEAD_BYTES;
  if (/^\s*(?:<\?xml[^>]*>\s*)?<Error>/u.test(text) || (isShort && isJsonError(text))) return 'error-message';
  // Web applications export HTML tables with Office file extensions.
  const isPage = /^(?:\xef\xbb\xbf)?\s*(?:<\?xml[^>]*>\s*)?<(?:!doctype html|html|head|body|h1)\b/iu.test(text);
  if (isPage) return ERROR_WORDS.test(text) || !/schemas-microsoft-com|<table/iu.test(text) ? 'error-message' : null;
  const isLine = isShort && /^[\w(][ -~]*\s*$/u.test(text);
  return isLine && type.family !== 'text' && ERROR_WORDS.test(text) ? 'error-message' : null;
}

function isJsonError(text: string): boolean {
  if (!/^\s*\{/u.test(text)) return false;
  try {
    const answer: unknown = JSON.parse(text);
    const entries = Object.entries(answer ?? {});
    const hasError = entries.some(([key, value]) => /^error/iu.test(key) && typeof value === 'string' && value !== '');
    const hasText = entries.some(([key]) => /^(?:error|mess|msg|detail|status)/iu.test(key));
    return entries.every(([key]) => ERROR_KEY.test(key)) && (hasError || (hasText && ERROR_WORDS.test(text)));
  } catch {
    return false;
  }
}

/** MP4, MOV and HEIC files are sequences of length-prefixed boxes. The walk stops at the first media data box. */
function* checkBoxes(head: Buffer): RangeReader<Structure> {
  for (let at = 0, count = 0; count < 16; count += 1) {
    const box: Buffer | null = at + 16 <= head.length ? head.subarray(at, at + 16) : yield { at, length: 16 };
    if (box?.length !== 16) break;
    const length = box.readUInt32BE(0) === 1 ? Number(box.readBigUInt64BE(8)) : box.readUInt32BE(0);
    if (length < 8) break;
    if (box.toString('latin1', 4, 8) === 'mdat') return truncatedIf(yield* isShorterThan(at + length));
    at += length;
  }
  return { flaw: null };
}

const CHUNK_BYTES = 64 * 1024;
const MAX_DEPTH = 100_000;
const [QUOTE, APOSTROPHE, BACKSLASH, SLASH, STAR, NEWLINE, SPACE, COMMA] = Buffer.from(`"'\\/*\n ,`);
const [OPEN_OBJECT, CLOSE_OBJECT, OPEN_ARRAY, CLOSE_ARRAY] = Buffer.from('{}[]');
const LITERAL = /^\s*(?:true|false|null|-?\d[\d.e+-]*)\s*$/iu;

type State = 'value' | 'string' | 'escape' | 'slash' | 'line-comment' | 'comment' | 'comment-star';

class JsonScanner {
  isMalformed = false;
  hasValue = false;
  #state: State = 'value';
  #quote = QUOTE;
  /** Stack of expected closing brackets. */
  readonly #open: (number | undefined)[] = [];

  get isOpen(): boolean {
    return this.#open.length > 0 || (this.#state !== 'value' && this.#state !== 'line-comment');
  }

  take(chunk: Buffer): void {
    for (let at = 0; at < chunk.length && !this.isMalformed; at += 1) {
      const byte = chunk[at] ?? 0;
      if (byte < 9) this.isMalformed = true;
      else if (this.#state === 'string') {
        if (byte === this.#quote) this.#state = 'value';
        else if (byte === BACKSLASH) this.#state = 'escape';
      } else if (this.#state === 'value') this.#takeValue(byte);
      else this.#state = this.#after(byte);
    }
  }

  #takeValue(byte: number): void {
    if (byte <= (SPACE ?? 0) || byte === COMMA) return;
    if (byte === SLASH) this.#state = 'slash';
    else if (byte === QUOTE || (byte === APOSTROPHE && this.#open.length > 0)) {
      this.#state = 'string';
      this.#quote = byte;
      this.hasValue = true;
    } else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
      this.isMalformed = this.#open.push(byte === OPEN_OBJECT ? CLOSE_OBJECT : CLOSE_ARRAY) > MAX_DEPTH;
      this.hasValue = true;
    } else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) this.isMalformed = this.#open.pop() !== byte;
    else if (this.#open.length === 0) this.isMalformed = true;
  }

  #after(byte: number): State {
    switch (this.#state) {
      case 'slash':
        return byte === SLASH ? 'line-comment' : byte === STAR ? 'comment' : 'value';
      case 'line-comment':
        return byte === NEWLINE ? 'value' : 'line-comment';
      case 'comment':
        return byte === STAR ? 'comment-star' : 'comment';
      case 'comment-star':
        return byte === SLASH ? 'value' : byte === STAR ? 'comment-star' : 'comment';
      default:
        return 'string';
    }
  }
}

/**
 * Validates JSON structure in constant memory. Unlike `JSON.parse`, it accepts comments, trailing commas and JSON
 * Lines.
 */
function* checkJson(head: Buffer): RangeReader<Structure> {
  const isUtf16 = /^(?:fffe|feff)/u.test(head.toString('hex', 0, 2));
  if (isUtf16 || LITERAL.test(head.toString('latin1', 0, 64))) return { flaw: null };
  const scanner = new JsonScanner();
  scanner.take(head.subarray(head.toString('hex', 0, 3) === 'efbbbf' ? 3 : 0));
  for (let at = head.length; !scanner.isMalformed; at += CHUNK_BYTES) {
    const chunk = yield { at, length: CHUNK_BYTES };
    if (chunk === null) return { flaw: null };
    scanner.take(chunk);
    if (chunk.length < CHUNK_BYTES) break;
  }
  if (scanner.isMalformed || !scanner.hasValue) return { flaw: 'malformed' };
  return { flaw: scanner.isOpen ? 'truncated' : null };
}
