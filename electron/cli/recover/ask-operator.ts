/** Selects and authenticates the operator of a live recovery. */
import { describeError, EngineError } from '../../contract/errors.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { failIfCancelled } from '../run-in-terminal/before-start.ts';
import { chooseFrom } from '../run-in-terminal/choose-from.ts';
import { Questions } from '../run-in-terminal/questions.ts';
import { askPassphrase } from '../run-in-terminal/terminal-prompt.ts';
import type { Session } from '../session.ts';
import { setUpOperator, tryOnOwnerlessFile } from '../../engine/data-folder/open/one-passphrase.ts';

const HOW_TO_ENROLL = 'To add yourself, run: blackstart people enroll "YOUR NAME" --role operator';

/** @throws QuestionCancelled */
export async function askLiveOperator(
  questions: Questions,
  folder: DataFolder,
  named: string | undefined,
): Promise<{ operator: string; passphrase: string }> {
  if (folder.people.list().length === 0) {
    questions.say('Nobody is registered on this laptop yet, so you are added as its first operator.');
    return enrollOperator(questions, folder, named);
  }
  const operator = named ?? (await askOperatorName(questions, folder));
  return { operator, passphrase: await passphraseOf(questions, folder, operator) };
}

export function askResumingOperator({ io }: Session, folder: DataFolder, named: string | undefined) {
  return failIfCancelled(() => askLiveOperator(new Questions(io), folder, named));
}

/** On a laptop that is set up from a kit, the operator may be new. Their passphrase also protects the key of the kit. */
export async function askOperatorOfKit(questions: Questions, folder: DataFolder, named: string | undefined) {
  const name = named ?? (await questions.line('Your name: '));
  const known = folder.people.findNamed(name);
  const who =
    known === null
      ? await enrollOperator(questions, folder, name)
      : { operator: known.id, passphrase: await passphraseOf(questions, folder, known.id) };
  await setUpOperator(folder, { name: who.operator, passphrase: who.passphrase });
  return who;
}

async function enrollOperator(questions: Questions, { people }: DataFolder, named: string | undefined) {
  for (let given = named; ; given = undefined) {
    const name = given ?? (await questions.line('Your name: '));
    const passphrase = await questions.hidden('New personal passphrase: ');
    if ((await questions.hidden('Confirm new passphrase: ')) !== passphrase) {
      questions.say('The passphrases do not match.');
      continue;
    }
    try {
      const { id } = await people.enroll({ name, roles: ['operator'], passphrase });
      return { operator: id, passphrase };
    } catch (thrown) {
      if (!(thrown instanceof EngineError) || !['usage', 'refused'].includes(thrown.code)) throw thrown;
      questions.say(describeError(thrown));
    }
  }
}

async function askOperatorName(questions: Questions, folder: DataFolder): Promise<string> {
  const people = folder.people.list().filter(({ revoked_at }) => revoked_at === null);
  if (people.length === 0)
    throw new EngineError(
      'usage',
      'A live run requires a registered operator, but no people are registered on this laptop.',
      { hint: HOW_TO_ENROLL },
    );
  const [only, ...others] = people;
  if (only !== undefined && others.length === 0) {
    questions.say(`If you are not ${only.name}, press Ctrl-C. ${HOW_TO_ENROLL}`);
    return only.id;
  }
  questions.say(`If you are not listed, press Ctrl-C. ${HOW_TO_ENROLL}`);
  for (;;) {
    const person = await chooseFrom({ questions }, people, 'Operator (number or name): ');
    if (person !== null) return person.id;
  }
}

/** Rejects a name that is not enrolled before prompting for the passphrase. */
async function passphraseOf(questions: Questions, folder: DataFolder, named: string): Promise<string> {
  const person = folder.people.findNamed(named);
  if (person === null)
    throw new EngineError('refused', `${named} is not registered on this laptop.`, {
      hint: `Check the name with "blackstart people list". ${HOW_TO_ENROLL}`,
    });
  const passphrase = await askPassphrase({ folder, questions }, person);
  if (passphrase === null)
    throw new EngineError('waiting', `The run was not started because the passphrase for ${person.name} is required.`, {
      hint: 'Run the command again and enter the passphrase.',
    });
  await tryOnOwnerlessFile(folder.credentials, passphrase);
  return passphrase;
}
