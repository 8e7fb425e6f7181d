import type { IncidentRequest } from '../../../contract/incident-start.ts';
import type { IncidentPlan } from './plan-incident.ts';
/** Returns the attacked sites that would be restored only because no other target is named. */
export declare function listAttackedDefaults({ mode, in_place: chosen }: IncidentRequest, plan: IncidentPlan): string[];
/** @throws EngineError `waiting` */
export declare function refuseAttackedDefaults(request: IncidentRequest, plan: IncidentPlan): void;
