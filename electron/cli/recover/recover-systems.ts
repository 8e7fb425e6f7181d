/** Starts the live recovery of one system or several. */
import { EngineError } from '../../contract/errors.ts';
import type { ExitStatus } from '../../contract/exit-codes.ts';
import { blocksStart, type IncidentCheck } from '../../contract/incident-check.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { selectSystems } from '../../engine/features/start-incident/select-systems.ts';
import { readServerStatus, findingsOfServer } from '../../engine/features/servers/server-status.ts';
import { ownRunbooksIn } from '../../engine/runbooks/format/examples.ts';
import { askParam, failIfCancelled } from '../run-in-terminal/before-start.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';
import {
  askReasons,
  askToBegin,
  askWhetherAttack,
  describeOrder,
  sayEstimate,
  askWhyUnsigned,
  listUnsigned,
} from './ask-confirmations.ts';
import { adoptIncidentStart, askIncidentStart } from './ask-incident-start.ts';
import { askLiveOperator } from './ask-operator.ts';
import { askRestorePoint, printRestorePoint } from './ask-restore-point.ts';
import { askTargets, confirmAttackedTargets, confirmTargets, printCheck } from './ask-targets.ts';
import { conductInTerminal } from './conduct-in-terminal.ts';
import { isForSeveral, readRequest, type RecoverOptions, listNames } from './read-request.ts';
import { StartDraft } from './start-draft.ts';
import { readSystemAnswers } from './system-answers.ts';
import { START_UNSIGNED } from '../../engine/recovery/run/manager/validate-start.ts';
import { judgeClock } from '../../engine/audit-log/journal/judge-clock.ts';
import { warnOfClock } from '../../contract/wrong-clock.ts';
import { consentToPackages } from './ask-packages.ts';
import { askImageSources } from './ask-image-source.ts';
import { describeSearch } from '../../contract/restore-points.ts';
import { locateBackups } from '../../engine/features/test-and-restore/locate-backups.ts';
import { findDefaultPoint } from './find-default-point.ts';
import { findingsFor, nameOwners } from '../../contract/findings.ts';
import { logInUnattended, readLoginOptions } from './ask-login.ts';
import { isRemoteLocation } from '../../contract/repository-address.ts';
import { LATEST } from '../../contract/incident-start.ts';
import { provisionFirst } from './provision-first.ts';
import { readNightlyServer } from '../../engine/runbooks/kit/nightly-server-events.ts';
import { CONSENT, CORRECT_DNS, CORRECTION_TEXTS, findCorrectionOffer } from '../../contract/dns-correction.ts';
import { askYesOrNo } from '../run-in-terminal/terminal-prompt.ts';
import { describeStandby, NOT_AFTER_DAMAGE, type SurvivingStandby } from '../../contract/failover.ts';
import { systemName } from '../../contract/wording.ts';
import { offerFailovers } from '../../engine/features/start-incident/failover/offer-failovers.ts';
import { agrees } from '../consent.ts';

export async function recoverSystems(
  session: Session,
  named: readonly string[],
  given: RecoverOptions,
): Promise<ExitStatus> {
  const folder = await session.signing();
  const isAttended = isInteractiveSession(session) && given.answers === undefined && given.jsonLines !== true;
  // After an attack, its start must be known first.
  if (given.attack !== true) await fetchPublishedKit(session, folder, { mayAsk: isAttended });
  const locations = (given.backups ?? [])
    .map((named) => (isRemoteLocation(named) ? named : session.path(named)))
    .flatMap((path) => {
      const search = locateBackups(folder, path);
      session.terminal.progress(describeSearch(search, path));
      return search.found;
    });
  const names = await askFailovers(session, folder, named, { ...given, isAttended });
  const options = await provisionFirst(session, folder, names, given, { isAttended });
  const isSeveral = isForSeveral(names, options);
  const request = await readRequest(session, folder, names, options);
  const draft = new StartDraft(session, folder, { ...request, locations, passphrase: options.passphrase }, isSeveral);
  const systems = selectSystems(folder, draft.request).map(({ system }) => system);
  // Another attempt for one system also starts those that wait for it.
  const others = listJointSystems(folder, systems);
  const { answersOf, packages } = readSystemAnswers(session, options.answers, [...new Set([...systems, ...others])]);
  adoptIncidentStart(draft);
  consentToPackages(draft, packages);
  await readLoginOptions(session, draft, options);
  const { wrong } = judgeClock(folder.journal, folder.options.clock);
  if (wrong !== null) draft.questions.say(warnOfClock(wrong));
  const servers = options.all === true ? readServerStatus(folder, ownRunbooksIn(folder.library.list())) : [];
  const leftOut = servers.flatMap((server) => findingsOfServer(folder.journal, server));
  for (const finding of findingsFor('return-to-normal', leftOut))
    draft.questions.say(`${nameOwners(finding)}: ${finding.text}`);
  if (isInteractiveSession(session))
    await failIfCancelled(() => askBeforeRecovery(session, draft, options, { isAttended }));
  else await prepareRestorePoint(session, draft, options, { isAttended });
  if (!isAttended) await logInUnattended(draft, answersOf);
  if (!isAttended) await previewUnattended(draft);
  const namesSystems = isSeveral || others.length > 0;
  return conductInTerminal(session, folder, { ...options, namesSystems, answersOf }, (conductor) =>
    conductor.start(draft.request, draft.listings),
  );
}

