/** Finds the exclude patterns of a server's backup jobs, so that a missing file is reported with the line to correct. */
import { posix } from 'node:path';
import { SNAPSHOT_KEY, type Snapshot } from '../../../../contract/snapshot.ts';
import { pathPattern } from '../../../backups/names/selection.ts';
import type { ExcludeRule } from '../../../baselines/occasion.ts';
import type { ProbeContext } from '../../../checks/readiness/probe.ts';
import type { ConfigFile } from '../../store/source.ts';
import type { SnapshotStore } from '../../store/store.ts';

const OPTION = /--i?exclude[= ](?:'([^']+)'|"([^"]+)"|(\S+))/gu;
const LIST_OPTION = /(?:--i?exclude-(?:file|from)[= ]|\s-X )["']?([^\s"';]+)/gu;
const LIST_NAME = /exclu|ignore/iu;
/** Each wildcard multiplies the time that a match can take. */
const MAX_WILDCARDS = 3;

export function parseExcludeRules(files: readonly Pick<ConfigFile, 'path' | 'content'>[]): ExcludeRule[] {
  const texts = files.map(({ path, content }) => ({ path, text: Buffer.from(content).toString() }));
  const lists = texts.flatMap(({ text }) =>
    [...text.matchAll(LIST_OPTION)].map(([, list = '']) => posix.basename(list)),
  );
  return texts.flatMap(({ path, text }) => {
    const isList = lists.includes(posix.basename(path)) || LIST_NAME.test(posix.basename(path));
    return text.split('\n').flatMap((line, index) =>
      patternsIn(line.trim(), isList)
        .filter((pattern) => /\w/u.test(pattern) && pattern.split(/\*+/u).length <= MAX_WILDCARDS + 1)
        .map((pattern) => ({ matches: matcherOf(pattern), place: `${pattern} in line ${index + 1} of ${path}` })),
    );
  });
}

function patternsIn(line: string, isList: boolean): string[] {
  if (line.startsWith('#')) return [];
  const written = isList ? [line] : [...line.matchAll(OPTION)].map(([, ...forms]) => forms.join(''));
  // Borg and rsync put the kind of a rule before its pattern.
  return written.map((pattern) => pattern.replace(/^(?:- )?(?:(?:sh|fm|pp|pf):)?/u, ''));
}

function matcherOf(pattern: string): ExcludeRule['matches'] {
  const compiled = pathPattern(pattern);
  return (path) => (pattern.startsWith('/') ? path.search(compiled) === 0 : compiled.test(path));
}

/** Returns none if no system has the server's jobs, or their snapshot cannot be opened. Its own checks report that. */
export async function readExcludeRules(
  store: SnapshotStore,
  system: string,
  { secrets }: ProbeContext,
): Promise<ExcludeRule[]> {
  const key = secrets.get(SNAPSHOT_KEY);
  const server = store.latest(system)?.host?.name;
  const hasJobs = ({ runtime, host }: Snapshot): boolean => runtime.kind === 'jobs' && host?.name === server;
  const snapshot = store
    .systems()
    .flatMap((name) => store.latest(name) ?? [])
    .find(hasJobs);
  if (key === null || snapshot?.runtime.kind !== 'jobs') return [];
  const used = snapshot.runtime.jobs.flatMap(({ backup, file, files }) => (backup === null ? [] : [file, ...files]));
  const opened = await store.open(snapshot, key.bytes()).catch(() => null);
  return parseExcludeRules(opened?.files.filter(({ path }) => used.includes(path)) ?? []);
}
