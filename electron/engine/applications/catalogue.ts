/** The described applications. In the bundle, `scripts/inline-applications.ts` replaces this module with its value. */
import { join } from 'node:path';
import type { Application } from './application.ts';
import { readCatalogue } from './read-catalogue.ts';

export const APPLICATIONS: readonly Application[] = readCatalogue(join(import.meta.dirname, 'catalogue'));
