/** Reads files on the host that a snapshot is taken from. */
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { SNAPSHOT_LIMITS } from '../../../contract/snapshot.ts';
import { lastWords } from '../../base/tool/last-words.ts';
import type { ProductionHost } from './production-host.ts';
import { type HostAnswer, LISTING_BYTES } from './script/read-script.ts';

export interface HostEntry {
  path: string;
  /** `other` is a socket, pipe or device. */
  kind: 'file' | 'folder' | 'link' | 'other';
  uid: number;
  gid: number;
  mode: number;
  size: number;
  modifiedMs: number;
}

/** `refused` is a path outside the scope of the forced command, and `outside` one that a local copy cannot have. */
export interface Unreadable {
  fault: 'missing' | 'denied' | 'refused' | 'outside' | 'failed';
  detail: string;
}

export interface Listing {
  /** Sorted by path, so the first is the listed path itself. */
  entries: HostEntry[];
  isTruncated: boolean;
  /** Set if the path or something in it could not be listed. */
  problem: Unreadable | null;
}

/** Only `read` and `folders` follow a symbolic link at the end of a path. */
export interface HostFiles {
  /** With a depth of 0, lists only the path itself. */
  list(path: string, depth: number): Promise<Listing>;
  /** Describes folders that contain readable paths. Those that cannot be read are left out. */
  folders(paths: readonly string[]): Promise<HostEntry[]>;
  read(path: string): Promise<Buffer | Unreadable>;
  link(path: string): Promise<string | Unreadable>;
  /** Walks the entire folder, so it can be slow. */
  size(path: string): Promise<number | null>;
  /** Returns the well-known certificate and settings files in a data folder, without walking it. */
  search(path: string): Promise<string[] | Unreadable>;
}

const KINDS: Readonly<Record<number, HostEntry['kind']>> = { 0o10: 'file', 0o4: 'folder', 0o12: 'link' };
const MAX_PATH_LENGTH = 4096;

export const isInside = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder}/`);

/** Parses the answer to `stat`, `folders` or `list`. */
export function parseEntries(stdout: Buffer): HostEntry[] {
  return `\n${stdout.toString().replace(/\n$/u, '')}`
    .split('\n//')
    .flatMap((text): HostEntry[] => {
      const [, hex = '', uid, gid, size, time, path] =
        /^([\da-f]{1,8}) (\d{1,10}) (\d{1,10}) (\d{1,15}) (-?\d+) (\/.*)$/su.exec(text) ?? [];
      const bits = Number.parseInt(hex, 16);
      if (path === undefined || /\0|\/\.{0,2}(?:\/|$)/u.test(path)) return [];
      const owner = { uid: Number(uid), gid: Number(gid), mode: bits & 0o7777 };
      return [
        { path, kind: KINDS[bits >> 12] ?? 'other', ...owner, size: Number(size), modifiedMs: Number(time) * 1000 },
      ];
    })
    .sort((a, b) => compareCodeUnits(a.path, b.path));
}

function faultOf({ isRefused, stderr }: HostAnswer): Unreadable {
  const detail = lastWords(stderr);
  if (isRefused) return { fault: 'refused', detail };
  if (/Permission denied|can't cd/u.test(stderr)) return { fault: 'denied', detail };
  return { fault: /^$|No such file|Not a directory/u.test(stderr) ? 'missing' : 'failed', detail };
}

export function filesOn(host: ProductionHost): HostFiles {
  return {
    async list(path, depth) {
      const answer = await (depth === 0 ? host.ask('stat', [path]) : host.ask('list', [path, String(depth)]));
      const entries = parseEntries(answer.stdout).filter((entry) => isInside(entry.path, path));
      const bytes = entries.reduce((sum, entry) => sum + Buffer.byteLength(entry.path) + 1, 0);
      const isTruncated = bytes > LISTING_BYTES - MAX_PATH_LENGTH;
      const isComplete = entries.length > 0 && (isTruncated || (answer.status === 0 && answer.stderr === ''));
      return { entries, isTruncated, problem: isComplete ? null : faultOf(answer) };
    },
    async folders(paths) {
      const answers = await Promise.all(paths.map((path) => host.ask('folders', [path])));
      return answers.flatMap(({ stdout }) => parseEntries(stdout)).filter(({ path }) => paths.includes(path));
    },
    async read(path) {
      const answer = await host.ask('read', [path], { maxBytes: SNAPSHOT_LIMITS.fileBytes + 1 });
      if (answer.stdout.length > SNAPSHOT_LIMITS.fileBytes) return { fault: 'failed', detail: 'the file is too large' };
      return answer.status === 0 ? answer.stdout : faultOf(answer);
    },
    async link(path) {
      const answer = await host.ask('link', [path]);
      return answer.status === 0 ? answer.stdout.toString().replace(/\n$/u, '') : faultOf(answer);
    },
    async size(path) {
      const { stdout } = await host.ask('size', [path], { timeoutMs: 900_000 });
      const kilobytes = /^\d{1,12}(?=\s)/u.exec(stdout.toString())?.[0];
      return kilobytes === undefined ? null : Number(kilobytes) * 1024;
    },
    async search(path) {
      const answer = await host.ask('search', [path]);
      if (answer.status !== 0) return faultOf(answer);
      const names = answer.stdout.toString().split('\0').slice(0, -1).sort();
      return names.slice(0, SNAPSHOT_LIMITS.items).map((name) => `${path}/${name}`);
    },
  };
}
