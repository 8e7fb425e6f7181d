/** Compares the free space of sandbox servers and known targets with what their systems need. It changes nothing there. */
import { describeError } from '../../../contract/errors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { stageRequestOf } from '../../../contract/step.ts';
import { formatBytes, joinWithAnd, systemName } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { valuesFor } from '../../data-folder/open/run-readiness-checks.ts';
import { TARGET_CHECK_PREFIX, testedTarget } from '../../runbooks/system-file/derived-checks.ts';
import { machineOf, ResolvedTargets } from '../../runbooks/system-file/resolved-targets.ts';
import { siteOfHost } from '../../runbooks/system-file/site-of.ts';
import { fillValues } from '../../runbooks/system-file/health-check-address.ts';
import { SandboxServer } from '../../sandbox/sandbox-server.ts';
import { hostSpecOf } from '../start-incident/select-systems.ts';
import { addressOfSandbox } from '../system-plan/sandbox-target.ts';
import { inspectTarget } from '../test-targets/look-at-target.ts';
import { fillCommand, withTargetAccess } from '../test-targets/target-access.ts';
import { listOwnEntries } from './own-backups.ts';

interface DiskNeed {
  system: string;
  /** Needs with the same title are on one file system. */
  title: string;
  needed: number;
  free: number;
}

/** Returns a sentence for each problem, with its system. */
export async function checkRemoteDisks(
  folder: DataFolder,
  skip: readonly string[],
  signal: AbortSignal,
): Promise<{ system: string; problem: string }[]> {
  const runbooks = listOwnEntries(folder).flatMap(({ runbook, signature }) =>
    runbook?.system === undefined || signature.state === 'altered' || skip.includes(runbook.front.id) ? [] : runbook,
  );
  const problems: { system: string; problem: string }[] = [];
  const sandboxes = new Map<string, Promise<number>>();
  // Several runbooks of a system restore to the same targets.
  const needs = new Map<string, DiskNeed>();
  for (const runbook of runbooks) {
    if (signal.aborted) return [];
    const { system } = runbook.front;
    try {
      const hasSnapshots = runbook.system?.definition.snapshot !== undefined;
      const found = await (hasSnapshots ? measureSandbox(folder, runbook, sandboxes) : measureTargets(folder, runbook));
      for (const [place, need] of found) needs.set(`${system}/${place}`, need);
    } catch (thrown) {
      problems.push({ system, problem: describeError(thrown) });
    }
  }
  return [
    ...problems,
    ...[...Map.groupBy(needs.values(), ({ title }) => title)].flatMap(([title, own]) => judgeDisk(title, own)),
  ];
}

function judgeDisk(title: string, needs: readonly DiskNeed[]): { system: string; problem: string }[] {
  const needed = needs.reduce((sum, need) => sum + need.needed, 0);
  const free = Math.min(...needs.map((need) => need.free));
  const systems = [...new Set(needs.map(({ system }) => system))];
  const problem = `${title} has ${formatBytes(free)} free, but restoring ${joinWithAnd(systems.map(systemName))} needs about ${formatBytes(needed)}. Free up space there.`;
  return free < needed ? systems.map((system) => ({ system, problem })) : [];
}

/** @param asked The free bytes by address, so that each server is asked once. */
async function measureSandbox(
  folder: DataFolder,
  runbook: Runbook,
  asked: Map<string, Promise<number>>,
): Promise<Map<string, DiskNeed>> {
  const address = addressOfSandbox(runbook.system?.definition);
  const on = hostSpecOf(runbook)?.on;
  const ssh = on && fillCommand(on, valuesFor(folder, runbook).known);
  if (address === null || ssh == null) return new Map();
  const free = asked.get(address) ?? new SandboxServer(ssh, folder.runs.sandboxAccess()).readFreeBytes();
  asked.set(address, free);
  const needed = folder.runs.sizesOf(runbook).target;
  return new Map([
    ['', { system: runbook.front.system, title: `The sandbox server ${address}`, needed, free: await free }],
  ]);
}

/**
 * A restore in place keeps the old data, so it needs its full size. Only SSH hosts whose login check has passed are
 * asked, because repeated failed logins could get this laptop banned.
 */
async function measureTargets(folder: DataFolder, runbook: Runbook): Promise<Map<string, DiskNeed>> {
  const resolver = new ResolvedTargets(runbook.system?.definition ?? null, 'check');
  const values = valuesFor(folder, runbook).known;
  const passed = folder.readiness.view(runbook).checks.flatMap(({ id, outcome }) => (outcome === 'pass' ? id : []));
  const needs = new Map<string, DiskNeed>();
  for (const [name, steps] of Map.groupBy(folder.runs.sizesOf(runbook).steps, ({ place }) => place)) {
    const place = resolver.place(name);
    const host = machineOf(place)?.definition;
    if (
      typeof host !== 'object' ||
      !('ssh' in host) ||
      !passed.includes(`${TARGET_CHECK_PREFIX}${testedTarget(place)?.name}`)
    )
      continue;
    const requests = runbook.steps.flatMap(({ block }) =>
      block.at?.name === name ? (stageRequestOf(block) ?? []) : [],
    );
    const { disk, findings = [] } = await withTargetAccess(folder, runbook, values, (ask) =>
      inspectTarget(place, requests, ask),
    );
    if (findings.every(({ outcome }) => outcome === 'unknown')) break;
    if (disk === undefined) continue;
    const title = `The disk ${disk.disk.replace(/^\S+ /u, '')} of ${siteOfHost(fillValues(host.ssh, values))}`;
    const needed = steps.reduce((sum, { restored }) => sum + restored, 0);
    needs.set(name, { system: runbook.front.system, title, needed, free: disk.free_bytes });
  }
  return needs;
}
