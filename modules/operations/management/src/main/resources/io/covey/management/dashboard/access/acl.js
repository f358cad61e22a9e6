// The ACL rules that apply to all clients, and a form that tests an operation against them.
import {html, useEffect} from '../common/page.js';
import {ask, useAnswer, withQuery} from '../common/api.js';
import {source, t} from '../i18n/text.js';
import {Answered, Card, Failure, Field, Notice, Said, Title, useWork} from '../common/parts.js';
import {Change, linesOf, writeReviewed} from '../common/change.js';
import {effectOf} from '../common/effect.js';
import {Reset} from '../configuration/configuration.js';

/** @typedef {{path: string, listener: string | null, lines: {number: number, text: string}[], total: number}} AclFile */
/** @typedef {{rules: string[], source: string, overridden: boolean, file: string, files?: AclFile[], version?: string, refusesWithoutRules?: boolean}} Acl */

const KEY = 'access.rules';

/** @type {Record<string, unknown>} */
const CANNOT_CONNECT = {anonymous: t('acl.anonymousRefused'), unknown_user: t('acl.unknownUser'), no_rules: t('acl.userRefused')};

/** @param {{acl: Acl, done: () => void}} properties */
function Edit({acl, done}) {
  /** @typedef {Record<string, string>} Fields */
  const settings = (/** @type {Fields} */ fields) => ({[KEY]: linesOf(fields.rules).join('; ')});
  const send = (/** @type {Fields} */ fields, /** @type {FormData} */ _, /** @type {import('../common/change.js').Review | undefined} */ reviewed) =>
    writeReviewed('PATCH', 'configuration', settings(fields), reviewed, {version: acl.version});
  const review = (/** @type {Fields} */ fields) => effectOf({settings: settings(fields)});
  return html`<div class="actions"><${Change} text=${t('acl.edit')} send=${send} review=${review} done=${done}>
      <${Field} label=${t('acl.rules')} hint=${t('acl.firstMatch')}>
        <textarea name="rules" rows="8" defaultValue=${acl.rules.join('\n')} placeholder="allow publish meters/%c/#" spellcheck=${false} /><//><//>
    ${acl.overridden && html`<${Reset} setting=${{key: KEY}} version=${acl.version} done=${done} />`}</div>`;
}

/** @param {{result: {allowed: boolean, rule: string, ban: string | null, oppositeOn?: string[], notEvaluated?: string[], cannotConnect?: string}}} properties */
function Verdict({result}) {
  const allowed = result.allowed && !result.ban;
  const rule = result.rule ? html`<${Said} text=${result.rule} whole />` : result.allowed ? t('acl.none') : t('acl.noMatch');
  return html`<${Notice} live kind=${allowed && !result.cannotConnect ? 'good' : 'warning'} title=${allowed ? t('acl.allowed') : t('acl.denied')}>
    ${result.ban ? html`<${Said} text=${result.ban} />` : rule}
    ${result.cannotConnect && html`<div>${CANNOT_CONNECT[result.cannotConnect]}</div>`}
    ${!result.ban && result.oppositeOn?.map((listener) => html`<div>${t('acl.oppositeOn', {listener})}</div>`)}
    ${!result.ban && result.notEvaluated?.map((key) => html`<div>${t('acl.notEvaluated', {key})}</div>`)}<//>`;
}

/** @param {{file: AclFile}} properties */
function FileRules({file}) {
  const width = String(file.lines.at(-1)?.number).length;
  return html`<${Card} title=${file.listener ? t('acl.ofListener', {listener: file.listener}) : t('acl.ofFile')}>
    <p class="faint">${t('acl.source', {source: file.path})}</p>
    ${file.total === 0 ? html`<p>${t('acl.emptyFile')}</p>` : html`<pre tabindex="0">${file.lines.map((line) => html`
      <div><span class="faint">${`${String(line.number).padStart(width)}  `}</span><${Said} text=${line.text} whole /></div>`)}</pre>`}
    ${file.total > file.lines.length && html`<p class="faint">${t('acl.firstLines', {n: file.lines.length, all: file.total})}</p>`}<//>`;
}

/** @param {{acl: Acl | null, listeners: string[]}} properties the listeners are those that have their own ACL file */
function Tester({acl, listeners}) {
  const work = useWork((/** @type {object} */ fields) => ask(withQuery('acl/test', fields)));
  useEffect(() => () => acl && work.clear(), [acl]); // a result is about the rules before a change
  /** @param {SubmitEvent} event */
  function submit(event) {
    event.preventDefault();
    work.run(Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (event.target))));
  }
  return html`<${Card} title=${t('acl.testTitle')}><form class="stack" onSubmit=${submit} onInput=${work.clear}>
    <div class="row">
      <${Field} label=${t('acl.operation')}><select name="action">
        <option value="publish">${t('common.publish')}</option><option value="subscribe">${t('common.subscribe')}</option></select><//>
      <${Field} className="wide" label=${t('common.topic')}><input name="topic" required spellcheck=${false} /><//>
    </div>
    <div class="row">
      <${Field} label=${t('common.user')}><input name="user" spellcheck=${false} /><//>
      <${Field} label=${t('common.clientId')}><input name="clientId" spellcheck=${false} /><//>
      <${Field} label=${t('common.address')}><input name="address" spellcheck=${false} /><//>
      ${listeners.length > 0 && html`<${Field} label=${t('acl.listener')}><select name="listener">
        <option value="">${t('acl.otherListeners')}</option>${listeners.map((name) => html`<option>${name}</option>`)}</select><//>`}
    </div>
    <div class="actions"><button class="main" disabled=${work.busy}>${t('acl.test')}</button></div>
    ${work.failure && html`<${Failure} failure=${work.failure} />`}
    ${work.result && html`<${Verdict} result=${work.result} />`}
  </form><//>`;
}

/** @param {{mayChange: boolean}} properties */
export function AclRules({mayChange}) {
  const found = useAnswer('acl');
  const files = /** @type {Acl | null} */ (found.answer)?.files ?? [];
  return html`<${Title} text=${t('acl.title')} />
    <${Card} title=${t('acl.forAllClients')}><${Answered} from=${found}>${(/** @type {Acl} */ acl) => html`
      ${acl.rules.length > 0 && html`<pre>${acl.rules.map((rule) => html`<div><${Said} text=${rule} whole /></div>`)}</pre>`}
      ${acl.rules.length === 0 && !acl.file && html`<p>${acl.refusesWithoutRules ? t('acl.noneRefused') : t('acl.none')}</p>`}
      ${acl.file && html`<p>${t('acl.thenFile', {file: acl.file})}</p>`}
      ${acl.source !== 'default' && html`<p class="faint">${t('acl.source', {source: acl.overridden ? t('configuration.runtimeOverride') : source(acl.source)})}</p>`}
      ${mayChange && html`<${Edit} acl=${acl} done=${found.reload} />`}`}<//><//>
    ${files.map((file) => html`<${FileRules} file=${file} />`)}
    <${Tester} acl=${found.answer} listeners=${files.flatMap((file) => file.listener ?? [])} />`;
}
