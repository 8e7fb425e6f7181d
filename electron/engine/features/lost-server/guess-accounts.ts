/** Finds the logins to a database in an application's settings, whatever their syntax. No side effects. */
import { isScalar, parseDocument, visit } from 'yaml';
import type { KnownAccount } from '../../databases/server-engine.ts';
import { attempt, decodePercent } from '../../base/platform/attempt.ts';

interface Setting {
  key: string;
  value: string;
  place: number;
}

const COMMENT = /^\s*(?:#|;|\/\/|\/?\*)/u;
const SETTING =
  /\b([a-z][\w.-]{0,60})["']?\]? ?(?:=>|[=:]|(?<=["']),) ?(?:'((?:[^'\\]|\\.)*)'|"((?:[^"\\]|\\.)*)"|([^\s"';,{[]+))/giu;
/** An unquoted value that fills its line may have any punctuation. */
const WHOLE_LINE = /^\s*(?:export )?([a-z][\w.-]*) ?= ?([^\s"']+)\s*$/iu;
const ADDRESS = /:\/\/([\w.%-]+):([^\s"']+)@[^\s/"']*\/([\w-]+)/gu;
const KEYS = {
  database: /(?:db|database|(?<!user_?)name)$/iu,
  user: /user(?:_?name)?$/iu,
  password: /pass(?:wd|word)?$/iu,
};
/** The settings of one connection are this close to each other. */
const MAX_DISTANCE = 10;
const MAX_LINE_LENGTH = 1_000;

function parseLoosely(line: string): Omit<Setting, 'place'>[] {
  if (line.length >= MAX_LINE_LENGTH) return [];
  const plain = line.replace(/\s+(=>?|:)/u, '$1').replace(/([=>:,])\s+/u, '$1 ');
  const assignment = plain.replace(/^Environment="?/u, '');
  const [, name, whole = ''] = WHOLE_LINE.exec(assignment) ?? [];
  if (name !== undefined) return [{ key: name, value: whole }];
  return [...assignment.matchAll(SETTING)].map(([, key = '', single, double, bare = '']) => ({
    key,
    value: (single ?? double)?.replace(/\\(["'\\$])/gu, '$1') ?? bare,
  }));
}

/** Every value stays text, such as 007. Returns null if it is neither YAML nor JSON. */
function parseStructured(text: string): Omit<Setting, 'place'>[] | null {
  const document = parseDocument(text, { schema: 'failsafe', uniqueKeys: false, logLevel: 'silent' });
  if (document.errors.length > 0) return null;
  const settings: Omit<Setting, 'place'>[] = [];
  visit(document, {
    Pair(_, { key, value }) {
      if (isScalar(key) && isScalar(value)) settings.push({ key: key.toString(), value: value.toString() });
    },
    Scalar(place, item) {
      if (typeof place === 'number') settings.push(...parseLoosely(item.toString()));
    },
  });
  return settings;
}

/** A file may also have the login to a mail server, so a similar key counts more than a near one. */
function findBeside(database: Setting, settings: readonly Setting[], pattern: RegExp): string {
  const distance = ({ place }: Setting): number => Math.abs(place - database.place);
  const isAlike = ({ key }: Setting): boolean => database.key.startsWith(key.replace(pattern, ''));
  const near = settings
    .slice(Math.max(0, database.place - MAX_DISTANCE), database.place + MAX_DISTANCE + 1)
    .filter((one) => pattern.test(one.key));
  return near.toSorted((a, b) => Number(isAlike(b)) - Number(isAlike(a)) || distance(a) - distance(b))[0]?.value ?? '';
}

export function guessAccounts(path: string, text: string, databases: readonly string[]): KnownAccount[] {
  const lines = text.split('\n').filter((line) => line.length < MAX_LINE_LENGTH && !COMMENT.test(line));
  const structured = /\.(?:ya?ml|json)$/u.test(path) ? attempt(() => parseStructured(text)) : null;
  const settings = (structured ?? lines.flatMap(parseLoosely)).map((setting, place) => ({ ...setting, place }));
  const ofSettings = settings
    .filter(({ key, value }) => KEYS.database.test(key) && databases.includes(value))
    .map((database) => ({
      user: findBeside(database, settings, KEYS.user),
      password: findBeside(database, settings, KEYS.password),
      databases: [database.value],
    }));
  const ofAddresses = [...lines.join('\n').matchAll(ADDRESS)].flatMap(([, user = '', password = '', name = '']) =>
    databases.includes(name) ? { user: decodePercent(user), password: decodePercent(password), databases: [name] } : [],
  );
  // The administrator's own login must keep working, and a variable is no password.
  const isUsable = ({ user, password }: KnownAccount): boolean =>
    /^(?!(?:root|postgres)$)[\w.-]{1,63}$/u.test(user) && !/^(?:\$\w+|\$\{.*|\$|.*\()?$/u.test(password);
  return [...ofAddresses, ...ofSettings].filter(isUsable);
}
