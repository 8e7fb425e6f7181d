/** Determines the current position of a stored journal and checks its tail against the signed state. */
import type { Verifier } from '../../base/signed-note/note.ts';
import type { CheckpointFolder, TreeHead } from './checkpoints.ts';
import type { EntryTable } from './database.ts';
import { FIRST_ENTRY_PREV, parseEntry, type ChainPosition } from './event.ts';
import type { JournalEvent } from './journal.ts';
import { leafHash, MerkleFrontier } from './merkle.ts';

export interface JournalChain {
  frontier: MerkleFrontier;
  position: ChainPosition;
  last: JournalEvent | null;
  /** Checkpoints that were journaled but whose signed note was never written. */
  unsigned: TreeHead[];
  /** Description of the inconsistency, or null if there is none. */
  damage: string | null;
}

/**
 * Reads the journal's tail and checks it against the latest checkpoint and the head hint. If the frontier hint matches
 * the checkpoint's signed root, earlier entries are not read. Only `audit-log verify` reads all entries.
 */
export function readChain(table: EntryTable, folder: CheckpointFolder, device: Verifier): JournalChain {
  const { head: signed, damage } = folder.newest(device);
  const chain = startAt(table, signed === null ? null : folder.frontierAt(signed));
  chain.damage = damage;
  readRows(table, folder, chain, signed);
  chain.damage ??= headDamage(chain, signed, folder.readHead());
  return chain.damage === null ? chain : readPastAcceptedDamage(table, folder, chain, device);
}

/**
 * Reads the entire journal after a user has accepted an inconsistency. The inconsistency counts as resolved if a
 * checkpoint signed by this device covers the acceptance, all later entries chain correctly, and the last entry is the
 * one last written.
 */
function readPastAcceptedDamage(
  table: EntryTable,
  folder: CheckpointFolder,
  damaged: JournalChain,
  device: Verifier,
): JournalChain {
  const signed = folder.signed(device);
  const chain = startAt(table, null);
  let accepted = 0;
  let covered = false;
  let broken = false;
  for (const { seq, bytes } of table.rows()) {
    const event = parseEntry(bytes);
    if (event?.type === 'record.damaged') {
      accepted = seq;
      covered = false;
      broken = false;
    } else broken ||= event?.prev !== chain.position.leaf || event.seq !== seq;
    chain.position = { seq, leaf: leafHash(bytes) };
    chain.frontier.append(chain.position.leaf);
    chain.last = event ?? chain.last;
    const roots = signed.get(chain.frontier.size);
    if (accepted > 0 && roots !== undefined) covered ||= roots.includes(chain.frontier.root());
  }
  const isSettled = accepted > 0 && covered && !broken;
  return { ...chain, damage: isSettled ? headDamage(chain, null, folder.readHead()) : damaged.damage };
}

/** Starts at the signed base if its last row exists, and at the first entry otherwise. */
function startAt(table: EntryTable, base: MerkleFrontier | null): JournalChain {
  const row = base === null ? null : table.row(base.size);
  return {
    frontier: base === null || row === null ? new MerkleFrontier() : base,
    position: row === null ? { seq: 0, leaf: FIRST_ENTRY_PREV } : { seq: row.seq, leaf: leafHash(row.bytes) },
    last: row === null ? null : parseEntry(row.bytes),
    unsigned: [],
    damage: null,
  };
}

/** Extends `chain` with the rows after its current position. */
function readRows(table: EntryTable, folder: CheckpointFolder, chain: JournalChain, signed: TreeHead | null): void {
  for (const { seq, bytes } of table.rows(chain.position.seq)) {
    const beyond = seq > (signed?.size ?? 0);
    const event = beyond || seq === signed?.size ? parseEntry(bytes) : null;
    if (beyond && (event?.prev !== chain.position.leaf || event.seq !== seq || seq !== chain.position.seq + 1)) {
      chain.damage ??= `the hash chain is broken at entry ${seq}`;
    }
    chain.position = { seq, leaf: leafHash(bytes) };
    chain.frontier.append(chain.position.leaf);
    chain.last = event ?? chain.last;
    if (seq === signed?.size && chain.frontier.root() !== signed.hash)
      chain.damage ??= `the first ${seq} entries do not match the signed checkpoint`;
    if (beyond && event?.type === 'record.checkpoint' && !folder.has(seq))
      chain.unsigned.push({ size: seq, hash: chain.frontier.root() });
  }
}

function headDamage({ position }: JournalChain, signed: TreeHead | null, head: ChainPosition | null): string | null {
  const expected = Math.max(signed?.size ?? 0, head?.seq ?? 0);
  if (position.seq < expected) return `expected ${expected} entries but found ${position.seq}`;
  if (head !== null && head.seq === position.seq && head.leaf !== position.leaf)
    return `the last entry (${position.seq}) differs from the one that was written`;
  return null;
}
