/** Prompts for the confirmations and reasons that all runs of a recovery share. */
import { joinLines } from '../../contract/escape-invisible.ts';
import { blocksStart, type IncidentCheck } from '../../contract/incident-check.ts';
import type { IncidentOutlook, SystemOutlook } from '../../contract/incident-start.ts';
import type { RunPreparation } from '../../contract/run-methods.ts';
import { describeChange } from '../../contract/snapshot-changes.ts';
import { systemName } from '../../contract/wording.ts';
import {
  describeUnchecked,
  WHY_NOT_READY,
  describeUnsigned,
} from '../../engine/recovery/run/manager/validate-start.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import type { Questions } from '../run-in-terminal/questions.ts';
import { askYesOrNo } from '../run-in-terminal/terminal-prompt.ts';
import { howToSign } from '../../engine/runbooks/own-runbooks/how-to-sign.ts';
import { selectSystems } from '../../engine/features/start-incident/select-systems.ts';
import { describeTransfer } from '../../contract/transfer-forecast.ts';
import { isLostAddress } from '../../contract/lost-server.ts';
import { describeEstimate } from '../../contract/recovery-estimate.ts';
import { runReadinessChecks } from '../../engine/data-folder/open/run-readiness-checks.ts';
import { interruptible } from '../interruptible.ts';
import { withSharedReads } from '../../engine/backups/core/shared-reads.ts';
import type { StartDraft } from './start-draft.ts';
import { UNTESTED_WARNING } from '../../contract/vocabulary.ts';

const REASON_PROMPT = 'Reason for starting anyway (recorded in the audit log; Ctrl-C to cancel): ';
/** They do not run unasked, because restoring a large backup on the laptop would delay the recovery by hours. */
const OFFER_OF_CHECKS = 'To run the checks first, press Enter. They may restore the backups on this laptop.';

/** Returns a message for each system whose missing signature has not been acknowledged. */
export function listUnsigned(draft: StartDraft): string[] {
  const { folder, request } = draft;
  if (request.acknowledge_unsigned !== undefined) return [];
  return selectSystems(folder, request).flatMap(({ system, locator }) => {
    const { signature, path } = folder.library.find(locator);
    return signature.state === 'signed'
      ? []
      : draft.about(system, `${describeUnsigned(signature)} ${howToSign(folder, path)}`);
  });
}

export async function askWhyUnsigned(draft: StartDraft): Promise<void> {
  const unsigned = listUnsigned(draft);
  if (unsigned.length > 0) draft.request.acknowledge_unsigned = await askWhy(draft.questions, unsigned);
}

export async function askReasons(draft: StartDraft): Promise<void> {
  const { questions, request } = draft;
  let { systems } = await draft.outlook();
  const listFor = (need: RunPreparation['needs'][number], describe: (run: RunPreparation) => string): string[] =>
    systems.flatMap(({ system, run }) => (run?.needs.includes(need) ? [draft.about(system, describe(run))] : []));
  if (
    request.proceed_not_ready === undefined &&
    systems.some(({ run }) => run?.unchecked !== undefined && run.is_untested !== true)
  ) {
    for (const warning of [...listFor('not-ready', describeNotReady), OFFER_OF_CHECKS]) questions.say(warning);
    const reason = (await questions.line(REASON_PROMPT)).trim();
    if (reason !== '') {
      request.proceed_not_ready = reason;
      return;
    }
    await runUnchecked(draft, systems);
    ({ systems } = await draft.outlook());
  }
  if (systems.some(({ run }) => run?.is_untested)) questions.say(UNTESTED_WARNING);
  const unready = listFor('not-ready', describeNotReady);
  if (unready.length > 0) request.proceed_not_ready ??= await askWhy(questions, unready);
}

function describeNotReady({ readiness, doubt, unchecked, short_of = [] }: RunPreparation): string {
  const few = short_of.map(
    ({ role, wanted, enrolled }) =>
      `Not enough people with the role ${role}: ${wanted} required, ${enrolled} registered.`,
  );
  const why = unchecked === undefined ? WHY_NOT_READY[readiness] : describeUnchecked(unchecked);
  return [why, doubt ?? '', ...few].filter((words) => words !== '').join(' ');
}

async function askWhy(questions: Questions, warnings: readonly string[]): Promise<string> {
  for (const warning of warnings) questions.say(warning);
  for (;;) {
    const reason = (await questions.line(REASON_PROMPT)).trim();
    if (reason !== '') return reason;
  }
}

/** An attack since the last nightly run has left no sign in any test. */
export async function askWhetherAttack(draft: StartDraft): Promise<void> {
  const { is_attack, outage } = await draft.outlook();
  if (is_attack || outage !== null) return;
  draft.request.is_attack = await askYesOrNo(draft, 'Was this an attack, so that secrets must be rotated?');
}

type ConfirmedDraft = Pick<StartDraft, 'questions' | 'request' | 'check'>;

