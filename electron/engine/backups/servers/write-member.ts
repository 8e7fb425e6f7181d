import { chmodSync, copyFileSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Header } from 'tar-stream';

/**
 * Writes one file or link from an archive. The archive's digest must already be verified, because its paths are
 * trusted.
 */
export function writeMember(
  into: string,
  { name, type, linkname, mode }: Pick<Header, 'name' | 'type' | 'linkname' | 'mode'>,
  content: Buffer | string,
): void {
  const path = join(into, name);
  mkdirSync(dirname(path), { recursive: true });
  rmSync(path, { force: true }); // Two packages can contain the same file.
  if (type === 'symlink') return symlinkSync(linkname, path);
  if (type === 'link') copyFileSync(join(into, linkname), path);
  else writeFileSync(path, content, { flush: true });
  // Ignore the umask. When Blackstart runs as root, the server's account must be able to read these files.
  chmodSync(path, (mode & 0o100) === 0 ? 0o644 : 0o755);
}
