/**
 * Reads the selections of several restore steps in one pass over a repository, and replays each to its step. A step
 * whose selection is too large for memory has its own pass, and so does every step after a fault in the joint one.
 */
import type { BackupContext } from '../core/context.ts';
import type { EntryVisitor, FilePass, PassedEntry } from '../core/file-pass.ts';
import type { JointRead } from '../core/joint-read.ts';
import type { PathFilter } from '../core/restore-scope.ts';
import { plainPath } from '../streamed/entry-tree.ts';
import { type ListedEntry, planExtraction, selectorOf } from './plan-extraction.ts';

const MAX_BYTES = 64 * 1024 ** 2;
/** The memory that an entry takes besides its content. */
const ENTRY_BYTES = 600;

export interface PassSource {
  /** Identifies the content. */
  id: string;
  entries: readonly ListedEntry[];
  /** @param isComplete If false, attributes may be missing, and a hard link may be a file. */
  pass: (isWanted: PathFilter, isComplete: boolean) => FilePass;
}

interface HeldEntry {
  entry: PassedEntry;
  chunks: { bytes: Buffer; at: number }[];
}

interface Batch {
  /** The `only` of each step in it. */
  members: ReadonlySet<string>;
  /** Null if the pass failed. */
  held: Promise<HeldEntry[] | null>;
}

const BATCHES = new WeakMap<JointRead, Map<string, Batch>>();

const pathOf = (name: string): string => plainPath(name) ?? name;

/** Returns the source's own pass unless a joint one has all that this step selects. */
export async function joinPass(
  source: PassSource,
  only: string | undefined,
  context: BackupContext,
): Promise<PassSource['pass']> {
  const { joint } = context;
  if (joint === undefined || only === undefined) return source.pass;
  const batches = joint.shelf(BATCHES);
  const known = batches.get(source.id);
  const batch = known?.members.has(only) === true ? known : startBatch(source, [only, ...joint.listOpen()], context);
  if (batch === null) return source.pass;
  batches.set(source.id, batch);
  const held = await batch.held;
  return held === null ? source.pass : (isWanted) => replay(held, isWanted);
}

/** Returns null unless the first selection and another one fit. */
function startBatch(
  { entries, pass }: PassSource,
  selections: readonly string[],
  context: BackupContext,
): Batch | null {
  const members = new Set<string>();
  const names = new Set<string>();
  let bytes = 0;
  for (const only of new Set(selections)) {
    const extraction = planExtraction(entries, only);
    const isSelected = selectorOf(extraction);
    const added = entries.filter(({ name }) => isSelected(name) && !names.has(name));
    const addedBytes = added.reduce((sum, { size }) => sum + size + ENTRY_BYTES, 0);
    if (extraction !== null && bytes + addedBytes <= MAX_BYTES) {
      members.add(only);
      for (const { name } of added) names.add(name);
      bytes += addedBytes;
    }
    if (members.size === 0) return null;
  }
  if (members.size === 1) return null;
  const joint = pass((name) => names.has(name), true);
  return { members, held: hold(joint, context).catch(() => null) };
}

async function hold(pass: FilePass, context: BackupContext): Promise<HeldEntry[]> {
  const held: HeldEntry[] = [];
  let total = 0;
  const visit: EntryVisitor = (entry) => {
    const chunks: HeldEntry['chunks'] = [];
    held.push({ entry, chunks });
    return (chunk, at) => {
      total += chunk.length;
      // A listing gives no size for a hard link whose file is elsewhere.
      if (total > MAX_BYTES) throw new Error('the files are larger than their listing');
      chunks.push({ bytes: Buffer.from(chunk), at });
    };
  };
  await pass(visit, context, false);
  return held;
}

/** A hard link to a file of another selection becomes that file, and later links refer to it. */
function select(held: readonly HeldEntry[], isWanted: PathFilter): HeldEntry[] {
  const unwanted = new Map<string, HeldEntry>();
  const successors = new Map<string, PassedEntry>();
  return held.flatMap((one): HeldEntry[] => {
    const { name, rawName, type, target } = one.entry;
    if (!isWanted(pathOf(name))) {
      unwanted.set(pathOf(name), one);
      return [];
    }
    const file = type === 'link' ? unwanted.get(pathOf(target)) : undefined;
    if (file === undefined) return [one];
    const successor = successors.get(pathOf(target));
    if (successor !== undefined)
      return [{ ...one, entry: { ...one.entry, target: successor.name, rawTarget: successor.rawName } }];
    successors.set(pathOf(target), one.entry);
    return [{ ...file, entry: { ...file.entry, name, rawName } }];
  });
}

function replay(held: readonly HeldEntry[], isWanted: PathFilter): FilePass {
  return async (visit, { signal }) => {
    for (const { entry, chunks } of select(held, isWanted)) {
      signal.throwIfAborted();
      const sink = visit(entry);
      await visit.ready?.();
      for (const { bytes, at } of chunks) {
        sink?.(bytes, at);
        await visit.ready?.();
      }
    }
  };
}
