/** Handles a recovery that joins an open incident, but gives another start time. */
import type { IncidentRequest } from '../../../contract/incident-start.ts';
import type { NewEvent } from '../../audit-log/journal/journal.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { IncidentRecord } from '../../recovery/incident/read-incidents.ts';
type GivenStart = Pick<IncidentRequest, 'outage_at' | 'outage_as_typed'>;
/** Returns the incident's start as the request has it. A repeated "10 min ago" still means the time that it first meant. */
export declare function findGivenStart(incident: IncidentRecord, given: GivenStart, now: number): string;
/**
 * Returns the events that correct the incident's start, if the request has another one. The caller journals them.
 * @throws EngineError `usage` unless this is another attempt for one of the systems, or `refused` for an impossible time
 */
export declare function createStartCorrection({ runs, people, options: { clock } }: DataFolder, incident: IncidentRecord, request: GivenStart & {
    systems: readonly {
        system: string;
    }[];
    by: string;
}): NewEvent[];
export {};
