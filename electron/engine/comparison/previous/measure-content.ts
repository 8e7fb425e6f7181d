/** Estimates the number of encrypted files from a sample, and counts ransom notes. */
import { concatenate, namesOfFiles } from '../../backups/core/file-list.ts';
import { type SampledFile, SMALLEST_SAMPLED } from '../../backups/core/file-sample.ts';
import { isBlank, looksLikeNoise } from '../../backups/core/looks-like-noise.ts';
import type { RestoredFile, RestoredFiles } from '../../backups/core/restored-files.ts';
import {
  groupOfFile,
  hasCipherSuffix,
  hasRansomSuffix,
  isDocumentName,
  RANSOM_NOTES,
  READMES,
} from '../../backups/names/file-groups.ts';
import type { ContentCounts, FileCounts } from './counts.ts';

/** Three standard errors, so that a different sample of the same files does not cause a false alarm. */
const STANDARD_ERRORS = 3;

const THREAT =
  /\byour\b[^.]{0,60}\b(?:files|data|documents|network|servers?|databases?)\b[^.]{0,60}\b(?:encrypted|locked|stolen)\b/iu;
const DEMAND = /bitcoin|\bbtc\b|monero|\.onion\b|\btor browser|\bdecryptor\b|\bpay\b/iu;
const CONTACT = /\w@[\w-]+\.\w|\bransom\b/iu;

/** A guide to decrypting backups can have a similar file name, so the content is checked too. */
function isRansomNote({ name, head }: SampledFile): boolean {
  const group = groupOfFile(name);
  if (group !== RANSOM_NOTES && group !== READMES) return false;
  // Stripping NUL bytes makes UTF-16 text searchable.
  const text = head.toString('latin1').replaceAll('\0', '');
  const hasThreat = THREAT.test(text);
  const hasDemand = DEMAND.test(text);
  if (group === READMES || /ransomware/iu.test(name + text)) return hasThreat && hasDemand;
  return hasDemand || (hasThreat && (CONTACT.test(text) || /\b(?:been|were)\b/iu.test(text)));
}

/** What the names and sizes of all files show. */
export class ContentTally {
  /** `large` counts the files that are large enough to be sampled. */
  readonly groups = new Map<string, { files: number; large: number }>();
  renamed = 0;

  add({ name, size }: RestoredFile): void {
    const key = groupOfFile(name);
    const group = this.groups.get(key) ?? { files: 0, large: 0 };
    if (group.files === 0) this.groups.set(key, group);
    group.files += 1;
    group.large += Number(size >= SMALLEST_SAMPLED);
    this.renamed += Number(isRenamed(name));
  }
}

export async function measureContent(
  tally: ContentTally,
  sample: readonly SampledFile[],
): Promise<Pick<FileCounts, 'sampled' | 'noise' | 'blank' | 'content'>> {
  const sized = sample.filter(({ head }) => head.length >= SMALLEST_SAMPLED);
  const noise = new Set<SampledFile>();
  for (const file of sized) if (await looksLikeNoise(file.head)) noise.add(file);
  const sampledOf = Map.groupBy(sized, ({ name }) => groupOfFile(name));
  const groups = [...tally.groups].map(([name, counts]) => {
    const sampled = sampledOf.get(name) ?? [];
    const share = (test: (file: SampledFile) => boolean): number => sampled.filter(test).length / (sampled.length || 1);
    return {
      name,
      ...counts,
      sampled: sampled.length,
      noise: share((file) => noise.has(file)),
      blank: share(({ head }) => isBlank(head)),
    };
  });
  const large = groups.reduce((sum, group) => sum + group.large, 0);
  const weighted = (sort: 'noise' | 'blank'): number =>
    Math.round((sized.length * groups.reduce((sum, group) => sum + group[sort] * group.large, 0)) / (large || 1));
  const documents = sized.filter(({ name }) => isDocumentName(name));
  const content: ContentCounts = {
    groups: groups.map((group) => ({ name: group.name, files: group.files, ...boundsOfNoise(group) })),
    renamed: tally.renamed,
    locked: [...noise].filter(({ name }) => hasRansomSuffix(name)).length,
    notes: sample.filter(isRansomNote).length,
    documents: documents.length,
    unreadable: documents.filter((file) => noise.has(file)).length,
  };
  return { sampled: sized.length, noise: weighted('noise'), blank: weighted('blank'), content };
}

/** Returns the names of the files that could contribute to a sign of ransomware. */
export async function listSuspiciousFiles(files: RestoredFiles): Promise<Iterable<string>> {
  const names: string[] = [];
  for (const file of files.sample()) {
    const isUnreadable =
      file.head.length >= SMALLEST_SAMPLED && (isBlank(file.head) || (await looksLikeNoise(file.head)));
    if (isUnreadable || isRansomNote(file)) names.push(file.name);
  }
  return concatenate(namesOfFiles(files.list.filter(({ name }) => isRenamed(name))), names);
}

const isRenamed = (name: string): boolean => hasRansomSuffix(name) || hasCipherSuffix(name);

function boundsOfNoise({ large, sampled, noise }: { large: number; sampled: number; noise: number }) {
  if (sampled === 0) return { leastNoise: 0, mostNoise: 0 };
  const error = Math.sqrt(((noise * (1 - noise)) / sampled) * Math.max(0, 1 - sampled / large));
  const bound = (sign: number): number =>
    Math.round(large * Math.min(1, Math.max(0, noise + sign * STANDARD_ERRORS * error)));
  return { leastNoise: bound(-1), mostNoise: bound(1) };
}
