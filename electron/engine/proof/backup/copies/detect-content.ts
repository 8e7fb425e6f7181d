/** What kind of backup a file is, by its first bytes below any compression. */
import { Readable } from 'node:stream';
import type { BackupEngine } from '../../../../contract/check.ts';
import { ByteSource } from '../layers/byte-source.ts';
import { openContent } from '../layers/open-content.ts';
import { detectEngine } from './detect-engine.ts';
import { detectOtherContent } from './detect-other-content.ts';
import { readOrDescribeFault } from '../layers/read-compressed.ts';
import { ArchiveBytes } from '../formats/postgres-dump/archive-bytes.ts';
import { readArchiveHead } from '../formats/postgres-dump/archive-head.ts';
import type { ProbeContext } from '../../examine/probe.ts';
import type { FoundFault } from '../fault.ts';

const HEAD_BYTES = 64 * 1024;
const TAR_HEADER_BYTES = 512;

export interface DetectedContent {
  engine: BackupEngine | null;
  /** "PostgreSQL 16 dump" */
  title: string;
  version: string | null;
  layers: string[];
  /** By the clock of the machine that made it. */
  madeMs?: number | undefined;
  /** Why it is certainly no usable backup. */
  fault?: FoundFault | undefined;
  /** For a backup that is known, but not read. */
  advice?: string;
}

export const UNKNOWN_CONTENT: DetectedContent = {
  engine: null,
  title: 'Not a kind of backup that Blackstart reads',
  version: null,
  layers: [],
};

const NOT_READ: readonly [RegExp, string, string][] = [
  [
    /^PRAGMA foreign_keys=OFF;\r?\nBEGIN/u,
    'SQLite database as SQL text',
    'Load it into a file with `sqlite3 NEW.db < DUMP`, and prove that file.',
  ],
  [
    /^(?:REDIS|VALKEY)\d{3}/u,
    'Redis snapshot',
    'Rehearse its restore with a runbook: blackstart runbook new --from redis',
  ],
];

export async function detectContent(path: string, context: ProbeContext): Promise<DetectedContent> {
  const read = await readOrDescribeFault(
    async () => {
      const { content, wrapping } = await openContent(path, context);
      const source = new ByteSource(content);
      const head = await source.peek(HEAD_BYTES).finally(() => source.close());
      return { head, layers: wrapping === 'none' ? [] : wrapping.split(' and ') };
    },
    context.signal,
    'backup',
  );
  if ('fault' in read) return faultyContent(read);
  const { head, layers } = read;
  const engine = detectEngine(head);
  if (engine === null) {
    const [, title, advice = ''] = NOT_READ.find(([mark]) => mark.test(head.toString('latin1'))) ?? [];
    if (title !== undefined) return { ...UNKNOWN_CONTENT, title, advice, layers };
    const other = await detectOtherContent(path, 'tar', context);
    return { ...(other === null || other.fault === 'wrong-key' ? UNKNOWN_CONTENT : faultyContent(other)), layers };
  }
  const { server, madeMs } = await readOrigin(engine, head);
  const version = /^\d+(?:\.\d+)*/u.exec(server)?.[0] ?? null;
  return { engine, version, layers, madeMs, title: backupTitle(engine, server) };
}

export function faultyContent(fault: FoundFault): DetectedContent {
  return { ...UNKNOWN_CONTENT, title: 'Empty or damaged file', fault };
}

async function readOrigin(
  engine: BackupEngine,
  head: Buffer,
): Promise<{ server: string; madeMs?: number | undefined }> {
  const text = head.toString('latin1');
  if (engine === 'postgres-custom') {
    const bytes = new ArchiveBytes(Readable.from([head.subarray(text.startsWith('PGDMP') ? 0 : TAR_HEADER_BYTES)]));
    // the restore says what is wrong with a header
    const found = await readArchiveHead(bytes).catch(() => null);
    return { server: found?.server ?? '', madeMs: found?.madeAt?.getTime() };
  }
  if (['tar', 'velero', 'sqlite'].includes(engine)) return { server: '' };
  return {
    server:
      /(?:^-- Dumped from database version |^-- Server version:?\s+|server_version\0.{4})([\w.-]+)/msu.exec(
        text,
      )?.[1] ?? '',
  };
}

/** @param server its version as it states it, or nothing */
export function backupTitle(engine: BackupEngine, server = ''): string {
  const major = /^(?:\d\.\d+|\d+)/u.exec(server)?.[0] ?? '';
  const series = /^\d+\.\d+/u.exec(server)?.[0] ?? '';
  const titles: Record<BackupEngine, string> = {
    'postgres-custom': `PostgreSQL ${major} dump`,
    'postgres-plain': `PostgreSQL ${major} dump`,
    'postgres-dumpall': `PostgreSQL ${major} dump of a whole server`,
    pgbackrest: `pgBackRest backup of PostgreSQL ${major}`,
    mysqldump: `${server.includes('MariaDB') ? 'MariaDB' : 'MySQL'} ${series} dump`,
    mongodump: `MongoDB ${series} dump`,
    sqlite: 'SQLite database',
    velero: 'Velero backup',
    restic: 'restic snapshot of files',
    tar: 'tar archive of files',
  };
  return titles[engine].replace('  ', ' ').trim();
}
