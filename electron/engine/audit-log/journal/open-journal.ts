/** Implements the writable journal. */
import { EngineError } from '../../../contract/errors.ts';
import { closeSync, existsSync, openSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt } from '../../base/platform/attempt.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { cosignNote, parseVerifier, signNote, type Signer } from '../../base/signed-note/note.ts';
import { removeUnfinishedBlobs, openBlobStore } from './blobs.ts';
import { readChain, type JournalChain } from './chain.ts';
import { CheckpointFolder, formatCheckpoint, type TreeHead } from './checkpoints.ts';
import { EntryTable, type EntryRow } from './database.ts';
import { EntryIndex } from './entry-index.ts';
import { makeRunKey } from './device-key.ts';
import { toDiskError, syncFolder, withDiskErrors } from '../../base/files/durable-file.ts';
import { buildEntry, clockChangeEvent, parseEntry, type JournalEntry, deviceEvent, readEntryTime } from './event.ts';
import { DeviceKeyHolder } from './device-key-holder.ts';
import type { BlobStore, EventFilter, Journal, JournalEvent, NewEvent } from './journal.ts';
import type { DeviceIdentity } from './device-identity.ts';
import { EventListeners } from './listeners.ts';
import { FolderLock } from './lock.ts';
import { leafHash } from './merkle.ts';
import type { KeyOpenResult } from './wrap-device-key.ts';
import { selectEvents } from './select-events.ts';
import { hashToWords } from './hash-to-words.ts';

/** A checkpoint is signed at this interval while entries are being appended. */
const CHECKPOINT_EVERY_MS = 15 * 60 * 1000;

export interface OpenJournalOptions {
  dataDir: string;
  clock: Clock;
  /** If true, the data folder lock is not taken. Otherwise it is held until the journal is closed. */
  isShared?: boolean | undefined;
  /**
   * Opens an audit log that does not match its checkpoint. This is journaled as `record.damaged`, and verification
   * continues to report it.
   */
  acceptDamage?: { actor: string; reason: string };
  /** An already unlocked device key. Without it, a wrapped key stays locked until `unlockDeviceKey` is called. */
  openedKey?: KeyOpenResult | undefined;
}

/**
 * Opens the journal for writing. On first use, it creates the data folder, device key and journal.
 *
 * @throws EngineError `locked` if another process holds the lock, `refused` if the database is not a Blackstart
 * journal, `bad` if its tail does not match what was signed, or `disk` on a disk error
 */
export function openJournal(options: OpenJournalOptions): Journal {
  const lock = new FolderLock(options.dataDir);
  try {
    if (options.isShared !== true) lock.hold('command');
    return withDiskErrors('opening the audit log', () => lock.inTurn(() => new RecordJournal(options, lock)));
  } catch (thrown) {
    lock.close();
    throw thrown;
  }
}

class RecordJournal implements Journal {
  readonly blobs: BlobStore;
  readonly index: EntryIndex;
  readonly lock: FolderLock;
  readonly #path: string;
  readonly #clock: Clock;
  readonly #key: DeviceKeyHolder;
  /** Active runs whose key the device key has not yet certified. */
  readonly #waitingRuns = new Set<string>();
  /** Whether the audit log records the device key as locked, or null if not yet checked. */
  #lockRecorded: boolean | null = null;
  readonly #folder: CheckpointFolder;
  readonly #runKeys = new Map<string, Signer>();
  readonly #listeners = new EventListeners();
  readonly #listenersToOthers = new EventListeners();
  #table: EntryTable | null;
  #chain: JournalChain;
  #isClosed = false;
  #checkpointedUp: number;

