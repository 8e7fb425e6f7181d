/** Installs the missing packages that the operator has agreed to, before the target is checked. */
import { isConsented } from '../../contract/package-offer.ts';
import { joinWithAnd } from '../../contract/wording.ts';
import { lastWords } from '../base/tool/last-words.ts';
import { isPackageName } from '../snapshots/store/packages.ts';
import { HostFacts, inspectionScript } from './host-facts.ts';
import { judgeProcessor, judgePrograms } from './judge-host.ts';
import { packageScript } from './offer-packages.ts';
import type { HostPlatform } from './platform.ts';
import type { TaskContext, TaskResult } from './task.ts';

const PATIENCE_MS = 30 * 60_000;

/** The check that follows reports whatever keeps a package from being installed. */
export async function installPackages(platform: HostPlatform, context: TaskContext): Promise<TaskResult> {
  const { isLive, args, settings, store, system, run, print } = context;
  const consent = args['consent'] ?? '';
  if (!isLive || consent === '') return {};
  const snapshot = context.snapshot();
  const answer = await run({ bytes: Buffer.from(inspectionScript(snapshot, platform.inspection(snapshot))) });
  const facts = new HostFacts(answer.stdout);
  const inspected = { snapshot, settings, store, facts, isLive };
  if (!facts.isComplete || !facts.isRoot || judgeProcessor(inspected).some(({ outcome }) => outcome === 'fail'))
    return {};
  const findings = [...judgePrograms(inspected, system), ...platform.judge(inspected).findings];
  const missing = new Set(findings.flatMap(({ packages = [] }) => packages));
  const names = [...missing].filter((name) => isPackageName(name) && isConsented(name, consent));
  if (names.length === 0) return {};
  print(`Installing ${joinWithAnd(names)}.`);
  const { ok, stdout, stderr } = await run(packageScript('install_packages', names), PATIENCE_MS);
  const failed = ok ? new HostFacts(stdout).all('failed').flat() : names;
  if (failed.length === 0) return {};
  const cause = stderr.trim() === '' ? "not in the target's repositories" : lastWords(stderr);
  print(`${joinWithAnd(failed)} could not be installed (${cause}).`);
  return {};
}
