/** Where the next command of a page is typed: on this laptop, at a place, or by a person in a session that no step can enter. */
import { toId } from '../runbook-text.ts';
import { shortHostName, type SshPlace } from './ssh-login.ts';

interface Session {
  reason: string;
  /** `command`: `exit` ends it. `guess`: the page may mean another machine, and a login settles that. `page`: it lasts to the end. */
  by: 'command' | 'guess' | 'page';
}

export class Sessions {
  /** The hosts that the page logs in to, by the names that its steps use. */
  readonly places = new Map<string, SshPlace>();
  /** Why commands are typed by hand from here on, the innermost last. */
  #open: Session[] = [];
  #login: { name: string; place: SshPlace; before: Session[] } | null = null;

  get innermost(): Session | undefined {
    return this.#open.at(-1);
  }

  get depth(): number {
    return this.#open.length;
  }

  get login(): { name: string; place: SshPlace } | null {
    return this.#login;
  }

  /** Only from this laptop: a login from another machine takes a way that is not known. */
  get canLogIn(): boolean {
    return this.#login === null && this.#open.every(({ by }) => by === 'guess');
  }

  logIn(place: SshPlace): void {
    const base = toId(shortHostName(place), 'server').replace(/^laptop$/u, 'server');
    const isFree = (name: string): boolean => JSON.stringify(this.places.get(name) ?? place) === JSON.stringify(place);
    let name = base;
    for (let count = 2; !isFree(name); count += 1) name = `${base}-${count}`;
    this.places.set(name, place);
    this.#login = { name, place, before: this.#open };
    this.#open = [];
  }

  logOut(): void {
    if (this.#open.length === 0) this.#open = this.#login?.before ?? [];
    this.#login = null;
  }

  open(reason: string): void {
    this.#open.push({ reason, by: 'command' });
  }

  closeInnermost(): void {
    if (this.innermost?.by === 'command') this.#open.pop();
  }

  /** @param isCell a cell of a notebook stays on the machine that the page has named; a script starts anew */
  reset(isCell: boolean): void {
    this.#open = this.#open.filter(({ by }) => isCell && by !== 'command');
  }

  /** All further commands of the page are typed by hand. The first reason stays. */
  leaveToPerson(reason: string): void {
    const [first] = this.#open;
    if (first?.by === 'guess') first.by = 'page';
    else if (first?.by !== 'page') this.#open.unshift({ reason, by: 'page' });
  }

  /** The page names another machine: what was open before is not the place of the next commands. */
  moveTo(reason: string, isGuess: boolean): void {
    const staysGuess = isGuess && this.canLogIn;
    this.#open = [{ reason, by: staysGuess ? 'guess' : 'page' }];
    this.#login = null;
  }

  /** A reason for a person, with the host that they have to be on. */
  withHost(reason: string): string {
    return this.#login === null ? reason : `On ${this.#login.place.ssh}: ${reason}`;
  }
}
