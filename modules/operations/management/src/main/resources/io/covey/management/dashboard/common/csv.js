// Exports a whole list as a CSV file, with the fields of the REST API as columns.
import {html} from './page.js';
import {ask, withQuery} from './api.js';
import {t} from '../i18n/text.js';
import {Dialog, Failure, Missing, Notice, useWork} from './parts.js';

const PAGE = 1000;

/** Below the 1,048,576 rows that a spreadsheet opens. */
const ROWS_MAX = 1_000_000;

/** A spreadsheet runs a cell that starts like this as a formula, and clients choose their own ids and topics. */
const FORMULA = /^[\s\uFEFF]*[=+\-@\uFF1D\uFF0B\uFF0D\uFF20]|^[\t\r]/u;

/** @param {unknown} value */
function cell(value) {
  if (value === null || value === undefined) {
    return '';
  }
  if (typeof value === 'number' || typeof value === 'boolean') {
    return String(value);
  }
  const isTexts = Array.isArray(value) && value.every((each) => typeof each === 'string');
  const text = typeof value === 'string' ? value : isTexts ? value.join('; ') : JSON.stringify(value);
  return `"${FORMULA.test(text) ? '\'' : ''}${text.replaceAll('"', '""')}"`;
}

/** @param {Record<string, unknown>[]} rows */
export function toCsv(rows) {
  const columns = [...new Set(rows.flatMap(Object.keys))];
  const lines = [columns, ...rows.map((row) => columns.map((name) => row[name]))].map((values) => values.map(cell).join(','));
  return `\uFEFF${lines.join('\r\n')}\r\n`; // Excel reads UTF-8 only with a byte order mark
}

/**
 * @typedef {object} ListRequest
 * @property {string} path
 * @property {string} list the field of the response that has the rows
 * @property {Record<string, unknown>} [query] the filters of a route that takes a limit
 * @property {boolean} [paged] whether the route takes `after`
 */

/** @param {ListRequest} request */
async function readAll({path, list, query, paged}) {
  /** @type {Record<string, unknown>[]} */
  const rows = [];
  let missing;
  let page;
  do {
    page = await ask(withQuery(path, query ? {...query, limit: PAGE, after: page?.next} : {}));
    rows.push(...page[list]);
    missing ??= page.missing?.nodes.length > 0 || page.missing?.partitions > 0 ? page.missing : undefined;
  } while (paged && page.next && rows.length < ROWS_MAX);
  // A full page of a list that has neither a cursor nor a total may not be all of it.
  const isCut = Boolean(page.next) || (paged ? false : page.total === undefined ? Boolean(query) && rows.length === PAGE : page.total > rows.length);
  return {rows, missing, isCut};
}

/** @param {ListRequest} request */
export function ExportCsv(request) {
  const work = useWork(async () => {
    const result = await readAll(request);
    const link = document.createElement('a');
    link.href = URL.createObjectURL(new Blob([toCsv(result.rows)], {type: 'text/csv'}));
    link.download = `covey-${request.path.replaceAll('/', '-')}.csv`;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href));
    return {count: result.rows.length, missing: result.missing, isCut: result.isCut, truncated: result.rows.filter((row) => row.truncated).length};
  });
  const {count, missing, isCut, truncated} = work.result ?? {};
  return html`<button disabled=${work.busy} onClick=${() => work.run()}>${t('csv.export')}</button>
    ${(work.failure || missing || isCut || truncated > 0) && html`<${Dialog} title=${t('csv.export')} close=${work.clear}>
      ${work.failure && html`<${Failure} failure=${work.failure} />`}<${Missing} missing=${missing} />
      ${isCut && html`<${Notice} kind="warning" title=${t('csv.cut', {n: count})} />`}
      ${truncated > 0 && html`<${Notice} kind="warning" title=${t('csv.truncated', {n: truncated})} />`}<//>`}`;
}
