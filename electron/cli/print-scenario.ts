/** Prints a scenario with its facts filled in, including the IDs used in answers files. */
import { expectationsOf } from '../contract/runbook.ts';
import { AskedFact, FACT_LABELS, type FactName } from '../contract/scenario/facts.ts';
import type { ExerciseInject, ExercisePlan } from '../contract/tabletop/plan.ts';
import type { Session } from './session.ts';
import { wrapWords } from './wrap-words.ts';

const WIDEST = 110;

interface FilledScenario {
  plan: ExercisePlan;
  injects: readonly ExerciseInject[];
  unknown: readonly FactName[];
}

export function printScenario({ terminal, io }: Session, { plan, injects, unknown }: FilledScenario): void {
  const columns = io.stdout.isTTY ? Math.min(io.stdout.columns, WIDEST) : undefined;
  const print = (text: string, indent = ''): void =>
    terminal.line(...wrapWords(text.replace(/^(?=.)/gmu, indent), columns).split('\n'));
  const printPart = (title: string, lines: readonly string[], indent = ''): void => {
    if (lines.length > 0)
      print(`${terminal.paint('dim', title)}\n${lines.join('\n').replace(/^(?=.)/gmu, '  ')}`, indent);
  };
  const toItems = (texts: readonly string[] = []): string[] => texts.map((text) => `- ${text}`);
  const toLines = (text: string | undefined): string[] => (text === undefined ? [] : [text]);
  print(`${terminal.paint('bold', plan.title)}, until ${plan.end.at ?? ''}\n\n${plan.story ?? ''}\n`);
  printPart(
    'Objectives',
    plan.objectives.map(({ id, text }) => `${id}  ${text}`),
  );
  printPart('Facilitator note', toLines(plan.note));
  for (const inject of injects) {
    const who = inject.for === undefined ? '' : `, for ${inject.for.join(', ')}`;
    print(`\n${inject.at}  ${terminal.paint('bold', inject.title)} (${inject.id})${who}`);
    if (inject.text !== undefined) print(inject.text, '  ');
    printPart('Questions', toItems(inject.questions), '  ');
    printPart('Expected actions', toItems(expectationsOf(inject).map(({ action }) => action)), '  ');
    printPart('Hints', toItems(inject.hints), '  ');
    printPart('Facilitator note', toLines(inject.note), '  ');
  }
  if (unknown.length > 0) terminal.line();
  printPart(
    'Facts not available on this laptop (omitted or replaced with generic text)',
    unknown.map((name) => `- ${FACT_LABELS[name]}${AskedFact.safeParse(name).success ? `: add --fact ${name}=…` : ''}`),
  );
}
