/** Asks once for the cutover of all systems of a server or cluster. */
import { isDeepStrictEqual } from 'node:util';
import type { TerminalPrompt } from './terminal-prompt.ts';
import type { LiveRun } from '../../engine/recovery/run/manager/live-run.ts';
import { cutOver } from '../../engine/recovery/run/manager/cut-over.ts';
import type { Cutover } from '../../contract/incident-view.ts';
import { askOperator } from './operator.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import { describeError } from '../../contract/errors.ts';
import { CUTOVER_TEXTS, mergeHandovers, describeEffects, findTargetToChange } from '../../contract/cutover.ts';
import { findingsFor, isOpen, nameOwners, labelOf, describeFinding } from '../../contract/findings.ts';
import { hasOpenChecks } from '../../contract/health-results.ts';
import { formatBriefHealth, formatHealthTable } from '../health-text.ts';
import { toOneLine } from '../printable.ts';
import { describeActionItems, describeDnsChanges, describeLists } from '../../engine/rebuild/describe-handover.ts';
import { listCutoverOffers } from '../../contract/rebuild-offers.ts';
import { DNS_TEXTS } from '../../contract/rebuild.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import type { RunView } from '../../contract/run.ts';
import { findLiveSite, formatPreviewCommands } from '../../engine/features/rebuilt-site/live-site.ts';
import { formatStolenSecrets } from '../secrets-text.ts';
import { listStolenSecrets } from '../../engine/audit-log/action-items/listed-secrets.ts';
import { systemName } from '../../contract/wording.ts';
import { CORRECTION_TEXTS } from '../../contract/dns-correction.ts';
import { listOldAddressLists } from '../../contract/handover-lists.ts';
import { canCorrectDns, offerDnsCorrection } from './offer-dns-correction.ts';

const LOOK_EVERY_MS = 1_000;

export class CutoverPrompt {
  readonly #at: TerminalPrompt;
  readonly #mustYield: () => boolean;
  /** The runs whose cutover the operator has left. */
  readonly #left = new Set<string>();

  /** @param mustYield Whether another question waits for the terminal. */
  constructor(at: TerminalPrompt, mustYield: () => boolean) {
    this.#at = at;
    this.#mustYield = mustYield;
  }

