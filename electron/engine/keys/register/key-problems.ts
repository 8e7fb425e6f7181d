/** The alarms of recovery keys, for reports outside the Keys screen. */
import type { KeyAlarm, RecoveryKeyView } from '../../../contract/key-register.ts';
import { toSentence } from '../../../contract/wording.ts';
import { formatRegisterForDisplay } from './view-register.ts';

export interface KeyProblem extends Pick<KeyAlarm, 'kind' | 'severity'> {
  key: string;
  text: string;
}

export function listKeyProblems(keys: RecoveryKeyView[]): KeyProblem[] {
  return formatRegisterForDisplay({ keys, detail: '' }).keys.flatMap(({ key, alarms }) =>
    alarms
      // This warning only advises keeping the previous version after a rotation.
      .filter(({ kind, severity }) => kind !== 'silent-rotation' || severity === 'bad')
      .map(({ kind, severity, words }) => ({ key, kind, severity, text: toSentence(words) })),
  );
}

/** The shares would not lead to the latest backup. */
export const isReplaced = ({ kind, severity }: Pick<KeyProblem, 'kind' | 'severity'>): boolean =>
  kind === 'silent-rotation' && severity === 'bad';

/** Intact shares cannot clear these problems, because the backups may now use another key. */
export const isAboutDecryption = ({ kind }: KeyProblem): boolean => kind === 'other-key' || kind === 'silent-rotation';
