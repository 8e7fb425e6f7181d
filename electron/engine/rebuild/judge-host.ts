/** Compares a target with what a snapshot needs on every platform: processor, programs, disk space and ports. */
import { isWildcard } from '../base/platform/socket-address.ts';
import { runtimeFacts } from '../runbooks/system-file/platforms/models.ts';
import type { DiskUse, RebuildFinding } from '../../contract/rebuild.ts';
import { listDirectChecks } from '../../contract/health-checks.ts';
import { formatBytes } from '../../contract/wording.ts';
import { imageLabel } from '../snapshots/store/images.ts';
import { processorOfMachine, processorOfPlatform } from '../snapshots/store/processors.ts';
import { failed, lacking, orPassed, passed, warning } from './findings.ts';
import { dataFolders } from './host-facts.ts';
import type { Inspected, PlatformReport } from './platform.ts';
import type { SystemFile } from '../../contract/system.ts';

export function judgeProcessor({ snapshot, facts }: Inspected): RebuildFinding[] {
  const own = processorOfMachine(facts.text('machine'));
  const foreign = snapshot.images.filter(({ platform }) => ![own, ''].includes(processorOfPlatform(platform)));
  const [first] = foreign;
  if (first === undefined) return [passed('processor', `The processor is ${own}.`, own)];
  const needed = processorOfPlatform(first.platform);
  const text = `The processor is ${own}, but ${foreign.map(imageLabel).slice(0, 5).join(', ')} ${foreign.length === 1 ? 'is' : 'are'} built for ${needed}.`;
  return processorOfPlatform(snapshot.host?.platform ?? '') === own
    ? [warning('processor', `${text} The old host ran this under emulation.`, `Install emulation for ${needed}.`)]
    : [failed('processor', text, `Use a host with an ${needed} processor.`)];
}

const PACKAGES: Readonly<Record<string, string>> = {
  find: 'findutils',
  xargs: 'findutils',
  runuser: 'util-linux',
  useradd: 'passwd',
};

export function judgePrograms({ snapshot, facts }: Inspected, system: Pick<SystemFile, 'works'>): RebuildFinding[] {
  const { storedPackages = [] } = runtimeFacts(snapshot);
  const hasRequest = listDirectChecks(system).some((check) => 'http' in check);
  const needsCurl = hasRequest && !storedPackages.some(({ name }) => name === 'curl');
  return facts
    .all('missing')
    .filter(([program]) => program !== 'curl' || needsCurl)
    .map(([program = '']) =>
      lacking([PACKAGES[program] ?? program], `${program} is not installed.`, `Install ${program} on the target.`),
    );
}

/** The needs whose disk could not be read are summed up in a last entry, whose `free` is NaN. */
export function measureDisks({ snapshot, settings, facts }: Inspected, { diskNeeds }: PlatformReport): DiskUse[] {
  const ofFolders = dataFolders(snapshot).map(
    ({ id, size }, index) => [`folder-${index}`, settings.exclude?.[id] === undefined ? (size ?? 0) : 0] as const,
  );
  const needs = new Map([...ofFolders, ...Object.entries(diskNeeds)]);
  const measured = facts.all('disk').filter((words) => /^\S+ \d+ -?\d+ /u.test(words.join(' ')));
  const disks = [...Map.groupBy(measured, ([, device]) => device).values()].map((lines) => {
    const [, , kilobytes, mount = ''] = lines[0] ?? [];
    const needed = lines.reduce((sum, [label = '']) => sum + (needs.get(label) ?? 0), 0);
    return { mount, needed, free: Number(kilobytes) * 1024 };
  });
  const unmeasured = [...needs].filter(([label]) => !measured.some(([own]) => own === label));
  const needed = unmeasured.reduce((sum, [, bytes]) => sum + bytes, 0);
  return unmeasured.length === 0 ? disks : [...disks, { mount: '', needed, free: Number.NaN }];
}

/** @param isResumed Part of the data is already on the disk, so the estimate is too high. */
export function judgeDisks(disks: readonly DiskUse[], isResumed: boolean): RebuildFinding[] {
  // The summary has room for one disk: the one that receives most.
  const [main] = disks.toSorted((a, b) => b.needed - a.needed);
  return disks.flatMap((disk): RebuildFinding[] => {
    const { mount, needed, free } = disk;
    if (Number.isNaN(free)) {
      const text = `The free disk space for about ${formatBytes(needed)} could not be read.`;
      return [{ about: 'disk', outcome: 'unknown', text, fix: 'Check it on the target with df.' }];
    }
    const text = `${mount} has ${formatBytes(free)} free, and the rebuild needs about ${formatBytes(needed)}.`;
    const brief = disk === main ? `${formatBytes(free)} free, ${formatBytes(needed)} needed` : undefined;
    const fix = 'Free up space, or use a larger disk.';
    if (free < needed && !isResumed) return [failed('disk', text, fix)];
    return [free < 1.5 * needed ? warning('disk', text, fix) : passed('disk', text, brief)];
  });
}

/** @param addresses Replacements for the old host's IP addresses. */
export function judgePorts(
  { snapshot, facts }: Inspected,
  { ownPorts }: PlatformReport,
  addresses: Readonly<Record<string, string>>,
): RebuildFinding[] {
  const { listeners } = facts;
  const taken = snapshot.workloads.flatMap(({ name, ports, is_running }) =>
    (is_running ? ports : [])
      .filter(({ port }) => !ownPorts.includes(port))
      .filter(({ address, port, protocol }) =>
        listeners.some(
          (other) =>
            other.port === port &&
            other.protocol === protocol &&
            (isWildcard(address) || ['', addresses[address] ?? address].includes(other.address)),
        ),
      )
      .map(({ port, protocol }) => {
        const find = `ss --listening --processes --${protocol} 'sport = :${port}'`;
        const text = `Port ${port}/${protocol} is in use, and ${name} needs it.`;
        return [text, failed('ports', text, `Stop the program that uses it. To find it, run: ${find}`)] as const;
      }),
  );
  const all = new Set(
    snapshot.workloads.flatMap(({ ports, is_running }) => (is_running ? ports : [])).map(({ port }) => port),
  );
  const brief = all.size === 0 ? 'None needed' : `${all.size > 6 ? 'All' : [...all].join(', ')} available`;
  return orPassed([...new Map(taken).values()], 'ports', 'All required ports are free.', brief);
}
