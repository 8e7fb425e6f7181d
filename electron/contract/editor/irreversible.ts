/** Proposes which commands are irreversible. Every runbook's parser uses this, so it imports nothing. */

/** These are the common words of commands that replace or remove data, also behind a wrapper. The user has the last word. */
const IRREVERSIBLE =
  /(?<![\w/.=])(?:delete|destroy|drop(?:db)?|truncate|terminate|purge|wipe|promote|failover|(?<!\w-)(?:pg_|mongo)?restore(?! (?:--list|-l)\b)|(?<!-)rm|mkfs)(?![\w/.=])/iu;

export const seemsIrreversible = (command: string): boolean => IRREVERSIBLE.test(command.replace(/(?:^|\s)#.*/gu, ''));
