/** Finds the exclude patterns of a server's backup jobs, so that a missing file is reported with the line to correct. */
import { posix } from 'node:path';
import type { HostJob } from '../../../../contract/host-jobs.ts';
import { SNAPSHOT_KEY, type Snapshot } from '../../../../contract/snapshot.ts';
import { pathPattern } from '../../../backups/names/selection.ts';
import type { ExcludeRule } from '../../../comparison/occasion.ts';
import type { ProbeContext } from '../../../checks/readiness/probe.ts';
import type { ConfigFile } from '../../store/source.ts';
import type { SnapshotStore } from '../../store/store.ts';

const OPTION = /--i?exclude[= ](?:'([^']+)'|"([^"]+)"|(\S+))/gu;
const LIST_OPTION = /(?:--(?:i?exclude|patterns)-(?:file|from)[= ]|\s-X )["']?([^\s"';]+)/gu;
const LIST_NAME = /exclu|ignore/iu;
/** Each wildcard multiplies the time that a match can take. */
const MAX_WILDCARDS = 3;
const MAX_LENGTH = 4_096;

type JobFile = Pick<ConfigFile, 'path' | 'content'>;
type WrittenRule = ExcludeRule & { pattern: string };

export function parseExcludeRules(files: readonly JobFile[]): WrittenRule[] {
  const texts = files.map(({ path, content }) => {
    const text = Buffer.from(content).toString();
    return { path, text, items: /\.ya?ml$/u.test(path) ? readYamlLists(text) : null };
  });
  const lists = texts
    .flatMap(({ text, items }) => [
      ...[...text.matchAll(LIST_OPTION)].map(([, list = '']) => list),
      ...(items ?? []).flatMap(({ option, values }) => (option.endsWith('_from') ? values : [])),
    ])
    .map((list) => posix.basename(list));
  return texts.flatMap(({ path, text, items }) => {
    const isList = lists.includes(posix.basename(path)) || LIST_NAME.test(posix.basename(path));
    const lines =
      items?.map(({ option, values }) => (option.endsWith('patterns') ? values : [])) ??
      text.split('\n').map((line) => patternsIn(line.trim(), isList));
    return lines.flatMap((written, index) =>
      written.flatMap(toExclusion).map((pattern) => ({
        pattern,
        matches: matcherOf(pattern),
        place: `${pattern} in line ${index + 1} of ${path}`,
      })),
    );
  });
}

/** Returns the items of borgmatic's lists in each line. */
function readYamlLists(text: string): { option: string; values: string[] }[] {
  let option = '';
  return text.split('\n').map((line) => {
    const plain = line.replace(/(?:^|\s)#.*/su, '').trim();
    const [, key, inline] = /^(\w+):(?: +\[(.*)\])?/u.exec(plain) ?? [];
    option = key ?? option;
    const values = plain.startsWith('- ') ? [plain.slice(2)] : (inline?.split(',') ?? []);
    return { option, values: values.map((value) => value.trim().replace(/^(["'])(.*)\1$/u, '$2')) };
  });
}

function patternsIn(line: string, isList: boolean): string[] {
  if (line.startsWith('#')) return [];
  return isList ? [line] : [...line.matchAll(OPTION)].map(([, ...forms]) => forms.join(''));
}

/** Borg and rsync put the kind of a rule before its pattern. */
function toExclusion(written: string): string[] {
  const pattern = written.replace(/^(?:[-!] )?(?:(?:sh|fm|pp|pf):)?/u, '');
  const isUsable =
    pattern.length <= MAX_LENGTH && /\w/u.test(pattern) && pattern.split(/\*+/u).length <= MAX_WILDCARDS + 1;
  return isUsable && !/^[+RP] /u.test(written) ? [pattern] : [];
}

export function excludeRulesOf(jobs: readonly HostJob[], stored: readonly JobFile[]): WrittenRule[] {
  return jobs.flatMap(({ backup, file, files, line }) => {
    const used = backup === null ? [] : stored.filter(({ path }) => path === file || files.includes(path));
    return parseExcludeRules(used.map((one) => (one.path === file && line !== undefined ? onlyLine(one, line) : one)));
  });
}

/** The other lines of a crontab are other jobs. */
function onlyLine({ path, content }: JobFile, line: number): JobFile {
  const lines = Buffer.from(content).toString().split('\n');
  return { path, content: Buffer.from(lines.map((text, index) => (index === line ? text : '')).join('\n')) };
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
  const hasJobs = ({ runtime, host }: Snapshot): boolean => 'jobs' in runtime && host?.name === server;
  const snapshot = store
    .systems()
    .flatMap((name) => store.latest(name) ?? [])
    .find(hasJobs);
  const jobs = snapshot !== undefined && 'jobs' in snapshot.runtime ? snapshot.runtime.jobs : [];
  if (key === null || snapshot === undefined || jobs.every(({ backup }) => backup === null)) return [];
  const opened = await store.open(snapshot, key.bytes()).catch(() => null);
  return excludeRulesOf(jobs, opened?.files ?? []);
}
