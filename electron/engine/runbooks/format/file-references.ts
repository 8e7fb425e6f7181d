/** Lists the texts of a runbook that may be relative paths. It reads no file. */
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import type { Runbook, Step } from '../../../contract/runbook.ts';
import type { StepBlock } from '../../../contract/step.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { withoutQuotingMarks } from '../../../contract/quoting.ts';
import { shownParams } from '../../../contract/shown-params.ts';
import { valuesFilledInto } from '../../base/shell/template.ts';

const OWN_FOLDER = '{{runbook_dir}}/';
const PATH_FIELD = /^(?:at|path|sums|file|glob|cwd|template_file|people|attach|cert|key|ca|chain)$/u;
const COMMAND_FIELD = /^(?:run|pipe|stop|env|params|for_each|tool|default|rehearsal)$/u;
/** The fields of a compiled block that are read on this laptop. */
const LOCAL_FIELD = /^(?:backup|copies|file|attach|template_file)$/u;
export const GLOB = /[*?[{]/u;

/** `all` includes `data`. `live` lists the system's targets, whose contents change and do not belong to the runbook. */
export type ByUse<T> = Record<'all' | 'data' | 'secrets' | 'live', T[]>;

/** Text that may be a relative path or a glob. */
export interface Reference {
  pattern: string;
  isFileOnly: boolean;
  /** The entry of the runbook's folder that the path starts with, folded. Null if a listing cannot rule it out. */
  entry: string | null;
}

/** Every listing of the library checks the signed files again, and a rebuild's commands have thousands of words. */
const REFERENCES = new WeakMap<Runbook, ByUse<Reference>>();

/** Some file systems ignore case and Unicode normalization. */
export const fold = (name: string): string => name.normalize('NFC').toLowerCase();

export function referencesOf(runbook: Runbook): ByUse<Reference> {
  const references = REFERENCES.get(runbook) ?? listReferences(runbook, dirname(resolve(runbook.path)));
  REFERENCES.set(runbook, references);
  return references;
}

/**
 * A command on a target runs there or in the run's folder. So its words are no paths next to the runbook, unless its
 * author has led it to that folder.
 */
function mayNameNeighbours({ block, written }: Step, runbook: Runbook): boolean {
  if (block.at?.does !== undefined) return false;
  if (written === undefined || block.kind === 'check' || 'cwd' in block) return true;
  // A folder target on this laptop may be the runbook's own folder.
  if (written.kind === 'run' && runbook.system?.files.live.length !== 0) return true;
  const params = valuesFilledInto(block).map((name) => runbook.front.params?.[name]);
  return JSON.stringify([block, params]).includes('runbook_dir') || params.some((one) => one?.type === 'directory');
}

// A step's `at` is a target name, not a path.
const withoutTarget = (block: StepBlock): StepBlock => ({ ...block, at: undefined });
const blocksOf = ({ block, rehearsed }: Step): StepBlock[] => [block, rehearsed ?? []].flat().map(withoutTarget);

function listReferences(runbook: Runbook, folder: string): ByUse<Reference> {
  const { front, checks, steps, audiences } = runbook;
  const { keys = [], live = [] } = runbook.system?.files ?? {};
  const params = shownParams(runbook).map(([, param]) => param);
  const { local = [], placed = [] } = Object.groupBy(steps, (step) =>
    mayNameNeighbours(step, runbook) ? 'local' : 'placed',
  );
  const { own = [], derived = [] } = Object.groupBy(checks, ({ follows, block }) =>
    follows === undefined || block.kind === 'backup' ? 'own' : 'derived',
  );
  const blocks = [...own.map(({ block }) => block), ...local.flatMap(blocksOf)];
  const compiled = [...derived.map(({ block }) => block), ...placed.flatMap(blocksOf)];
  const composeFiles = live.map((path) => `${path}/{docker-,}compose*.{yml,yaml}`);
  const probes = blocks.map((block) =>
    block.kind === 'check' && typeof block.check !== 'string' ? block.check : block,
  );
  const data = [
    ...probes.flatMap((probe) =>
      probe.kind === 'backup' || probe.kind === 'image' ? [probe.at, 'sums' in probe ? probe.sums : undefined] : [],
    ),
    ...params.map((param) => ('glob' in param ? param.glob : undefined)),
  ];
  const folders = params.flatMap((param) => (param.type === 'directory' ? [param.default, param.rehearsal] : []));
  const credentials = probes.flatMap((probe) => (probe.kind === 'credential' ? [probe.path] : []));
  const named = (...values: [value: unknown, as: Context][]): Reference[] => {
    const texts: Texts = { path: new Set(), command: new Set(), text: new Set(), compiled: new Set() };
    for (const [value, as] of values) collectTexts(value, as, texts);
    const filled = (as: Context): string[] => [...texts[as]].map((text) => withDefaults(text, runbook));
    const paths = new Set(filled('path').map((text) => text.replace(/#[\w-]+$/u, '')));
    const words = new Set(paths);
    for (const as of ['command', 'text', 'compiled'] as const)
      for (const text of filled(as))
        for (const word of wordsIn(text)) if (as === 'command' || word.startsWith(OWN_FOLDER)) words.add(word);
    // A bare word such as `backup` rarely refers to a folder of that name.
    return [...words].flatMap((word) => toReference(word, !paths.has(word) && !word.includes('/'), folder));
  };
  return {
    all: named([[params, blocks, audiences], 'text'], [compiled, 'compiled'], [[folders, composeFiles], 'path']),
    live: named([live, 'path']),
    data: named([data, 'path']),
    secrets: named([Object.values(front.secrets ?? {}), 'text'], [[credentials, keys], 'path']),
  };
}

/** `compiled` is text whose commands and paths belong to a target. */
type Context = 'path' | 'command' | 'text' | 'compiled';
type Texts = Record<Context, Set<string>>;

function collectTexts(value: unknown, as: Context, texts: Texts): void {
  if (typeof value === 'string') {
    // Other text can only name a file through a variable.
    if (as === 'path' || as === 'command' || value.includes('{')) texts[as].add(value);
  } else if (Array.isArray(value)) for (const item of value) collectTexts(item, as, texts);
  else if (isRecord(value))
    for (const field of Object.keys(value)) collectTexts(value[field], contextOf(field, as), texts);
}

function contextOf(field: string, outer: Context): Context {
  if (outer === 'compiled' && !LOCAL_FIELD.test(field)) return outer;
  if (PATH_FIELD.test(field)) return 'path';
  if (COMMAND_FIELD.test(field)) return 'command';
  return outer === 'compiled' ? 'text' : outer;
}

/** The whole argument may be a file name with spaces. */
function wordsIn(text: string): string[] {
  const words = new Set([text, text.replace(/^[\w-]+=/u, ''), ...text.split(/file:\/\/|[\s=@'"<>|;&()]+/u)]);
  return [...words].filter((word) => word.startsWith(OWN_FOLDER) || !GLOB.test(word));
}

/** A parameter at the start of a path is replaced with its default. One later in the path can match any value. */
function withDefaults(text: string, { front }: Runbook): string {
  return withoutQuotingMarks(text)
    .replace(/(?<=^|[\s=])\{\{\s*(\w+)\s*\}\}/gu, (whole, name: string) =>
      String(front.params?.[name]?.default ?? whole),
    )
    .replace(/\{\{\s*runbook_dir\s*\}\}/gu, '{{runbook_dir}}');
}

function toReference(written: string, isFileOnly: boolean, folder: string): Reference[] {
  const isOwn = written.startsWith(OWN_FOLDER);
  if (!isOwn && written.startsWith('{{')) return [];
  const pattern = (isOwn ? written.slice(OWN_FOLDER.length) : written).replace(/\{\{.*?\}\}/gu, '*');
  if (isAbsolute(pattern) || /^[./*]*$/u.test(pattern)) return [];
  const isOneName = !/[/\\:]/u.test(pattern);
  const [first = ''] = isOneName ? [pattern] : relative(folder, resolve(folder, pattern)).split(sep);
  return [{ pattern, isFileOnly, entry: ['', '..'].includes(first) || GLOB.test(pattern) ? null : fold(first) }];
}
