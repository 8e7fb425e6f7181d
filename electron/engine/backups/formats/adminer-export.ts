/** Parses the metadata comments of an Adminer export. They are the same for PostgreSQL and MySQL. */
import type { Caveats } from '../core/caveats.ts';

const FIRST_LINE = /^-- Adminer(?:Evo)? \d\S* (MySQL|MariaDB|PostgreSQL) (?:(.*) )?dump$/u;
/** The footer is the server time, with an optional time zone. */
const LAST_LINE = /^-- \d{4}-\d\d-\d\d \d\d:\d\d:\d\d(?:\.\d+)?(?:[+-]\d\d(?::\d\d)?| [A-Z]+)?$/u;

export class AdminerExport {
  isSeen = false;
  /** If Adminer cannot read a table, it writes the server error as a comment and continues. */
  errorLine: number | null = null;
  /** Server version from the header, such as "15.4 (Debian 15.4-1)" or "10.11.6-MariaDB". */
  server: string | null = null;
  #isOpen = false;
  #wasCut = false;

  /** @param text A comment between two statements. */
  take(text: string, line: number): void {
    const first = FIRST_LINE.exec(text);
    if (first !== null) {
      this.#wasCut ||= this.#isOpen;
      this.isSeen = true;
      this.#isOpen = true;
      this.server = /^\d/u.test(first[2] ?? '') ? (first[2] ?? null) : null;
    } else if (LAST_LINE.test(text)) this.#isOpen = false;
    else if (this.#isOpen) this.errorLine ??= line;
  }

  /** Describes the truncation, or returns null if the export is complete. */
  get cutOff(): string | null {
    return this.#isOpen || this.#wasCut ? 'the timestamp at the end of the Adminer export is missing' : null;
  }

  get caveats(): Caveats {
    if (this.errorLine === null) return {};
    return {
      loss: `Line ${this.errorLine} is a comment. Adminer writes a comment instead of rows that it could not read, so check that line`,
    };
  }
}
