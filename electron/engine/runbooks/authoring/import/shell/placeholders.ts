/** Marks the placeholders in shell code. */
import { BLANK_PATTERN, isBlankIn } from '../../../../../contract/editor/blanks.ts';

/** A shell parses `<name>` as two redirections, so placeholders use different delimiters during parsing. */
export const BLANK = /‹([^›]+)›/gu;

/** An argument such as NAME_OF_SNAPSHOT, BACKUP_ID or [ZONE], or one that is cut short with dots. */
const UNBRACKETED =
  /(?<=[^\s#] +|[\w-]=)(?:(?:NAME_OF|YOUR|REPLACE|INSERT)_[A-Z\d_]+|(?:USER|HOST|FILE)NAME|[A-Z][A-Z_]*_(?:ID|NAME|IP|HOST|ARN|TIMESTAMP)|(?<=--[a-z-]+=)(?:INSTANCE|PROJECT|REGION|ZONE|BUCKET|HOST|NAMESPACE)|\[[A-Z][A-Z_-]{2,40}\]|\w[\w-]{3,40}\.{3})(?=\s|$)/gu;
const DATE_PATTERN = /(?<![A-Za-z%‹])YYYY(?:[-_T:/ ]?(?:MM|DD|HH|SS|mm|ss))+(?![^‹]*›)/gu;
/** A date in a command is that of the author's own backup. A variable gets a parameter instead, and an API version stays. */
const EXAMPLE_DATE =
  /(?<![\d‹·])20\d\d([-_]?)(?:0[1-9]|1[0-2])\1(?:0[1-9]|[12]\d|3[01])(?:[-_T ]?\d\d[-:]?\d\d(?:[-:]?\d\d)?)?(?![\dA-Ya-z]|[^‹]*›|[\w .,:-]*\w>)/gu;
const KEEPS_DATE = /^\s*(?:export )?\w+=|version|https?:|\b[\da-f]{8}-[\da-f]{4}-/iu;
/** These commands take the name of a variable or of a stored secret. */
const TAKES_NAMES = /^\s*(?:#|(?:echo|unset|read|for|local) |export [^=]*$)|\b(?:grep|printenv|secrets?)\b/u;

export function markPlaceholders(text: string): string {
  const lines = text.split('\n').map((line) => (TAKES_NAMES.test(line) ? line : markUnbracketed(line)));
  return lines
    .join('\n')
    .replace(new RegExp(BLANK_PATTERN, 'gu'), (all, name: string) =>
      isBlankIn(text, name) ? `‹${name.replace(/['’()]/gu, '').replaceAll(' ', '·')}›` : all,
    );
}

function markUnbracketed(line: string): string {
  const isQuoted = (at: number): boolean =>
    /["'<]/u.test(line.slice(0, at).replace(/\\.|'[^']*'|"(?:\\.|[^"\\])*"|<[^<>]*>|<[ <(]/gu, ''));
  const marked = line.replace(UNBRACKETED, (word: string, at: number) =>
    isQuoted(at) ? word : `‹${word.replace(/^\[|\]$|\.{3}$/gu, '')}›`,
  );
  const dated = KEEPS_DATE.test(line)
    ? marked
    : marked.replace(EXAMPLE_DATE, (date) => `‹date·such·as·${date.replace(' ', '·')}›`);
  return /<\w|\b(?:to_char|to_date|format)\b/iu.test(line) ? dated : dated.replace(DATE_PATTERN, '‹$&›');
}

export function unmarkPlaceholders(text: string): string {
  return text.replace(BLANK, (_all, name: string) => `<${name.replaceAll('·', ' ')}>`);
}
