/** Collects the roles, the extensions and the encoding from the statements of one database in a dump. */
import type { OwnedDump } from '../../../backups/formats/dump-pass.ts';
import { isOwnerChange, rolesNamedBy } from './named-objects.ts';
import type { Statement } from './statement.ts';

const unquoted = (role: string): string =>
  role.startsWith('"') ? role.slice(1, -1).replaceAll('""', '"') : role.replace(/[A-Z]/gu, (one) => one.toLowerCase());

export function createdExtension({ head, words }: Pick<Statement, 'head' | 'words'>): string | undefined {
  if (!head.startsWith('create extension ')) return undefined;
  return words[head.startsWith('create extension if not exists ') ? 5 : 2]?.value;
}

export class DumpRoles {
  #encoding: string | null = null;
  readonly #named = new Set<string>();
  readonly #extensions = new Set<string>();
  readonly #owners = new Set<string>();
  readonly #tablesOf = new Map<string, number>();
  /** Only populated for a cluster dump. */
  readonly logins = new Map<string, string>();

  take({ head, words }: Statement): void {
    const isOfRights = /^(?:grant|revoke|alter default privileges|create policy|set session authorization) /u.test(
      head,
    );
    const roles = rolesNamedBy(head, words).map(unquoted);
    // The superuser in a container may have a different name.
    const hasPostgres = (isOfRights ? words : isOwnerChange(words) ? words.slice(-1) : []).some(
      ({ value }) => value === 'postgres',
    );
    for (const role of hasPostgres ? [...roles, 'postgres'] : roles) this.#named.add(role);
    const owner = roles[0] ?? (hasPostgres ? 'postgres' : undefined);
    const givesTable =
      (head.startsWith('alter table ') && isOwnerChange(words)) || head.startsWith('set session authorization ');
    const givesAny = isOwnerChange(words) || head.startsWith('alter default privileges for ');
    if (owner !== undefined && (givesTable || givesAny)) this.own(owner, givesTable);
    const extension = createdExtension({ head, words });
    if (extension !== undefined) this.#extensions.add(extension);
    if (head.startsWith('set client_encoding ')) this.#encoding ??= words.at(-1)?.value ?? null;
    if (owner !== undefined && /^(?:alter|create) role /u.test(head)) this.#takeLogin(owner, words);
  }

  own(role: string, isTable: boolean): void {
    if (!role.startsWith('pg_')) for (const all of [this.#named, this.#owners]) all.add(role);
    if (isTable) this.#tablesOf.set(role, (this.#tablesOf.get(role) ?? 0) + 1);
  }

  #takeLogin(role: string, words: Statement['words']): void {
    const find = (word: string): number =>
      words.findIndex(({ kind, value }, at) => at > 2 && kind === 'word' && value === word);
    if (find('login') < 0) return;
    const password = find('password') < 0 ? undefined : words[find('password') + 1];
    const until = find('valid') < 0 ? undefined : words[find('valid') + 2];
    const options = [
      password?.kind === 'text' ? `PASSWORD ${password.raw}` : [],
      until?.kind === 'text' ? `VALID UNTIL ${until.raw}` : [],
    ];
    this.logins.set(role, ['LOGIN', ...options.flat()].join(' '));
  }

  describe(
    logins: ReadonlyMap<string, string>,
  ): Pick<OwnedDump, 'encoding' | 'roles' | 'mainOwner' | 'owners' | 'extensions'> {
    const [most] = [...this.#tablesOf].toSorted(([, a], [, b]) => b - a);
    return {
      encoding: this.#encoding,
      roles: new Map([...this.#named].map((role) => [role, logins.get(role) ?? ''])),
      extensions: this.#extensions,
      owners: [...this.#owners],
      mainOwner: most?.[0] ?? null,
    };
  }
}
