/** The questions between a proof and its runbook. Enter takes what is proposed. */
import { describeError, EngineError } from '../../contract/errors.ts';
import {
  describeCheck,
  formatAmount,
  holdsNow,
  type KnownSecret,
  type ProposedCheck,
} from '../../contract/proposed-check.ts';
import { type KeepRequest, placeRunbook } from '../../engine/console/runbook-from-proof/keep-proof.ts';
import { QuestionCancelled, Questions } from '../run-in-terminal/questions.ts';
import type { Session } from '../session.ts';

export type KeepChoice = Pick<KeepRequest, 'name' | 'into' | 'checks' | 'knownSecret' | 'rehearse'>;

interface Dialog {
  session: Session;
  say(text: string): void;
  ask(question: string): Promise<string>;
  askHidden(question: string): Promise<string>;
}

/** @throws QuestionCancelled when the person wants no runbook */
export async function askWhatToKeep(
  session: Session,
  proposed: KeepChoice,
  signal: AbortSignal | undefined,
): Promise<KeepChoice> {
  const questions = new Questions(session.io);
  const dialog: Dialog = {
    session,
    say: (text) => questions.say(text),
    ask: async (question) => (await questions.line(question, signal)).trim(),
    askHidden: (question) => questions.hidden(question, signal),
  };
  await questions.discardTypedLines();
  if (!(await agrees(dialog, '\nSave a runbook with checks and restore commands?')))
    throw new QuestionCancelled('declined');
  const checks = await askChecks(dialog, proposed.checks);
  const knownSecret = await askKnownSecret(dialog);
  const place = await askPlace(dialog, proposed);
  dialog.say(
    'A rehearsal tries the commands in a scratch place. They run with full rights: say no if you do not trust this backup.',
  );
  return { ...place, checks, knownSecret, rehearse: await agrees(dialog, 'Rehearse now?') };
}

async function agrees({ ask }: Dialog, question: string): Promise<boolean> {
  for (;;) {
    const answer = await ask(`${question} [Y/n] `);
    if (/^(?:y|yes|n|no|)$/iu.test(answer)) return !/^n/iu.test(answer);
  }
}

async function askChecks({ say, ask }: Dialog, proposed: readonly ProposedCheck[]): Promise<readonly ProposedCheck[]> {
  for (let checks = proposed; ;) {
    say('\nWhat must hold every time:');
    for (const [index, check] of checks.entries())
      say(
        `${String(index + 1).padStart(3)} [${check.ticked ? 'x' : ' '}] ${describeCheck(check)} (${holdsNow(check) ? '' : 'fails '}now: ${formatAmount(check.found, check.unit)})`,
      );
    const answer = await ask(
      'Enter keeps these. 2 ticks or unticks line 2. 1=500 sets the limit of line 1; write an age as 3d: ',
    );
    if (answer === '') return checks;
    for (const word of answer.replace(/\s*=\s*/gu, '=').split(/,?\s+/u)) {
      const changed = applyChange(checks, word);
      if (changed === null) say(`"${word}" was not understood. Write an age with its unit: 12h or 3d.`);
      checks = changed ?? checks;
    }
  }
}

function applyChange(checks: readonly ProposedCheck[], word: string): ProposedCheck[] | null {
  const [, line, amount, unit] = /^(\d+)(?:=([1-9][\d,]{0,14})([hd])?)?$/u.exec(word) ?? [];
  const index = Number(line) - 1;
  const check = checks[index];
  if (check === undefined) return null;
  if (amount === undefined) return checks.with(index, { ...check, ticked: !check.ticked });
  if ((check.unit === 'hour') !== (unit !== undefined)) return null;
  return checks.with(index, {
    ...check,
    ticked: true,
    limit: Number(amount.replaceAll(',', '')) * (unit === 'd' ? 24 : 1),
  });
}

async function askKnownSecret({ say, ask, askHidden, session }: Dialog): Promise<KnownSecret | undefined> {
  say(
    'Optional: every copy can be checked for a value that you know, or for a secret that your application’s key must open.',
  );
  const place = await ask('Where is it? TABLE.COLUMN, or a file in the backup (Enter to skip): ');
  if (place === '') return undefined;
  const keyFile = await ask('File of the key that opens it (Enter if it is not encrypted): ');
  if (keyFile === '') return { place, value: (await ask('The value (it is written into the runbook): ')) || undefined };
  return {
    place,
    key_file: session.typedPath(keyFile),
    value: (await askHidden('What it must open to (not shown, not saved; Enter for any): ')) || undefined,
  };
}

async function askPlace(
  { say, ask, session }: Dialog,
  proposed: KeepChoice,
): Promise<Pick<KeepChoice, 'name' | 'into'>> {
  const typed = await ask(`Folder for the runbook [${proposed.into}]: `);
  const into = typed === '' ? proposed.into : session.typedPath(typed);
  for (;;) {
    const name = (await ask(`Name [${proposed.name}]: `)).replace(/(?:\.runbook)?\.md$/u, '') || proposed.name;
    try {
      placeRunbook(session.writer(), name, into);
      return { name, into };
    } catch (thrown) {
      if (!(thrown instanceof EngineError) || thrown.code !== 'refused') throw thrown;
      say(describeError(thrown));
    }
  }
}
