/** Reads /etc/passwd and its siblings. No side effects. */
import type { WholeServer } from '../../../contract/snapshot.ts';
import { type ConfigFile, privateFileOfRoot } from '../../snapshots/store/source.ts';

export const ACCOUNT_FILES = ['gshadow', 'group', 'shadow', 'passwd'] as const;
export type AccountFile = (typeof ACCOUNT_FILES)[number];

/** The fields of each line, keyed by the name. */
type Table = Map<string, string[]>;
export type AccountTables = Record<AccountFile, Table>;

const ID = 2;
const MEMBERS = 3;

/** What must follow the name. The C library also ignores a line whose ids are not numbers. */
const REQUIRED_FIELDS: Record<AccountFile, RegExp> = {
  passwd: /^:[^:]*(?:: *\d{1,10}){2}(?::|$)/u,
  group: /^:[^:]*: *\d{1,10}(?::|$)/u,
  shadow: /^:[^:]*(?:: *(?:-?\d+)?){3,7}\r?$/u,
  gshadow: /^:/u,
};

/** A line of a shadow file only counts with its line in this one. */
const MAIN_FILES: Partial<Record<AccountFile, AccountFile>> = { shadow: 'passwd', gshadow: 'group' };
const EDITORS: Record<AccountFile, string> = { passwd: 'vipw', shadow: 'vipw -s', group: 'vigr', gshadow: 'vigr -s' };
const MAX_NAMED_LINES = 10;

type StoredFiles = readonly Pick<ConfigFile, 'path' | 'content'>[];

const contentOf = (file: AccountFile, files: StoredFiles): Buffer =>
  Buffer.from(files.find(({ path }) => path === `/etc/${file}`)?.content ?? []);

/**
 * Like the C library, it ignores indentation and uses the first line of a name.
 * `faults` never quotes a line, because any field of a malformed one can be a password hash.
 */
function parseTable(file: AccountFile, files: StoredFiles): { table: Table; faults: string[] } {
  const mainFile = MAIN_FILES[file];
  const main = mainFile && parseTable(mainFile, files).table;
  const table: Table = new Map();
  const faults: string[] = [];
  const findFault = (name: string, rest: string): string | null => {
    if (/^[+-]/u.test(name)) return 'is a NIS entry';
    if (name === '' || !REQUIRED_FIELDS[file].test(rest)) return 'is malformed';
    if (table.has(name)) return 'repeats a name';
    return main?.has(name) === false ? `has no valid line in /etc/${mainFile}` : null;
  };
  for (const [index, written] of contentOf(file, files).toString('latin1').split('\n').entries()) {
    const line = written.trimStart();
    if (line === '' || line.startsWith('#')) continue;
    const [name = '', ...fields] = line.split(':');
    const fault = findFault(name, line.slice(name.length));
    if (fault === null) table.set(name, [name, ...fields]);
    else faults.push(`line ${index + 1} ${fault}`);
  }
  return { table, faults };
}

export interface UnmergedLines {
  /** Names the file and its lines. */
  summary: string;
  /** Says what happens to production's lines, and how to fix them. */
  advice: string;
  /** The whole file, under a name that nothing reads. */
  copy: ConfigFile;
}

/** Returns one entry for each file with lines that `parseAccounts` leaves out. */
export function listUnmergedLines(files: StoredFiles): UnmergedLines[] {
  return ACCOUNT_FILES.toReversed().flatMap((file) => {
    const { faults } = parseTable(file, files);
    if (faults.length === 0) return [];
    const more = faults.length > MAX_NAMED_LINES ? `, and ${faults.length - MAX_NAMED_LINES} more` : '';
    const copy = privateFileOfRoot(`/etc/${file}.blackstart-recovery`, contentOf(file, files));
    return {
      summary: `/etc/${file}: ${faults.slice(0, MAX_NAMED_LINES).join(', ')}${more}.`,
      advice: `A rebuild keeps such lines only in ${copy.path}. With "${EDITORS[file]}", correct them in production or add them on the new server.`,
      copy,
    };
  });
}

export const formatTable = (table: Table): Buffer =>
  Buffer.from([...table.values()].map((fields) => `${fields.join(':')}\n`).join(''), 'latin1');

export function parseAccounts(files: StoredFiles): AccountTables {
  const read = (name: AccountFile): Table => parseTable(name, files).table;
  return { passwd: read('passwd'), group: read('group'), shadow: read('shadow'), gshadow: read('gshadow') };
}

const idOf = (fields: readonly string[]): number => Number(fields[ID]);
const membersOf = (fields: readonly string[] = []): string[] => fields[MEMBERS]?.match(/[^,]+/gu) ?? [];

export function describeAccounts(files: readonly ConfigFile[]): Pick<WholeServer, 'accounts' | 'groups'> {
  const { passwd, group } = parseAccounts(files);
  const groups = [...group].map(([name, fields]) => ({ name, gid: idOf(fields), members: membersOf(fields) }));
  const accounts = [...passwd].map(([name, [, , uid, gid, , home = '', shell = '']]) => ({
    name,
    uid: Number(uid),
    group: groups.find((one) => one.gid === Number(gid))?.name ?? '',
    groups: groups.filter(({ members }) => members.includes(name)).map((one) => one.name),
    home,
    shell,
  }));
  return { accounts, groups: groups.map(({ name, gid }) => ({ name, gid })) };
}
