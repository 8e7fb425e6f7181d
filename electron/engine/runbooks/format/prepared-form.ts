/**
 * The form in which a parsed runbook is stored: lines of JSON. Listing a runbook needs few of its fields, so each has its
 * own line, which is decoded when it is read.
 */
import { z } from 'zod';
import type { Runbook } from '../../../contract/runbook.ts';
import type { RunbookReadResult } from './parse.ts';

/** The line of each field of a runbook. */
type FieldLines = Record<string, number>;

// The same build validated these before it stored them.
const Head = z.custom<Omit<RunbookReadResult, 'runbook' | 'parts'> & { runbooks: FieldLines[] }>();
const StoredRunbook = z.custom<Runbook>();

const NEWLINE = 0x0a;
/** JSON never contains this character unescaped. */
const RECORD_SEPARATOR = 0x1e;
const DIGEST_LENGTH = 64;

/** Returns null for an invalid runbook, which reports its errors when it is parsed. */
export function toPrepared(read: RunbookReadResult): Buffer | null {
  const { runbook, parts, findings, id, sha256, included, passedOver } = read;
  if (runbook === null) return null;
  const values: unknown[] = [];
  const runbooks = [runbook, ...parts].map((one) => {
    const fields = Object.entries<unknown>({ ...one }).filter(([, value]) => value !== undefined);
    return Object.fromEntries(fields.map(([name, value]) => [name, values.push(value)]));
  });
  const head: z.infer<typeof Head> = { runbooks, findings, id, sha256, included, passedOver };
  return Buffer.from([head, ...values].map((line) => `${JSON.stringify(line)}\n`).join(''));
}

export function fromPrepared(prepared: Buffer, path: string): RunbookReadResult {
  const lines = splitAfter(prepared, NEWLINE);
  const values: unknown[] = [];
  const decode = (line: number): unknown => (values[line] ??= JSON.parse(lines[line]?.toString() ?? ''));
  const { runbooks, ...read } = Head.parse(decode(0));
  const [runbook = null, ...parts] = runbooks.map((fields) => {
    const one = {};
    for (const [name, line] of Object.entries(fields))
      Object.defineProperty(one, name, { enumerable: true, get: () => (name === 'path' ? path : decode(line)) });
    return StoredRunbook.parse(one);
  });
  return { ...read, runbook, parts };
}

/** @param runbooks Keyed by the hex SHA-256 of the file. */
export function packPrepared(runbooks: ReadonlyMap<string, Buffer>): Buffer {
  const end = Buffer.of(RECORD_SEPARATOR);
  return Buffer.concat([...runbooks].flatMap(([digest, prepared]) => [Buffer.from(digest), prepared, end]));
}

export function unpackPrepared(packed: Buffer): Map<string, Buffer> {
  const records = splitAfter(packed, RECORD_SEPARATOR);
  return new Map(records.map((record) => [record.toString('ascii', 0, DIGEST_LENGTH), record.subarray(DIGEST_LENGTH)]));
}

function splitAfter(bytes: Buffer, terminator: number): Buffer[] {
  const pieces: Buffer[] = [];
  let start = 0;
  for (let end = bytes.indexOf(terminator); end >= 0; end = bytes.indexOf(terminator, start)) {
    pieces.push(bytes.subarray(start, end));
    start = end + 1;
  }
  return pieces;
}
