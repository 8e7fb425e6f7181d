/**
 * Boots a root as a qemu virtual machine, with Debian's kernel and systemd as PID 1. Commands are sent to a service
 * over a serial port, so running one does not create a login session.
 */
import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureSystemPackages } from '../../scripts/system-packages.mjs';
import { type CleanRoot, installWithApt } from '../install/clean-root.ts';
import type { Tap } from '../support/hosts/network.ts';
import { quote } from '../support/hosts/shell.ts';

/** With random addresses, qemu translates the libraries again for every process. */
const FOR_EMULATION = 'norandmaps mitigations=off init_on_alloc=0 quiet systemd.default_timeout_start_sec=900';
const BOOT_MS = 900_000;
export const COMMAND_MS = 3_600_000;

/** Reads a script as one line of Base64, and replies with one line that holds the exit code, stdout and stderr. */
const SERIAL_SHELL = `exec </dev/ttyS1 >/dev/ttyS1
stty raw -echo
echo ready
while read -r line; do
  answer=$(mktemp -d)
  sh -ec "$(echo "$line" | base64 -d)" </dev/null >"$answer/out" 2>"$answer/err"
  echo "$? $(base64 -w0 "$answer/out") $(base64 -w0 "$answer/err")"
done`;
const SERIAL_SERVICE = `[Service]
ExecStart=/bin/sh /usr/lib/serial-shell`;

/** The kernel package is only extracted. The cloud kernel has NVMe and ext4 built in, so it needs no initrd. */
const FETCH_KERNEL = `cd /tmp
  apt-get download $(apt-cache depends linux-image-cloud-amd64 | awk '/Depends: linux-image/ { print $2 }')
  dpkg-deb --fsys-tarfile linux-image-*.deb | tar -C / -x ./boot
  rm linux-image-*.deb; apt-get clean`;

export interface VirtualLaptop {
  /** Boots the machine with its clock set to the given time. */
  boot(clock: Date): void;
  /** Runs a shell command in the home folder without a login session, and returns its output. Throws if it fails. */
  must(line: string, account?: 'kim' | 'root'): string;
  /** Like `must`, but in a login session for kim, which PAM opens with logind and closes after the command. */
  mustLoggedIn(line: string): string;
  powerOff(): Promise<void>;
  /** A reboot also stops the emulator. */
  untilStopped(): Promise<void>;
  remove(): Promise<void>;
}

/** The service is static, like those of the distribution. An enabled one would make the machine count as in use. */
export function addSerialShell(root: string): void {
  const units = join(root, 'usr/lib/systemd/system');
  mkdirSync(join(units, 'multi-user.target.wants'), { recursive: true });
  writeFileSync(join(root, 'usr/lib/serial-shell'), SERIAL_SHELL);
  writeFileSync(join(units, 'serial-shell.service'), SERIAL_SERVICE);
  symlinkSync('../serial-shell.service', join(units, 'multi-user.target.wants/serial-shell.service'));
}

function networkArgs(tap: Tap | undefined): string[] {
  if (tap === undefined) return ['-nic', 'none'];
  const number = Number(tap.address.split('.').at(-1));
  const mac = `52:54:00:00:00:${number.toString(16).padStart(2, '0')}`;
  return ['-nic', `tap,ifname=${tap.device},script=no,downscript=no,model=virtio-net-pci,mac=${mac}`];
}

/** Copies the root to a disk image, so later changes to the root do not affect the machine. */
function writeDisk(root: CleanRoot, folder: string): void {
  installWithApt(root, 'systemd-sysv udev libpam-systemd dbus-user-session polkitd');
  root.must(FETCH_KERNEL, { asRoot: true, withNetwork: true });
  addSerialShell(root.path('/'));
  root.must('chmod 755 /', { asRoot: true });
  execFileSync('cp', [...globSync(root.path('/boot/vmlinuz-*')), join(folder, 'kernel')]);
  execFileSync('mke2fs', ['-q', '-t', 'ext4', '-d', root.path('/'), join(folder, 'disk'), '3G']);
}

export const makeVirtualLaptop = (root: CleanRoot): VirtualLaptop =>
  makeVirtualMachine((folder) => writeDisk(root, folder));

/**
 * @param writeFiles Writes `disk` and `kernel` to the folder.
 * @param tap Without it, the machine has no network card.
 */
export function makeVirtualMachine(writeFiles: (folder: string) => void, tap?: Tap): VirtualLaptop {
  ensureSystemPackages(['qemu-system-x86', 'e2fsprogs']);
  const folder = mkdtempSync(join(tmpdir(), 'bs-test-machine-'));
  writeFiles(folder);
  execFileSync('mkfifo', ['serial.in', 'serial.out'], { cwd: folder });
  let running: { qemu: ChildProcess; ended: Promise<unknown> } | undefined;

  /** @returns the next line from the machine */
  function exchange(input: string, timeout: number): string {
    const script = 'cat 1<>serial.in; exec head -n 1 <>serial.out';
    const { status, stdout } = spawnSync('sh', ['-c', script], {
      cwd: folder,
      input,
      encoding: 'utf8',
      timeout,
    });
    if (status !== 0)
      throw new Error(`The machine does not answer:\n${readFileSync(join(folder, 'console'), 'utf8').slice(-4000)}`);
    return stdout.trimEnd();
  }

  function mustAsRoot(line: string): string {
    const [status, ...outputs] = exchange(`${Buffer.from(line).toString('base64')}\n`, COMMAND_MS).split(' ');
    const [stdout = '', stderr = ''] = outputs.map((output) => Buffer.from(output, 'base64').toString());
    if (status !== '0') throw new Error(`${line} ended with ${status ?? ''}:\n${stdout}${stderr}`);
    return stdout;
  }

  const asKim = 'setpriv --reuid=kim --regid=kim --clear-groups --reset-env env -C /home/kim sh -ec';
  return {
    boot(clock) {
      const qemu = spawn(
        'env',
        [
          ...(tap?.enter ?? []),
          'qemu-system-x86_64',
          // Always use emulation, so that the test behaves the same with and without KVM.
          '-nodefaults',
          '-display',
          'none',
          ...networkArgs(tap),
          '-no-reboot',
          '-accel',
          'tcg',
          '-cpu',
          'qemu64,+rdrand',
          '-m',
          '2G',
          '-rtc',
          `base=${clock.toISOString().slice(0, 19)}`,
          '-drive',
          'file=disk,format=raw,if=none,id=disk,cache=unsafe',
          '-device',
          'nvme,drive=disk,serial=1',
          '-kernel',
          'kernel',
          '-append',
          `root=/dev/nvme0n1 rootwait rw console=ttyS0 panic=-1 ${FOR_EMULATION}`,
          '-serial',
          'file:console',
          '-serial',
          'pipe:serial',
        ],
        { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] },
      );
      running = { qemu, ended: once(qemu, 'exit') };
      exchange('', BOOT_MS);
      mustAsRoot('systemctl is-system-running --wait || ! systemctl --failed');
    },
    must: (line, account = 'kim') => mustAsRoot(account === 'root' ? line : `${asKim} ${quote(line)}`),
    mustLoggedIn: (line) => mustAsRoot(`su --login kim --command ${quote(`set -e; ${line}`)}`),
    async powerOff() {
      mustAsRoot('systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl poweroff');
      await running?.ended;
    },
    async untilStopped() {
      await running?.ended;
    },
    async remove() {
      running?.qemu.kill('SIGKILL');
      await running?.ended;
      rmSync(folder, { recursive: true });
    },
  };
}
