/** Turns a part of a command into a blank, which the operator fills in at that step. */
import type { StepForm } from '../../../../electron/contract/editor/draft.ts';

export type Commands = Pick<StepForm, 'command' | 'rehearsal'>;

export interface CommandSelection {
  field: keyof Commands;
  start: number;
  end: number;
}

const toName = (text: string): string =>
  text
    .toLowerCase()
    .replace(/[^a-z\d]+/gu, ' ')
    .replace(/^[\d ]+/u, '')
    .slice(0, 40)
    .trim();

/** Takes the name from a placeholder such as BACKUP_ID, or else from the option or variable before the selection. */
export function proposeBlankName(commands: Commands, { field, start, end }: CommandSelection): string {
  const text = commands[field];
  const [placeholder] = /^\W*[A-Z][A-Z_-]+\W*$/u.exec(text.slice(start, end)) ?? [];
  const [, option, variable] = /(?:--([\w-]+)[ =]|(\w+)=)["']?$/u.exec(text.slice(0, start)) ?? [];
  const name = toName(placeholder ?? option ?? variable ?? '') || 'value';
  const written = `${commands.command}\n${commands.rehearsal}`;
  let unused = name;
  for (let number = 2; written.includes(`<${unused}>`); number += 1) unused = `${name} ${number}`;
  return unused;
}

/** Replaces the selection, and the same text wherever it is a whole word in either form. */
export function makeBlank(commands: Commands, { field, start, end }: CommandSelection, name: string): Commands {
  const text = commands[field];
  const blank = `<${toName(name) || 'value'}>`;
  const value = text.slice(start, end).replace(/[$()*+.?[\\\]^{|}]/gu, '\\$&');
  const pattern = new RegExp(`(<[\\w -]+>)|(?<![\\w.-])${value}(?![\\w.-])`, 'gu');
  const replace = (part: string): string => part.replace(pattern, (_, existing?: string) => existing ?? blank);
  return {
    command: replace(commands.command),
    rehearsal: replace(commands.rehearsal),
    [field]: `${replace(text.slice(0, start))}${blank}${replace(text.slice(end))}`,
  };
}
