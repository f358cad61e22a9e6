// Translates message ids into the user's language.
import chinese from './chinese.js';
import english from './english.js';

const KEPT = 'covey.language';
export const languages = {en: 'English', 'zh-CN': '简体中文'};

function chosen() {
  const kept = localStorage.getItem(KEPT);
  if (kept in languages) {
    return kept;
  }
  // The first language of the browser that the page speaks.
  const first = navigator.languages.find((tag) => /^(en|zh)\b/i.test(tag)) ?? 'en';
  return /^zh/i.test(first) ? 'zh-CN' : 'en';
}

export const language = chosen();
const messages = language === 'zh-CN' ? chinese : english;

export function choose(tag) {
  localStorage.setItem(KEPT, tag);
  location.reload();
}

/**
 * The message with this id, in the user's language. {name} stands for a value, {n|client|clients} for a word that depends on the number n.
 * Values may be parts of the page; then the result is a list of parts.
 */
export function t(id, values = {}) {
  const pieces = messages[id].split(/(\{[^}]+\})/).map((piece) => {
    if (!piece.startsWith('{')) {
      return piece;
    }
    const [name, one, many] = piece.slice(1, -1).split('|');
    const value = values[name];
    if (one !== undefined) {
      return value === 1 ? one : many;
    }
    return typeof value === 'number' ? number(value) : (value ?? '');
  });
  return pieces.some((piece) => typeof piece === 'object') ? pieces : pieces.join('');
}

/** Translates an id from the REST API. Returns the server's English text for an id that this release does not know. */
export function localized(kind, code, fallback, values) {
  const id = `${kind}.${code}`;
  return Object.hasOwn(messages, id) ? t(id, values) : fallback;
}

/** Translates the source of a setting, such as "covey.yaml line 54". */
export function source(text) {
  const [, file, line] = text.match(/^(.*) line (\d+)$/) ?? [];
  return file ? t('configuration.fileLine', {file, line}) : text;
}

/** Translates the server's name for the holder of an unnamed token. */
export function caller(name) {
  return name === 'a token' ? t('frame.token') : name;
}

export function number(value, digits = value < 10 ? 1 : 0) {
  return new Intl.NumberFormat(language, {maximumFractionDigits: digits}).format(value);
}

const COLLATOR = new Intl.Collator('en', {numeric: true});

/**
 * Sorts a copy of a list by name, with meter-2 before meter-10.
 *
 * @template T
 * @param {T[]} rows
 * @param {(row: T) => string} nameOf
 */
export function naturally(rows, nameOf) {
  return [...rows].sort((one, other) => COLLATOR.compare(nameOf(one), nameOf(other)));
}

export function percent(value) {
  return new Intl.NumberFormat(language, {style: 'percent', maximumFractionDigits: 0}).format(value);
}

export function bytes(value) {
  let unit = 0;
  while (value >= 1024 && unit < 4) {
    value /= 1024;
    unit++;
  }
  return `${number(value, value < 10 && unit > 0 ? 1 : 0)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][unit]}`;
}

const STEPS = [['day', 86_400], ['hour', 3_600], ['minute', 60], ['second', 1]];

/** A length of time in its largest unit, such as "3 hours". */
export function duration(seconds) {
  const [unit, length] = STEPS.find((step) => seconds >= step[1]) ?? STEPS[3];
  return new Intl.NumberFormat(language, {style: 'unit', unit, unitDisplay: 'long'}).format(Math.floor(seconds / length));
}

/** Returns the length in seconds of the largest unit that divides a time. */
export function wholeUnitOf(seconds) {
  return Number(STEPS.find(([, length]) => seconds >= length && seconds % length === 0)?.[1] ?? 1);
}

function unitFormat(length) {
  return new Intl.NumberFormat(language, {style: 'unit', unit: STEPS.find((step) => step[1] === length)[0], unitDisplay: 'long'});
}

/** Formats a configured time without rounding it, such as "90 minutes". */
export function exactDuration(seconds) {
  return unitFormat(wholeUnitOf(seconds)).format(seconds / wholeUnitOf(seconds));
}

/** Returns the name of the unit that has this many seconds. */
export function timeUnit(length) {
  return unitFormat(length).formatToParts(2).find((part) => part.type === 'unit').value;
}

export function ago(time) {
  const seconds = Math.max(0, (Date.now() - new Date(time).getTime()) / 1000);
  return seconds < 5 ? t('time.justNow') : t('time.ago', {time: duration(seconds)});
}

export function clock(time) {
  return new Intl.DateTimeFormat(language, {dateStyle: 'medium', timeStyle: 'medium'}).format(new Date(time));
}
