/** The few words that change what a document's structure proposes. None of them finds an instruction in prose. */

/** The lists and tables of such a section are not steps. */
export const REFERENCE_HEADING =
  /^[\dA-Z]?[\d. ]*(?:(?:table of )?contents|references?|see also|related|further reading|glossary|definitions|(?:revision|version|document|change) (?:history|control|log)|changelog|introduction|(?:executive )?summary|scope|background|purpose|assumptions|roadmap|future|(?:\w+ ){0,3}(?:objectives?|goals|principles|responsibilities|contacts|criteria|triggers|symptoms|causes|risks|limitations|improvements|metrics))\b[^:]{0,30}$/iu;

/** A heading or an introduction with one of these words announces steps. */
export const ANNOUNCES_STEPS =
  /\b(?:steps|procedures?|sequence|checklist|actions|tasks|instructions|do the following)\b/iu;

/** A list after a sentence about one of these describes something, also if it is numbered. */
export const ANNOUNCES_FACTS =
  /\b(?:objectives|goals|principles|assumptions|categories|types|kinds|levels|tiers|criteria|definitions|teams|roles|scenarios|phases|purposes)\b/iu;

/** The items complete the sentence, as in "The operator must:". */
export const OPENS_DUTIES = /\b(?:must|shall|should|will|needs? to|has to)(?: also| then| first)?:\W*$/iu;
/** The items belong to one duty, as in "The operator must notify these people:". */
export const STATES_DUTY = /\b(?:must|shall|should)\b(?! (?:not|include|be|see|have|look)\b)(?:(?!\.\s)[^])*:\W*$/iu;

/** The commands of such a section start in the terminal as it was before the first of them. */
export const ALTERNATIVE_HEADING = /^[\d. ]*(?:(?:[Ss]cenario|[Rr]unbook|[Pp]laybook)\b|[A-Z]{2,4}-\d+\b)/u;

export const STEP_COLUMN = /\b(?:actions?|tasks?|activit(?:y|ies)|procedures?|instructions?|steps?)\b/iu;
/** A register of risks or revisions may have a column of actions too. */
export const REGISTER_COLUMN = /\b(?:risk|threat|likelihood|probability|version|revision|frequency)\b/iu;

/** A command below these words does not always apply. */
export const CONDITION =
  /^[\d. ]*(?:if|unless|only|optional(?:ly)?|option \w|alternative(?:ly)?|otherwise|or|in case|roll ?back|troubleshooting|do not|don.t|never)\b/iu;
export const FILE_CONTENT =
  /\b(?:save|create|contents?)\b[^.]*\b(?:file|script)\b|\b(?:file|script)\b[^.]*\bcontents?\b/iu;

const HOST = String.raw`(?:\S+ ){0,3}?(?:\w+-)?(?:server|host|machine|node|vm|vps|instance|box|droplet|bastion|primary|replica|standby|container|pod|(?!http|s3|ec2|route)[a-z][\w-]*\d)s?\b`;
const PLACES = [
  [
    'laptop',
    /\b(?:on|from|to) (?:your|the|this) (?:own |local )?(?:laptop|workstation|computer)\b|\b(?:your|the) local machine\b/iu,
  ],
  [
    'host',
    new RegExp(
      String.raw`\bssh (?:in|on)?to\b|\b(?:log ?(?:in|on) ?to|connect to) ${HOST}|(?:^|[.!] |\b(?:run|commands?)\b[^.]{0,40} )(?:on|inside) ${HOST}|\bon ${HOST}:\W*$|\b(?:become|(?:run|commands?)\b[^.]{0,40} as) root\b`,
      'iu',
    ),
  ],
  [
    'folder',
    /\b(?:go|change|switch|navigate) (?:in)?to (?:(?:\S+ ){0,3}?(?:directory|folder)\b|[/~])|\b(?:run|first) cd [\w/~.]/iu,
  ],
] as const;

/** Without this, a command that the text sends elsewhere would run on the laptop. */
export const findStatedPlace = (text: string): (typeof PLACES)[number][0] | undefined =>
  PLACES.find(([, words]) => words.test(text))?.[0];

/** A deadline is not the time that a step takes. */
export const statesDeadline = (text: string): boolean => /\((?:within|after|every) /iu.test(text);

/** Such an introduction makes no title for its command. */
export const saysNothing = (text: string): boolean =>
  /^(?:\W*|then|next|or|and|e\.g|usage|commands?|bash|shell|(?:then |now )?(?:run|use|execute|type)(?: (?:the following|this|these)(?: \w+)?)?|(?:for )?examples?)$/iu.test(
    text,
  );

export const POINTS_TO_CODE = /\b(?:follow(?:ing|s)|below|commands?|example|like (?:this|so)|do (?:this|so|that))\b/iu;