async function askWhileSiteAnswers(draft: ConfirmedDraft, site: string): Promise<void> {
  const { questions, request } = draft;
  for (;;) {
    const probe = (await draft.check()).old_sites.find((one) => one.site === site);
    if (probe?.state !== 'answers') return;
    questions.say(`${probe.text} To probe it again, press Enter.`);
    const reason = (await questions.line(REASON_PROMPT)).trim();
    if (reason === '') continue;
    request.old_site_reasons = { ...request.old_site_reasons, [site]: reason };
    return;
  }
}

/** Production may have been compromised when a snapshot was taken. */
function describeReview({ system, snapshot }: SystemOutlook): string[] {
  if (snapshot?.changes == null)
    return [
      `Nobody has reviewed the snapshot of ${systemName(system)}. To see it, run: blackstart system snapshots ${system}`,
    ];
  return [
    `The snapshot of ${systemName(system)} differs from the one that was last reviewed:`,
    ...snapshot.changes.map((change) => `  ${joinLines(describeChange(change))}`),
  ];
}

/** Enter is no answer here. It would either confirm something unread, or discard all earlier answers. */
async function askExplicitly(questions: Questions, question: string): Promise<boolean> {
  return (await questions.oneOf(`${question} (yes/no) `, ['yes', 'no'])) === 'yes';
}

/** One answer starts all systems, and confirms their fences and reviews. */
export async function askToBegin(draft: ConfirmedDraft, outlook: IncidentOutlook, check: IncidentCheck): Promise<void> {
  const { questions, request } = draft;
  const sites = outlook.sites.flatMap(({ site, needs_fence }) => (needs_fence ? site : []));
  const probes = check.old_sites.filter(({ site }) => sites.includes(site) && !isLostAddress(site));
  const changed = outlook.systems.filter(({ snapshot }) => snapshot?.needs_review);
  const statements = sites.map(
    (site) => `${isLostAddress(site) ? 'the lost server' : site} is stopped, or cut off from the network`,
  );
  if (changed.length > 0) statements.push('you trust the snapshots above');
  const facts = [...describeOrder(outlook), ...changed.flatMap(describeReview), ...probes.map(({ text }) => text)];
  for (const line of ['', ...facts]) questions.say(line);
  for (const statement of statements) questions.say(`By starting, you confirm that ${statement}.`);

  // Each host key that is still listed was declined, so its target has not been checked.
  const isBlocked = blocksStart(check) || check.host_keys.length > 0;
  const question = isBlocked ? 'The pre-flight check did not pass. Start anyway?' : 'Start the recovery?';
  await questions.discardTypedLines();
  const answer =
    statements.length > 0
      ? askExplicitly(questions, question)
      : askYesOrNo({ questions }, question, isBlocked ? 'no' : 'yes');
  if (!(await answer)) throw new QuestionCancelled('declined');

  request.fenced = sites;
  for (const { system, snapshot } of changed)
    if (snapshot !== null) request.reviewed = { ...request.reviewed, [system]: snapshot.id };
  for (const { site, state } of probes) if (state === 'answers') await askWhileSiteAnswers(draft, site);
}

export async function sayEstimate(draft: StartDraft): Promise<void> {
  const { duration, rest } = describeEstimate(await draft.outlook());
  draft.questions.say(`${duration}${rest}`);
}

export function describeOrder(outlook: IncidentOutlook): string[] {
  const { systems, transfer } = outlook;
  const names = (list: readonly string[]): string => list.map(systemName).join(', ');
  const rows = systems.map(({ system, is_rebuild, target, after, assumed_up }, index) => {
    const facts = [
      `${is_rebuild ? 'rebuild' : 'restore data'} ${target === null ? 'in place' : `on ${target}`}`,
      ...(after.length === 0 ? [] : [`after ${names(after)}`]),
      ...(assumed_up.length === 0 ? [] : [`assuming that ${names(assumed_up)} is up`]),
    ];
    return `  ${String(index + 1).padStart(3)}  ${systemName(system)}: ${facts.join('; ')}`;
  });
  const { duration, rest } = describeEstimate(outlook);
  return [
    'Recovery order:',
    ...rows,
    ...(transfer === undefined ? [] : [`Transfer: ${describeTransfer(transfer)}`]),
    `${duration}${rest}`,
  ];
}

/** Runs the readiness checks that have no result on this laptop, before a recovery starts. */
async function runUnchecked(draft: StartDraft, systems: readonly SystemOutlook[]): Promise<void> {
  const { folder, questions, request } = draft;
  questions.say('Running the checks (Ctrl-C to skip them)…');
  await interruptible(['SIGINT'], (signal) =>
    withSharedReads(folder.dataDir, async (reads) => {
      for (const { system, runbook } of selectSystems(folder, request)) {
        const unchecked = systems.find((one) => one.system === system)?.run?.unchecked;
        if (unchecked === undefined || signal.aborted) continue;
        const { checks: only, params } = unchecked;
        const { checks } = await runReadinessChecks(folder, runbook, { only, params, signal, reads });
        for (const { title, summary } of checks.filter(({ id }) => only.includes(id)))
          questions.say(`  ${draft.about(system, `${title}: ${summary}`)}`);
      }
    }),
  );
}
