/**
 * A database server keeps the settings of its package, because production's may not fit the new host and may write into
 * the old backups. Only what clients depend on is taken over. No side effects.
 */
import type { SnapshotFile } from '../../../contract/snapshot.ts';

export type SettingsFile = Omit<SnapshotFile, 'size'> & { content: Uint8Array };

const NOTE = "# Written by Blackstart. Production's full settings are in the files named *.production.";

export const textOfSettings = ({ content }: SettingsFile): string => Buffer.from(content).toString();

/** The last value of a setting wins. */
export function keptLines(texts: readonly string[], kept: RegExp): string[] {
  const lines = texts.flatMap((text) => [
    ...text.matchAll(/^[ \t]*([\w-]+)[ \t]*=[ \t]*('(?:[^'\n]|'')*'|[^#\n]*)/gmu),
  ]);
  const values = new Map(
    lines.map(([, name = '', value = '']) => [name.toLowerCase().replaceAll('-', '_'), value.trim()]),
  );
  return [...values].filter(([name, value]) => kept.test(name) && value !== "''").map((pair) => pair.join(' = '));
}

/** Sets production's files aside, and adds the generated one. */
export function replaceSettings(
  files: readonly SettingsFile[],
  replaced: readonly SettingsFile[],
  generated: { path: string; lines: readonly string[]; ownedLike?: SettingsFile | undefined },
): SettingsFile[] {
  const { uid = 0, gid = 0, mode = 0o644 } = generated.ownedLike ?? {};
  const content = Buffer.from(`${[NOTE, ...generated.lines].join('\n')}\n`);
  return [
    ...files.map((file) => (replaced.includes(file) ? { ...file, path: `${file.path}.production` } : file)),
    { path: generated.path, kind: 'file', uid, gid, mode, content },
  ];
}
