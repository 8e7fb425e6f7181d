/** A virtual machine on a lab's network, with Debian's kernel, systemd and cgroup v2. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { HostLab } from '../support/hosts/host-lab.ts';
import { debianRoot } from '../support/hosts/roots.ts';
import { addSerialShell, makeVirtualMachine, type VirtualLaptop } from './virtual-laptop.ts';

const SYSTEM = [
  'linux-image-cloud-amd64',
  'tiny-initramfs',
  'systemd-sysv',
  'udev',
  'libpam-systemd',
  'dbus-user-session',
];
const PROGRAMS = [
  'docker.io',
  'docker-cli',
  'docker-compose',
  'uidmap',
  'util-linux-extra',
  'apparmor',
  'openssh-client',
  'libatomic1',
];

/** The masked units take minutes under emulation. Docker still loads its own AppArmor profile. */
const COMMON_SETUP = `systemctl mask timers.target getty.target ldconfig apparmor e2scrub_reap modprobe@.service \\
  systemd-udev-trigger systemd-hwdb-update systemd-journal-catalog-update systemd-sysusers
rm /usr/lib/systemd/system-generators/*
systemd-machine-id-setup; ssh-keygen -A
echo machine >/etc/hostname; echo 127.0.0.1 localhost machine >/etc/hosts; : >/etc/resolv.conf`;
const WRITE_DISK = `mkdir work root; mount -t overlay overlay -o "lowerdir=$0,upperdir=upper,workdir=work" root
mount -t proc proc root/proc; chroot root sh -ec "$1"; umount root/proc
cp root/boot/vmlinuz-* kernel; mke2fs -q -t ext4 -d root disk 8G`;

const FIND_CARD = 'modprobe virtio_net; udevadm settle; card=$(basename /sys/class/net/e*)';

export type CurrentMachine = VirtualLaptop & { address: string; completeReboot(): Promise<void> };

/**
 * It has Debian sid with Docker.
 * @param files A folder whose files appear in the machine's root.
 * @param setup A script that runs as root before the first boot, without emulation.
 */
export async function bootCurrentMachine(lab: HostLab, files: string, setup: string): Promise<CurrentMachine> {
  return bootMachine(lab, await debianRoot('sid', [...SYSTEM, ...PROGRAMS]), files, setup);
}

/** It has a minimal Debian 12. */
export async function bootBareMachine(lab: HostLab, files: string, setup: string): Promise<CurrentMachine> {
  return bootMachine(lab, await debianRoot(12, SYSTEM), files, setup);
}

async function bootMachine(lab: HostLab, root: string, files: string, setup: string): Promise<CurrentMachine> {
  const tap = await lab.addTap();
  const machine = makeVirtualMachine((cwd) => {
    addSerialShell(join(cwd, 'upper'));
    const args = ['--mount', 'sh', '-ec', WRITE_DISK, `${files}:${root}`, `${COMMON_SETUP}\n${setup}`];
    execFileSync('unshare', args, { cwd, stdio: 'pipe' });
  }, tap);
  const start = (): void => {
    machine.boot(new Date());
    machine.must(`${FIND_CARD}; ip address add ${tap.address}/24 dev $card; ip link set $card up`, 'root');
  };
  const completeReboot = async (): Promise<void> => {
    await machine.untilStopped();
    start();
  };
  try {
    start();
    return { ...machine, address: tap.address, completeReboot };
  } catch (error) {
    await machine.remove();
    throw error;
  }
}
