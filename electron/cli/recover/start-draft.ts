/** The start of a recovery while the operator completes it. The prompts change `request` and read the engine's preview. */
import type { IncidentCheck } from '../../contract/incident-check.ts';
import type { IncidentOutlook, IncidentStart, SystemOutlook } from '../../contract/incident-start.ts';
import type { RestoreTimeline } from '../../contract/restore-timeline.ts';
import { iso, systemName } from '../../contract/wording.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { readRestoreTimeline } from '../../engine/features/start-incident/restore-timeline.ts';
import { checkIncident } from '../../engine/features/start-incident/check-incident.ts';
import { prepareIncident } from '../../engine/features/start-incident/prepare-incident.ts';
import { selectSystems } from '../../engine/features/start-incident/select-systems.ts';
import type { RestorePointListings } from '../../engine/recovery/point-selection/offer-restore-points.ts';
import { Questions } from '../run-in-terminal/questions.ts';
import type { Session } from '../session.ts';
import {
  type IncidentPlan,
  planIncident,
  toTimelineRequest,
} from '../../engine/features/start-incident/plan-incident.ts';
import type { LoginCredential } from '../../engine/features/server-login/set-up-login.ts';

export class StartDraft {
  readonly questions: Questions;
  readonly folder: DataFolder;
  readonly request: IncidentStart;
  readonly isSeveral: boolean;
  /** From the options, for a new server that refuses this laptop's keys. */
  credential: LoginCredential | null = null;
  readonly listings: RestorePointListings = new Map();

  constructor({ io }: Session, folder: DataFolder, request: IncidentStart, isSeveral: boolean) {
    this.questions = new Questions(io);
    this.folder = folder;
    this.request = { ...request };
    this.isSeveral = isSeveral;
  }

  plan(): Promise<IncidentPlan> {
    return this.folder.library.withOneListing(() => planIncident(this.folder, this.request, this.listings));
  }

  outlook(): Promise<IncidentOutlook> {
    return prepareIncident(this.folder, this.request, this.listings);
  }

  async outlookOf(system: string): Promise<SystemOutlook | undefined> {
    return (await this.outlook()).systems.find((one) => one.system === system);
  }

  check(): Promise<IncidentCheck> {
    return checkIncident(this.folder, this.request, this.listings);
  }

  timeline(): Promise<RestoreTimeline> {
    const selected = selectSystems(this.folder, this.request);
    return readRestoreTimeline(
      this.folder,
      toTimelineRequest({ ...this.request, mode: 'live' }, selected),
      this.listings,
    );
  }

  /** Now, if the incident start is not known yet. */
  incidentStart(): string {
    return this.request.outage_at ?? iso(Date.now());
  }

  paramsOf(system: string): Record<string, string> {
    return this.request.params?.[system] ?? {};
  }

  setParams(system: string, values: Readonly<Record<string, string>>): void {
    this.request.params = { ...this.request.params, [system]: { ...this.paramsOf(system), ...values } };
  }

  setTarget(site: string, address: string): void {
    this.request.targets = { ...this.request.targets, [site]: address };
  }

  keepSite(site: string): void {
    this.request.in_place = [...(this.request.in_place ?? []), site];
  }

  /** Names the system if there are several. */
  about(system: string, text: string): string {
    return this.isSeveral ? `${systemName(system)}: ${text}` : text;
  }
}
