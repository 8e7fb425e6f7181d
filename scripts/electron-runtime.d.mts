export interface Runtime {
  dist: string;
  executable: string;
  version: string;
  isStandIn: boolean;
}
export function ensureElectron(): Promise<Runtime>;
