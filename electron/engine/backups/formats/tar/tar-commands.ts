/** Builds the tar command for a manual extraction. */
import { feed, type StockInput, type StockProgram } from '../../commands/stock-command.ts';

export const extractTar = (input: StockInput, folder: string, ...options: string[]): StockProgram =>
  feed(input, ['tar', '--extract', '--ignore-zeros', ...options, '--file=-', `--directory=${folder}`]);
