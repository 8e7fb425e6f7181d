/** Detects an SQL dump whose UTF-8 was decoded with a Windows code page and encoded again, as `>` in Windows PowerShell does. */
import { isAscii, isUtf8 } from 'node:buffer';

/** The characters of the bytes 0x80 to 0xFF in the code pages 850, 437 and 1252, and in Latin-1. */
const CODE_PAGES = [
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u00ad±‗¾¶§÷¸°¨·¹³²■\u00a0',
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00a0',
  '€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008dŽ\u008f\u0090‘’“”•–—˜™š›œ\u009džŸ\u00a0¡¢£¤¥¦§¨©ª«¬\u00ad®¯°±²³´µ¶·¸¹º»¼½¾¿ÀÁÂÃÄÅÆÇÈÉÊËÌÍÎÏÐÑÒÓÔÕÖ×ØÙÚÛÜÝÞßàáâãäåæçèéêëìíîïðñòóôõö÷øùúûüýþÿ',
  String.fromCharCode(...Array.from({ length: 128 }, (_, index) => 0x80 + index)),
];
/** The byte order mark is left out, because the recoding program adds it. */
const NON_ASCII = /[^\p{ASCII}\ufeff]{1,600}/gu;
const LEAST_GARBLED = 3;
const MOST_SAMPLED = 100_000;
/** Recoding garbles all text. A database with old garbled rows among correct ones is copied faithfully, and gets no warning. */
const MOST_CORRECT = 20;
/** A run at the edge of a chunk, or with a byte that the code page lacks, looks correct. */
const GARBLED_PER_CORRECT = 50;

export class EncodingCheck {
  /** Both count runs of characters outside ASCII. */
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

  /** @returns a warning without its last full stop, or none */
  warnings(): string[] {
    if (this.#garbled < Math.max(LEAST_GARBLED, GARBLED_PER_CORRECT * this.#correct)) return [];
    return [
      'Text in the dump is double-encoded: "ä" appears as "Ã¤" or "├ñ". Unless the source database has the same fault, a program recoded the file, as `>` does in Windows PowerShell. Let the dump program write the file itself (--file or --result-file)',
    ];
  }

  get #isDecided(): boolean {
    return this.#garbled >= MOST_SAMPLED || this.#correct > MOST_CORRECT + this.#garbled / GARBLED_PER_CORRECT;
  }
}

function isRecodedWith(page: string, run: string): boolean {
  const places = Array.from(run, (character) => page.indexOf(character));
  return !places.includes(-1) && isUtf8(Uint8Array.from(places, (place) => 0x80 + place));
}
