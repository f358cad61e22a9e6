// Formats payloads, compares them, and extracts their numbers.

/** Longer texts are compared by position, since the diff takes quadratic time. */
const DIFF_CELLS_MAX = 1_000_000;
const FIELDS_MAX = 100;
const DEPTH_MAX = 20;
const HEX_COLUMNS = 8;
const JSON_TOKEN = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;

/**
 * @param {string} text
 * @returns {unknown} undefined if the text is not JSON
 */
function parse(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/**
 * Indents JSON. Works on the tokens, because parsing would round long numbers and reorder numeric keys.
 *
 * @param {string} text
 * @returns {string[]} the lines to show
 */
export function formatted(text) {
  if (parse(text) === undefined) {
    return text.split('\n');
  }
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.min(depth, DEPTH_MAX))}`;
  return (text.match(JSON_TOKEN) ?? []).map((token) => {
    if (token === '{' || token === '[') {
      depth++;
      return token + newLine();
    }
    if (token === '}' || token === ']') {
      depth--;
      return newLine() + token;
    }
    return token === ',' ? `,${newLine()}` : token === ':' ? ': ' : token;
  }).join('').split('\n');
}

/**
 * Compares two texts by their longest common subsequence of lines.
 *
 * @param {string[]} before
 * @param {string[]} after
 * @returns {[string, string][]} each line with its mark: +, - or a space
 */
export function diff(before, after) {
  const exact = before.length * after.length <= DIFF_CELLS_MAX;
  const common = exact ? Array.from({length: before.length + 1}, () => new Uint16Array(after.length + 1)) : [];
  for (let i = before.length - 1; exact && i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      common[i][j] = before[i] === after[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  /** @type {[string, string][]} */
  const lines = [];
  for (let i = 0, j = 0; i < before.length || j < after.length;) {
    if (before[i] === after[j]) {
      lines.push([' ', after[j]]);
      i++;
      j++;
    } else if (j === after.length || i < before.length && (exact ? common[i + 1][j] >= common[i][j + 1] : i <= j)) {
      lines.push(['-', before[i++]]);
    } else {
      lines.push(['+', after[j++]]);
    }
  }
  return lines;
}

/**
 * @param {string} text
 * @returns {Map<string, number>} the numbers in a payload by their path, which is empty for a bare number
 */
export function numbers(text) {
  /** @type {Map<string, number>} */
  const found = new Map();
  /**
   * @param {unknown} value
   * @param {string[]} path
   */
  function visit(value, path) {
    if (typeof value === 'object' && value !== null && path.length < DEPTH_MAX) {
      Object.entries(value).forEach(([key, member]) => visit(member, [...path, key]));
    } else if (found.size < FIELDS_MAX && ['number', 'string'].includes(typeof value) && String(value).trim() !== ''
        && Number.isFinite(Number(value))) {
      found.set(path.join('.'), Number(value));
    }
  }
  visit(parse(text) ?? text, []);
  return found;
}

/** @typedef {{name: string | null, alias: number | null, value: any}} Metric */

/**
 * @param {Metric[]} metrics
 * @returns {Record<string, unknown>} the values by name or alias; a repeated one is numbered
 */
function byName(metrics) {
  /** @type {Map<string, unknown>} */
  const values = new Map();
  metrics.forEach(({name, alias, value}, i) => {
    const key = name ?? `alias ${alias}`;
    values.set(values.has(key) ? `${key} (${i + 1})` : key, value?.metrics ? byName(value.metrics) : value);
  });
  return Object.fromEntries(values);
}

/**
 * @template {{sparkplug?: {timestamp: string | null, seq: number | null, metrics: Metric[]}, decoded?: {text: string | null}}} T
 * @param {T} message
 * @returns {T} the message, with a decoded payload replaced by its text or JSON
 */
export function readable(message) {
  if (typeof message.decoded?.text === 'string') {
    return {...message, encoding: 'text', payload: message.decoded.text};
  }
  if (!message.sparkplug) {
    return message;
  }
  const {metrics, ...header} = message.sparkplug;
  return {...message, encoding: 'text', payload: JSON.stringify({metrics: byName(metrics), ...header})};
}

/**
 * @param {{payload: string, encoding: string}} message
 * @returns {{digits: string, dump: string}} the bytes in hexadecimal: plain, and in lines with offsets and ASCII
 */
export function hex({payload, encoding}) {
  const bytes = encoding === 'base64' ? [...atob(payload)].map((each) => each.charCodeAt(0)) : [...new TextEncoder().encode(payload)];
  const pairs = bytes.map((byte) => byte.toString(16).padStart(2, '0'));
  const lines = [];
  for (let at = 0; at < bytes.length; at += HEX_COLUMNS) {
    const ascii = String.fromCharCode(...bytes.slice(at, at + HEX_COLUMNS)).replace(/[^ -~]/g, '.');
    lines.push(`${at.toString(16).padStart(4, '0')}  ${pairs.slice(at, at + HEX_COLUMNS).join(' ').padEnd(3 * HEX_COLUMNS)} ${ascii}`);
  }
  return {digits: pairs.join(''), dump: lines.join('\n')};
}
