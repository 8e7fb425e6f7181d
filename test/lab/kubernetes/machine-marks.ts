/**
 * Tracks what a kubelet changes outside its own folder: its pods' network namespaces and interfaces,
 * cgroups, and two folders under /var/lib. The state is recorded before the kubelet starts, so cleanup only removes
 * what it added.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';

export const POD_BRIDGE = 'bs-lab-pods';
/** The paths of the kubelet's plugin sockets and the CNI result cache are hard-coded. */
const FOLDERS = ['/var/lib/kubelet', '/var/lib/cni/results'];
const CGROUPS = '/sys/fs/cgroup';

const Marks = z.object({
  namespaces: z.array(z.string()),
  links: z.array(z.string()),
  folders: z.array(z.string()),
});

/** Returns the reason why starting a kubelet would harm this machine, or null if it is safe. */
export function foreignKubelet(): string | null {
  return existsSync('/var/lib/kubelet') ? 'this machine has a kubelet of its own (/var/lib/kubelet is there)' : null;
}

export function noteMarks(file: string): void {
  const marks: z.infer<typeof Marks> = {
    namespaces: namespaces(),
    links: links(),
    folders: FOLDERS.filter((path) => existsSync(path)),
  };
  writeFileSync(file, JSON.stringify(marks));
}

/** Removes everything added since `noteMarks`. Does nothing if the file does not exist. */
export function removeMarks(file: string): void {
  if (!existsSync(file)) return;
  const before = Marks.parse(JSON.parse(readFileSync(file, 'utf8')));
  for (const name of namespaces().filter((name) => !before.namespaces.includes(name)))
    spawnSync('ip', ['netns', 'delete', name]);
  for (const name of links().filter((name) => name.startsWith('veth') && !before.links.includes(name)))
    spawnSync('ip', ['link', 'delete', name]);
  spawnSync('ip', ['link', 'delete', POD_BRIDGE]);
  for (const path of FOLDERS.filter((path) => !before.folders.includes(path)))
    rmSync(path, { recursive: true, force: true });
  removeControlGroups();
}

function namespaces(): string[] {
  return existsSync('/run/netns') ? readdirSync('/run/netns').filter((name) => name.startsWith('cni-')) : [];
}

function links(): string[] {
  return readdirSync('/sys/class/net');
}

/** cgroups must be removed innermost first, and only when they are empty. */
function removeControlGroups(): void {
  const roots = readdirSync(CGROUPS)
    .map((name) => join(CGROUPS, name, 'kubepods'))
    .concat(join(CGROUPS, 'kubepods'))
    .filter((path) => existsSync(path));
  for (const root of roots) {
    const inside = readdirSync(root, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map((entry) => join(entry.parentPath, entry.name));
    for (const path of [...inside.sort((a, b) => b.length - a.length), root]) rmdirSync(path);
  }
}
