/** Recognises a secret by its name. The tests differ in what a wrong guess costs. */

/** The end of a name that stands for a secret. */
export const SECRET_NAME = String.raw`(?:pass(?:word|wort|wd|phrase)|(?<![a-z])(?:db|pg|ssh|my|root|admin)?pass|[_-]pwd?|\bpw|secret|token|(?:api|secret|access|private|encryption|master|account|app|unseal)\\?[_ -]?key(?:_base)?|rediscli_auth)\d?`;

const ENDS_IN_SECRET = new RegExp(`${SECRET_NAME}$`, 'iu');
/** These keys are public, or name a file or a record. */
const OTHER_KEY = /(?:^|\b(?:public|pub|ssh|host|kms|s3|object|primary|foreign|partition|sort|cache|redis) )key$/u;
const HOLDS_SECRET = /\b(?:key|credentials?|dsn|connection string|(?:database|db|webhook) ur[il])$/u;

/** Strict, because the importer removes the value from the document. */
export const isSecretName = (name: string): boolean => ENDS_IN_SECRET.test(name);

/** For a value that a person enters, such as "your-stripe-key" or "token from step 3", but not "path to key". */
export function isSecretLabel(label: string): boolean {
  const words = label
    .replace(/(?<=\p{Ll})(?=\p{Lu})|\(.*|[^\p{L}\d]+/gu, ' ')
    .toLowerCase()
    .replace(/^\s*value of /u, '');
  const subject = words.replace(/ (?:for|of|from|to|in|here|goes|value|\d+)\b.*/u, '').trim();
  return isSecretName(subject.replaceAll(' ', '_')) || (HOLDS_SECRET.test(subject) && !OTHER_KEY.test(subject));
}

/** Generous, because a scan must not store or show a variable of production that may be a secret. */
export function isSecretVariable(name: string, value = ''): boolean {
  if (/:\/\/[^\s/]*:\S+@|password=/iu.test(value)) return true;
  if (/_(?:FILE|PATH|DIR|LOCATION|ENABLED)$|ALLOW_EMPTY|RANDOM_ROOT|^PWD$/iu.test(name)) return false;
  return /PASSW|PASSPHRASE|SECRET|TOKEN|CREDENTIAL|(?:PASS|PWD|_PW|KEYS?|SALT)(?:_|$)/iu.test(name);
}
