/** An imported kit makes only the files of its toolbox executable. */
import { isLocalWrapper } from '../commands.ts';
import type { Judge } from './subject.ts';

export const kitProgram: Judge = ({ subject, used, command }) => {
  if (used.use === 'rehearsal' || !command.inside.every(isLocalWrapper)) return null;
  const params = subject.draft.runbook.front.params ?? {};
  const filled = (text: string): string =>
    text.replace(/\{\{(\w+)\}\}/gu, (whole, name: string) => String(params[name]?.default ?? whole));
  const written = used.argv[command.index] ?? '';
  const block = subject.step?.block;
  const program = filled(written);
  const isRelative = /^[^/{][^/]*\//u.test(program);
  const path = isRelative && block?.kind === 'run' ? `${filled(block.cwd ?? '.')}/${program}` : program;
  if (!/^\/media\/kit\/(?!toolbox\/)/u.test(path)) return null;
  return {
    message: `${written} cannot be started from an imported kit: only the files in its toolbox are executable.`,
    fix: `Start it with its interpreter, such as [bash, '${written}'], or put it into toolbox/.`,
  };
};
