/** Closes an incident: saves fixes to the runbook, turns open issues into action items and signs the report. */
import type { NewActionItem } from '../../../contract/after-action.ts';
import type { ClosingAnswers } from '../../../contract/closing.ts';
import { EngineError } from '../../../contract/errors.ts';
import { findImpossibleRecoveryTime } from '../../../contract/impossible-times.ts';
import type { IncidentView } from '../../../contract/incident-view.ts';
import { describeKept, describeUnkept, type KeepOffer, listKeepOffers } from '../../../contract/keep-offers.ts';
import { orderAttempts } from '../../../contract/incident-summary.ts';
import type { RunView } from '../../../contract/run.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { AdHocCommand } from '../../../contract/run/unplanned.ts';
import { parseIncidentTime } from '../../recovery/incident/incident-times.ts';
import { requireOpenIncident } from '../../recovery/incident/incidents.ts';
import { ON_SERVER } from '../../recovery/run/ad-hoc/command-targets.ts';
import { withStepsAt } from '../../runbooks/authoring/extend-text.ts';
import { escapeMarkdown, formatBlock } from '../../runbooks/authoring/runbook-text.ts';
import { THIS_LAPTOP } from '../../runbooks/system-file/resolved-targets.ts';
import { RunbookFileEditor } from '../../data-folder/open/edit-own-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { raiseRotation } from '../../data-folder/open/raise-rotation.ts';
import { databaseOf } from '../../databases/registry.ts';
import { prepareDataTime } from './date-restored-data.ts';
import { setParameterDefault } from '../editing/edit-system.ts';
import { escapeTemplate } from '../../base/shell/template.ts';
import { shorten } from '../../../contract/wording.ts';

export interface IncidentClosing {
  id: string;
  by: string;
  /** If set, the user also signs the report, provided they were an operator in the incident. */
  passphrase?: string | undefined;
  reason?: string | undefined;
  answers?: Omit<ClosingAnswers, 'kept' | 'unkept'> | undefined;
  /** When the restored data was last written, as typed. */
  data_as_of?: string | undefined;
  /** Ids from `listKeepOffers`. */
  keep?: readonly string[] | undefined;
}

export async function concludeIncident(
  folder: DataFolder,
  { id, by, passphrase, reason, answers, data_as_of: asOf, keep = [] }: IncidentClosing,
): Promise<IncidentView> {
  const { incidents, people, reports, actionItems, journal, options } = folder;
  const { outage_at } = requireOpenIncident(journal, id);
  const runs = orderAttempts(incidents.runs(id));
  // A crash or a full disk may have prevented this when the data was restored.
  for (const run of runs) raiseRotation(folder, run.id);
  if (answers === undefined) return incidents.close(id, { by, reason });
  const open = runs.find(({ finished_at }) => finished_at === null);
  if (open !== undefined && reason === undefined)
    throw new EngineError('waiting', `Recovery “${open.title}” is still in progress.`, {
      hint: 'Finish or abort it first.',
    });
  const person = people.findNamed(by);
  const name = person?.name ?? by;
  if (passphrase !== undefined) await people.unlock(person?.id ?? by, passphrase);
  const works_at = parseIncidentTime('Recovered at', answers.works_at ?? undefined, options.clock.now());
  const impossible = findImpossibleRecoveryTime({ ...answers, works_at }, outage_at, runs);
  if (impossible !== null) throw new EngineError('usage', impossible, { hint: 'Correct the time, or leave it out.' });
  const recordDataTime = asOf === undefined ? null : prepareDataTime(folder, runs, { asOf, by, reason: answers.note });
  const offers = listKeepOffers(runs).filter((offer) => keep.includes(offer.id));
  const unsigned: string[] = [];
  for (const [runbook, own] of Map.groupBy(offers, (offer) => offer.runbook))
    if (!(await keepInRunbook(folder, runbook, own, runs, name)))
      unsigned.push(`Runbook ${runbook} was updated but is not signed yet.`);
  const kept = [...describeKept(offers), ...unsigned].slice(-12);
  const last = runs.at(-1);
  const items = answers.open.flatMap(({ title, owner, due }): NewActionItem[] =>
    last === undefined
      ? []
      : [
          {
            title,
            severity: 'high',
            run: last.id,
            by: name,
            ...(owner === '' ? {} : { owner }),
            ...(due === null ? {} : { due }),
          },
        ],
  );
  const closed = incidents.close(id, {
    by: name,
    reason,
    answers: { ...answers, works_at, kept, ...describeUnkept(listKeepOffers(runs), keep) },
    alongside: actionItems.toRaisingEvents(items),
  });
  recordDataTime?.();
  if (last === undefined) return closed;
  const view = folder.runs.view(last.id);
  const maySign = reports
    .status(view)
    .roles.some(({ role, may }) => role === 'operator' && may.some((one) => one.id === person?.id));
  if (passphrase !== undefined && person !== null && maySign)
    await reports.sign(view, { person: person.id, role: 'operator', passphrase });
  return closed;
}

