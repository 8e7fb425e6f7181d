import { wordpress } from '../starters/mariadb.ts';
import { rehearseStarter } from '../starters/rehearse-starter.ts';

export const rehearsal = rehearseStarter(wordpress, 'live');
