/** Git LFS stores a small pointer instead of the file content. Source: git-lfs, docs/spec.md. */

export const POINTER_BYTES = { least: 120, most: 400 };
const POINTER =
  /^version https:\/\/(?:git-lfs|hawser)\.github\.com\/spec\/v1\r?\n(?:ext-.*\r?\n)*oid sha256:(?<oid>[0-9a-f]{64})\r?\nsize (?<size>\d+)\r?$/gmu;

export interface LfsPointer {
  oid: string;
  size: number;
}

export function findLfsPointers(text: string): LfsPointer[] {
  return [...text.matchAll(POINTER)].map(({ groups }) => ({
    oid: groups?.['oid'] ?? '',
    size: Number(groups?.['size']),
  }));
}

/** Returns object sizes by ID. git-lfs stores objects as ab/cd/abcd…, while Gitea and GitLab use ab/cd/…. */
export function listLfsObjects(files: Iterable<{ name: string; size: number }>): Map<string, number> {
  const objects = new Map<string, number>();
  for (const { name, size } of files) {
    const path = /(?:^|\/)([0-9a-f]{64}|[0-9a-f]{2}\/[0-9a-f]{2}\/[0-9a-f]{60})$/u.exec(name)?.[1];
    if (path !== undefined) objects.set(path.replaceAll('/', ''), size);
  }
  return objects;
}
