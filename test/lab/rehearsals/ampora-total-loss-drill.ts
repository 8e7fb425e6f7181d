import { liveAmpora } from '../ampora/live-ampora.ts';

export const rehearsal = liveAmpora('drill');
