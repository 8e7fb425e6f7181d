import { liveRebuild } from '../veza/live-rebuild.ts';

export const rehearsal = liveRebuild('dr');
