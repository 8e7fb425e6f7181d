/** Finds the existing files and folders that a runbook references by relative path. */
import { existsSync, globSync } from 'node:fs';
import { dirname, isAbsolute, resolve } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';
import { isFile } from '../../base/files/file-access.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { withoutQuotingMarks } from '../../../contract/quoting.ts';
import { shownParams } from '../../../contract/shown-params.ts';

const OWN_FOLDER = '{{runbook_dir}}/';
const PATH_FIELD = /^(?:at|path|sums|file|glob|cwd|template_file|people|attach|cert|key|ca|chain)$/u;
const COMMAND_FIELD = /^(?:run|pipe|stop|env|params|for_each|tool|default|rehearsal)$/u;

/**
 * Returns absolute paths. `all` includes `data`. `live` lists the system's targets, whose contents change and do not
 * belong to the runbook.
 */
export function findNamedFiles(runbook: Runbook): Record<'all' | 'data' | 'secrets' | 'live', string[]> {
  const { front, checks, steps, audiences } = runbook;
  const { keys = [], live = [] } = runbook.system?.files ?? {};
  const params = shownParams(runbook).map(([, param]) => param);
  // A step's `at` is a target name, not a path.
  const placed = steps.flatMap(({ block, rehearsed }) =>
    [block, rehearsed ?? []].flat().map((one) => ({ ...one, at: undefined })),
  );
  const blocks = [...checks.map(({ block }) => block), ...placed];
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
  return {
    all: [
      ...namedIn([params, blocks, audiences], 'text', runbook),
      ...namedIn([folders, composeFiles], 'path', runbook),
    ],
    live: namedIn(live, 'path', runbook),
    data: namedIn(data, 'path', runbook),
    secrets: [
      ...namedIn(Object.values(front.secrets ?? {}), 'text', runbook),
      ...namedIn([credentials, keys], 'path', runbook),
    ],
  };
}

function namedIn(value: unknown, as: 'path' | 'command' | 'text', runbook: Runbook): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => namedIn(item, as, runbook));
  if (isRecord(value))
    return Object.entries(value).flatMap(([field, item]) =>
      namedIn(item, PATH_FIELD.test(field) ? 'path' : COMMAND_FIELD.test(field) ? 'command' : as, runbook),
    );
  if (typeof value !== 'string') return [];
  const folder = dirname(resolve(runbook.path));
  const text = withDefaults(value, runbook);
  if (as === 'path') return matchesOf(text.replace(/#[\w-]+$/u, ''), folder);
  // The whole argument may be a file name with spaces. A bare word such as `backup` rarely refers to a folder of that
  // name.
  const words = new Set([text, text.replace(/^[\w-]+=/u, ''), ...text.split(/file:\/\/|[\s=@'"<>|;&()]+/u)]);
  return [...words].flatMap((word) => {
    if (word.startsWith(OWN_FOLDER)) return matchesOf(word, folder);
    if (as === 'text' || /[*?[{]/u.test(word)) return [];
    return matchesOf(word, folder).filter((path) => word.includes('/') || isFile(path));
  });
}

/** A parameter at the start of a path is replaced with its default. One later in the path can match any value. */
function withDefaults(text: string, { front }: Runbook): string {
  return withoutQuotingMarks(text)
    .replace(/(?<=^|[\s=])\{\{\s*(\w+)\s*\}\}/gu, (whole, name: string) =>
      String(front.params?.[name]?.default ?? whole),
    )
    .replace(/\{\{\s*runbook_dir\s*\}\}/gu, '{{runbook_dir}}');
}

function matchesOf(written: string, folder: string): string[] {
  const isOwn = written.startsWith(OWN_FOLDER);
  if (!isOwn && written.startsWith('{{')) return [];
  const pattern = (isOwn ? written.slice(OWN_FOLDER.length) : written).replace(/\{\{.*?\}\}/gu, '*');
  if (isAbsolute(pattern) || /^[./*]*$/u.test(pattern)) return [];
  if (existsSync(resolve(folder, pattern))) return [resolve(folder, pattern)];
  return /[*?[{]/u.test(pattern) ? globSync(pattern, { cwd: folder }).map((path) => resolve(folder, path)) : [];
}
