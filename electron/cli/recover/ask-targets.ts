/** Prompts for the new address of each old site, and checks all targets before anything starts. */
import { isFailover } from '../../contract/failover.ts';
import { describeHostKey, type HostKey, hostKeyAdvice } from '../../contract/host-key.ts';
import { type IncidentCheck, judgePreflight } from '../../contract/incident-check.ts';
import type { IncidentOutlook, SiteOutlook } from '../../contract/incident-start.ts';
import { systemName } from '../../contract/wording.ts';
import { acceptHostKey } from '../../engine/audit-log/journal/host-keys.ts';
import { chooseFrom } from '../run-in-terminal/choose-from.ts';
import { printTargetTests } from '../run-in-terminal/print-target-tests.ts';
import { askYesOrNo } from '../run-in-terminal/terminal-prompt.ts';
import { listAttackedDefaults, refuseAttackedDefaults } from '../../engine/features/start-incident/attacked-sites.ts';
import { IN_PLACE } from './read-request.ts';
import type { StartDraft } from './start-draft.ts';
import { askPackages } from './ask-packages.ts';
import { askImageSource } from './ask-image-source.ts';
import { askLogin } from './ask-login.ts';
import { listReplacements } from '../../contract/recovery-map.ts';
import { readRecoveryMap } from '../../engine/features/status/collect-home.ts';
import { listChangesOfCheck } from '../../contract/handover-lists.ts';
import { describeLists } from '../../engine/rebuild/describe-handover.ts';
import { STANDBY } from '../../contract/standby.ts';

interface Setting {
  id: string;
  name: string;
  change(): Promise<void>;
}

export async function askTargets(draft: StartDraft): Promise<void> {
  const { sites, choices, systems } = await draft.outlook();
  const promoted = systems.flatMap(({ system, runbook: id }) => (isFailover({ system, id }) ? system : []));
  const open = sites.filter(({ site }) => draft.request.in_place?.includes(site) !== true);
  for (const site of open.filter((one) => !one.systems.some((system) => promoted.includes(system))))
    if (site.target === null && choices.some(({ system, can_move }) => can_move && site.systems.includes(system)))
      await askTarget(draft, site);
}

async function askTarget(draft: StartDraft, { site, kind, systems }: SiteOutlook): Promise<void> {
  const { questions, folder } = draft;
  const form = kind === 'cluster' ? 'kubernetes://CONTEXT' : 'USER@HOST';
  const { items } = await readRecoveryMap(folder.options);
  questions.say(`${systems.map(systemName).join(', ')} ran on ${site}.`);
  const { is_attack: isAttack, choices } = await draft.outlook();
  const { standby } = choices.find(({ system }) => systems.includes(system)) ?? {};
  if (standby !== undefined && (await askYesOrNo(draft, `Fail over to the standby ${standby}?`, 'yes')))
    return draft.setTarget(site, STANDBY);
  for (const text of listReplacements(items, systems)) questions.say(text);
  const toStay = isAttack ? `${IN_PLACE} for the attacked one` : 'Enter to restore in place';
  for (;;) {
    const answer = (await questions.line(`New ${kind} (${form}; ${toStay}): `)).trim();
    if (answer === '' && isAttack) continue;
    if (answer === IN_PLACE) draft.keepSite(site);
    const address = answer === IN_PLACE ? '' : answer;
    draft.setTarget(site, address);
    const { problem } =
      (await draft.outlook()).systems.find((one) => one.problem && systems.includes(one.system)) ?? {};
    if (problem == null || address === '') return;
    questions.say(`${problem.message} ${problem.hint ?? ''}`);
  }
}

/**
 * The attack may only have become known after the targets were selected.
 * @throws EngineError `waiting`
 */
export async function confirmAttackedTargets(draft: StartDraft, isAttended: boolean): Promise<void> {
  const plan = await draft.plan();
  for (const site of isAttended ? listAttackedDefaults(draft.request, plan) : []) {
    if (!(await askYesOrNo(draft, `The attacker may still control ${site}. Restore onto it anyway?`))) break;
    draft.keepSite(site);
  }
  refuseAttackedDefaults(draft.request, plan);
}

