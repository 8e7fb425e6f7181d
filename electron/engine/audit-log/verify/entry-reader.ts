/** Reads audit log entries in order and verifies each against the previous one. */
import { ApprovalReader } from './approvals.ts';
import type { Problems } from './problems.ts';
import { checkSignature, readPublicKey, readSignedText, type PublicKey } from './signed-text.ts';
import { isRecord, readStrictJson } from './strict-json.ts';
import { MerkleTree } from './tree.ts';
import { DeviationReader } from './unplanned.ts';

/** The fields are v, seq, prev, id, wall, boot, up, run, type, actor and data. */
const FIELDS = 11;
const BLOB_FIELDS: ReadonlySet<string> = new Set(['sha256,size', 'name,sha256,size']);
const MAX_BYTES = 16 * 1024;
const CLOCK_TOLERANCE_MS = 2000;

/** An event whose structure has been validated. */
interface ReadEvent {
  seq: number;
  prev: string;
  wall: number; // Unix time in milliseconds.
  boot: string;
  up: number;
  run: string | null;
  type: string;
  actor: string;
  data: Record<string, unknown>;
}

/** A run key and its validity range, from `from` (inclusive) to `to` (exclusive). */
export interface RunKeySpan {
  key: PublicKey;
  run: string;
  from: number;
  to: number;
  certificate: unknown;
}

export interface NamedBlob {
  sha256: string;
  size: number;
  seq: number;
}

export class EntryReader {
  readonly tree = new MerkleTree();
  readonly runKeys: RunKeySpan[] = [];
  readonly approvals = new ApprovalReader();
  readonly blobs = new Map<string, NamedBlob>();
  /** Sequence numbers of `record.checkpoint` entries. */
  readonly journaledCheckpoints: number[] = [];
  /** Root hashes and leaf hashes at the requested sizes. */
  readonly roots = new Map<number, string>();
  readonly leaves = new Map<number, string>();
  deviceKey: string | null = null;
  readonly #problems: Problems;
  readonly #unplanned: DeviationReader;
  readonly #wanted: ReadonlySet<number>;
  #leaf = '0'.repeat(64);
  #before: ReadEvent | null = null;

  constructor(problems: Problems, wantedSizes: Iterable<number>) {
    this.#problems = problems;
    this.#unplanned = new DeviationReader(problems);
    this.#wanted = new Set(wantedSizes);
  }

  /**
   * Returns the run that the entry belongs to, or undefined if that cannot be determined.
   * @param entry the raw bytes, or the equivalent ASCII string
   */
  read(entry: string | Buffer): string | null | undefined {
    const seq = this.tree.size + 1;
    const read = this.#parse(seq, entry);
    const event = read?.event ?? null;
    if (event !== null) this.#judge(seq, event);
    // Most entries reference no blob, so a substring check avoids the traversal.
    if (event !== null && read?.text.includes('"sha256"') === true) collectBlobs(event.data, seq, this.blobs);
    this.#take(this.tree.addEntry(entry));
    this.#before = event;
    return event?.run;
  }

  /** Adds a redacted entry, for which only the leaf hash is known. */
  readLeafHash(leaf: string): void {
    this.tree.addLeaf(leaf);
    this.#take(leaf);
    this.#before = null;
  }

