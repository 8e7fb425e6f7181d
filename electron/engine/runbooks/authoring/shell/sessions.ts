/** Tracks where a page's next command runs: locally, on a target, or manually in a session that cannot be automated. */
import { toId } from '../runbook-text.ts';
import { shortHostName, type SshTarget } from './ssh-login.ts';

interface Session {
  reason: string;
  /** How the session ends: on `exit`, or at the end of the page. */
  by: 'command' | 'page';
}

export class Sessions {
  /** Hosts that the page logs in to, keyed by target name. */
  readonly places = new Map<string, SshTarget>();
  /** Stack of open sessions that require manual steps, innermost last. */
  #open: Session[] = [];
  #login: { name: string; place: SshTarget } | null = null;

  get innermost(): Session | undefined {
    return this.#open.at(-1);
  }

  get depth(): number {
    return this.#open.length;
  }

  get login(): { name: string; place: SshTarget } | null {
    return this.#login;
  }

  /** Only logins from this laptop are supported, because the route from another host is unknown. */
  get canLogIn(): boolean {
    return this.#login === null && this.#open.length === 0;
  }

  logIn(place: SshTarget): void {
    const base = toId(shortHostName(place), 'server').replace(/^laptop$/u, 'server');
    const isFree = (name: string): boolean => JSON.stringify(this.places.get(name) ?? place) === JSON.stringify(place);
    let name = base;
    for (let count = 2; !isFree(name); count += 1) name = `${base}-${count}`;
    this.places.set(name, place);
    this.#login = { name, place };
  }

  logOut(): void {
    this.#login = null;
  }

  open(reason: string): void {
    this.#open.push({ reason, by: 'command' });
  }

  closeInnermost(): void {
    if (this.innermost?.by === 'command') this.#open.pop();
  }

  /**
   * @param isCell A notebook cell stays on the host that the page named, whereas a script starts with a clean state.
   */
  reset(isCell: boolean): void {
    this.#open = this.#open.filter(({ by }) => isCell && by !== 'command');
  }

  /** Makes all remaining commands on the page manual. The first reason is kept. */
  leaveToPerson(reason: string): void {
    const [first] = this.#open;
    if (first?.by !== 'page') this.#open.unshift({ reason, by: 'page' });
  }

  /** Discards the open sessions, because the page has switched to another host. */
  moveTo(reason: string): void {
    this.#open = [{ reason, by: 'page' }];
    this.#login = null;
  }

  /** The user has said that the next command needs none of the manual sessions. */
  closeAll(): void {
    this.#open = [];
  }

  /** Prefixes the reason for a manual step with the current SSH host, if any. */
  withHost(reason: string): string {
    return this.#login === null ? reason : `On ${this.#login.place.ssh}: ${reason}`;
  }
}