/** Returns whether the runbook is signed after the change. */
async function keepInRunbook(
  folder: DataFolder,
  id: string,
  offers: readonly KeepOffer[],
  runs: readonly RunView[],
  by: string,
): Promise<boolean> {
  const files = new RunbookFileEditor(folder, folder.library.find(id));
  const { runbook } = files;
  const taken = new Set(runbook.steps.map((step) => step.id));
  // An interrupted attempt to close the incident may already have added steps. Those appear in none of the incident's
  // runs.
  const newer = new Set(taken);
  for (const run of runs) if (run.runbook.id === id) for (const step of run.steps) newer.delete(step.id);
  for (const offer of offers) {
    if ('value' in offer) {
      setParameterDefault(files, offer.value.name, offer.value.now);
      continue;
    }
    // Insert the command before the step that was active when it ran.
    const [before = runbook.steps.at(-1)?.id ?? ''] = offer.command.step?.split('/') ?? [];
    const blockOf = (step: string): string => formatKeptBlock(step, offer.command, runbook, before);
    files.edit(files.runbookFile, (text) => {
      // Only the step block is compared, because the text above it differs between releases.
      const kept = [...newer].find((step) => text.includes(blockOf(step).trimEnd()));
      if (kept !== undefined) {
        newer.delete(kept);
        return text;
      }
      let number = 1;
      while (taken.has(`added-${number}`)) number += 1;
      taken.add(`added-${number}`);
      const section = `${formatKeptIntroduction(offer)}\n\n${blockOf(`added-${number}`)}`;
      return withStepsAt(text, 'before', before, section) ?? refuseIncluded(before);
    });
  }
  return files.save(by);
}

function refuseIncluded(step: string): never {
  throw new EngineError('refused', `Cannot insert a step before ${step} because it is in an included file.`, {
    hint: 'Deselect that command and add it to the runbook manually.',
  });
}

function formatKeptIntroduction({
  command: { text, by, at },
  cautions,
}: KeepOffer & { command: AdHocCommand }): string {
  const title = escapeTemplate(escapeMarkdown(shorten(text.split('\n')[0] ?? '', 60)));
  const why = [`${by} ran this command during the incident on ${at.slice(0, 10)}.`, ...cautions].join(' ');
  return `### Run: ${title}\n\n${escapeTemplate(escapeMarkdown(why))}`;
}

function formatKeptBlock(
  id: string,
  { text: typed, target }: AdHocCommand,
  { system, steps }: Runbook,
  before: string,
): string {
  const text = escapeTemplate(typed);
  const on = target.id.replace(ON_SERVER, '');
  const place = system?.definition.places?.[on];
  const { block } = steps.find((step) => step.id === before) ?? {};
  const database = databaseOf(place);
  const onServer = database?.engine.sql?.catalog?.maintenanceCommand(database.target, text) ?? [];
  const here = {
    env: block?.at === undefined && block !== undefined && 'env' in block ? block.env : undefined,
    modes: { rehearsal: 'simulate' },
  };
  const work =
    target.language === 'shell'
      ? { kind: 'run', run: ['sh', '-ec', text], ...(on === THIS_LAPTOP ? here : { on }) }
      : target.id === on
        ? { kind: 'sql', on, query: text }
        : { kind: 'run', on, run: onServer };
  return formatBlock('step', { id, ...work, budget: '1m' });
}