  #take(leaf: string): void {
    this.#leaf = leaf;
    if (!this.#wanted.has(this.tree.size)) return;
    this.roots.set(this.tree.size, this.tree.root());
    this.leaves.set(this.tree.size, this.#leaf);
  }

  #parse(seq: number, entry: string | Buffer): { event: ReadEvent; text: string } | null {
    if (entry.length > MAX_BYTES)
      this.#problems.add(
        'entry.too-long',
        seq,
        `Entry ${seq} is too large: ${entry.length} bytes (limit ${MAX_BYTES}).`,
      );
    const read = readStrictJson(entry);
    if ('fault' in read) {
      const said = read.fault === 'unreadable' ? 'is not valid JSON' : 'is not in canonical form';
      this.#problems.add(`entry.${read.fault}`, seq, `Entry ${seq} ${said}.`);
      return null;
    }
    const event = asEvent(read.value);
    if (event === null) this.#problems.add('entry.shape', seq, `Entry ${seq} does not have the expected event fields.`);
    return event === null ? null : { event, text: read.text };
  }

  #judge(seq: number, event: ReadEvent): void {
    if (event.seq !== seq)
      this.#problems.add(
        'entry.seq',
        seq,
        `Entry ${seq} has sequence number ${event.seq}. Entries were removed, added or reordered.`,
      );
    if (event.prev !== this.#leaf)
      this.#problems.add(
        'chain.broken',
        seq,
        `The hash chain is broken at entry ${seq}. This entry or the previous one was modified.`,
      );
    if (this.#before !== null) this.#judgeClocks(this.#before, event);
    this.#collect(seq, event);
    this.approvals.take(event);
    this.#unplanned.take(event);
  }

  #judgeClocks(before: ReadEvent, event: ReadEvent): void {
    const wall = event.wall - before.wall;
    if (before.boot !== event.boot) {
      if (wall < 0 && event.type !== 'clock.rollback')
        this.#problems.add(
          'clock.unexplained',
          event.seq,
          `Entry ${event.seq} is dated ${-wall} ms before the last entry of the previous boot, but no clock.rollback event was recorded.`,
        );
      return;
    }
    const drift = wall - (event.up - before.up);
    if (event.up < before.up || (Math.abs(drift) > CLOCK_TOLERANCE_MS && event.type !== 'clock.jump')) {
      this.#problems.add(
        'clock.unexplained',
        event.seq,
        `Between entries ${before.seq} and ${event.seq}, the wall clock changed by ${wall} ms and the uptime by ${event.up - before.up} ms, but no clock.jump event was recorded.`,
      );
    }
  }

  #collect(seq: number, { type, run, data }: ReadEvent): void {
    const { vkey, certificate } = data;
    if (type === 'device.key' && typeof vkey === 'string') this.deviceKey ??= vkey;
    if (type === 'record.checkpoint') this.journaledCheckpoints.push(seq);
    if (type === 'record.damaged')
      this.#problems.add(
        'record.damaged',
        seq,
        `At entry ${seq}, a user accepted that the audit log did not match its checkpoint.`,
      );
    if (type === 'run.key' && typeof vkey === 'string') this.#beginRunKey(seq, run ?? '', vkey, certificate);
    if (type === 'run.key-ended')
      this.runKeys.forEach((span) => {
        if (span.to === Infinity && `${span.key.name}+${span.key.id}` === keyName(vkey)) span.to = seq;
      });
  }

  #beginRunKey(seq: number, run: string, vkey: string, certificate: unknown): void {
    const key = readPublicKey(vkey);
    if (key === null) {
      this.#problems.add('key.uncertified', seq, `The run key in entry ${seq} cannot be read.`);
      return;
    }
    for (const span of this.runKeys) if (span.run === run && span.to === Infinity) span.to = seq;
    this.runKeys.push({ key, run, from: seq, to: Infinity, certificate });
  }

  /** Checks that each run key has a certificate from the device key for that run and key. */
  checkRunKeys(device: PublicKey): void {
    for (const { key, run, from, certificate } of this.runKeys) {
      const signed = typeof certificate === 'string' ? readSignedText(Buffer.from(certificate)) : null;
      const expected = `blackstart/run-key/v1\nrun ${run}\nkey ${key.name}+${key.id}+${Buffer.concat([Uint8Array.of(key.kind), key.raw]).toString('base64')}\n`;
      if (signed?.text !== expected || checkSignature(signed, device) !== 'good') {
        this.#problems.add('key.uncertified', from, `The run key in entry ${from} is not certified by the device key.`);
      }
    }
  }
}

function keyName(vkey: unknown): string {
  const key = typeof vkey === 'string' ? readPublicKey(vkey) : null;
  return key === null ? '' : `${key.name}+${key.id}`;
}

function asEvent(value: unknown): ReadEvent | null {
  if (!isRecord(value) || Object.keys(value).length !== FIELDS) return null;
  const { v, seq, prev, id, wall, boot, up, run, type, actor, data } = value;
  if (
    v !== 1 ||
    typeof seq !== 'number' ||
    typeof prev !== 'string' ||
    typeof boot !== 'string' ||
    typeof up !== 'number'
  )
    return null;
  const at =
    typeof wall === 'string' && /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/u.test(wall) ? Date.parse(wall) : NaN;
  if (Number.isNaN(at)) return null;
  if (
    typeof id !== 'string' ||
    id === '' ||
    typeof type !== 'string' ||
    type === '' ||
    typeof actor !== 'string' ||
    actor === ''
  )
    return null;
  if ((run !== null && typeof run !== 'string') || !isRecord(data)) return null;
  return { seq, prev, wall: at, boot, up, run, type, actor, data };
}

/** A blob reference is any nested object with exactly `sha256`, `size` and an optional `name`. */
function collectBlobs(value: unknown, seq: number, found: Map<string, NamedBlob>): void {
  if (typeof value !== 'object' || value === null) return;
  if (isRecord(value)) {
    const { sha256, size } = value;
    if (
      typeof sha256 === 'string' &&
      typeof size === 'number' &&
      BLOB_FIELDS.has(Object.keys(value).join()) &&
      /^[0-9a-f]{64}$/u.test(sha256)
    ) {
      if (!found.has(sha256)) found.set(sha256, { sha256, size, seq });
      return;
    }
  }
  for (const member of Object.values(value)) collectBlobs(member, seq, found);
}
