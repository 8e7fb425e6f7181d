/**
 * Detects a repository written by a newer pgBackRest than the installed one. In that case, errors do not indicate a bad
 * backup.
 */
import { join } from 'node:path';
import { coerce, gt, type SemVer } from 'semver';
import { namesInFolder } from '../../../base/files/file-access.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';

export type CallPgBackRest = (
  command: string,
  options?: readonly string[],
  stanza?: string,
  parameters?: readonly string[],
) => Promise<ToolOutcome>;

/** Throws InconclusiveError `tool-too-old` if the installed version is older. */
export async function requirePgBackRestVersion(path: string, call: CallPgBackRest): Promise<void> {
  const own = coerce((await call('version')).stdout.text);
  const wrote = await latestWriter(path, call);
  if (own === null || wrote === null || !gt(wrote, own)) return;
  throw new InconclusiveError(
    'tool-too-old',
    `The repository was written by pgBackRest ${formatVersion(wrote)}, but this laptop has ${formatVersion(own)}, which cannot fully read it. Add pgBackRest ${formatVersion(wrote)} to the kit's toolbox.`,
    { written_by: formatVersion(wrote), tool: formatVersion(own) },
  );
}

/** Each backup.info records the version that wrote it. The file may be encrypted, so it is read through pgBackRest. */
async function latestWriter(path: string, call: CallPgBackRest): Promise<SemVer | null> {
  let newest: SemVer | null = null;
  for (const stanza of namesInFolder(join(path, 'backup'))) {
    for (const list of ['backup.info', 'backup.info.copy']) {
      const printed = await call('repo-get', [], stanza, [`backup/${stanza}/${list}`]);
      const version = coerce(/^backrest-version="([^"]+)"$/mu.exec(printed.stdout.text)?.[1] ?? '');
      if (version !== null && (newest === null || gt(version, newest))) newest = version;
    }
  }
  return newest;
}

/** Formats a version as pgBackRest does: 2.45, 2.55.1. */
const formatVersion = ({ major, minor, patch }: SemVer): string => `${major}.${minor}${patch === 0 ? '' : `.${patch}`}`;
