/** Detects passwords, tokens and keys in documents, commands and logs, by their format and the preceding text. */
import { isSecretName, SECRET_NAME } from '../../../contract/secret-names.ts';

export const REMOVED_SECRET = 'REMOVED_SECRET';

const VALUE = String.raw`(?:\\?"(?<double>(?:[^"\\\n]|\\[^"\n]|\\"(?=\w))+)\\?"|'(?<single>[^'\n]+)'|(?<bare>[^\s"'\x60]*[^\s"'\x60;,)]))`;
const before = (lead: string, flags = ''): RegExp => new RegExp(`${lead}${VALUE}`, `dgmu${flags}`);

const ANYWHERE = [
  before(
    String.raw`${SECRET_NAME}(?:(?<!\b(?:gcloud|kubectl|docker|podman)\b[^|;]{0,300}\s--secret)=(?!=)|["']? +=>? +|\\?["']: *|', *(?='))`,
    'i',
  ),
  before(
    String.raw`(?<![\w-])--[\w-]{0,30}(?<!no-|ask-|for-)(?:password|passphrase|token|secret-key|api-key)(?<!\b(?:psql|pg_\w+) .{0,200}) +(?![-<>|&\\])`,
  ),
  before(String.raw`\b(?:mysql|mariadb|7z)[^\n|;&]{0,300}?(?:\\\n[^\n|;&]{0,200}?){0,4}\s-p(?!\d+:)`),
  before(
    String.raw`\b(?:sshpass|(?:mongo(?:sh|dump|restore|import)?|(?:docker|az|oc) login)(?= )[^\n|;]{0,300}?) -p *(?!-|\d+:)`,
  ),
  before(
    String.raw`\b(?:redis-cli[^\n|;]{0,300}? (?:-a|--pass)|(?:sqlcmd|unzip)[^\n|;]{0,300}? -P|ldap\w+[^\n|;]{0,300}? -w|openssl enc[^\n|;]{0,300}? -k) +`,
  ),
  before(
    String.raw`(?:\b(?:identified (?:with \w+ )?by|password) (?='\S+')|\bpass:|\b(?:requirepass|masterauth|set aws_secret_access_key|operator unseal) (?!-))`,
    'i',
  ),
  new RegExp(
    String.raw`\becho (?:-n )?${VALUE} *\|[^\n|]{0,200}(?:chpasswd|sudo -S|password-stdin|passphrase-fd)`,
    'dgu',
  ),
  new RegExp(String.raw`${SECRET_NAME}:?[-=](?<=\$\{\w{1,80}:?[-=])["']?(?<bare>[^}"'\n]+)`, 'dgiu'),
  /\bcurl\b[^|;]{0,400}?\s(?:-u|--user)[ =]?["']?[^\s:]+:(?<bare>[^\s"'`]+)/dgu,
  /:\/\/[^\s:/@]*:(?<bare>[^\s/]+?)\\?@(?![^\s/]*@)/dgu,
  /[\w*]:(?:\d{4,5}|\*):[\w*-]+:[a-z*][\w-]*:(?<bare>[^\s"':]+)(?=["' ]|$)/dgmu,
  /(?:Authorization: *(?:Bearer|Basic|token)|-(?:token|key):) +(?<bare>[\w.+/=~-]{6,})/dgiu,
  /\b(?<bare>(?:gh[pousr]\\?_|github_pat_|glpat-|xox[abp]-|hv[sb]\.|sk_live_|AGE-SECRET-KEY-|eyJ)[\w.-]{16,}|AKIA[A-Z0-9]{16})/dgu,
  /\b(?:smbclient|rpcclient|smbget|net)\b[^\n|;]{0,300}?\s(?:-U|--user)[ =]?["']?[^\s%]+%(?<bare>[^\s"'`]+)/dgu,
  new RegExp(
    String.raw`\b(?:echo (?:-n )?|printf (?:['"]?%s(?:\\n)?['"]? )?)(?!['"]?\w+=)${VALUE} *(?:>>?|\| *(?:sudo )?tee) *\S{0,200}(?:pass(?:word|wd|phrase)?|secret|token|[._-]pw|[._-]key)(?:\.txt|[_-]?file)?(?![\w./-])`,
    'dgiu',
  ),
  /\b[A-Z][A-Z\d_]{0,60}_KEY=["']?(?<bare>(?=[\w+=-]{0,200}\d)[\w+=-]{12,})(?![^\s"';])/dgu,
  /[?&][\w-]{0,40}(?:sig|signature)=(?<bare>[^\s&'"]+)/dgiu,
  /hooks\.slack\.com\/services\/(?<bare>[\w/]+)/dgu,
  /PRIVATE KEY(?: BLOCK)?-----\s+(?<bare>[^]{20,10000}?)\s+-----END/dgu,
];
/** Output of Vault, MySQL and the AWS CLI that is often pasted as an example. */
const IN_OUTPUT = [
  /(?:(?:Unseal|Recovery) Key \d+|Access Key \[[^\]\n]*\]|password \(again\)|password is generated for \S+): +(?<bare>\S{6,})/dgiu,
  new RegExp(String.raw`^[\w.-]{0,60}${SECRET_NAME} {2,}(?<bare>(?=\S*\d)\S{6,})$`, 'dgimu'),
];
const IN_CODE = [before(String.raw`^[ \t#-]{0,40}[\w.-]{0,60}${SECRET_NAME}: +`, 'i')];
const LABEL = String.raw`(?:${SECRET_NAME}|\bpwd?|kennwort)(?: (?:for|of) [^\n:]{1,40}?)?[*\x60]{0,3}(?::| is:?| ist| to| =)\*{0,2} +\*{0,2}`;
const SMALL_WORD = '(?:an?|the|in|on|at|by|to|of|for|from|with|and|or|not|is|our|your|see|ask)';
/** These patterns are strict, because "the password is" is usually followed by an ordinary word. */
const IN_SENTENCES = [
  /\b(?:login|credentials|password)\b[*: ]{2,6}`?[\w.@-]+`? \/ `?(?<bare>[^\s`]+)/dgiu,
  new RegExp(String.raw`(?:${LABEL}|\bpassword )[\x60"“'](?<bare>[^\s\x60"”'][^\n\x60"”']*)[\x60"”']`, 'dgiu'),
  new RegExp(
    String.raw`(?:${LABEL}|(?<![\w-])password )(?!1Password)(?<bare>(?=\S{4})(?=\S*(?:[\d@#%]|[!_]\w))\w[^\s\x60"]*[^\s\x60".,;*)])`,
    'dgiu',
  ),
  /\b(?:borg|restic|backup|repo(?:sitory)?|recovery|gpg|luks|licen[cs]e) key\*{0,2}(?::| is:?)\*{0,2} +[`"]?(?<bare>(?=[\w+/=-]*\d)[\w+/=-]{8,})(?![\w.]*\w)/dgiu,
  // A passphrase of words has none of the small words that a sentence about a passphrase has.
  new RegExp(
    String.raw`\bpass ?phrase\*{0,2}(?::| is:?)\*{0,2} +(?<bare>(?:(?!${SMALL_WORD}\b)[\w-]+ ){2,11}(?!${SMALL_WORD}\b)[\w-]+)(?=[.,;]?\\?$|\. )`,
    'dgimu',
  ),
  new RegExp(String.raw`${SECRET_NAME}\*{0,2}:\*{0,2} +(?<bare>\w[^\s"']*?)\\?$`, 'dgimu'),
];
/** Nobody types a log, and a hidden word does little harm there. */
const IN_LOGS = [
  before(String.raw`(?:${SECRET_NAME}|[_-]key)["']?(?: is)? ?[=:] ?`, 'i'),
  /\b(?:Bearer|Basic) (?<bare>[\w+/=.~-]{16,})/dgu,
  /(?:PASSWORD|IDENTIFIED BY) (?<bare>'[^\n]*)/dgu,
  /PRIVATE KEY-----\n(?<bare>[\w+/=\n]{40,})/dgu,
];

/** Variables, paths and placeholders. */
const NO_SECRET =
  /^(?:\\?[<[]|\{\{|`|@option\.|@?(?:~|\.{0,2})\/[a-z.][\w./-]*$|https?:|file:|(?:true|false|yes|no|null|NULL|none|\W+)$)/u;

/** Code that refers to a secret without containing it: a call, an environment lookup, a type or a regex. */
const PROGRAM_TEXT = /^(?:[a-z_][a-z_.()]*[([]$|process\.env\.|(?:str|string)(?:[,)]|$)|\.[*+])/iu;

export interface FoundSecret {
  start: number;
  end: number;
}

/** A password such as "postgres" is also a user name, so it must not be replaced everywhere. */
export const isDistinctive = (value: string): boolean =>
  value.length >= 6 && !/^(?:[a-z_-]{0,15}|[A-Z_]+|[A-Z][a-z]+)$/u.test(value);

/** Finds secrets in a Markdown table, in the column below a "Password" cell or in the cell next to it. */
function findInTable(text: string): FoundSecret[] {
  const rows = [...text.matchAll(/^[ \t]*\|.*\w.*/gmu)].map((row) =>
    [...row[0].matchAll(/(?<=\|)((?:\\.|[^|\\])+)/gu)].map(({ 0: cell, index }) => {
      const value = cell.replace(/^[\s*`]+/u, '').replace(/(?<![\s*`:])[\s*`:]+$/u, '');
      const start = row.index + index + cell.indexOf(value);
      return { value, start, end: start + value.length };
    }),
  );
  const namesSecret = (cell: { value: string } | undefined): boolean => isSecretName(cell?.value ?? '');
  return rows.flatMap((row, index) =>
    row.flatMap(({ value, start, end }, column) => {
      const isBelow = index > 0 && namesSecret(rows[0]?.[column]);
      const isBeside = column === 1 && (index > 0 || isDistinctive(value)) && namesSecret(row[0]);
      // A table of secrets usually lists their names, and where they are stored.
      const isName = /^[A-Z]+(?:\\?_[A-Z]+)+$/u.test(value) || /^\\?\$/u.test(value) || NO_SECRET.test(value);
      return /^\S{4,}$/u.test(value) && !isName && (isBelow || isBeside) ? [{ start, end }] : [];
    }),
  );
}

/** Returns non-overlapping matches in document order. */
export function findSecrets(text: string, kind: 'typed' | 'log' = 'typed'): FoundSecret[] {
  const patterns = [...ANYWHERE, ...IN_OUTPUT, ...IN_CODE, ...IN_SENTENCES, ...(kind === 'log' ? IN_LOGS : [])];
  const found = patterns.flatMap((pattern) =>
    [...text.matchAll(pattern)].flatMap(({ indices }) => {
      const { double, single, bare } = indices?.groups ?? {};
      const [start, end] = double ?? single ?? bare ?? [0, 0];
      const value = text.slice(start, end);
      const isVariable = (single === undefined ? /^\\?\$/u : /^"?\$(?:\{\w+\}|[A-Z_]+)"?$/u).test(value);
      const isProgramText = bare !== undefined && PROGRAM_TEXT.test(value);
      // A generated password can begin with a bracket, which a placeholder would close.
      const isHarmless = NO_SECRET.test(value) && (bare !== undefined || !/^[<[][^>\]]{5,}$/u.test(value));
      return isVariable || isProgramText || isHarmless ? [] : [{ start, end }];
    }),
  );
  const kept: FoundSecret[] = [];
  for (const one of [...found, ...findInTable(text)].sort((a, b) => a.start - b.start || b.end - a.end))
    if (one.start >= (kept.at(-1)?.end ?? 0)) kept.push(one);
  return kept;
}

/** Without quotes, a shell ends the value at the next operator. */
export function listSecretValues(text: string): string[] {
  const values = findSecrets(text).map(({ start, end }) => text.slice(start, end));
  return [...new Set(values.flatMap((value) => [value, value.replace(/[;&|].*/su, '')]))];
}
