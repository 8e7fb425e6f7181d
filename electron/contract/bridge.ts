/**
 * The API that the shell exposes to the renderer as `window.blackstart`. RPC frames are forwarded without being parsed.
 * The shell only handles calls that need a window, such as file dialogs and printing.
 */
import { z } from 'zod';
import type { Theme } from './preferences.ts';

/**
 * State of the connection to the engine. `lost` and `starting` invalidate all pending calls; retry them on `connected`.
 */
export const ConnectionState = z.enum(['starting', 'connected', 'lost']);
export type ConnectionState = z.infer<typeof ConnectionState>;

/** File type filter for an open or save dialog. Extensions have no leading dot. */
const FileKind = z.strictObject({ name: z.string().max(200), extensions: z.array(z.string().max(20)).max(20) });

export const OpenFileRequest = z.strictObject({
  title: z.string().max(200),
  kinds: z.array(FileKind).max(10),
  folder: z.boolean().optional(),
});
export type OpenFileRequest = z.infer<typeof OpenFileRequest>;
export const SaveFileRequest = z.strictObject({
  title: z.string().max(200),
  name: z.string().max(200),
  kinds: z.array(FileKind).max(10),
});
export type SaveFileRequest = z.infer<typeof SaveFileRequest>;
/** `html` must be self-contained. Scripts do not run, and external resources are not loaded. */
export const SavePageRequest = z.strictObject({
  html: z.string().max(64 * 1024 * 1024),
  name: z.string().max(200),
  /** The dialog opens on a RAM disk, the file is always a PDF, and only the user can read it. */
  is_secret: z.boolean().optional(),
});
export type SavePageRequest = z.infer<typeof SavePageRequest>;
/** An absolute path, or null if the user cancelled. */
export const ChosenPath = z.string().nullable();
export type ChosenPath = z.infer<typeof ChosenPath>;

/** The run shown in the participants' window, or null if that window is not open. */
export const ParticipantsWindowState = z.strictObject({ run: z.string().nullable() });
export type ParticipantsWindowState = z.infer<typeof ParticipantsWindowState>;
export const OpenParticipantsRequest = z.strictObject({ run: z.string().max(200) });
export type OpenParticipantsRequest = z.infer<typeof OpenParticipantsRequest>;

/**
 * The API exposed to the participants' page as `window.blackstartWall`. Each frame is a `ParticipantsView` that
 * replaces the previous one.
 */
export interface ParticipantsBridge {
  onFrame(listener: (frame: unknown) => void): void;
  onEngine(listener: (state: ConnectionState) => void): void;
}

export interface ShellBridge {
  /** Sends an RPC frame (see contract/rpc.ts) to the engine. The frame is dropped unless the state is `connected`. */
  post(frame: unknown): void;
  /** Sets the listener, replacing any previous one. */
  onFrame(listener: (frame: unknown) => void): void;
  /** Sets the single listener. It is called immediately with the current state, then on every change. */
  onEngine(listener: (state: ConnectionState) => void): void;
  chooseOpen(question: OpenFileRequest): Promise<ChosenPath>;
  chooseSave(question: SaveFileRequest): Promise<ChosenPath>;
  /** Returns the path of a `File` dropped on the window, or an empty string if the file is not on disk. */
  pathOfFile(file: object): string;
  /** Saves the theme so that the next page loads with it. */
  keepTheme(theme: Theme): void;
  /** Saves the user's name to prefill later forms. */
  keepName(name: string): void;
  /** Returns the saved name, or an empty string if none is saved. */
  keptName(): Promise<string>;
  /** While the page has unsaved changes, closing the window needs a confirmation. */
  setUnsaved(isUnsaved: boolean): void;
  /**
   * Shows a save dialog, writes the page as an A4 PDF and returns its path. A name that ends in `.html` gets the page
   * itself, so that its signature can be verified. Rejects with a readable message if the write fails.
   */
  savePage(page: SavePageRequest): Promise<ChosenPath>;
  /** Opens the participants' window, on a second display if available. Brings it to the front if it is already open. */
  openParticipants(question: OpenParticipantsRequest): Promise<void>;
  /** Sets the single listener. It is called immediately with the current state, then on every change. */
  onParticipants(listener: (state: ParticipantsWindowState) => void): void;
}
