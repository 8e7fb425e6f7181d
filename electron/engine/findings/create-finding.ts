/** Gives a finding its id and its action. */
import { hash } from 'node:crypto';
import type { Finding } from '../../contract/findings.ts';
import type { Fix } from '../../contract/prerequisites.ts';
import { systemName } from '../../contract/wording.ts';

export type FindingDraft = Pick<Finding, 'code' | 'level' | 'text'> & Partial<Finding>;

/** The id follows from the code, the level and the subject. Without a subject, any change of the text makes a new finding. */
export function createFinding(system: string, draft: FindingDraft, identity = draft.subject ?? draft.text): Finding {
  const { code, level, prerequisite, is_shared } = draft;
  const id = hash('sha256', JSON.stringify([is_shared ?? system, code, level, prerequisite, identity])).slice(0, 12);
  return { id, subject: systemName(system), systems: [system], since: null, action: null, ...draft };
}

const TITLES: Partial<Record<Fix['action'], string>> = {
  check: 'Run the checks of',
  refresh: 'Refresh the snapshot of',
  rehearse: 'Rehearse the recovery of',
  add: 'Add a snapshot of',
  'add-backup': 'Add the missing backups of',
  'add-sandbox': 'Add a sandbox cluster for',
  'choose-sandbox': 'Choose a sandbox server for',
  compare: 'Review the differences of',
};

/** @param title The words before the system's name. */
export function actionFor(system: string, action: Fix['action'], title = TITLES[action] ?? 'Review'): Fix {
  return { title: `${title} ${systemName(system)}`, action };
}
