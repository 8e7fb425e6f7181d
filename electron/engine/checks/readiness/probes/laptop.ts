/** Probes for the laptop itself: `disk`, `memory`, `power` and `encryption`. */
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { freemem, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import type { Evidence, ProbeResult } from '../../../../contract/readiness.ts';
import { sizeBytes } from '../../../../contract/scalars.ts';
import { formatBytes } from '../../../../contract/wording.ts';
import { freeBytes, tryReadText } from '../../../base/files/file-access.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { runProgram } from '../../../backups/core/run-program.ts';
import { warn, fail, unknown, pass } from '../../../backups/core/outcome.ts';
import type { ProbeContext, ProbeRunner } from '../probe.ts';

/** Battery thresholds in percent. A recovery takes hours, so even half a charge warrants a warning. */
const ENOUGH_BATTERY = 50;
const LITTLE_BATTERY = 20;

/** Checks free space on the file system that contains the path. Space reserved for root is excluded. */
export const probeDisk: ProbeRunner<'disk'> = async (probe, context) => {
  const path = nearestExisting(context.resolve(probe.path));
  const free = freeBytes(path);
  const wanted = sizeBytes(probe.free);
  const evidence: Evidence = { path, free, wanted };
  return free >= wanted
    ? pass(`${formatBytes(free)} free at ${path}.`, evidence)
    : fail(`Only ${formatBytes(free)} free at ${path}; ${formatBytes(wanted)} required.`, evidence);
};

/** This is a point-in-time reading. Other processes may claim the memory later. */
export const probeMemory: ProbeRunner<'memory'> = async (probe) => {
  const free = availableMemory();
  const wanted = sizeBytes(probe.free);
  const evidence: Evidence = { free, wanted };
  if (process.platform === 'darwin' && free < wanted && wanted < totalmem())
    return checkYourself(`macOS does not report whether it can free ${formatBytes(wanted)} of memory.`, evidence);
  return free >= wanted
    ? pass(`${formatBytes(free)} of memory available.`, evidence)
    : fail(`Only ${formatBytes(free)} of memory available; ${formatBytes(wanted)} required.`, evidence);
};

/** On Linux, this includes reclaimable caches. */
function availableMemory(): number {
  const kib = /^MemAvailable:\s+(\d+) kB/mu.exec(tryReadText('/proc/meminfo') ?? '')?.[1];
  return kib === undefined ? freemem() : Number(kib) * 1024;
}

/** Checks the power supply, because a dead battery would interrupt a long recovery. */
export const probePower: ProbeRunner<'power'> = async () => judgePower('/sys/class/power_supply');

/** @param folder A folder in the Linux sysfs layout, with one subfolder per power supply. */
export function judgePower(folder: string): ProbeResult {
  if (process.platform !== 'linux') return checkYourself('Cannot detect the power source on this platform.');
  const supplies = existsSync(folder) ? readdirSync(folder) : [];
  const says = (name: string, field: string, text: string): boolean => value(folder, name, field) === text;
  const batteries = supplies.filter((name) => says(name, 'type', 'Battery') && !says(name, 'scope', 'Device'));
  const mains = supplies
    .filter((name) => says(name, 'type', 'Mains') || says(name, 'type', 'USB'))
    .some((name) => says(name, 'online', '1'));
  if (batteries.length === 0)
    return pass('No battery detected (desktop or virtual machine).', {
      batteries: 0,
      mains: true,
    });
  const charge = Math.min(...batteries.map((battery) => Number(value(folder, battery, 'capacity') ?? '0')));
  const evidence: Evidence = { batteries: batteries.length, mains, charge };
  if (mains)
    return charge >= LITTLE_BATTERY
      ? pass(`Plugged in, battery at ${charge}%.`, evidence)
      : warn(`Plugged in, but the battery is only at ${charge}%.`, evidence);
  if (charge >= ENOUGH_BATTERY)
    return warn(`On battery power (${charge}%). Plug in the laptop before a recovery.`, evidence);
  return fail(`On battery power with only ${charge}% left. Plug in the laptop.`, evidence);
}

/** The disk contains backups, keys and audit logs, and a laptop is easily lost or stolen. */
export const probeEncryption: ProbeRunner<'encryption'> = async (probe, context) => {
  const path = nearestExisting(probe.path === undefined ? context.dataDir : context.resolve(probe.path));
  switch (process.platform) {
    case 'linux':
      return linuxEncryption(path, context);
    case 'darwin':
      // FileVault status only applies to the startup disk.
      if (realpathSync(path).startsWith('/Volumes/'))
        return checkYourself(`Cannot determine whether the disk that contains ${path} is encrypted.`, { path });
      return queryEncryptionTool(context, ['fdesetup', 'status'], /FileVault is On/u, /FileVault is Off/u, path);
    case 'win32':
      return queryEncryptionTool(
        context,
        ['manage-bde', '-status', path.slice(0, 2)],
        /Protection On/u,
        /Protection Off/u,
        path,
      );
    default:
      return checkYourself('Cannot detect disk encryption on this platform.', { path });
  }
};

/** Walks the block device stack under the folder's file system. Any dm-crypt layer is sufficient. */
async function linuxEncryption(path: string, context: ProbeContext): Promise<ProbeResult> {
  const findmnt = findProgramPath('findmnt', context.env);
  const lsblk = findProgramPath('lsblk', context.env);
  if (findmnt === null || lsblk === null)
    return unknown(
      'tool-missing',
      'Cannot detect disk encryption without findmnt and lsblk. Install the util-linux package.',
      {
        path,
      },
    );
  const mount = await runProgram(context, { argv: [findmnt, '-n', '-o', 'SOURCE,FSTYPE', '--target', path], cwd: '/' });
  const [source = '', type = ''] = mount.stdout.text.trim().split(/\s+/u);
  const device = source.replace(/\[.*\]$/u, '');
  const evidence: Evidence = { path, source: device, filesystem: type };
  if (/^(?:tmpfs|ramfs)$/u.test(type))
    return warn(
      'The folder is on an in-memory file system. It is not encrypted, but its contents are lost at power-off.',
      evidence,
    );
  if (!mount.ok || !device.startsWith('/dev/'))
    return checkYourself(
      `Cannot determine whether ${path} is encrypted: it is on ${type === '' ? 'an unknown file system' : type}.`,
      evidence,
    );
  const stack = await runProgram(context, { argv: [lsblk, '-s', '-n', '-l', '-o', 'NAME,TYPE', device], cwd: '/' });
  if (!stack.ok) return checkYourself(`Cannot determine whether ${device} is encrypted.`, evidence);
  if (/\bcrypt\s*$/mu.test(stack.stdout.text)) return pass(`The disk that contains ${path} is encrypted.`, evidence);
  if (/^(?:vd|xvd)[a-z]/mu.test(stack.stdout.text))
    return checkYourself(
      'This is a virtual machine, so Blackstart cannot determine whether the host encrypts the disk.',
      evidence,
    );
  return fail(
    `The disk that contains ${path} is not encrypted. Anyone with physical access to the laptop can read it.`,
    evidence,
  );
}

/** Queries the platform's own encryption tool. It may give no result without administrator rights. */
async function queryEncryptionTool(
  context: ProbeContext,
  argv: string[],
  yes: RegExp,
  no: RegExp,
  path: string,
): Promise<ProbeResult> {
  const outcome = await runProgram(context, { argv, cwd: context.scratchDir, timeoutMs: 20_000 });
  if (yes.test(outcome.stdout.text)) return pass('The disk is encrypted.', { path });
  if (no.test(outcome.stdout.text))
    return fail('The disk is not encrypted. Anyone with physical access to the laptop can read it.', { path });
  return checkYourself(`Cannot determine whether the disk is encrypted: ${argv[0] ?? ''} did not report a status.`, {
    path,
  });
}

/** The kernel omits attributes that a power supply does not report. */
function value(folder: string, supply: string, name: string): string | undefined {
  return tryReadText(join(folder, supply, name))?.trim();
}

/** Returns the path itself, or its nearest existing ancestor. */
function nearestExisting(path: string): string {
  return statSync(path, { throwIfNoEntry: false }) === undefined && dirname(path) !== path
    ? nearestExisting(dirname(path))
    : path;
}

function checkYourself(why: string, evidence?: Evidence): ProbeResult {
  return unknown('undeterminable', `${why} Check it manually.`, evidence);
}
