/**
 * What the shell gives the page: `window.blackstart`, and nothing else. Frames pass through unread; the few shell calls
 * are those that need a window (choosing a path, printing).
 */
import { z } from 'zod';
import type { Theme } from './preferences.ts';

/** Whether frames reach the engine just now. After `lost` or `starting` every call under way is void: ask again at `connected`. */
export const ConnectionState = z.enum(['starting', 'connected', 'lost']);
export type ConnectionState = z.infer<typeof ConnectionState>;

/** One kind of file in an open or save dialog; extensions without the dot. */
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
/** A finished, self-contained HTML document; scripts in it do not run and nothing is fetched for it. */
export const PrintPdfRequest = z.strictObject({ html: z.string().max(64 * 1024 * 1024), name: z.string().max(200) });
export type PrintPdfRequest = z.infer<typeof PrintPdfRequest>;
/** An absolute path, or null when the person cancelled. */
export const ChosenPath = z.string().nullable();
export type ChosenPath = z.infer<typeof ChosenPath>;

/** The run that the participants' window shows; null while there is no such window. */
export const ParticipantsWindowState = z.strictObject({ run: z.string().nullable() });
export type ParticipantsWindowState = z.infer<typeof ParticipantsWindowState>;
export const OpenParticipantsRequest = z.strictObject({ run: z.string().max(200) });
export type OpenParticipantsRequest = z.infer<typeof OpenParticipantsRequest>;

/** What the participants' page is given: `window.blackstartWall`. Frames are `ParticipantsView`s, the newest counts. */
export interface ParticipantsBridge {
  onFrame(listener: (frame: unknown) => void): void;
  onEngine(listener: (state: ConnectionState) => void): void;
}

export interface ShellBridge {
  /** Sends a frame of contract/rpc.ts to the engine; dropped while the state is not `connected`. */
  post(frame: unknown): void;
  /** One listener; a later one replaces it. */
  onFrame(listener: (frame: unknown) => void): void;
  /** One listener; called at once with the present state, then at every change. */
  onEngine(listener: (state: ConnectionState) => void): void;
  chooseOpen(question: OpenFileRequest): Promise<ChosenPath>;
  chooseSave(question: SaveFileRequest): Promise<ChosenPath>;
  /** Of a `File` that a person dropped on the window; empty for one that is not on a disk. */
  pathOfFile(file: object): string;
  /** Remembers what the person chose; the next page comes in it. */
  keepTheme(theme: Theme): void;
  /** Remembers what the person typed as their name, for the next form that asks. */
  keepName(name: string): void;
  /** Empty while there is none. */
  keptName(): Promise<string>;
  /** Asks where to, prints the document there as A4 and answers with the path. Rejects with a plain message when it could not be written. */
  printPdf(document: PrintPdfRequest): Promise<ChosenPath>;
  /** Opens the participants' window on a second screen where there is one, or brings it to the front. */
  openParticipants(question: OpenParticipantsRequest): Promise<void>;
  /** One listener; called at once with the present state, then at every change. */
  onParticipants(listener: (state: ParticipantsWindowState) => void): void;
}
