/** Asks what a scan of production would have found. Enter accepts the default. */
import { dirname } from 'node:path';
import { describeError, EngineError } from '../../contract/errors.ts';
import type { RestoreTest } from '../../contract/restore-test.ts';
import {
  answerProblem,
  isOnServer,
  labelsOfPart,
  mayNeedSudo,
  ownerProblem,
  type PartAnswer,
  proposeTarget,
  SYSTEM_QUESTIONS,
  type SystemAnswers,
  type SystemPart,
  targetProblem,
  type TextAnswer,
  usualDatabaseLogin,
} from '../../contract/system-answers.ts';
import { listOtherSystems } from '../../engine/data-folder/open/system-dependencies.ts';
import { isPartOf } from '../../engine/features/system-plan/choose-parts.ts';
import type { KeepRequest } from '../../engine/features/add-system/add-without-source.ts';
import { listOwnSystems, placeSystem, systemIdOf } from '../../engine/features/system-plan/own-systems.ts';
import { askDependencies } from '../ask-dependencies.ts';
import { askChecks } from './ask-checks.ts';
import type { Dialog } from '../prove/dialog.ts';
import { listParts } from './default-answers.ts';

export type KeepChoice = Pick<KeepRequest, 'name' | 'into' | 'backups' | 'depends_on'> & {
  answers: SystemAnswers;
};

export function chosenRestoreTests({ backups, answers }: KeepChoice): RestoreTest[] {
  return backups.map(({ proof }) => proof).filter((proof) => answers.parts.some((part) => isPartOf(part, proof)));
}

/** @param proposed the defaults; after an error, the answers from the previous attempt */
export async function askWhatToKeep(dialog: Dialog, proposed: KeepChoice): Promise<KeepChoice> {
  const parts = await askParts(dialog, proposed);
  const isChosen = ({ proof }: KeepChoice['backups'][number]): boolean => parts.some((part) => isPartOf(part, proof));
  const checked = await askChecks(dialog, proposed.backups.filter(isChosen));
  const backups = proposed.backups.map((one) => checked.find(({ proof }) => proof === one.proof) ?? one);
  const named = await askName(dialog, { ...proposed, backups });
  const answers = await askAnswers(dialog, named, parts);
  const others = answers.extends ? [] : listOtherSystems(dialog.session.writer().library, systemIdOf(named.name));
  const depends_on = others.length === 0 ? [] : await askDependencies(dialog, others, named.depends_on ?? []);
  return { ...named, answers, depends_on };
}

async function askParts(dialog: Dialog, { backups, answers }: KeepChoice): Promise<SystemPart[]> {
  const wasChosen = ({ id }: SystemPart): boolean => answers.parts.some((one) => one.id === id);
  const parts = listParts(backups.map(({ proof }) => proof)).map((part) => ({
    ...part,
    ticked: answers.parts.length === 0 ? part.ticked : wasChosen(part),
  }));
  if (parts.length === 1) return parts;
  for (;;) {
    dialog.say('\nSystem components:');
    for (const [index, { ticked, title }] of parts.entries())
      dialog.say(`${String(index + 1).padStart(3)} [${ticked ? 'x' : ' '}] ${title}`);
    const answer = await dialog.ask('Type a number to toggle a component, or press Enter to accept: ');
    if (answer === '' && parts.some(({ ticked }) => ticked)) return parts.filter(({ ticked }) => ticked);
    for (const word of answer.split(/[\s,]+/u)) {
      const part = parts[Number(word) - 1];
      if (part === undefined) dialog.say(`Select at least one component by number (1 to ${parts.length}).`);
      else part.ticked = !part.ticked;
    }
  }
}

async function askName(dialog: Dialog, proposed: KeepChoice): Promise<KeepChoice> {
  const { session } = dialog;
  const systems = listOwnSystems(session.writer());
  const names = systems.map(({ name }) => name).join(', ');
  dialog.say(names === '' ? '' : `\nTo add to an existing system, enter its name: ${names}.`);
  for (;;) {
    const typed = await dialog.askValue('System name', proposed.name, (text) => (text === '' ? 'Enter a name.' : null));
    const name = typed.replace(/(?:\.runbook)?\.md$/u, '');
    const own = systems.find((one) => one.name === systemIdOf(name));
    if (own !== undefined) {
      if (!(await dialog.agrees(`Add to ${own.path}? The file will need to be signed again.`))) continue;
      const { host, via, sudo } = own;
      const answers = { ...proposed.answers, extends: true, host, via, sudo };
      return { ...proposed, name: own.name, into: dirname(own.path), answers };
    }
    const folder = await dialog.ask(`Output folder [${proposed.into}]: `);
    const into = folder === '' ? proposed.into : session.typedPath(folder);
    try {
      placeSystem(session.writer(), name, into);
      return { ...proposed, name, into, answers: { ...proposed.answers, extends: false } };
    } catch (thrown) {
      if (!(thrown instanceof EngineError) || thrown.code !== 'refused') throw thrown;
      dialog.say(describeError(thrown));
    }
  }
}

async function askAnswers(dialog: Dialog, choice: KeepChoice, parts: readonly SystemPart[]): Promise<SystemAnswers> {
  const answers = { ...choice.answers };
  const ask = async (...fields: TextAnswer[]): Promise<void> => {
    for (const field of fields) {
      const { label, hint } = SYSTEM_QUESTIONS[field];
      dialog.say(`\n${hint}`);
      answers[field] = await dialog.askValue(label, answers[field], (text) => answerProblem(field, text));
    }
  };
  dialog.say('\nPress Enter to accept the default in brackets, or type "-" to clear it.');
  if (!answers.extends) await ask('rto', 'rpo');
  await ask('host');
  if (answers.host !== '') await ask('via');
  const wasAsked = answers.host === choice.answers.host;
  answers.sudo =
    mayNeedSudo(answers.host) &&
    (await dialog.agrees('Use sudo on this host (must be passwordless)?', !wasAsked || answers.sudo));
  answers.parts = [];
  for (const part of parts) answers.parts.push(await askTarget(dialog, part, choice, answers.host));
  if (answers.extends) return answers;
  await ask('service', 'works');
  if (answers.works !== '') await ask('works_text');
  await ask('notify');
  return answers;
}

async function askTarget(dialog: Dialog, part: SystemPart, choice: KeepChoice, host: string): Promise<PartAnswer> {
  const { id } = part;
  const before = choice.answers.parts.find((one) => one.id === id);
  const usual = before?.to ?? proposeTarget(part, systemIdOf(choice.name), host, choice.into);
  const labels = labelsOfPart(part);
  dialog.say(`\n${part.title}`);
  if (isOnServer(part)) {
    const { port, user } = usualDatabaseLogin(part, host);
    dialog.say(
      `  The defaults are port ${port} and user ${user}. To override them, enter :PORT/NAME or USER@HOST:PORT/NAME.`,
    );
  }
  const to = await dialog.askValue(`  ${labels.to}`, usual, (text) => targetProblem(part, text));
  if (labels.owner === null) return { id, to, owner: '' };
  const owner = await dialog.askValue(`  ${labels.owner}`, before?.owner ?? '', (text) => ownerProblem(part, text));
  return { id, to, owner };
}