async function prepareRestorePoint(
  session: Session,
  draft: StartDraft,
  options: RecoverOptions,
  { isAttended }: { isAttended: boolean },
): Promise<void> {
  if (draft.request.is_attack === true)
    await fetchPublishedKit(session, draft.folder, { attackedAt: draft.incidentStart(), mayAsk: false });
  // The tests of the restore points can take hours.
  await confirmAttackedTargets(draft, isAttended);
  await findDefaultPoint(draft, options, { isAttended });
}

/** Returns the members of the open incident in which one of the systems was started together with others. */
function listJointSystems({ incidents }: DataFolder, systems: readonly string[]): string[] {
  const joint = incidents.list().filter(({ is_joint, state, mode }) => is_joint && state === 'open' && mode === 'live');
  const own = joint.find(({ members }) =>
    members.some(({ system, state }) => systems.includes(system) && state !== 'recovered'),
  );
  return own?.members.map(({ system }) => system) ?? [];
}

/** The run of a single system asks for its own confirmations, stage by stage. */
async function askBeforeRecovery(
  session: Session,
  draft: StartDraft,
  options: RecoverOptions,
  { isAttended }: { isAttended: boolean },
): Promise<void> {
  const { questions, folder, request, isSeveral } = draft;
  // It comes first, because its passphrase may also unlock the backups.
  if (request.passphrase === undefined)
    Object.assign(request, await askLiveOperator(questions, folder, request.operator));
  if (isAttended && isSeveral) await askTargets(draft);
  await askParams(session, draft);
  if (isAttended) await askImageSources(draft);
  await askIncidentStart(draft, { isScripted: !isAttended });
  if (isAttended && isSeveral) await askWhetherAttack(draft);
  await prepareRestorePoint(session, draft, options, { isAttended });
  if (!isAttended) {
    await askWhyUnsigned(draft);
    return askReasons(draft);
  }
  await askRestorePoint(draft, options.restorePoint === LATEST);
  await confirmAttackedTargets(draft, isAttended);
  await askWhyUnsigned(draft);
  const check = await confirmTargets(draft);
  await askDnsCorrection(draft, check);
  await askReasons(draft);
  if (isSeveral) await askToBegin(draft, await draft.outlook(), check);
  else await sayEstimate(draft);
}

/** @throws EngineError if a system cannot start whatever its parameters are */
async function askParams(session: Session, draft: StartDraft): Promise<void> {
  for (const { system, problem, run } of (await draft.outlook()).systems) {
    if (problem !== null) throw new EngineError(problem.code, problem.message, { hint: problem.hint });
    const open = run?.questions.find((one) => one.problem !== null);
    if (open === undefined) continue;
    if (draft.isSeveral) draft.questions.say(draft.about(system, 'a parameter is missing or invalid.'));
    draft.setParams(system, await askParam(session, draft.questions, open));
    return askParams(session, draft);
  }
}

async function previewUnattended(draft: StartDraft): Promise<void> {
  await printRestorePoint(draft, { withSigns: true });
  if (!draft.isSeveral) return;
  const unsigned = listUnsigned(draft);
  if (unsigned.length > 0) throw new EngineError('waiting', unsigned.join(' '), { hint: START_UNSIGNED });
  // The check measures the latency for the estimate.
  const check = await draft.check();
  for (const line of describeOrder(await draft.outlook())) draft.questions.say(line);
  printCheck(draft, check);
  mentionDnsCorrection(draft, check);
  if (blocksStart(check) && draft.request.proceed_not_ready === undefined)
    throw new EngineError('waiting', 'Nothing was started, because not all targets passed the pre-flight check.', {
      hint: 'Fix the problems above, or start anyway with --proceed-not-ready REASON.',
    });
}

