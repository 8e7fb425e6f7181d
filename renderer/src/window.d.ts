import type { ShellBridge, ParticipantsBridge } from '../../electron/contract/bridge.ts';

declare global {
  interface Window {
    /** Exposed by the preload script. Undefined if the page is opened in a regular browser. */
    readonly blackstart?: ShellBridge;
    /** The equivalent bridge for the participants' window. */
    readonly blackstartWall?: ParticipantsBridge;
  }
}
