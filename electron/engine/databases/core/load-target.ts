/** Defines the restore target and the helpers shared by all restore plans. All strings are templates. */
import { CREATED } from '../../../contract/run/created-roles.ts';
import { PREVIOUS, type StageFact, type StageRequest } from '../../../contract/stage-request.ts';
import type { StepAction } from '../../../contract/step.ts';

/**
 * - `replace` loads next to the target, renames the existing data, and swaps.
 * - `new` does the same, but first checks that the target does not exist.
 * - `create` creates the database and loads it directly, so the user needs no privileges on other names.
 * - `add` loads into an existing database.
 * - `all-databases` loads a dump that creates its own databases.
 */
type LoadMode = 'replace' | 'new' | 'create' | 'add' | 'all-databases';

export interface LoadTarget {
  into: StageRequest['into'];
  mode: LoadMode;
  /** Database name or path. */
  name: string;
  owner?: string | undefined;
  /** For a folder, the database files in it that are targets of their own, each with the suffixes of its companions. */
  databaseFiles?: readonly { path: string; companions: readonly string[] }[];
  /** For a database file, whether its target is on a volume or folder target. */
  isInFolder?: boolean;
  /** The client, if the engine has several. */
  program?: string | undefined;
  /** Whether this is a temporary server for a rehearsal. */
  isTemporary?: boolean;
  /** Commands run on an SSH host, in a pod or in a container, where a file outlasts them. */
  hasOwnHost?: boolean;
  /** In a rebuild, existing data is only kept if the capture `target_occupied` is true. */
  isNewHost?: boolean;
  /** The rebuild has created the folder with its owner in production. */
  hasProductionOwner?: boolean;
  /** Wraps a database client command so that it connects to the target from this laptop. */
  client(argv: string[], readsInput?: boolean): string[];
  /** Like `client`, but behind the feeder of a dump on the target's host. Returns undefined if there is no such host. */
  withFeeder?(argv: string[]): string[] | undefined;
  /** True if the client runs in a container or a pod, where its stdin is always a pipe. */
  isInContainer?: boolean;
  /** Adds only the login options, for a client started by a script on the target's host. */
  withLogin(argv: string[]): string[];
  /** Wraps a command so that it runs on the target's host. */
  onMachine(argv: string[], readsInput?: boolean): string[];
  /** Returns the name of one of this plan's captures. */
  named: (word: string) => string;
  /** Returns the template for a property of the staged backup. */
  fact: (fact: StageFact) => string;
}

/** Input files in the staging folder. */
export const STAGED = {
  data: 'data',
  roles: 'roles.sql',
  counts: 'counts.sql',
  collections: 'collections',
  oplog: 'oplog.bson',
} as const;

export const ROLES_BY_HAND = 'Instead of running roles.sql, create the roles that the dump refers to.';
export const COUNTS_BY_HAND = 'Instead of running counts.sql, count the rows in the main tables.';

export const stagedFile = ({ fact }: LoadTarget, name: keyof typeof STAGED): StepAction['stdin'] => ({
  file: `${fact('staged')}/${STAGED[name]}`,
});

export type LoadCommand = Pick<StepAction, 'run' | 'run_with_feeder' | 'stdin'>;

/** @param onHost The client's command for a dump that is on the target's host. */
export const readingDump = (target: LoadTarget, argv: string[], onHost = argv): LoadCommand => ({
  run: target.client(argv, true),
  run_with_feeder: target.withFeeder?.(onHost),
  stdin: stagedFile(target, 'data'),
});

/** The last line that `counts.sql` prints. Any earlier lines list tables with too few rows. */
export const ALL_COUNTED = 'All tables are counted.';

export const HAS_ALL_ROWS: StepAction['verify'] = [
  { title: 'No table has fewer rows than the backup', stdout: { equals: ALL_COUNTED } },
];

/** Captures the output of the last action, which is "Kept: NAME" or "Kept: nothing". */
export const keptName = ({ named }: LoadTarget): StepAction['capture'] => ({
  [named(PREVIOUS)]: { regex: '^Kept: (.+)$', type: 'string' },
});

/** Captures the output of the action that creates missing roles. */
export const createdRoles = ({ named }: LoadTarget): StepAction['capture'] => ({
  [named(CREATED)]: { regex: '^Created:.*$', type: 'string' },
});

/** The staging request refers to the same capture, so a step fails before these actions if it is not set. */
export const ifOccupied = (is: boolean): StepAction['only_if'] => ({ name: 'target_occupied', is: String(is) });

export const onFailure = (failure: StepAction['on_failure'], actions: StepAction[]): StepAction[] =>
  actions.map((action) => ({ ...action, on_failure: failure }));

export const incompleteDatabase = (name: string, drop: string[]): StepAction['on_failure'] => ({
  run: drop,
  left: `The incomplete database ${name} may still be on the server. Drop it.`,
});

export const incompleteServer = ({ fact }: LoadTarget): StepAction['on_failure'] => ({
  left: `The server may now contain partially restored data (${fact('databases')}). Drop it before you restore again.`,
});

/** Values are passed as arguments, so the shell never parses them. */
export const script = (lines: readonly string[], ...values: string[]): string[] => [
  'sh',
  '-c',
  lines.join('; '),
  'sh',
  ...values,
];

/** `kept` is what the restore has printed after "Kept:". Unlike elsewhere in this file, these are no templates. */
export interface ReplacedData {
  name: string;
  kept: string;
}

/** Returns an unused name for the restored data, so that putting the previous data back deletes nothing. */
export const undoneName = (kept: string): string => kept.replace(/^(.*)before_/su, '$1undone_');
