import { compose } from '../starters/archives.ts';
import { rehearseStarter } from '../starters/rehearse-starter.ts';

export const rehearsal = rehearseStarter(compose, 'rehearsal');
