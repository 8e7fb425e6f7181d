/** The signed list of an audit pack's files. The format is specified in docs/dev/spec/audit-pack.md. */

export const MANIFEST_PATH = 'MANIFEST';
export const PACK_LIMITS = { files: 20_000, manifestBytes: 4 * 1024 * 1024, totalBytes: 1024 ** 3 } as const;

export interface ListedFile {
  path: string;
  sha256: string;
  size: number;
}

export interface Manifest {
  from: string;
  to: string;
  at: string;
  key: string;
  files: ListedFile[];
}

const HEADER = /^blackstart\/audit-pack\/v1\nfrom (\d{4}-\d\d-\d\d)\nto (\d{4}-\d\d-\d\d)\nat (\S+)\nkey (\S+)\n/u;
/** Paths are lower-case ASCII, so no file system or zip program changes a name or merges two of them. */
const FILE_LINE = /^([0-9a-f]{64}) (0|[1-9]\d{0,9}) ((?:[a-z0-9-]+\/)?[a-z0-9-]+\.(?:html|csv))$/u;

export function formatManifest({ from, to, at, key, files }: Manifest): string {
  const lines = files.map(({ sha256, size, path }) => `${sha256} ${size} ${path}\n`);
  return `blackstart/audit-pack/v1\nfrom ${from}\nto ${to}\nat ${at}\nkey ${key}\n${lines.join('')}`;
}

/** Returns null if the text is not a manifest, or exceeds the limits. */
export function parseManifest(text: string): Manifest | null {
  const [header, from = '', to = '', at = '', key = ''] = HEADER.exec(text) ?? [];
  if (header === undefined || Number.isNaN(Date.parse(at)) || !text.endsWith('\n')) return null;
  const files: ListedFile[] = [];
  for (const line of text.slice(header.length, -1).split('\n')) {
    const [, sha256, size, path] = FILE_LINE.exec(line) ?? [];
    if (sha256 === undefined || path === undefined) return null;
    files.push({ path, sha256, size: Number(size) });
  }
  const isWithinLimits =
    files.length <= PACK_LIMITS.files && files.reduce((sum, { size }) => sum + size, 0) <= PACK_LIMITS.totalBytes;
  return isWithinLimits && new Set(files.map(({ path }) => path)).size === files.length
    ? { from, to, at, key, files }
    : null;
}
