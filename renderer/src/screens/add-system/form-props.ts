import type { AddSettings, SystemProposal } from '../../../../electron/contract/add-system.ts';

export type DataAction = 'select' | 'exclude';

/** Identifies the dialog of a data item. */
export interface DataQuestion {
  action: DataAction;
  row: string;
  item: string;
}

/** What each part of a row's details receives. */
export interface FormProps {
  proposal: SystemProposal;
  settings: AddSettings;
  edit(settings: AddSettings): void;
}
