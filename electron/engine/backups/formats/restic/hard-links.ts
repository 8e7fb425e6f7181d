/** `restic dump` outputs every name of a file as a copy. This turns the later ones back into hard links. */
import { createHash, type Hash } from 'node:crypto';
import { parseJson } from '../../../base/platform/attempt.ts';
import type { EntryVisitor, FilePass, PassedEntry } from '../../core/file-pass.ts';
import type { PathFilter } from '../../core/restore-scope.ts';
import { splitOutput } from '../split-output.ts';
import type { ResticNodes } from './list-nodes.ts';
import type { Repository } from './repository.ts';

/** Maps each name that may be a hard link to a key that all names of its file have. */
type LinkCandidates = ReadonlyMap<string, string>;

export async function findLinkCandidates(
  { print, context }: Repository,
  snapshot: string,
  nodes: ResticNodes,
): Promise<LinkCandidates> {
  const files = nodes.filter(({ name, type }) => type === 'file' && !name.includes('\uFFFD'));
  const alike = [...Map.groupBy(files, ({ identity }) => identity).values()].filter(({ length }) => length > 1);
  const identities = new Map(alike.flat().map(({ name, identity }) => [name, identity]));
  const candidates = new Map<string, string>();
  if (identities.size === 0) return candidates;
  // Only `find` prints the number of links. Its output is a single line.
  await splitOutput(print(context, 'find', '--json', '--snapshot', snapshot, '*'), '{"path":', (match) => {
    const links = Number(/,"links":(\d+)/u.exec(match)?.[1] ?? 1);
    if (links < 2) return;
    const name = String(parseJson(/^"(?:[^"\\]|\\.)*"/u.exec(match)?.[0] ?? '')).slice(1);
    const identity = identities.get(name);
    if (identity !== undefined) candidates.set(name, `${links},${identity}`);
  });
  return candidates;
}

interface Candidate {
  entry: PassedEntry;
  hash: Hash;
}

/**
 * Without inode numbers, different files can look alike. So a candidate only becomes a link once its content has matched.
 * The others are read again, and the links come last.
 */
export function withHardLinks(
  passOf: (isWanted: PathFilter) => FilePass,
  isWanted: PathFilter,
  candidates: LinkCandidates,
): FilePass {
  return async (visit, context, isRepeated) => {
    const groups = new Map<string, Candidate[]>();
    const holdingBack: EntryVisitor = (entry) => {
      const key = candidates.get(entry.name);
      if (key === undefined) return visit(entry);
      const group = groups.get(key) ?? [];
      const sink = group.length === 0 ? visit(entry) : null;
      const hash = createHash('sha256');
      group.push({ entry, hash });
      groups.set(key, group);
      return (chunk, at) => {
        hash.update(chunk);
        sink?.(chunk, at);
      };
    };
    holdingBack.ready = visit.ready;
    await passOf(isWanted)(holdingBack, context, isRepeated);
    const { unsent, links } = resolveLinks(groups.values());
    if (unsent.size > 0) await passOf((name) => unsent.has(name))(visit, context, isRepeated);
    for (const link of links) {
      visit(link);
      await visit.ready?.();
    }
  };
}

function resolveLinks(groups: Iterable<readonly Candidate[]>): { unsent: Set<string>; links: PassedEntry[] } {
  const unsent = new Set<string>();
  const links: PassedEntry[] = [];
  for (const group of groups) {
    const firstNames = new Map<string, string>();
    for (const { entry, hash } of group) {
      const digest = hash.digest('hex');
      const target = firstNames.get(digest);
      if (target !== undefined) links.push({ ...entry, type: 'link', target, size: 0, stored: 0 });
      else if (firstNames.set(digest, entry.name).size > 1) unsent.add(entry.name);
    }
  }
  return { unsent, links };
}
