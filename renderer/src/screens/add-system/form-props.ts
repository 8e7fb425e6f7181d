import type { AddSettings, SystemProposal } from '../../../../electron/contract/add-system.ts';

/** What each part of the proposal form receives. */
export interface FormProps {
  proposal: SystemProposal;
  settings: AddSettings;
  edit(settings: AddSettings): void;
}
