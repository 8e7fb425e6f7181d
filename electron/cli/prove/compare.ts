/** Implements `prove --compare` and `prove --accept`. */
import { EngineError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import type { RestoreTest, RecognisedBackup } from '../../contract/restore-test.ts';
import { compareTwoRestorePoints } from '../../engine/features/test-and-restore/test-backup.ts';
import type { CliCommand } from '../cli-command.ts';
import type { Session } from '../session.ts';
import { openBackup, refuseSeveral, type OpenedBackup, sourceOf, type SourceOptions } from './open-backup.ts';
import { printRestoreTest, withProgressLine } from './print-restore-test.ts';

export interface CompareOptions extends SourceOptions {
  compare?: string | true;
  accept?: string;
  restorePoint?: string;
}

export function withCompareOptions(command: CliCommand): CliCommand {
  return command
    .optionsGroup('Comparison:')
    .option(
      '--compare [earlier]',
      'also test an earlier restore point, by name or path, and compare the two (default: the previous one)',
    )
    .option('--accept <id>', 'accept the changes found by a comparison, including signs of ransomware');
}

export function acceptChanges(session: Session, id: string, by: string): ExitStatus {
  session.shareFolder();
  const copy = session.writer().proofs.accept(id, by);
  session.terminal.document({ accepted: id, copy });
  session.terminal.line(`Accepted the changes in ${copy}. It is now the reference backup for later restore points.`);
  return EXIT.good;
}

/** @param paths the later restore point, optionally preceded by the path or name of the earlier one */
export async function compareInTerminal(
  session: Session,
  paths: readonly string[],
  options: CompareOptions & { by: string },
  signal: AbortSignal,
): Promise<RestoreTest[]> {
  if (paths.length > 2)
    throw new EngineError('usage', '--compare accepts at most two restore points.', {
      hint: 'If you used a pattern, put it in quotes.',
    });
  const open = (path: string, typed?: Uint8Array): Promise<OpenedBackup> =>
    openBackup(session, sourceOf(session, path, options), signal, typed, refuseSeveral);
  const later = await open(paths.at(-1) ?? '');
  let earlier = later;
  try {
    let copy = paths.length === 2 ? paths[0] : nameOfCopyBefore(later.backup, options.restorePoint);
    if (copy !== undefined && !later.backup.copies.some(({ name }) => name === copy)) {
      earlier = await open(copy, later.passphrase);
      copy = undefined;
    }
    const proofs = await withProgressLine(session, (onProgress) => {
      const request = { by: options.by, signal, onProgress };
      const first = { ...earlier, ...request, copy };
      const second = { ...later, ...request, copy: options.restorePoint };
      return compareTwoRestorePoints(session.writer(), first, second);
    });
    for (const proof of proofs) {
      printRestoreTest(session.terminal, proof);
      session.terminal.line();
    }
    if (proofs[1].comparison === undefined) session.terminal.line('Only verified restore points can be compared.');
    return proofs;
  } finally {
    for (const { passphrase } of [earlier, later]) passphrase?.fill(0);
  }
}

function nameOfCopyBefore({ copies, source }: RecognisedBackup, name: string | undefined): string {
  const place = copies.findIndex((copy) => copy.name === name);
  const before = copies[Math.max(0, place) + 1];
  if (before !== undefined) return before.name;
  throw new EngineError('usage', `No earlier restore point found at ${source.at}.`, {
    hint: 'Specify both restore points: blackstart prove --compare EARLIER LATER',
  });
}
