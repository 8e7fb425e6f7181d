import { nextcloud } from '../starters/mariadb.ts';
import { rehearseStarter } from '../starters/rehearse-starter.ts';

export const rehearsal = { ...rehearseStarter(nextcloud, 'rehearsal'), variant: 'synthetic backup' };
