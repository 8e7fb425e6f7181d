/** Merges an incremental git bundle and its predecessors into one complete bundle. See gitformat-bundle(5). */
import { openSync } from 'node:fs';
import { join } from 'node:path';
import { readAt, withFile } from '../../../base/files/file-access.ts';
import type { BackupContext } from '../../core/context.ts';
import { faultCorrupt, type FoundFault } from '../../core/fault.ts';
import { RestoreFailed } from '../../core/restored.ts';
import { detectCompression } from '../../layers/compression.ts';
import { firstBytes } from '../../layers/detect-encryption.ts';
import { readCompressed, readOrDescribeFault } from '../../layers/read-compressed.ts';
import { brokenLink, type Chain, type ChainSource, type EarlierBackup, isUnreadable, missingLink } from '../chain.ts';
import { createRepository, gitIn, type GitRunner, PrerequisitesMissing } from './temp-repository.ts';
import { pathOfInput } from '../../core/backup-input.ts';

const MAX_HEADER_BYTES = 64 * 1024 * 1024;
const HEAD_REF = 'refs/bundle-head';
const MISSING = 'the bundle is incremental, and an earlier bundle with the commits that it requires is missing';

interface BundleHeader {
  prerequisites: Set<string>;
  /** Object IDs, keyed by ref name. */
  refs: Map<string, string>;
  isSha256: boolean;
  isFiltered: boolean;
}

interface Bundle {
  /** Null for the tested bundle. */
  backup: EarlierBackup | null;
  path: string;
  header: BundleHeader;
}

/** Returns null if the file does not start with a complete header. */
export function readBundleHeader(path: string): BundleHeader | null {
  for (let length = 64 * 1024; length <= MAX_HEADER_BYTES; length *= 4) {
    const bytes = withFile(openSync(path, 'r'), (file) => readAt(file, 0, length));
    const end = bytes.indexOf('\n\n');
    if (!/^# v[23] git bundle\n/u.test(bytes.toString('latin1', 0, 16))) break;
    if (end < 0) continue;
    const text = bytes.toString('utf8', 0, end);
    return {
      prerequisites: new Set(text.match(/(?<=^-)[0-9a-f]{40,64}/gmu)),
      refs: new Map([...text.matchAll(/^([0-9a-f]{40,64}) (.+)$/gmu)].map(([, id = '', name = '']) => [name, id])),
      isSha256: /^@object-format=sha256/mu.test(text),
      isFiltered: /^@filter=/mu.test(text),
    };
  }
  return null;
}

export async function fetchBundle(git: GitRunner, path: string, header: BundleHeader | null): Promise<void> {
  await git(
    'fetch',
    '--quiet',
    path,
    '+refs/*:refs/*',
    ...(header?.refs.has('HEAD') === true ? [`+HEAD:${HEAD_REF}`] : []),
  );
}

export async function joinBundles(
  path: string,
  source: ChainSource,
  context: BackupContext,
): Promise<Chain<never> | FoundFault | null> {
  const header = readBundleHeader(path);
  if (header === null || header.prerequisites.size === 0 || header.isFiltered) return null;
  const bundles = await findSeries({ backup: null, path, header }, source, context);
  if ('fault' in bundles) return bundles;
  const git = gitIn(source.createFolder(), context);
  await createRepository(git, header.isSha256);
  for (const bundle of bundles) {
    try {
      await removeConflictingRefs(git, bundle.header);
      // Unlike `fetch`, this reads the pack even if the repository already has its commits.
      await git('bundle', 'unbundle', bundle.path);
      await fetchBundle(git, bundle.path, bundle.header);
    } catch (thrown) {
      if (thrown instanceof PrerequisitesMissing) return missingLink(source, MISSING);
      if (!(thrown instanceof RestoreFailed)) throw thrown;
      const fault = { fault: thrown.fault, detail: thrown.detail };
      return bundle.backup === null ? fault : brokenLink(bundle.backup, fault);
    }
  }
  if (bundles.some((bundle) => bundle.header.refs.has('HEAD'))) {
    await git('update-ref', '--no-deref', 'HEAD', HEAD_REF);
    await git('update-ref', '-d', HEAD_REF);
  }
  const joined = join(source.createFolder(), 'joined.bundle');
  await git('bundle', 'create', '--quiet', joined, '--all');
  return { dependsOn: bundles.flatMap(({ backup }) => backup ?? []), path: joined };
}

/**
 * Returns every bundle since the last full one, oldest first. All are needed, because an incremental bundle omits
 * unchanged branches.
 */
async function findSeries(tested: Bundle, source: ChainSource, context: BackupContext): Promise<Bundle[] | FoundFault> {
  const earlier = (await source.listEarlier()).filter(({ name, isRelated }) => isRelated || /\.bundle\b/iu.test(name));
  const bundles = [tested];
  for (const backup of earlier.toSorted((a, b) => Number(b.isRelated) - Number(a.isRelated))) {
    const bundle = await openBundle(backup, source, context);
    if ('fault' in bundle && backup.isRelated && /\.bundle\b/iu.test(backup.name)) return brokenLink(backup, bundle);
    if ('fault' in bundle || !isNeeded(bundle, bundles[0] ?? tested)) await backup.close();
    else if (bundles.unshift(bundle) > 0 && bundle.header.prerequisites.size === 0) return bundles;
  }
  return missingLink(source, MISSING);
}

function isNeeded({ backup, header }: Bundle, { header: later }: Bundle): boolean {
  if (backup?.isRelated !== true) return [...header.refs.values()].some((id) => later.prerequisites.has(id));
  // A differential bundle supersedes an earlier one with the same base.
  const hasSameBase =
    header.prerequisites.size > 0 && [...header.prerequisites].every((id) => later.prerequisites.has(id));
  const isBuiltOn = [...header.refs.values()].some((id) => later.prerequisites.has(id));
  return isBuiltOn || !hasSameBase || [...header.refs.keys()].some((name) => !later.refs.has(name));
}

async function openBundle(
  backup: EarlierBackup,
  source: ChainSource,
  context: BackupContext,
): Promise<Bundle | FoundFault> {
  const input = await backup.open();
  if (isUnreadable(input)) return input;
  const opened = await readOrDescribeFault(() => pathOfInput(input, context), context.signal, 'bundle');
  if (typeof opened !== 'string') return opened;
  const path = detectCompression(firstBytes(opened)) === null ? opened : join(source.createFolder(), 'bundle');
  if (path !== opened) {
    const read = await readOrDescribeFault(
      () => readCompressed(opened, { unpackTo: path }, context),
      context.signal,
      'bundle',
    );
    if ('fault' in read) return read;
  }
  const header = readBundleHeader(path);
  return header === null ? faultCorrupt('the file has no bundle header') : { backup, path, header };
}

/** A bundle does not record that the branch `a` was deleted before `a/b` was created. */
async function removeConflictingRefs(git: GitRunner, { refs }: BundleHeader): Promise<void> {
  const parentsOf = (name: string): string[] => [...name.matchAll(/\//gu)].map(({ index }) => name.slice(0, index));
  const folders = new Set([...refs.keys()].flatMap(parentsOf));
  for (const name of (await git('for-each-ref', '--format=%(refname)')).split('\n'))
    if (folders.has(name) || parentsOf(name).some((parent) => refs.has(parent))) await git('update-ref', '-d', name);
}