  constructor({ dataDir, clock, acceptDamage, openedKey }: OpenJournalOptions, lock: FolderLock) {
    this.#clock = clock;
    this.lock = lock;
    this.#key = new DeviceKeyHolder(join(dataDir, 'keys'), openedKey);
    const blobs = openBlobStore(join(dataDir, 'blobs'));
    // Take the append lock, because a process that acquires the folder lock removes unfinished blobs.
    this.blobs = { ...blobs, put: (bytes) => lock.inTurn(() => blobs.put(bytes)) };
    this.#folder = new CheckpointFolder(join(dataDir, 'checkpoints'));
    this.#path = join(dataDir, 'journal.sqlite');
    this.index = new EntryIndex(dataDir, () => this.#usableTable());
    this.#checkpointedUp = clock.uptime();
    this.#table = openTable(this.#path);
    try {
      this.#chain = readChain(this.#table, this.#folder, parseVerifier(this.device.vkey));
      this.#refuseOrAcceptDamage(acceptDamage);
      this.#begin();
      lock.onTaken(() => {
        this.#readOthers();
        removeUnfinishedBlobs(join(dataDir, 'blobs'));
      });
    } catch (thrown) {
      this.#table.close();
      throw thrown;
    }
  }

  get device(): DeviceIdentity {
    return this.#key.identity;
  }

  get head(): TreeHead {
    return { size: this.#chain.frontier.size, hash: this.#chain.frontier.root() };
  }

  append(event: NewEvent): JournalEvent {
    const [written] = this.appendAll([event]);
    if (written === undefined) throw new Error('The append did not return an event.');
    return written;
  }

  appendAll(events: readonly NewEvent[]): JournalEvent[] {
    if (events.length === 0) return [];
    return this.lock.inTurn(() => {
      const written = this.#commit(events);
      this.#catchUpCheckpoints();
      return written;
    });
  }

  catchUp(): void {
    this.#readOthers();
    // Another process left entries unsigned because its key was locked.
    if (this.#lockRecorded === true && this.#key.signer !== null) this.#recordUnlock('another process');
  }

  *events(filter: EventFilter = {}): IterableIterator<JournalEvent> {
    const table = this.#usableTable();
    yield* selectEvents(table, this.index, {
      ...filter,
      until: Math.min(filter.until ?? Infinity, this.#chain.position.seq),
    });
  }

  rows(until: number): IterableIterator<EntryRow> {
    return this.#usableTable().rows(0, until);
  }

  checkIndex(): void {
    this.index.check();
  }

  subscribe(listener: (events: readonly JournalEvent[]) => void): () => void {
    return this.#listeners.add(listener);
  }

  subscribeToOthers(listener: (events: readonly JournalEvent[]) => void): () => void {
    return this.#listenersToOthers.add(listener);
  }

  checkpoint(reason: string): { note: string; size: number; hash: string; words: string } {
    if (this.#key.signer === null) this.#recordLock(reason);
    this.#key.requireSigner();
    return this.lock.inTurn(() => {
      this.#commit([deviceEvent('record.checkpoint', { reason })]);
      const head = this.head;
      this.#chain.unsigned.push(head);
      return { note: this.#signPending(), ...head, words: hashToWords(head.hash) };
    });
  }

  startRunKey(run: string): void {
    if (this.#key.signer === null) {
      this.#waitingRuns.add(run);
      this.#recordLock(`the key of run ${run}`);
      return;
    }
    const { signer, certificate } = makeRunKey(run, this.#key.signer);
    const superseded = this.#runKeys.get(run);
    const ended = superseded === undefined ? [] : [runKeyEnded(run, superseded)];
    this.appendAll([...ended, { type: 'run.key', run, actor: 'device', data: { vkey: signer.vkey, certificate } }]);
    this.#runKeys.set(run, signer);
  }

  endRunKey(run: string): void {
    this.#waitingRuns.delete(run);
    const signer = this.#runKeys.get(run);
    if (signer === undefined) return;
    // Delete the key first, so it never signs a checkpoint that includes this event.
    this.#runKeys.delete(run);
    try {
      this.append(runKeyEnded(run, signer));
    } catch (thrown) {
      this.#runKeys.set(run, signer);
      throw thrown;
    }
  }

  sign(text: string, run?: string): string {
    const runKey = run === undefined ? undefined : this.#runKeys.get(run);
    const device = this.#key.requireSigner();
    return signNote(text, runKey === undefined ? [device] : [device, runKey]);
  }

  unlockDeviceKey(opened: KeyOpenResult): void {
    if (!this.#key.unlock(opened)) return;
    this.lock.inTurn(() => {
      this.#readOthers();
      this.#signPending();
    });
    for (const run of this.#waitingRuns) this.startRunKey(run);
    this.#waitingRuns.clear();
    if (this.#isLockRecorded()) this.#recordUnlock(opened.kind === 'open' ? opened.by : '');
  }

  #recordUnlock(by: string): void {
    this.append(deviceEvent('device.unlocked', { by }));
    this.#lockRecorded = false;
    this.checkpoint('the device key was unlocked');
  }

  deviceSigner(): Signer {
    return this.#key.requireSigner();
  }

  reloadDeviceKey(): void {
    this.#key.reload();
  }

  cosign(note: string): string {
    return cosignNote(note, this.#key.requireSigner(), Math.floor(this.#clock.now() / 1000));
  }

  close(): void {
    if (this.#isClosed) return;
    if (this.#table !== null) this.index.save();
    this.#isClosed = true;
    this.#runKeys.clear();
    try {
      this.#table?.close();
      this.#folder.close();
    } finally {
      this.#table = null;
      this.lock.close();
    }
  }

  /** Records the lock once, until the next unlock. `due` describes the work that is deferred until then. */
  #recordLock(due: string): void {
    if (!this.#isLockRecorded()) this.#commit([deviceEvent('device.locked', { due, why: this.device.locked ?? '' })]);
    this.#lockRecorded = true;
  }

  /** No checkpoint can follow an unresolved lock event, so entries before the last checkpoint can be skipped. */
  #isLockRecorded(): boolean {
    this.#lockRecorded ??=
      [
        ...this.events({
          after: this.#folder.newest(parseVerifier(this.device.vkey)).head?.size ?? 0,
          types: ['device.locked', 'device.unlocked'],
        }),
      ].at(-1)?.type === 'device.locked';
    return this.#lockRecorded;
  }

  #refuseOrAcceptDamage(accepted: OpenJournalOptions['acceptDamage']): void {
    const { damage } = this.#chain;
    if (damage === null) return;
    this.#chain.unsigned = [];
    if (accepted === undefined) {
      throw new EngineError('bad', `The audit log failed its integrity check: ${damage}.`, {
        hint: 'Run "blackstart audit-log verify" and keep a copy of the data folder as evidence. To continue now, use a new data folder.',
      });
    }
    this.#key.requireSigner(); // The accepted state must be signed immediately.
    this.index.discard();
    this.#commit([
      { type: 'record.damaged', run: null, actor: accepted.actor, data: { found: damage, reason: accepted.reason } },
    ]);
    this.checkpoint('a user accepted a failed integrity check');
  }

  /** Writes the first entry of a new journal, and any checkpoint notes that a crash prevented. */
  #begin(): void {
    if (this.#chain.position.seq === 0) {
      this.#commit([deviceEvent('device.key', { vkey: this.device.vkey, protection: this.device.protection })]);
    }
    this.#signPending();
    this.#folder.writeHead(this.#chain.position);
  }

  #commit(events: readonly NewEvent[]): JournalEvent[] {
    return this.lock.inTurn(() => {
      this.#readOthers();
      const table = this.#usableTable();
      const entries = this.#build(events);
      try {
        table.insertAll(entries);
      } catch (thrown) {
        this.#recoverFailedCommit(table, entries, thrown);
      }
      this.#advance(entries);
      this.#noteHead();
      this.#listeners.deliver(entries.map((entry) => entry.event));
      return entries.slice(-events.length).map((entry) => entry.event);
    });
  }

  #readOthers(): void {
    const entries = this.#unseenEntries(this.#usableTable());
    this.#advance(entries);
    const events = entries.map(({ event }) => event);
    for (const { type } of events) {
      if (type === 'device.protected') this.#key.reload();
      if (type === 'device.locked' || type === 'device.unlocked') this.#lockRecorded = type === 'device.locked';
    }
    this.#listenersToOthers.deliver(events);
  }

  #build(events: readonly NewEvent[]): JournalEntry[] {
    const at = readEntryTime(this.#clock);
    const clock = clockChangeEvent(this.#chain.last, at);
    const entries: JournalEntry[] = [];
    for (const said of clock === null ? events : [clock, ...events]) {
      const before = entries.at(-1);
      entries.push(
        buildEntry(
          said,
          before === undefined ? this.#chain.position : { seq: before.event.seq, leaf: before.leaf },
          at,
        ),
      );
    }
    return entries;
  }

  #advance(entries: readonly JournalEntry[]): void {
    for (const { event, leaf } of entries) {
      this.#chain.frontier.append(leaf);
      this.#chain.position = { seq: event.seq, leaf };
      this.#chain.last = event;
    }
  }

  /** The head file is only a hint, so a failed write does not affect committed entries. */
  #noteHead(): void {
    try {
      this.#folder.writeHead(this.#chain.position);
    } catch {
      // The hint now lags behind, as it would after a power loss. The next append rewrites it.
    }
  }

  /**
   * The outcome of a failed commit is unknown, so this reopens the database to check. If the entries are present, they
   * are rewritten to the database file and fsynced, and the commit succeeds. Otherwise the commit did not happen.
   */
  #recoverFailedCommit(failed: EntryTable, entries: readonly JournalEntry[], thrown: unknown): void {
    this.#abandon(failed);
    const reason = toDiskError(thrown, 'writing to the audit log');
    let table: EntryTable;
    try {
      table = openTable(this.#path);
    } catch {
      throw reason;
    }
    if (this.#isDurableIn(table, entries.at(-1))) {
      this.#table = table;
      return;
    }
    // Unless the entries are definitely absent, check again on next use, when the disk may have recovered.
    if (this.#holds(table, entries.at(-1))) this.#abandon(table);
    else this.#table = table;
    throw reason;
  }

  #holds(table: EntryTable, entry: JournalEntry | undefined): boolean {
    return entry !== undefined && table.row(entry.event.seq)?.bytes.equals(entry.bytes) === true;
  }

  #isDurableIn(table: EntryTable, entry: JournalEntry | undefined): boolean {
    return attempt(() => this.#holds(table, entry) && table.rewriteDurably()) ?? false;
  }

  #abandon(table: EntryTable): void {
    this.#table = null;
    try {
      table.close();
    } catch {
      // Closing checkpoints the WAL, which can fail on a bad disk. The WAL is then replayed on the next open.
    }
  }

  /**
   * Returns the open table. After a failure, it reopens the table and picks up any entries that were written after all.
   */
  #usableTable(): EntryTable {
    if (this.#isClosed) throw new Error('The journal is closed.');
    if (this.#table !== null) return this.#table;
    return withDiskErrors('reopening the audit log after a failure', () => {
      const table = openTable(this.#path);
      try {
        const found = this.#unseenEntries(table);
        if (!table.rewriteDurably())
          throw new EngineError('disk', 'The audit log cannot be written to safely yet.', {
            hint: 'Close other programs that are reading the audit log, then try again.',
          });
        this.#table = table;
        this.#advance(found);
        this.#listeners.deliver(found.map((entry) => entry.event));
        return table;
      } catch (thrown) {
        table.close();
        throw thrown;
      }
    });
  }

  #unseenEntries(table: EntryTable): JournalEntry[] {
    let before = this.#chain.position;
    return [...table.rows(before.seq)].map(({ seq, bytes }) => {
      const event = parseEntry(bytes);
      if (event?.seq !== seq || seq !== before.seq + 1 || event.prev !== before.leaf)
        throw new EngineError('bad', `The audit log hash chain is broken at entry ${seq}.`, {
          hint: 'To check the audit log, run: blackstart audit-log verify',
        });
      before = { seq, leaf: leafHash(bytes) };
      return { event, bytes, leaf: before.leaf };
    });
  }

  #catchUpCheckpoints(): void {
    try {
      if (this.#clock.uptime() - this.#checkpointedUp >= CHECKPOINT_EVERY_MS) this.checkpoint('15 minutes have passed');
      else this.#signPending();
    } catch (thrown) {
      // The caller's entries are already durable. The checkpoint is retried on the next append.
      if (!(thrown instanceof EngineError)) throw thrown;
    }
  }

  /** Writes a signed note for each journaled checkpoint that lacks one, and returns the latest note. */
  #signPending(): string {
    if (this.#key.signer === null) return '';
    return withDiskErrors('writing a checkpoint', () => {
      let newest = '';
      for (let head = this.#chain.unsigned[0]; head !== undefined; head = this.#chain.unsigned[0]) {
        newest = this.#signHead(head);
        this.#chain.unsigned.shift();
      }
      return newest;
    });
  }

  /** Run keys sign only the current head, because an older head may predate the run. */
  #signHead(head: TreeHead): string {
    const isCurrent = head.size === this.#chain.frontier.size;
    const device = this.#key.requireSigner();
    const signers = isCurrent ? [device, ...this.#runKeys.values()] : [device];
    const note = signNote(formatCheckpoint(this.device.name, head), signers);
    this.#folder.write(head.size, note);
    if (isCurrent) this.#folder.writeFrontier(this.#chain.frontier);
    this.#checkpointedUp = this.#clock.uptime();
    return note;
  }
}

function runKeyEnded(run: string, signer: Signer): NewEvent {
  return { type: 'run.key-ended', run, actor: 'device', data: { vkey: signer.vkey } };
}

function openTable(path: string): EntryTable {
  if (existsSync(path)) return EntryTable.open(path);
  // SQLite would create the file world-readable. The -wal file inherits this mode.
  closeSync(openSync(path, 'a', 0o600));
  const table = EntryTable.open(path);
  syncFolder(dirname(path));
  return table;
}
