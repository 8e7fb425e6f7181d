/** The places that the stock commands in a kit's README work with. */
import { shellWord } from '../../../../contract/quoting.ts';

export const WORK = '/var/tmp/recovery';
/** Keys and passwords stay in memory. */
export const KEYS = '/dev/shm/recovery';
export const KIT_KEY = `${KEYS}/kit.key`;
/** A link to the kit, wherever its drive is mounted. */
export const KIT = `${WORK}/kit`;

/** An explanation, and the shell lines that follow it. */
export interface StockStep {
  text: string;
  commands: string[];
}

/** @param path Relative to the kit. */
export const decrypt = (path: string): string => `age -d -i ${KIT_KEY} ${shellWord(`${KIT}/${path}`)}`;

export const enterNewFolder = (path: string): string => `mkdir -p ${shellWord(path)} && cd ${shellWord(path)}`;
