/**
 * Detects a double-encoded SQL dump: UTF-8 that was decoded with a Windows code page and re-encoded, as `>` does in
 * Windows PowerShell.
 */
import { isAscii, isUtf8 } from 'node:buffer';

/** Characters for bytes 0x80 to 0xFF in code pages 850, 437 and 1252, and in Latin-1. */
const CODE_PAGES = [
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u00ad±‗¾¶§÷¸°¨·¹³²■\u00a0',
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00a0',
  '€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008dŽ\u008f\u0090‘’“”•–—˜™š›œ\u009džŸ\u00a0¡¢£¤¥¦§¨©ª«¬\u00ad®¯°±²³´µ¶·¸¹º»¼½¾¿ÀÁÂÃÄÅÆÇÈÉÊËÌÍÎÏÐÑÒÓÔÕÖ×ØÙÚÛÜÝÞßàáâãäåæçèéêëìíîïðñòóôõö÷øùúûüýþÿ',
  String.fromCharCode(...Array.from({ length: 128 }, (_, index) => 0x80 + index)),
];
/** Excludes the byte order mark, because the re-encoding tool adds it. */
const NON_ASCII = /[^\p{ASCII}\ufeff]{1,600}/gu;
const MIN_GARBLED = 3;
const MAX_SAMPLED = 100_000;
/**
 * Re-encoding garbles all text. A mix of garbled and correct rows comes from the source database and causes no warning.
 */
const MAX_CORRECT = 20;
/** A garbled run looks correct if it is at a chunk boundary or contains a byte that the code page does not define. */
const GARBLED_PER_CORRECT = 50;

export class EncodingCheck {
  /** Both counters count runs of non-ASCII characters. */
  #garbled = 0;
  #correct = 0;

  take(chunk: Buffer): void {
    if (this.#isDecided || isAscii(chunk)) return;
    for (const [run] of chunk.toString('utf8').matchAll(NON_ASCII)) {
      if (CODE_PAGES.some((page) => isRecodedWith(page, run))) this.#garbled += 1;
      else this.#correct += 1;
      if (this.#isDecided) return;
    }
  }

  /** Returns at most one warning, without a trailing full stop. */
  warnings(): string[] {
    if (this.#garbled < Math.max(MIN_GARBLED, GARBLED_PER_CORRECT * this.#correct)) return [];
    return [
      'Text in the dump is double-encoded: "ä" appears as "Ã¤" or "├ñ". Unless the source database has the same problem, the file was re-encoded, for example by `>` in Windows PowerShell. Have the dump tool write the file directly (--file or --result-file)',
    ];
  }

  get #isDecided(): boolean {
    return this.#garbled >= MAX_SAMPLED || this.#correct > MAX_CORRECT + this.#garbled / GARBLED_PER_CORRECT;
  }
}

function isRecodedWith(page: string, run: string): boolean {
  const places = Array.from(run, (character) => page.indexOf(character));
  return !places.includes(-1) && isUtf8(Uint8Array.from(places, (place) => 0x80 + place));
}
