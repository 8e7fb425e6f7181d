/** Builds the tar command for a manual extraction. */
import { feed, type PrintedInput, type PrintedProgram } from '../../commands/stock-command.ts';

export const extractTar = (input: PrintedInput, folder: string, ...options: string[]): PrintedProgram =>
  feed(input, ['tar', '--extract', '--ignore-zeros', ...options, '--file=-', `--directory=${folder}`]);
