import { postgres } from '../starters/postgres.ts';
import { rehearseStarter } from '../starters/rehearse-starter.ts';

export const rehearsal = rehearseStarter(postgres, 'live');
