/** Finds phrases that indicate which host a page's commands run on. */
import { shortHostName, type SshTarget } from './shell/ssh-login.ts';

const MACHINE = '(?:server|host|machine|system|node|box|vm|instance)s?';
const ONE_OF_SEVERAL = '(?:old|new|other|source|target|destination|original|former|replacement|second|remote)';

/** A phrase such as "on the old server" implies several hosts, and the reader could start on any of them. */
const AMONG_SEVERAL = new RegExp(
  String.raw`\b(?:on|at) (?:(?:the|your|our|each) )?${ONE_OF_SEVERAL} (?:\S+ ){0,2}?${MACHINE}\b`,
  'iu',
);
const ANY = new RegExp(
  String.raw`\bon (?:the|your|our|each|every|both|all) (?!local|own|laptop)(?:\S+ ){0,2}?(?:server|host|machine|node|box|vm)s?\b`,
  'iu',
);
const BACK_HOME =
  /\b(?:(?:on|from|to|at) (?:your|the|this|my) (?:own |local )?(?:laptop|workstation|computer|desktop|pc)|local (?:machine|host|system|terminal|shell)|locally|log ?(?:out|off)|disconnect|(?:new|another|second) (?:terminal|shell|window))\b/iu;

const plain = (text: string): string => text.replace(/[*`]/gu, '');

export function findOneOfSeveralMachines(text: string): string | undefined {
  return AMONG_SEVERAL.exec(plain(text))?.[0];
}

/**
 * @param isInstruction Whether the text is an instruction, in which case any server it mentions is where the work is
 * done.
 */
export function findMachine(text: string, isInstruction: boolean): string | undefined {
  return findOneOfSeveralMachines(text) ?? (isInstruction ? ANY.exec(plain(text))?.[0] : undefined);
}

/** Finds a phrase that returns to the local machine. Pages often omit the `exit`. */
export function findReturnToLocal(text: string): string | undefined {
  return BACK_HOME.exec(plain(text))?.[0];
}

/** Returns true if the phrase can only refer to the host of the current SSH session. */
export function meansLogin(phrase: string, place: SshTarget): boolean {
  const isPlain = /\bon the (?:server|host|machine)$/iu.test(phrase);
  return isPlain || phrase.split(/[^\w.@-]+/u).some((word) => [place.ssh, shortHostName(place)].includes(word));
}
