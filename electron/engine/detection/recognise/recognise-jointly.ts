/** Recognises a repository once for all steps of a run that restore from it. */
import type { RecognisedBackup } from '../../../contract/restore-test.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { JointAnswers } from '../../backups/core/joint-read.ts';
import type { CheckVerdict } from '../../backups/core/outcome.ts';
import { type NamedBackup, recogniseNamed } from './recognise-named.ts';

type Recognised = RecognisedBackup | CheckVerdict;

const BACKUPS: JointAnswers<Recognised> = new WeakMap();

/** A file can be overwritten between two steps, but a snapshot cannot. */
const isRepository = (found: Recognised): boolean =>
  !('outcome' in found) && (found.engine === 'restic' || found.engine === 'borg');

export function recogniseJointly(named: NamedBackup, context: BackupContext): Promise<Recognised> {
  const { only: _only, holds: _holds, rows: _rows, restores: _restores, ...location } = named;
  const recognise = (): Promise<Recognised> => recogniseNamed(named, context);
  return context.joint?.once(BACKUPS, JSON.stringify(location), recognise, isRepository) ?? recognise();
}
