/** Questions asked when an incident is closed: system health, remaining work, runbook changes, and a signature. */
import { type ClosingAnswers, NOTHING_SAID, type HealthCheckAnswer } from '../../contract/closing.ts';
import { describeError, EngineError } from '../../contract/errors.ts';
import { listKeepOffers } from '../../contract/keep-offers.ts';
import { listRebuildItems, listRolesToFix } from '../../contract/summarise-incident.ts';
import { describeFigures, describeIncidentPage } from '../../contract/incident-page.ts';
import { describeCreatedRole } from '../../contract/run/created-roles.ts';
import { systemName, joinWithAnd } from '../../contract/wording.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { concludeIncident } from '../../engine/features/after-incident/close-incident.ts';
import { printOutcome } from '../run-text.ts';
import type { Session } from '../session.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import { Questions } from './questions.ts';
import { askPassphrase, askYesOrNo } from './terminal-prompt.ts';

/** After a cutover, the return to normal comes first, so nothing more is asked. */
export async function offerToClose(session: Session, folder: DataFolder, id: string, by: string): Promise<void> {
  if (folder.incidents.runs(id).some(({ rebuild }) => rebuild?.handover != null)) printHowToClose(session, id, by);
  else await askToClose(session, folder, id, by);
}

function printHowToClose({ io, command }: Session, id: string, by: string): void {
  const questions = new Questions(io);
  questions.say('The incident remains open. To close it later, run:');
  questions.print(`  ${command(['incident', 'close', id, '--by', by])}`);
}

/** @returns false if the user leaves the incident open */
export async function askToClose(session: Session, folder: DataFolder, id: string, by: string): Promise<boolean> {
  const questions = new Questions(session.io);
  try {
    if (await ask(questions, folder, id, by)) {
      printFirstPage(session, folder, id);
      return true;
    }
  } catch (thrown) {
    if (thrown instanceof EngineError) questions.say(describeError(thrown));
    else if (!(thrown instanceof QuestionCancelled)) throw thrown;
  }
  printHowToClose(session, id, by);
  return false;
}

function askWhetherWorking(questions: Questions, systems: string[]): Promise<HealthCheckAnswer | ''> {
  const subject = `${systems.length === 1 ? 'Is' : 'Are'} ${joinWithAnd(systems.map(systemName))}`;
  const prompt = `\n${subject} working again? (yes/partly/no; Enter to leave the incident open): `;
  return questions.oneOf(prompt, ['yes', 'partly', 'no', '']);
}

async function ask(questions: Questions, folder: DataFolder, id: string, by: string): Promise<boolean> {
  const runs = folder.incidents.runs(id);
  const answers: ClosingAnswers = { ...NOTHING_SAID, works: {}, open: [] };
  await questions.discardTypedLines();
  const sites = Map.groupBy(folder.incidents.show(id).members, ({ site, system }) => site ?? system);
  for (const members of sites.values()) {
    const systems = [...new Set(members.map(({ system }) => system))];
    const ofSite = await askWhetherWorking(questions, systems);
    for (const system of systems) {
      const said = ofSite === 'partly' && systems.length > 1 ? await askWhetherWorking(questions, [system]) : ofSite;
      if (said === '') return false;
      answers.works[system] = said;
    }
  }
  answers.note = (await questions.line('How did you verify this? (Enter to skip): ')).trim().slice(0, 300);
  for (const item of [...listRolesToFix(runs).map(describeCreatedRole), ...listRebuildItems(runs)])
    questions.say(`Remaining work: ${item}`);
  while (answers.open.length < 12) {
    const title = (await questions.line('Remaining work (one item per line; empty line to finish): '))
      .trim()
      .slice(0, 300);
    if (title === '') break;
    answers.open.push({ title, owner: by.slice(0, 80), due: null });
  }
  const keep: string[] = [];
  for (const offer of listKeepOffers(runs))
    if (
      await askYesOrNo({ questions }, [offer.words, ...offer.cautions, 'Save this change to the runbook?'].join('\n'))
    )
      keep.push(offer.id);
  const person = folder.people.findNamed(by);
  if (person !== null)
    questions.say('Enter your passphrase to sign the report, or leave it empty to close the incident unsigned.');
  const passphrase = person === null ? null : await askPassphrase({ folder, questions }, person);
  await concludeIncident(folder, { id, by, answers, keep, passphrase: passphrase ?? undefined });
  return true;
}

function printFirstPage({ terminal, command }: Session, folder: DataFolder, id: string): void {
  const summary = folder.reports.summaryOfIncident(id);
  if (summary.attempts.length === 0) return terminal.line('Incident closed.');
  const { headline, outcome, warnings, sections, ...figures } = describeIncidentPage(summary);
  terminal.line(`\n${terminal.paint('bold', headline)}`);
  if (outcome !== null) printOutcome(terminal, { ...outcome, warnings });
  for (const line of describeFigures(figures)) terminal.line(line);
  for (const { title, paragraphs } of sections) terminal.line(`\n${terminal.paint('bold', title)}`, ...paragraphs);
  terminal.line('\nTo export the full report, run:', `  ${command(['incident', 'report', id, '-o', 'incident.html'])}`);
}
