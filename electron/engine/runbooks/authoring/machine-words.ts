/** Words of a page that say on which machine its commands belong. */
import { shortHostName, type SshPlace } from './shell/ssh-login.ts';

const MACHINE = '(?:server|host|machine|system|node|box|vm|instance)s?';
const ONE_OF_SEVERAL = '(?:old|new|other|source|target|destination|original|former|replacement|second|remote)';

/** "On the old server": the page knows several, and its reader may start on any of them. */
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

/** @param isOrder the text tells the reader to do something, so any server in it is the place of the work */
export function findMachine(text: string, isOrder: boolean): string | undefined {
  return findOneOfSeveralMachines(text) ?? (isOrder ? ANY.exec(plain(text))?.[0] : undefined);
}

/** Pages often leave out the `exit`. */
export function findWayHome(text: string): string | undefined {
  return BACK_HOME.exec(plain(text))?.[0];
}

/** Whether the words can only mean the host that the page is logged in to. */
export function meansLogin(phrase: string, place: SshPlace): boolean {
  const isPlain = /\bon the (?:server|host|machine)$/iu.test(phrase);
  return isPlain || phrase.split(/[^\w.@-]+/u).some((word) => [place.ssh, shortHostName(place)].includes(word));
}
