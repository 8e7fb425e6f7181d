// @ts-check
// The terms that docs/dev/words.md replaces. Many are normal English in another sense, so each pattern matches only the
// retired sense: a missed term is better than a false alarm.

/**
 * `use` is the term to write instead. `unless` matches a text in which the word has its normal meaning.
 * @typedef {{ pattern: RegExp, use: string, unless?: RegExp }} RetiredTerm
 */

/**
 * Terms that only Blackstart would write. They can also be checked in output that includes the user's own text.
 * @type {RetiredTerm[]}
 */
export const JARGON = [
  { pattern: /\bproof levels?\b|(?<!\b(?:has|have|had|is|was) )\brungs?\b/iu, use: 'verification level' },
  { pattern: /^\W*Not known\b/u, use: 'not verified, not checked, unknown' },
  { pattern: /\b(?:files?|rows?|tables?|bytes) came back\b|^What came back\b/iu, use: 'restored' },
  { pattern: /^\W*Back within\b/u, use: 'RTO' },
  { pattern: /^\W*Lose at most\b/u, use: 'RPO' },
  { pattern: /\b(?:restore|scratch|rehearsal) places?\b/iu, use: 'target' },
  { pattern: /\bhow to see that it works\b/iu, use: 'health check' },
  { pattern: /\b(?:phase|line)s? of (?:a|the|this) run\b(?!['’]| (?:log|output|report)\b)/iu, use: 'stage' },
  { pattern: /\bunplanned commands?\b|\bcommands? of your own\b/iu, use: 'ad-hoc command' },
  { pattern: /\bsigned pages?\b/iu, use: 'test report' },
  { pattern: /\bthis laptop['’]s key\b|\bkey of this laptop\b/iu, use: 'device key' },
  { pattern: /\bsplit anew\b/iu, use: 're-split' },
  { pattern: /\bpublic hash(?:es)?\b/iu, use: 'fingerprint' },
  { pattern: /\bhot wash\b/iu, use: 'debrief' },
  { pattern: /\bnot as written\b/iu, use: 'deviation' },
  { pattern: /\bready recover(?:y|ies)\b|\b(?:a|the|this) starters?\b/iu, use: 'template' },
  { pattern: /\bcame with Blackstart\b/iu, use: 'built-in' },
  { pattern: /\b(?:is|are|was|has) halted\b/iu, use: 'failed' },
  { pattern: /\bcan(?:not)? be had\b|\b(?:is|are|not) at hand\b/iu, use: 'available' },
  { pattern: /\blifelines?\b|\bleans? on\b/iu, use: 'dependency, depends on' },
  {
    pattern: /\bpartly done\b|\bpartial rehearsals?\b|\brehearsal (?:incomplete|not passed)\b/iu,
    use: 'not verified, failed; deviations, for a stage',
  },
  { pattern: /\brehearsal complete\b/iu, use: 'rehearsal passed' },
  { pattern: /^\W*Inconclusive\b|(?:…|\d|\bwas|\bis) inconclusive\b/u, use: 'not verified' },
  { pattern: /\b(?:RTO|RPO)\b[^.]{0,20}\(target\b|\b(?:RTO|RPO) targets?\b/u, use: 'objective' },
  { pattern: /\b(?:down|unavailable) in this scenario\b/iu, use: 'assumed to be down' },
];

/**
 * Words that users may well write in their own runbooks, such as "Quarterly drill".
 * @type {RetiredTerm[]}
 */
const COMMON_WORDS = [
  {
    pattern:
      /(?<!\b(?:inclusion|consistency|Merkle|as|is|no|not) )\bproofs?\b(?! (?:that|levels?|of(?! \w+ backup))\b)/iu,
    use: 'restore test',
  },
  {
    pattern: /\bprov(?:e[sd]?|ing) (?:(?:a|the|this|every|each|all|your) )?backups?\b(?! (?:is|are|was|can)\b)/iu,
    use: 'test a backup',
  },
  { pattern: /\b(?:un)?proven\b(?! (?:to|that)\b)/iu, use: 'verified, failed, not verified' },
  { pattern: /\bnewest (?:cop(?:y|ies)|backups?|dumps?|restore points?)\b/iu, use: 'latest backup' },
  { pattern: /\b(?:nightly|last night['’]s) cop(?:y|ies)\b(?! of\b)/iu, use: 'backup, restore point' },
  {
    pattern: /\bscratch (?:server|folder|database|cluster|target)s?\b/iu,
    use: 'sandbox, temporary server, temporary folder',
  },
  {
    pattern: /^Outages?$|\b(?:open|close|declare)[sd]? (?:(?:an|the|this) )?outages?\b|\boutage (?:began|report)\b/iu,
    use: 'incident, service status',
  },
  { pattern: /\bfirst drill\b/iu, use: 'demo' },
  {
    pattern: /(?<!\b(?:first|fire) )\bdrills?\b(?! (?:\d|(?:down|into|first|tool)\b))/iu,
    use: 'exercise, rehearsal, tabletop exercise',
  },
  { pattern: /\bby hand\b|^Waiting for people\b/iu, use: 'manual, manually' },
  { pattern: /(?<!\b(?:during|in|of|through) )\bthe night\b(?! (?:of|before|shift)\b)/iu, use: 'nightly run' },
  {
    pattern: /\bthe record\b(?! (?:of|that|for|type|set|length|header)\b)/iu,
    use: 'audit log',
    unless: /\b(?:DNS|CNAME|TXT|TTL|zone|TLS|WAL|tar|zip|CSV|verification|records)\b/iu,
  },
  { pattern: /\b(?:a|the|your|USB) sticks?\b/iu, use: 'USB drive, recovery kit' },
  { pattern: /\b(?:is|are|was|were|not|stays?) whole(?= and\b|[.,:;?]|$)/iu, use: 'intact, complete' },
  {
    pattern: /\b(?:archive|backup|dump|file)s? (?:is|are) damaged\b|\bdamaged (?:archive|backup|dump|file)s?\b/iu,
    use: 'corrupt',
  },
  { pattern: /\bmend(?:s|ed|ing)?\b/iu, use: 'fix' },
  { pattern: /\bgo(?:es)? on(?= with\b|[.,:?])|^Go on$/iu, use: 'resume, continue' },
  {
    pattern: /\b(?:(?:backup|file|key|share)s?|cop(?:y|ies)) (?:lies?|stands?) (?:in|at|on|beside)\b(?! for\b)/iu,
    use: 'is stored in',
  },
  {
    pattern: /\bbackup sets?\b/iu,
    use: 'backup',
    // Duplicity and pgBackRest have backup sets of their own.
    unless: /\b(?:Duplicity|pgBackRest|snapshot|(?:time|label) of the backup set)\b/iu,
  },
  {
    pattern: /\b(?:share|mixed) generations?\b|(?:,|\bfrom) generation (?:\d|…)/iu,
    use: 'the shares of DATE, earlier shares',
  },
  { pattern: /\benrolled (?:person|people|operator)\b|\benroll yourself\b/iu, use: 'registered, add' },
  { pattern: /\benrol(?:s|ments?)?\b/iu, use: 'enroll, enrollment' },
];

const ALL_TERMS = [...JARGON, ...COMMON_WORDS];

/** Released names keep their old words: quoted names, commands, JSDoc parameters, flags, paths, fields and IDs. */
const NAMES =
  /`[^`]*`|"[^"\s]*(?: [a-z-]+)*"|\bblackstart(?: [a-z-]+)+|@param \S+|(?<!\S)\S*(?:\w[-_.]\w|--\w|\/)\S*/gu;

/**
 * @param {string} text
 * @param {readonly RetiredTerm[]} terms
 * @returns {{ word: string, use: string }[]} each retired term in the text, with its replacement
 */
export function findRetiredTerms(text, terms = ALL_TERMS) {
  const flat = text.replaceAll(/\s+/gu, ' ').trim();
  // Few texts match at all, so names are only removed from those that do.
  return terms
    .filter(({ pattern, unless }) => pattern.test(flat) && unless?.test(flat) !== true)
    .flatMap(({ pattern, use }) => {
      const word = pattern.exec(flat.replaceAll(NAMES, '…'))?.[0];
      return word === undefined ? [] : [{ word, use }];
    });
}
