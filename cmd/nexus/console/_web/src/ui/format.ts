// Numbers, times and stored texts as people read them.

/** Control characters, and those that change the direction of the text around them. */
const INVISIBLE = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;

/** Shortens a stored text and spells out its invisible characters. Every stored text is shown through it. */
export function clip(text: string, length = 60) {
  const short = text.length > length ? text.slice(0, length).replace(/[\ud800-\udbff]$/, "") + "…" : text;
  return short.replace(INVISIBLE, (character) => "\\u" + character.charCodeAt(0).toString(16).padStart(4, "0"));
}

export const number = new Intl.NumberFormat("en", { maximumFractionDigits: 1 }).format;

export const count = (n: number, noun: string) => `${number(n)} ${noun}${n === 1 ? "" : "s"}`;

export const sentence = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);

export function bytes(n: number) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(n, 1)) / 10));
  return `${number(n / 1024 ** power)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

export function duration(ms: number) {
  if (ms < 1000) return `${ms < 1 ? Number(ms.toFixed(3)) : number(ms)} ms`;
  if (ms < 120_000) return `${number(ms / 1000)} s`;
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`;
  return ms < 172_800_000 ? `${Math.round(ms / 3_600_000)} h` : `${Math.round(ms / 86_400_000)} days`;
}

const moments = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "medium" });

export const moment = (time: string | number) => moments.format(new Date(time));
