import { type Use, USES } from '../contract/uses.ts';
import type { Session } from './session.ts';

/** Prints the command that starts each use. */
export function printUses({ terminal, command }: Pick<Session, 'terminal' | 'command'>, uses: readonly Use[]): void {
  for (const use of uses) {
    const { title, text, args } = USES[use];
    terminal.line('', `${terminal.paint('bold', title)}. ${text}`, `  ${command(args)}`);
  }
}
