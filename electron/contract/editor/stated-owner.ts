/** Finds who does a step, if its text says so. It never decides whether the text is a step. */

const LABELLED = /\b(?:owner|responsible|assigned to|who): *([^\n.;,()|]{2,60})/iu;

/** The last word of a role. A capitalised name alone could be a product, as in "The Database must be stopped". */
const ROLE = String.raw`(?:team|staff|lead|leader|manager|management|director|officer|official|commander|coordinator|owner|engineer|developer|administrator|admin|operator|responder|member|personnel|chief|head|clerk|secretary|chair|committee|on-call|department|desk)s?`;
const ROLE_ABBREVIATION = /^(?:C[EIOT]O|CISO|ISS[OM]|DBA|SRE|NOC|SOC|DPO|IC|IT|[A-Z]{1,3}[CMT])$/u;
const NOT_A_NAME = /^(?:an?|the|our|your|this|that|these|all|each|every|any|if|when|to|for|with|by|from|who|which)$/iu;

/** A condition or a time may come first, as in "If the site is lost, the IC declares a disaster". */
const OPENING = /^(?:if|when|once|after|before|upon|in|on|during|at|as|within|then|next|first|finally)\b.*, /iu;
const SUBJECT = new RegExp(
  String.raw`^(?<article>(?:the|our|an?|each) )?(?<name>(?:[\p{L}/&-]+ ){0,4}?[\p{L}/&-]+?)(?: \([^()]{1,40}\))?` +
    String.raw`(?: (?:also|then|first|immediately))? (?<verb>(?:must|shall|should|will|(?:is|are) (?:to|responsible))|\p{Ll}{2,}s\b(?<!was|has|\bis))$`,
  'iu',
);
const ENDS_WITH_ROLE = new RegExp(String.raw`\b${ROLE}$`, 'iu');

function findSubject(sentence: string): string | null {
  const words = sentence.split(' ');
  // A longer name wins, so that "Team members will" is not read as a team that "members".
  for (let count = Math.min(words.length, 10); count > 1; count -= 1) {
    const match = SUBJECT.exec(words.slice(0, count).join(' '));
    const { article, name = '', verb = '' } = match?.groups ?? {};
    const isRole = ENDS_WITH_ROLE.test(name) || ROLE_ABBREVIATION.test(name);
    // Without an article, "Notify team leads" would have a subject.
    const isSentence = article !== undefined || !/^\p{Ll}+s$/u.test(verb);
    const isPassive = /^(?:not|be|have)$/u.test(words[count] ?? '');
    const isName = !name.split(' ').some((word) => NOT_A_NAME.test(word));
    if (isRole && isSentence && isName && !isPassive) return name.charAt(0).toUpperCase() + name.slice(1);
  }
  return null;
}

/** Reads a label, as in "Owner: DBA", or else the role that is the subject of the first sentence. */
export function findStatedOwner(text: string): string {
  const labelled = LABELLED.exec(text)?.[1];
  if (labelled !== undefined) return labelled.trim();
  const [first = ''] = text.slice(0, 600).split(/[.;:](?:\s|$)|\n\n/u);
  const sentence = first.replace(/\s+/gu, ' ').trim();
  const opening = OPENING.exec(sentence)?.[0] ?? '';
  const clauses = opening.split(', ').map((_, index) => sentence.split(', ').slice(index).join(', '));
  return clauses.map(findSubject).find((subject) => subject !== null) ?? '';
}
