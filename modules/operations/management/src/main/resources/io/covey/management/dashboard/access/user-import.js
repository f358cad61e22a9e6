// The dialog that imports users from a password, CSV, JSON or YAML file.
import {html, useState} from '../common/page.js';
import {t} from '../i18n/text.js';
import {Field, Notice, Said} from '../common/parts.js';
import {Change, writeReviewed} from '../common/change.js';
import {Choice} from '../common/controls.js';
import {describe} from '../common/removal.js';

const TIMEOUT_MILLIS = 120_000;
const ALGORITHMS = ['plain', 'pbkdf2-sha1', 'pbkdf2-sha256', 'pbkdf2-sha512'];
const ENCODINGS = ['UTF-8', 'UTF-16LE', 'UTF-16BE', 'windows-1252', 'windows-1250', 'windows-1251', 'GBK', 'Big5', 'Shift_JIS',
  'EUC-KR', 'macintosh'];

/**
 * @param {Uint8Array} bytes
 * @param {string} encoding
 */
function decode(bytes, encoding) {
  const text = new TextDecoder(encoding).decode(bytes); // invalid bytes become U+FFFD
  const line = 1 + text.split(/\r\n?|\n/).findIndex((each) => each.includes('\uFFFD') || each.includes('\0'));
  if (line > 0) {
    throw new Error(String(t('users.wrongEncoding', {line, encoding})));
  }
  return text;
}

/**
 * @param {FormData} form
 * @param {string} encoding
 */
async function textOf(form, encoding) {
  return decode(new Uint8Array(await /** @type {File} */ (form.get('file')).arrayBuffer()), encoding);
}

/**
 * Shows the first line that an encoding other than UTF-8 affects. Most such encodings accept any bytes.
 *
 * @param {FormData} form
 * @param {string} encoding
 */
async function encodingSample(form, encoding) {
  const lines = encoding === 'UTF-8' ? [] : (await textOf(form, encoding)).split(/\r\n?|\n/);
  const index = lines.findIndex((line) => /\P{ASCII}/u.test(line));
  return index >= 0 && html`<${Notice} live kind="warning" title=${t('users.checkEncoding', {line: index + 1, encoding})}>
    <code><${Said} text=${lines[index]} max=${400} /></code><//>`;
}

/** @type {Record<string, unknown>} */
const CHANGES = {created: t('tokens.created'), changed: t('users.changed'), deleted: t('users.deleted')};

/** @param {{imported: number, dryRun?: boolean, users?: object, changes?: {kind: string, name: string, change: string, fields: string[]}[]}} result */
function outcome({imported, dryRun, users, changes = []}) {
  return html`<p>${!dryRun && t('users.imported', {n: imported})} ${users && t('users.tally', users)}</p>
    ${changes.length > 0 && html`<pre tabindex="0">${changes.map(({kind, name, change, fields}) => html`<div>
      ${CHANGES[change]}: <${Said} text=${kind === 'role' ? t('users.roleNamed', {name}) : name} /> ${fields.length > 0 && `(${fields.join(', ')})`}</div>`)}</pre>`}`;
}

/** @param {{done: () => void}} properties */
export function ImportUsers({done}) {
  const [hashAlgorithm, setAlgorithm] = useState('auto');
  /**
   * @param {Record<string, string>} fields
   * @param {FormData} form
   * @param {import('../common/change.js').Review} [reviewed]
   */
  async function send({encoding, iterations, dryRun, prune}, form, reviewed) {
    return writeReviewed('POST', `users/import`, {passwordFile: await textOf(form, encoding), hashAlgorithm, iterations}, reviewed,
      {query: {dryRun, prune}, timeoutMillis: TIMEOUT_MILLIS});
  }
  /**
   * @param {Record<string, string>} fields
   * @param {FormData} form
   */
  async function review(fields, form) {
    const sample = !fields.dryRun && await encodingSample(form, fields.encoding);
    if (!fields.prune || fields.dryRun) {
      return {asks: Boolean(sample), view: sample};
    }
    const result = await send({...fields, dryRun: 'true'}, form);
    const data = Object.entries(/** @type {Record<string, number>} */ (result.effect?.counts ?? {})).filter(([kind, n]) => n > 0 && !['users', 'roles'].includes(kind));
    return {asks: true, token: result.effect?.confirm, countsMessages: data.length > 0, view: html`${sample}<${Notice} live kind="warning"
      title=${t('users.pruneEffect', {users: result.users.deleted, roles: result.roles.deleted})}>${data.length > 0 && t('removal.deletes', {what: describe(data)})}<//>${outcome(result)}`};
  }
  return html`<${Change} text=${t('users.importUsers')} confirm=${t('users.importConfirm')} kind="" send=${send} review=${review} outcome=${outcome} done=${done}>
    <${Field} label=${t('users.importFile')} hint=${t('users.importHint')}><input name="file" type="file" required /><//>
    <${Field} label=${t('users.encoding')}><select name="encoding">
      ${ENCODINGS.map((name) => html`<option>${name}</option>`)}</select><//>
    <${Choice} label=${t('users.hashAlgorithm')} value=${hashAlgorithm} set=${setAlgorithm}
      options=${[['auto', t('users.hashDetected')], ...ALGORITHMS.map((name) => [name, name])]} />
    ${hashAlgorithm.startsWith('pbkdf2') && html`<${Field} label=${t('users.iterations')}>
      <input name="iterations" type="number" min="1" required defaultValue="4096" /><//>`}
    <label class="check"><input type="checkbox" name="prune" value="true" />${t('users.prune')}</label>
    <label class="check"><input type="checkbox" name="dryRun" value="true" />${t('users.dryRun')}</label>
  <//>`;
}
