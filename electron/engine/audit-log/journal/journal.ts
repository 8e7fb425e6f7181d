/** Interfaces of the journal, through which all durable state is written. */
import type { z } from 'zod';
import type { OutputSink, StoredOutput } from '../../base/tool/tool.ts';
import type { Signer } from '../../base/signed-note/note.ts';
import type { KeyOpenResult } from './wrap-device-key.ts';
import type { EventType } from './event-types.ts';
import type { FolderLock } from './lock.ts';
import type { DeviceIdentity } from './device-identity.ts';

/** A JSON value. The canonical form allows only integer numbers. */
export type EventValue = string | number | boolean | null | EventValue[] | { [key: string]: EventValue };
export type EventData = { [key: string]: EventValue };

/** An event to append. The journal adds v, seq, prev, id, wall, boot and up. */
export interface NewEvent {
  type: EventType | `test.${string}`;
  run: string | null;
  /** `person/ID`, `engine` or `device`. */
  actor: string;
  data: EventData;
}

/** A committed event. */
export interface JournalEvent extends Omit<NewEvent, 'type'> {
  /** May be a type that another version wrote. */
  type: string;
  v: 1;
  seq: number; // Starts at 1.
  prev: string; // Hex leaf hash of the previous event, or 64 zeros for the first.
  id: string;
  wall: string; // RFC 3339 in UTC, with milliseconds.
  boot: string;
  up: number; // Milliseconds since boot.
}

export interface BlobStore {
  put(bytes: Uint8Array): StoredOutput;
  /** Streams to a temporary file while hashing, then renames the file to its digest. */
  sink(): OutputSink;
  /**
   * Reads up to `length` bytes of a blob, starting at `offset`.
   * @throws EngineError `not-found` if the blob is missing
   */
  read(sha256: string, offset?: number, length?: number): Uint8Array;
  size(sha256: string): number;
  path(sha256: string): string;
}

export interface EventFilter {
  /** Exclusive lower bound on `seq`. */
  after?: number;
  /** Inclusive upper bound on `seq`. */
  until?: number;
  run?: string;
  types?: readonly string[];
}

export type IndexFileName = 'entries' | 'summaries' | 'documents';

/**
 * An index file is written once it saves reading this many entries. For fewer, reading them is faster than writing the
 * file.
 */
export const INDEX_EVERY_ENTRIES = 1000;

/** On-disk cache that avoids reading the entire journal. Read and write errors are ignored. */
export interface JournalIndex {
  /** Returns the `seq` of the latest entry of a type, or null if there is none or it is not indexed. */
  lastSeq(type: string): number | null;
  /**
   * Returns the content passed to `write`, or null unless it was derived from the first `size` entries of this journal.
   */
  read<T>(name: IndexFileName, schema: z.ZodType<T>): { size: number; content: T } | null;
  write(name: IndexFileName, size: number, content: unknown): void;
  /** Saves the entry positions if enough of them are new. A reader never writes unless this is called. */
  save(): void;
  /** Returns true if the saved positions do not match the journal. Reads all entries and modifies nothing. */
  hasFalseFile(): boolean;
}

/** Read-only view of the journal. It takes no locks and writes no entries or checkpoints. */
export interface JournalReader {
  /** Yields events in order, starting after `filter.after`. */
  events(filter?: EventFilter): IterableIterator<JournalEvent>;
  readonly blobs: Pick<BlobStore, 'read' | 'size' | 'path'>;
  /** `hash` is the hex Merkle root of all entries. */
  readonly head: { size: number; hash: string };
  /** Undefined for a journal inside a bundle. */
  readonly index?: JournalIndex;
  close(): void;
}

/** A writable journal. Entries from other processes become visible at the next append or `catchUp`. */
export interface Journal extends JournalReader {
  readonly blobs: BlobStore;
  readonly device: DeviceIdentity;
  readonly lock: FolderLock;
  /**
   * Reads entries that other processes have appended.
   * @throws EngineError `bad` if they do not continue the known chain
   */
  catchUp(): void;
  /**
   * The event is durable on return.
   * @throws EngineError `disk` if the write fails, in which case nothing is acknowledged
   */
  append(event: NewEvent): JournalEvent;
  /** Appends several events in one transaction. */
  appendAll(events: readonly NewEvent[]): JournalEvent[];
  /** Yields the raw entries up to `until` in order, bypassing the index. */
  rows(until: number): IterableIterator<{ seq: number; bytes: Buffer }>;
  /**
   * Verifies the index against the entire journal. Call this before signing evidence, so a forged index cannot hide
   * entries.
   * @throws EngineError `bad` on a mismatch
   */
  checkIndex(): void;
  /** Calls `listener` after each committed append, in `seq` order. Returns a function that unsubscribes. */
  subscribe(listener: (events: readonly JournalEvent[]) => void): () => void;
  /** Like `subscribe`, but for entries from other processes as they are read. */
  subscribeToOthers(listener: (events: readonly JournalEvent[]) => void): () => void;
  /**
   * Appends `record.checkpoint`, signs the resulting Merkle root with the device key and all active run keys, then
   * writes and fsyncs `checkpoints/SIZE.note`. `hash` is hex-encoded.
   * @throws EngineError `waiting` if the device key is locked. `device.locked` is then recorded once with the pending
   * work, and the checkpoint is created on unlock.
   */
  checkpoint(reason: string): { note: string; size: number; hash: string; words: string };
  /**
   * Generates an in-memory key for the run and appends `run.key`. Call it when a run starts or resumes. If the device
   * key is locked, the run key cannot be certified and is generated on unlock instead.
   */
  startRunKey(run: string): void;
  /** Appends `run.key-ended` and discards the key. Does nothing if the run has no key. */
  endRunKey(run: string): void;
  /**
   * Signs newline-terminated text as a note with the device key, and also with the key of `run` if it is active.
   * @throws EngineError `waiting` if the device key is locked
   */
  sign(text: string, run?: string): string;
  /** Adds this device's timestamped signature (C2SP cosignature/v1) to a checkpoint of another audit log. */
  cosign(note: string): string;
  /**
   * Applies the result of an unlock attempt. On success, it signs everything pending and certifies keys for active
   * runs. On failure, it updates the reported reason.
   * @throws EngineError `refused` if the key is not this journal's device key
   */
  unlockDeviceKey(opened: KeyOpenResult): void;
  /** @throws EngineError `waiting` if the device key is locked */
  deviceSigner(): Signer;
  /** Reloads the device key after its protection has changed. */
  reloadDeviceKey(): void;
}
