/** Installs the missing packages that the operator has agreed to. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isConsented, INSTALL_PACKAGES } from '../../contract/package-offer.ts';
import { describeFinding } from '../../contract/rebuild.ts';
import { joinWithAnd } from '../../contract/wording.ts';
import { writeFileDurably } from '../base/files/durable-file.ts';
import { lastWords } from '../base/tool/last-words.ts';
import { isPackageName } from '../snapshots/store/packages.ts';
import { HostFacts, inspectionScript } from './host-facts.ts';
import { judgeProcessor, judgePrograms } from './judge-host.ts';
import { listInstallable, packageScript } from './offer-packages.ts';
import type { HostPlatform } from './platform.ts';
import { listUnreviewedPackages } from './unreviewed-packages.ts';
import { findValue, readValue } from '../runbooks/system-file/rebuild/rebuild-values.ts';
import type { RebuildContext } from './context.ts';
import { RebuildProblem } from './host.ts';

const PATIENCE_MS = 30 * 60_000;
const NOT_INSPECTED = 'The target could not be inspected. Check the connection, then retry.';

const hasConsent = ({ isLive, values }: RebuildContext): boolean =>
  isLive && readValue(values, INSTALL_PACKAGES) !== '';

/** Returns null if the target did not answer. `wanted` has the missing packages that the operator has agreed to. */
async function inspect(platform: HostPlatform, context: RebuildContext) {
  const { isLive, values, settings, store, system, host } = context;
  const snapshot = context.snapshot();
  const answer = await host.shell(inspectionScript(snapshot, platform.inspection(snapshot)));
  const facts = new HostFacts(answer.stdout);
  if (!facts.isComplete) return null;
  const inspected = { snapshot, settings, store, facts, isLive };
  const isFit = facts.isRoot && !judgeProcessor(inspected).some(({ outcome }) => outcome === 'fail');
  const report = platform.judge(inspected);
  const findings = [...judgePrograms(inspected, system), ...report.findings];
  const missing = new Set(findings.flatMap(({ packages = [] }) => packages));
  const consent = readValue(values, INSTALL_PACKAGES);
  const wanted = [...missing].filter((name) => isFit && isPackageName(name) && isConsented(name, consent));
  return { findings, wanted, present: report.present };
}

async function install(names: readonly string[], { host, print }: RebuildContext): Promise<void> {
  print(`Installing ${joinWithAnd(names)}.`);
  const { ok, stdout, stderr } = await host.shell(packageScript('install_packages', names), { timeoutMs: PATIENCE_MS });
  const failed = ok ? new HostFacts(stdout).all('failed').flat() : names;
  if (failed.length === 0) return;
  const cause = stderr.trim() === '' ? "not in the target's repositories" : lastWords(stderr);
  print(`${joinWithAnd(failed)} could not be installed (${cause}).`);
}

/** Runs before the review. The check that follows reports whatever keeps a package from being installed. */
export async function installKnownPackages(platform: HostPlatform, context: RebuildContext): Promise<void> {
  if (!hasConsent(context)) return;
  await context.begin('Install the missing packages that you have agreed to');
  const unreviewed = listUnreviewedPackages(context.store, context.snapshot());
  const { wanted = [] } = (await inspect(platform, context)) ?? {};
  const names = wanted.filter((name) => !unreviewed.includes(name));
  if (names.length > 0) await install(names, context);
}

/** Runs after the review. The target was checked without these packages, so it is judged again. */
export async function installReviewedPackages(platform: HostPlatform, context: RebuildContext): Promise<void> {
  if (!hasConsent(context) || findValue(context.values, 'snapshot_changed') === 'false') return;
  await context.begin('Install the packages that waited for the review');
  const before = await inspect(platform, context);
  if (before === null) throw new RebuildProblem(NOT_INSPECTED);
  // The note lists what the target is known to hold. It stays until the target has passed, so a retry judges it too.
  const note = join(context.runDir, 'before-packages');
  if (!existsSync(note)) {
    if (before.wanted.length === 0) return;
    writeFileDurably(note, before.present.join('\0'));
  }
  const names = await listInstallable(context.host, before.wanted);
  if (names.length > 0) await install(names, context);
  const after = await inspect(platform, context);
  if (after === null) throw new RebuildProblem(NOT_INSPECTED);
  for (const finding of after.findings)
    if (finding.outcome === 'warn') context.print(`Warning: ${describeFinding(finding)}`);
  const problems = after.findings.filter(({ outcome }) => outcome === 'fail').map(describeFinding);
  // A database server can start on the files of an earlier installation.
  const known = readFileSync(note, 'utf8').split('\0');
  const found = after.present.filter((name) => !known.includes(name));
  if (found.length > 0 && findValue(context.values, 'target_occupied') !== 'true')
    problems.push(
      `The target now holds ${joinWithAnd(found)}, which the rebuild replaces. Copy what you need, then retry.`,
    );
  if (problems.length === 0) return rmSync(note);
  writeFileDurably(note, after.present.join('\0'));
  throw new RebuildProblem(problems.join(' '));
}
