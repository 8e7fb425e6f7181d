/** The target of a restore as the plan sees it, and the pieces that the plans for all kinds of target share. All texts are templates. */
import { CREATED } from '../../../../../contract/run/created-roles.ts';
import { PREVIOUS, type StageFact, type StageOrder } from '../../../../../contract/stage-order.ts';
import type { StepAction } from '../../../../../contract/step.ts';

/**
 * - `replace` loads beside the target, keeps what is there under another name, and swaps.
 * - `new` does the same, but first checks that nothing is there.
 * - `create` creates the database and loads it in place, so the user needs privileges on no other name.
 * - `add` loads into a database that exists.
 * - `all-databases` loads a dump that creates its own databases.
 */
export type LoadMode = 'replace' | 'new' | 'create' | 'add' | 'all-databases';

export interface LoadTarget {
  into: StageOrder['into'];
  mode: LoadMode;
  /** The name of the database, or the path. */
  name: string;
  owner?: string | undefined;
  mysqlClient?: 'mariadb' | 'mysql' | undefined;
  /** The server of a rehearsal. */
  isTemporary?: boolean;
  /** Wraps a command of the database's client so that it logs in to the target from this laptop. */
  client(argv: string[], readsInput?: boolean): string[];
  /** Adds only the login options, for a client that a script on the target's machine starts. */
  withLogin(argv: string[]): string[];
  /** Wraps a command so that it runs on the target's machine. */
  onMachine(argv: string[], readsInput?: boolean): string[];
  /** The name of a capture of this plan. */
  named: (word: string) => string;
  /** The template of a fact about the staged backup. */
  fact: (fact: StageFact) => string;
}

/** The files in the staging folder that the commands read. */
export const STAGED = { data: 'data', roles: 'roles.sql', counts: 'counts.sql', collections: 'collections' } as const;

export const stagedFile = ({ fact }: LoadTarget, name: keyof typeof STAGED): StepAction['stdin'] => ({
  file: `${fact('staged')}/${STAGED[name]}`,
});

/** The last line that `counts.sql` prints. The lines before it name the tables with too few rows. */
export const ALL_COUNTED = 'All tables are counted.';

export const HAS_ALL_ROWS: StepAction['verify'] = [
  { title: 'No table has fewer rows than the backup', stdout: { equals: ALL_COUNTED } },
];

/** For the last action, which prints "Kept: NAME" or "Kept: nothing". */
export const keptName = ({ named }: LoadTarget): StepAction['capture'] => ({
  [named(PREVIOUS)]: { regex: '^Kept: (.+)$', type: 'string' },
});

/** For the action that creates the missing roles. */
export const createdRoles = ({ named }: LoadTarget): StepAction['capture'] => ({
  [named(CREATED)]: { regex: '^Created:.*$', type: 'string' },
});

export const onFailure = (failure: StepAction['on_failure'], actions: StepAction[]): StepAction[] =>
  actions.map((action) => ({ ...action, on_failure: failure }));

export const incompleteDatabase = (name: string, drop: string[]): StepAction['on_failure'] => ({
  run: drop,
  left: `The incomplete database ${name} may still be on the server. Drop it.`,
});

export const incompleteServer = ({ fact }: LoadTarget): StepAction['on_failure'] => ({
  left: `The server may now contain incomplete data of the backup (${fact('databases')}). Drop it before you restore again.`,
});

/** Values are passed as arguments, so the shell never parses them. */
export const script = (lines: readonly string[], ...values: string[]): string[] => [
  'sh',
  '-c',
  lines.join('; '),
  'sh',
  ...values,
];
