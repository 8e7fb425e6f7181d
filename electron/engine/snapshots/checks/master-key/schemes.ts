/** The known ways of encrypting values. The first scheme that fits a value is used. */
import { FERNET } from './fernet.ts';
import { GITEA_SECRETS, GITEA_TWO_FACTOR } from './gitea.ts';
import { GUESSED } from './guessed.ts';
import { LARAVEL } from './laravel.ts';
import { N8N } from './n8n.ts';
import { RAILS } from './rails.ts';
import type { Scheme } from './scheme.ts';

export const SCHEMES: readonly Scheme[] = [GITEA_TWO_FACTOR, GITEA_SECRETS, N8N, LARAVEL, FERNET, RAILS, GUESSED];
