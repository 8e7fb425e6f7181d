/**
 * Mounts real file systems of a few megabytes, which requires root. A test can fill and empty the tmpfs, or make the
 * ext4 fail like a dying disk, so that the kernel remounts it read-only while files are open.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, statfsSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface SmallDisk {
  path: string;
  /** Uses up all free space. */
  fill(): void;
  /** Frees the space again. */
  empty(): void;
  /** Resizes the disk. */
  leaveFree(bytes: number): void;
  /** Returns how many more bytes were in use at most, while the work ran. */
  growthDuring(work: () => Promise<unknown>): Promise<number>;
  unmount(): void;
}

/** True if this machine allows mounting. Otherwise the tests that need it are reported as skipped. */
export const mayMount = canMount(() => mountSmallDisk().unmount());
export const mayMountImage = canMount(() => mountFailingDisk().remove());

function canMount(tryIt: () => void): boolean {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return false;
  try {
    tryIt();
    return true;
  } catch (thrown) {
    console.warn(
      `No small disk can be mounted here (${thrown instanceof Error ? thrown.message : String(thrown)}): what a full disk does is not tested.`,
    );
    return false;
  }
}

export function mountSmallDisk(size = '6m'): SmallDisk {
  const path = mkdtempSync(join(tmpdir(), 'bs-small-disk-'));
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${size},mode=0700`, 'tmpfs', path]);
  const ballast = join(path, 'ballast');
  const used = (): number => {
    const { blocks, bfree, bsize } = statfsSync(path);
    return (blocks - bfree) * bsize;
  };
  return {
    path,
    fill() {
      const { bavail, bsize } = statfsSync(path);
      writeFileSync(ballast, Buffer.alloc(bavail * bsize));
      if (statfsSync(path).bavail > 0) throw new Error('the small disk is not full');
    },
    empty: () => rmSync(ballast, { force: true }),
    leaveFree: (bytes) => void execFileSync('mount', ['-o', `remount,size=${used() + bytes}`, path]),
    async growthDuring(work) {
      const before = used();
      let peak = before;
      const watch = setInterval(() => (peak = Math.max(peak, used())), 50);
      await work().finally(() => clearInterval(watch));
      return peak - before;
    },
    unmount() {
      execFileSync('umount', ['-l', path]);
      rmSync(path, { recursive: true });
    },
  };
}

export interface FailingDisk {
  path: string;
  /** Makes the kernel abort the file system. It becomes read-only, even for files that are already open. */
  fail(): void;
  /** Unmounts, checks and remounts the file system, as an administrator would. */
  repair(): void;
  remove(): void;
}

export function mountFailingDisk(): FailingDisk {
  const folder = mkdtempSync(join(tmpdir(), 'bs-failing-disk-'));
  const image = join(folder, 'image');
  const path = join(folder, 'disk');
  writeFileSync(image, '');
  truncateSync(image, 32 * 1024 * 1024);
  mkdirSync(path);
  const mount = (...options: string[]): void =>
    void execFileSync('mount', [...options, image, path], { stdio: 'pipe' });
  execFileSync('mkfs.ext4', ['-q', '-F', image], { stdio: 'pipe' });
  mount('-o', 'loop');
  return {
    path,
    fail: () => void execFileSync('mount', ['-o', 'remount,abort', path], { stdio: 'pipe' }),
    repair() {
      execFileSync('umount', [path], { stdio: 'pipe' });
      // A sandbox of another test may still hold the aborted mount, which the same image file would bring back.
      execFileSync('sh', ['-c', 'cp "$0" "$0.new" && mv "$0.new" "$0"', image], { stdio: 'pipe' });
      execFileSync('sh', ['-c', 'e2fsck -p -f "$0" || test $? -le 1', image], { stdio: 'pipe' });
      mount('-o', 'loop');
    },
    remove() {
      execFileSync('umount', ['-l', path], { stdio: 'pipe' });
      rmSync(folder, { recursive: true });
    },
  };
}

/** A real exFAT file system, as on a USB drive. It is mounted through FUSE, because the kernel may lack its driver. */
export function mountExfatDrive(megabytes: number): Pick<FailingDisk, 'path' | 'remove'> {
  const folder = mkdtempSync(join(tmpdir(), 'bs-exfat-'));
  const image = join(folder, 'image');
  const path = join(folder, 'drive');
  writeFileSync(image, '');
  truncateSync(image, megabytes * 1024 * 1024);
  mkdirSync(path);
  execFileSync('mkfs.exfat', [image], { stdio: 'pipe' });
  const device = execFileSync('losetup', ['--find', '--show', image], { encoding: 'utf8' }).trim();
  execFileSync('mount.exfat-fuse', [device, path], { stdio: 'ignore' });
  return {
    path,
    remove() {
      execFileSync('umount', ['-l', path]);
      execFileSync('losetup', ['--detach', device]);
      rmSync(folder, { recursive: true });
    },
  };
}

/** An overlay has its own device number, so it counts as another disk. Unlike a disk image, it needs no loop device. */
export function mountUsbDriveStandIn(): Pick<FailingDisk, 'path' | 'remove'> {
  const folder = mkdtempSync(join(tmpdir(), 'bs-drive-'));
  for (const name of ['lower', 'upper', 'work', 'drive']) mkdirSync(join(folder, name));
  const path = join(folder, 'drive');
  const layers = `lowerdir=${folder}/lower,upperdir=${folder}/upper,workdir=${folder}/work`;
  execFileSync('mount', ['-t', 'overlay', '-o', layers, 'overlay', path]);
  return {
    path,
    remove() {
      execFileSync('umount', ['-l', path]);
      rmSync(folder, { recursive: true });
    },
  };
}