/** Repeats the check until it passes, or the operator continues anyway. */
export async function confirmTargets(draft: StartDraft): Promise<IncidentCheck> {
  const declined = new Set<string>();
  for (;;) {
    const check = await draft.check();
    const key = check.host_keys.find(({ fingerprint }) => !declined.has(fingerprint));
    if (key !== undefined) {
      if (!(await askHostKey(draft, key))) declined.add(key.fingerprint);
      continue;
    }
    if (await askLogin(draft, check, declined)) continue;
    printCheck(draft, check);
    if (await askPackages(draft, check, declined)) continue;
    // None of the settings helps with a backup.
    const { state } = judgePreflight({ ...check, backups: [] });
    const settings = state === 'failed' || state === 'unanswered' ? listSettings(draft, await draft.outlook()) : [];
    if (settings.length === 0) return check;
    const prompt = 'Parameter to change (number or name; Enter to continue): ';
    const chosen = await chooseFrom({ questions: draft.questions, empty: null }, settings, prompt);
    if (chosen === null) return check;
    await chosen.change();
  }
}

async function askHostKey({ questions, folder, request }: StartDraft, key: HostKey): Promise<boolean> {
  questions.say(`${describeHostKey(key)} ${hostKeyAdvice(key)}`);
  // As in ssh, only the whole word accepts a key.
  if ((await questions.line('Type yes to accept this key: ')).trim().toLowerCase() !== 'yes') return false;
  const by = folder.people.findNamed(request.operator ?? '')?.name ?? '';
  acceptHostKey(folder.journal, key, { by, unattended: false });
  return true;
}

/** With several systems, only the findings that did not pass are listed. */
export function printCheck(draft: StartDraft, check: IncidentCheck): void {
  const tests = check.systems.flatMap(({ system, targets }) =>
    targets.map(({ title, findings }) => ({
      title: draft.about(system, title),
      findings: findings.filter(({ outcome }) => !draft.isSeveral || outcome !== 'pass'),
    })),
  );
  const conflicts = check.conflicts.map(({ target, outcome, text, fix }) => ({
    title: `shared target ${target}`,
    findings: [{ outcome, words: `${text} ${fix}` }],
  }));
  printTargetTests(
    draft.questions,
    [...tests, ...conflicts].filter(({ findings }) => findings.length > 0),
  );
  const { backups = [] } = check;
  for (const { system, text } of backups) draft.questions.say(draft.about(system, text));
  if (backups.some(({ outcome }) => outcome !== 'warn'))
    draft.questions.say('If the backups have moved, start again with --backups and their new folder or address.');
  for (const line of describeLists(listChangesOfCheck(check))) draft.questions.say(line);
  const { passed, of } = judgePreflight(check);
  if (draft.isSeveral) draft.questions.say(`${passed} of ${of} pre-flight checks passed.`);
}

function listSettings(draft: StartDraft, { sites, systems }: IncidentOutlook): Setting[] {
  const targets = sites
    .filter(({ target }) => target !== null)
    .map((site) => ({
      id: site.site,
      name: `new address of ${site.site} = ${site.target ?? ''}`,
      change: () => askTarget(draft, site),
    }));
  const params = systems.flatMap(({ system, target, run }) =>
    (target === null && run !== null ? run.questions.filter(({ name }) => run.of_places.includes(name)) : []).map(
      ({ name, value }) => {
        const id = draft.isSeveral ? `${system}:${name}` : name;
        return { id, name: `${id} = ${value || '(not set)'}`, change: () => askNewValue(draft, system, name) };
      },
    ),
  );
  const sources = sites
    .map(({ site }) => systems.filter((one) => one.site === site && one.run?.rebuild?.cluster !== undefined))
    .filter(({ length }) => length > 0)
    .map((rebuilds) => ({
      id: 'registry',
      name: `registry = ${rebuilds[0]?.params['registry'] ?? ''}`,
      change: () => askImageSource(draft, rebuilds),
    }));
  const all = [...targets, ...sources, ...params];
  return all.length === 0 ? [] : [...all, { id: 'again', name: 'none, check again', change: () => Promise.resolve() }];
}

async function askNewValue(draft: StartDraft, system: string, name: string): Promise<void> {
  const before = draft.request.params;
  draft.setParams(system, { [name]: (await draft.questions.line(`New value for ${name}: `)).trim() });
  const { run } = (await draft.outlookOf(system)) ?? {};
  const problem = run?.questions.find((one) => one.name === name)?.problem ?? null;
  if (problem === null) return;
  draft.request.params = before;
  draft.questions.say(`Invalid value: ${problem}.`);
}