/**
 * A laptop that was in the safe first fetches the nightly server's kit. Without such a server, this loads no code.
 * @param attackedAt The start of an attack. Later kits then do not count.
 */
async function fetchPublishedKit(
  session: Session,
  folder: DataFolder,
  { attackedAt, mayAsk }: { attackedAt?: string; mayAsk: boolean },
): Promise<void> {
  if ([undefined, 'server'].includes(readNightlyServer(folder)?.knownAs)) return;
  const { fetchForRecovery } = await import('../commands/kit-fetch.ts');
  await fetchForRecovery(session, folder, {
    before: attackedAt === undefined ? undefined : Date.parse(attackedAt),
    mayAsk,
  });
}

// Offers to correct the old addresses in the rebuilt DNS servers.

/** Returns null if there is nothing to correct, or if the operator has already decided with the parameter. */
function findOpenOffer(draft: StartDraft, check: IncidentCheck): string | null {
  const isDecided = check.systems.some(({ system }) => CORRECT_DNS in draft.paramsOf(system));
  return isDecided ? null : findCorrectionOffer(check);
}

async function askDnsCorrection(draft: StartDraft, check: IncidentCheck): Promise<void> {
  const offer = findOpenOffer(draft, check);
  if (offer === null) return;
  draft.questions.say(CORRECTION_TEXTS.scope);
  if (!(await askYesOrNo({ questions: draft.questions }, `${offer}?`, 'yes'))) return;
  for (const { system, runbook } of selectSystems(draft.folder, draft.request))
    if (runbook.front.params?.[CORRECT_DNS] !== undefined) draft.setParams(system, { [CORRECT_DNS]: CONSENT });
}

function mentionDnsCorrection(draft: StartDraft, check: IncidentCheck): void {
  const offer = findOpenOffer(draft, check);
  if (offer !== null)
    draft.questions.say(
      `${offer}: to agree, add --param ${CORRECT_DNS}=${CONSENT}. Without that parameter, they are only listed.`,
    );
}

function refuseWithOtherOptions({ attack, restorePoint, time, all }: RecoverOptions): void {
  if (attack === true || all === true || (restorePoint ?? time) !== undefined)
    throw new EngineError('usage', '--promote cannot be combined with --all, --attack, --restore-point or --time.', {
      hint: NOT_AFTER_DAMAGE,
    });
}

/** An operator who has named a target or a restore point has decided on a restore. */
const isUndecided = ({ to = [], attack, restorePoint, time }: RecoverOptions): boolean =>
  attack !== true && (restorePoint ?? time) === undefined && to.every((text) => text.includes('='));

async function agreesToFailover(
  session: Session,
  standby: SurvivingStandby,
  options: RecoverOptions,
): Promise<boolean> {
  const hasTarget = options.to?.some((text) => text.startsWith(`${standby.system}=`)) === true;
  if (standby.is_newer_than_backup === false || !isUndecided(options) || hasTarget) return false;
  session.terminal.progress(NOT_AFTER_DAMAGE);
  return agrees(session, {}, `Promote it, instead of restoring ${systemName(standby.system)}?`);
}

/**
 * Offers to promote a standby that has survived, before anything is asked about new servers and backups. Returns the
 * names, with the path of a failover runbook in place of each system whose standby is promoted.
 */
async function askFailovers(
  session: Session,
  folder: DataFolder,
  names: readonly string[],
  options: RecoverOptions & { isAttended: boolean },
): Promise<readonly string[]> {
  const { promote = false, isAttended } = options;
  if (promote) refuseWithOtherOptions(options);
  if (options.all === true || options.attack === true) return names;
  const systems = listNames(folder, names, options);
  const runbooks = new Map<string, string>();
  for (const standby of await offerFailovers(folder, systems)) {
    // The start itself refuses a second primary.
    if (standby.state !== 'promoted' || promote) session.terminal.progress(describeStandby(standby));
    if (standby.runbook !== null && (promote || (isAttended && (await agreesToFailover(session, standby, options)))))
      runbooks.set(standby.system, standby.runbook);
  }
  if (promote && runbooks.size === 0)
    throw new EngineError('not-found', 'No standby can be promoted.', {
      hint: 'Its server must be a system and answer over SSH, and its primary must be down. Otherwise, remove --promote.',
    });
  return runbooks.size === 0 ? names : systems.map((system) => runbooks.get(system) ?? system);
}