  /** Returns false if the operator pauses the run. It returns true without an answer when there is news. */
  async ask(live: LiveRun): Promise<boolean> {
    if (this.#left.has(live.id)) return false;
    if (this.#mustYield()) return true;
    const cutover = this.#findNext(live);
    if (cutover === undefined) return askOperator(this.#at, live);
    try {
      if (cutover.is_due || (await this.#offerEarly(live, cutover))) await this.#confirm(cutover);
    } catch (thrown) {
      if (thrown instanceof QuestionCancelled) for (const run of cutover.runs) this.#left.add(run);
      else this.#at.questions.say(describeError(thrown));
    }
    return !this.#left.has(live.id);
  }

  /** A cutover that is due comes first, also that of another server. */
  #findNext({ runState }: LiveRun): Cutover | undefined {
    const { incidents, runs } = this.#at.folder;
    const { incident } = runState.created;
    const members = incident === undefined ? [] : incidents.show(incident.id).members;
    const open = members
      .flatMap(({ needs_operator: need }) => need?.cutover ?? [])
      .map((one) => ({ ...one, runs: one.runs.filter((id) => runs.live(id) !== null && !this.#left.has(id)) }))
      .filter((one) => one.runs.length > 0);
    return open.find(({ is_due }) => is_due) ?? open[0];
  }

  /** The offer needs no answer, and is withdrawn when anything about the cutover changes. */
  async #offerEarly(live: LiveRun, cutover: Cutover): Promise<boolean> {
    const { folder, questions, signal } = this.#at;
    const outdated = new AbortController();
    let hasNews = false;
    const unsubscribe = folder.journal.subscribe(() => (hasNews = true));
    const timer = setInterval(() => {
      if (this.#mustYield() || (hasNews && !isDeepStrictEqual(this.#findNext(live), cutover))) outdated.abort();
      hasNews = false;
    }, LOOK_EVERY_MS);
    try {
      const offer = `${CUTOVER_TEXTS.held(cutover.unfinished)}\nNo action needed (e switches the finished systems early): `;
      const said = await questions.line(offer, AbortSignal.any([signal, outdated.signal]));
      return said.trim().toLowerCase() === 'e';
    } catch (thrown) {
      if (outdated.signal.aborted) return false;
      throw thrown;
    } finally {
      clearInterval(timer);
      unsubscribe();
    }
  }

  async #confirm(cutover: Cutover): Promise<void> {
    const { folder, questions, signal } = this.#at;
    questions.print(describeCutover(this.#at, cutover).join('\n'));
    await questions.discardTypedLines();
    const said = (await questions.line('Type yes to confirm (? for more options): ', signal)).trim();
    await this.#toggleOffers(cutover, said.toLowerCase());
    if (said.toLowerCase() === 'f') await offerDnsCorrection(this.#at, folder.runs.view(cutover.runs[0] ?? ''));
    if (said === '?') await this.#offerOptions(cutover);
    if (/^y(?:es)?$/iu.test(said)) await cutOver(folder.runs, cutover.runs);
  }

  async #toggleOffers({ runs: ids }: Cutover, said: string): Promise<void> {
    const { runs } = this.#at.folder;
    for (const { run, key, toggle } of listCutoverOffers(ids.map((id) => runs.view(id))))
      if (key === said) await runs.executeCommand(run, toggle);
  }

  /** The options apply to one run. The run that asked may belong to another server. */
  async #offerOptions({ runs }: Cutover): Promise<void> {
    const [first] = runs.flatMap((id) => this.#at.folder.runs.live(id) ?? []);
    if (first === undefined) return;
    this.#at.questions.say(`Options for ${systemName(first.runState.created.system)}:`);
    const goesOn = await askOperator(this.#at, first, 'other-ways');
    if (!goesOn) this.#left.add(first.id);
  }
}

function describePreviews(folder: DataFolder, views: readonly RunView[]): string[] {
  const sites = views.flatMap(({ id, rebuild }) => {
    const names = rebuild?.handover?.dns.map(({ name }) => name) ?? [];
    return [undefined, ...names].flatMap((name) => findLiveSite(folder, id, name) ?? []);
  });
  const commands = [...new Map(sites.map((site) => [site.url.host, formatPreviewCommands(site)])).values()];
  if (commands[0] === undefined) return [];
  const lines = [...commands.map(({ curl }) => curl), commands[0].browser];
  return ['To open the rebuilt sites first:', ...lines.map((line) => `  ${line}`)];
}

/** All findings were printed after the comparison. Other systems' output may have pushed the open ones out of sight. */
export function describeCutover(
  { folder, terminal }: TerminalPrompt,
  { runs, unfinished }: Omit<Cutover, 'is_due'>,
): string[] {
  const views = runs.map((id) => folder.runs.view(id));
  const systems = views.map(({ system }) => system);
  const incident = views[0]?.incident?.id;
  const handover = mergeHandovers(views);
  const target = views[0] && findTargetToChange(views[0], views);
  const findings = findingsFor(
    'cutover',
    views.flatMap((view) => view.findings ?? []),
  ).filter(isOpen);
  return [
    '',
    terminal.paint('bold', CUTOVER_TEXTS.title(systems)),
    // The operator has seen the table before overriding a failure.
    ...(views.some(({ coverage }) => hasOpenChecks(coverage?.health)) ? formatBriefHealth : formatHealthTable)(
      terminal,
      views,
    ),
    ...findings.map((one) => toOneLine(`  ${nameOwners(one)}: ${labelOf(one)}. ${describeFinding(one)}`)),
    ...(incident === undefined ? [] : formatStolenSecrets(listStolenSecrets(folder, incident, systems))),
    ...describeActionItems(handover.action_items),
    ...describePreviews(folder, views),
    ...(handover.dns.length === 0 ? [DNS_TEXTS.none] : describeDnsChanges(handover)),
    ...(canCorrectDns({ folder }, views[0]) ? [`${CORRECTION_TEXTS.offer}: type f.`] : []),
    ...describeLists(listOldAddressLists(handover)),
    ...(unfinished.length === 0 ? [] : [CUTOVER_TEXTS.leftOut(unfinished)]),
    ...describeEffects(handover),
    ...listCutoverOffers(views).map(
      ({ label, isTaken, key }) => `[${isTaken ? 'x' : ' '}] ${label}. To change this, type ${key}.`,
    ),
    ...(target === undefined
      ? []
      : [terminal.paint('red', CUTOVER_TEXTS.down), `To do so, type ? and change the parameter ${target.name}.`]),
    CUTOVER_TEXTS.statement(views),
  ];
}
