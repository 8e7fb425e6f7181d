import { postgresText } from '../starters/postgres.ts';
import { rehearseStarter } from '../starters/rehearse-starter.ts';

export const rehearsal = { ...rehearseStarter(postgresText, 'rehearsal'), variant: 'SQL text' };
