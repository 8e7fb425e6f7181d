/** Finds where PostgreSQL archives its WAL. The command can contain a password, so only its destination is returned. */
import { posix } from 'node:path';
import type { OpenedSnapshot } from '../snapshots/store/source.ts';
import { withoutCredentials } from '../base/secrets/without-credentials.ts';

/** A tool such as pgBackRest has its destination in settings of its own. */
function destinationOf(command: string): string | null {
  const file = command.split(/[\s'"\\<>;&|]+/u).findLast((word) => word.includes('/%f'));
  return file === undefined || file.includes('$') ? null : withoutCredentials(posix.dirname(file));
}

/** Returns null unless every `archive_command` in the snapshot names the same destination. */
export function findWalDestination({ files, values }: Pick<OpenedSnapshot, 'files' | 'values'>): string | null {
  const texts = [
    ...files.map(({ content }) => Buffer.from(content).toString()),
    ...Object.values(values.workloads).flatMap(({ command }) => command),
    ...Object.values(values.database_accounts).flatMap(({ settings }) => settings ?? []),
  ];
  // A config file inside JSON has escaped line breaks.
  const lines = texts.flatMap((text) => text.split(/\n|\\n/u));
  const commands = lines.flatMap((line) => /^[^#]*?\barchive_command\b([^#,]*)/u.exec(line)?.[1] ?? []);
  const [only = null, ...others] = new Set(commands.map(destinationOf));
  const hasSecret = Object.values(values.secrets).some(({ value }) => value !== '' && only?.includes(value));
  return others.length > 0 || hasSecret ? null : only;
}
