import { chmodSync, copyFileSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Header } from 'tar-stream';

/** One file or link of an archive whose digest was checked, so that its paths can be trusted. */
export function writeMember(
  into: string,
  { name, type, linkname, mode }: Pick<Header, 'name' | 'type' | 'linkname' | 'mode'>,
  content: Buffer | string,
): void {
  const path = join(into, name);
  mkdirSync(dirname(path), { recursive: true });
  rmSync(path, { force: true }); // two packages may bring the same file
  if (type === 'symlink') return symlinkSync(linkname, path);
  if (type === 'link') copyFileSync(join(into, linkname), path);
  else writeFileSync(path, content, { flush: true });
  // whatever the umask: under root, the server's account reads them
  chmodSync(path, (mode & 0o100) === 0 ? 0o644 : 0o755);
}
