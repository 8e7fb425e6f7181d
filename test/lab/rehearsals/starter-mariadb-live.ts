import { mariadb } from '../starters/mariadb.ts';
import { rehearseStarter } from '../starters/rehearse-starter.ts';

export const rehearsal = rehearseStarter(mariadb, 'live');
