/** The journal: the one door through which anything becomes durable. */
import type { z } from 'zod';
import type { OutputSink, StoredOutput } from '../../base/tool/tool.ts';
import type { Signer } from '../../base/signed-note/note.ts';
import type { KeyOpenResult } from './wrap-device-key.ts';
import type { EventType } from './event-types.ts';
import type { FolderLock } from './lock.ts';
import type { DeviceIdentity } from './device-identity.ts';

/** JSON with integers only, as the canonical form allows. */
export type EventValue = string | number | boolean | null | EventValue[] | { [key: string]: EventValue };
export type EventData = { [key: string]: EventValue };

/** What a writer says; the journal adds v, seq, prev, id, wall, boot and up. */
export interface NewEvent {
  type: EventType | `test.${string}`;
  run: string | null;
  /** `person/ID`, `engine` or `device`. */
  actor: string;
  data: EventData;
}

/** One acknowledged event. */
export interface JournalEvent extends Omit<NewEvent, 'type'> {
  /** Perhaps of another version. */
  type: string;
  v: 1;
  seq: number; // from 1
  prev: string; // hex leaf hash of the event before; 64 zeros for the first
  id: string;
  wall: string; // RFC 3339 UTC, milliseconds
  boot: string;
  up: number; // milliseconds since boot
}

export interface BlobStore {
  put(bytes: Uint8Array): StoredOutput;
  /** Streams to a temporary file, hashes on the way, and renames to the digest at the end. */
  sink(): OutputSink;
  /** Bytes `offset … offset+length` of a blob, fewer at its end. EngineError `not-found` when it is missing. */
  read(sha256: string, offset?: number, length?: number): Uint8Array;
  size(sha256: string): number;
  path(sha256: string): string;
}

export interface EventFilter {
  /** Exclusive. */
  after?: number;
  /** Inclusive. */
  until?: number;
  run?: string;
  types?: readonly string[];
}

export type IndexFileName = 'entries' | 'summaries' | 'documents';

/** A file of the index is written when it spares reading so many entries; fewer are read faster than it is written. */
export const INDEX_EVERY_ENTRIES = 1000;

/** What lies beside the journal to spare reading all of it. Files that cannot be read or written are no error. */
export interface JournalIndex {
  /** Of the newest entry of a type; null when there is none, or the index does not know. */
  lastSeq(type: string): number | null;
  /** What `write` was given, if it was made from the first `size` entries of this journal; else null. */
  read<T>(name: IndexFileName, schema: z.ZodType<T>): { size: number; content: T } | null;
  write(name: IndexFileName, size: number, content: unknown): void;
  /** Writes the positions of entries, if enough are new. A reader writes nothing unless it is asked to. */
  save(): void;
  /** Whether the saved positions differ from the journal's. Reads all entries, and changes nothing. */
  hasFalseFile(): boolean;
}

/** A journal as a reader sees it: no lock taken, no entry written, nothing checkpointed. */
export interface JournalReader {
  /** In order, from `after` (exclusive). */
  events(filter?: EventFilter): IterableIterator<JournalEvent>;
  readonly blobs: Pick<BlobStore, 'read' | 'size' | 'path'>;
  /** `hash` is the Merkle root over all entries, hex. */
  readonly head: { size: number; hash: string };
  /** A journal in a bundle has none. */
  readonly index?: JournalIndex;
  close(): void;
}

/** The journal with the right to append. It shows what other processes append from its next append or `catchUp` on. */
export interface Journal extends JournalReader {
  readonly blobs: BlobStore;
  readonly device: DeviceIdentity;
  readonly lock: FolderLock;
  /** Reads what other processes have appended. EngineError `bad` when that does not follow what is known here. */
  catchUp(): void;
  /** Durable when it returns. EngineError `disk` when the disk refused; then nothing was acknowledged. */
  append(event: NewEvent): JournalEvent;
  /** Several events in one transaction: all of them or none. */
  appendAll(events: readonly NewEvent[]): JournalEvent[];
  /** The exact bytes of the entries up to `until`, in order; never by way of the index. */
  rows(until: number): IterableIterator<{ seq: number; bytes: Buffer }>;
  /**
   * Compares the positions in the index with the whole journal: before evidence is signed, which a forged index must not
   * shorten. EngineError `bad` when they differ.
   */
  checkIndex(): void;
  /** Called after each acknowledged append, in order of seq. Returns the unsubscriber. */
  subscribe(listener: (events: readonly JournalEvent[]) => void): () => void;
  /** The same for the entries of other processes, when they are read. */
  subscribeToOthers(listener: (events: readonly JournalEvent[]) => void): () => void;
  /**
   * Journals `record.checkpoint`, signs the Merkle root that includes it (with every living run key as well), writes and
   * fsyncs `checkpoints/SIZE.note`. `hash` in hex. EngineError `waiting` while the device key is locked: then `device.locked`
   * says once what was due, and the checkpoint is made when the key is unlocked.
   */
  checkpoint(reason: string): { note: string; size: number; hash: string; words: string };
  /**
   * Makes a key for this run in memory and journals `run.key`; call it at run start and again on resume. While the device key
   * is locked there is no run key, since nobody could vouch for it; it is made when the device key is unlocked.
   */
  startRunKey(run: string): void;
  /** Journals `run.key-ended` and forgets the key. Nothing happens when the run has none. */
  endRunKey(run: string): void;
  /**
   * Signs text (which ends with a newline) as a note with the device key, and with the key of `run` when it lives.
   * EngineError `waiting` while the device key is locked.
   */
  sign(text: string, run?: string): string;
  /** Adds this device's timestamped signature (C2SP cosignature/v1) to another record's checkpoint. */
  cosign(note: string): string;
  /**
   * What came of opening the device key. An open one signs all that has waited, and vouches for the runs under way; a locked
   * one changes the reason that is told. EngineError `refused` for another key than this journal's.
   */
  unlockDeviceKey(opened: KeyOpenResult): void;
  /** EngineError `waiting` while the device key is locked. */
  deviceSigner(): Signer;
  /** Reads again how the device key is guarded, after that was changed. */
  reloadDeviceKey(): void;
}
